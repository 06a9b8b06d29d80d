import { request } from "node:https";

export interface ServerCall {
  readonly url: string;
  readonly ca: string;
  readonly token: string;
  readonly method: "GET" | "POST";
  readonly path: string;
  readonly body?: unknown;
}

export interface ServerAnswer {
  readonly status: number;
  readonly text: string;
  /** Admission warnings from the response headers. */
  readonly warnings: string;
}

/** The default of kube-apiserver's `--request-timeout`. A busy server needs over 10 s to store a huge object. */
const deadline = 60_000;

/** Sends one request to the API server without using the client under test. Waits as long as the server may take. */
export async function callServer(call: ServerCall): Promise<ServerAnswer> {
  return new Promise((resolve, reject) => {
    const headers = {
      authorization: `Bearer ${call.token}`,
      accept: "application/json",
      "content-type": "application/json",
    };
    const { method, ca } = call;
    const signal = AbortSignal.timeout(deadline);
    const outgoing = request(new URL(call.path, call.url), { method, headers, ca, signal }, (response) => {
      let text = "";
      response.setEncoding("utf8");
      response.on("data", (chunk: string) => (text += chunk));
      response.on("end", () =>
        resolve({
          status: response.statusCode ?? 0,
          text,
          warnings: response.headers["warning"] ?? "",
        }),
      );
      response.on("error", reject);
    });
    outgoing.on("error", reject);
    outgoing.end(call.body === undefined ? undefined : JSON.stringify(call.body));
  });
}
