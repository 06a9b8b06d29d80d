import "reflect-metadata";
import { KeyObject, webcrypto } from "node:crypto";
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import { createServer } from "node:https";
import type { AddressInfo, Server, Socket } from "node:net";
import * as x509 from "@peculiar/x509";

const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };

interface Issued {
  readonly name: string;
  readonly pem: string;
  readonly key: webcrypto.CryptoKey;
}

/** A server's certificate for `names`, or without them a CA's. Self-signed without an issuer. */
async function issue(name: string, issuer?: Issued, names?: x509.JsonGeneralName[]): Promise<Issued> {
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const parameters = {
    subject: `CN=${name}`,
    issuer: `CN=${issuer?.name ?? name}`,
    publicKey: keys.publicKey,
    signingKey: issuer?.key ?? keys.privateKey,
    signingAlgorithm: algorithm,
    notBefore: new Date(Date.now() - 3_600_000),
    extensions: [
      names ? new x509.SubjectAlternativeNameExtension(names) : new x509.BasicConstraintsExtension(true),
    ],
  };
  const certificate = await x509.X509CertificateGenerator.create(parameters, webcrypto);
  return { name, pem: `${certificate.toString("pem")}\n`, key: keys.privateKey };
}

const root = await issue("root");
const intermediate = await issue("intermediate", root);
const sibling = await issue("sibling", root);
const stranger = await issue("stranger");
const leaf = await issue("server", intermediate, [
  { type: "ip", value: "127.0.0.1" },
  { type: "ip", value: "10.96.0.1" },
  { type: "dns", value: "kubernetes.default" },
]);
const damaged = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";

export interface ClusterForm {
  readonly ca: string;
  readonly serverName?: string;
  /** Appended to the server's URL. */
  readonly path?: string;
  /** kubectl does not trust the server. */
  readonly isRefused?: true;
}

/** Ways to write a kubeconfig's cluster. likeKubectl.control-plane.test.ts checks each against kubectl. */
export const clusterForms: Readonly<Record<string, ClusterForm>> = {
  "the root CA": { ca: root.pem },
  "an intermediate CA": { ca: intermediate.pem },
  "the server's own certificate": { ca: leaf.pem },
  "several certificates": { ca: stranger.pem + intermediate.pem },
  "text between certificates": { ca: `# old\n${stranger.pem}subject=CN = new\n\n${intermediate.pem}end\n` },
  "Windows line ends": { ca: (stranger.pem + intermediate.pem).replaceAll("\n", "\r\n") },
  "a damaged certificate before the right one": { ca: stranger.pem + damaged + root.pem },
  "tls-server-name": { ca: root.pem, serverName: "kubernetes.default" },
  "an IP address as tls-server-name": { ca: root.pem, serverName: "10.96.0.1" },
  "a server URL with a path": { ca: root.pem, path: "/k8s/clusters/c-1" },
  "a path that ends with a slash": { ca: root.pem, path: "/k8s/clusters/c-1/" },
  "another CA": { ca: stranger.pem, isRefused: true },
  "another intermediate of the same root": { ca: sibling.pem, isRefused: true },
  "a wrong tls-server-name": { ca: root.pem, serverName: "other.example", isRefused: true },
  "a wrong IP address as tls-server-name": { ca: root.pem, serverName: "10.96.0.2", isRefused: true },
};

/** An API server on loopback whose certificate comes from an intermediate CA. It answers everything as `/version`. */
export class TrustServer {
  readonly paths: string[] = [];
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(protocol: "HTTP/2" | "HTTP/1.1") {
    const key = KeyObject.from(leaf.key).export({ type: "pkcs8", format: "pem" });
    const options = { key, cert: leaf.pem + intermediate.pem, allowHTTP1: true };
    const answer = ({ url = "" }: { url?: string | undefined }, response: { end(text: string): unknown }) => {
      this.paths.push(url);
      response.end('{"minor":"37"}');
    };
    this.#server =
      protocol === "HTTP/2" ? createSecureServer(options, answer) : createServer(options, answer);
    this.#server.on("connection", (socket: Socket) => this.#sockets.add(socket));
  }

  static async start(protocol: "HTTP/2" | "HTTP/1.1"): Promise<TrustServer> {
    const server = new TrustServer(protocol);
    await once(server.#server.listen(0, "127.0.0.1"), "listening");
    return server;
  }

  get url(): string {
    return `https://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** The text of a kubeconfig for this server. `more` is added to its cluster. */
  kubeconfig({ ca, path = "", serverName }: ClusterForm, more: object = {}): string {
    const cluster = {
      server: this.url + path,
      "certificate-authority-data": Buffer.from(ca).toString("base64"),
      "tls-server-name": serverName,
      ...more,
    };
    return JSON.stringify({
      clusters: [{ name: "a", cluster }],
      users: [{ name: "a", user: { token: "token" } }],
      contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
      "current-context": "a",
    });
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
  }
}
