/**
 * The least work that a webhook on Node can do: TLS, HTTP, one JSON.parse and a patch that adds ADDITION. It has no
 * limits, checks, logs or metrics, so it shows the best figures that any webhook on Node could reach.
 */
const { readFileSync } = process.getBuiltinModule("node:fs");
const { createServer } = process.getBuiltinModule("node:https");

const { ADDITION, CERTIFICATES, PORT } = process.env;
const { annotations, container, labels, volumes } = JSON.parse(ADDITION);

const add = (path, value) => ({ op: "add", path, value });

const addKeys = (path, record) =>
  Object.entries(record).map(([key, value]) => add(`${path}/${key.replace("/", "~1")}`, value));

function answer({ uid, object: { metadata, spec } }) {
  const operations = [
    ...(metadata.annotations ? [] : [add("/metadata/annotations", {})]),
    ...(spec.volumes ? [] : [add("/spec/volumes", [])]),
    ...addKeys("/metadata/labels", labels),
    ...addKeys("/metadata/annotations", annotations),
    ...volumes.map((volume) => add("/spec/volumes/-", volume)),
    add("/spec/containers/-", container),
  ];
  const patch = Buffer.from(JSON.stringify(operations)).toString("base64");
  const response = { uid, allowed: true, patchType: "JSONPatch", patch };
  return JSON.stringify({ apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response });
}

const [cert, key] = ["tls.crt", "tls.key"].map((name) => readFileSync(`${CERTIFICATES}/${name}`));

createServer({ cert, key }, (request, response) => {
  const chunks = [];
  request.on("data", (chunk) => chunks.push(chunk));
  request.on("end", () =>
    response.end(
      request.method === "POST" ? answer(JSON.parse(Buffer.concat(chunks).toString()).request) : "",
    ),
  );
}).listen(Number(PORT), "127.0.0.1");
