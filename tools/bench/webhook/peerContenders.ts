import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { freePort } from "../../../testkit/network/freePort.ts";
import { readWebhookImage } from "../../../testkit/programs/readLimits.ts";
import { issueAuthority, issueLeaf } from "../../../webhook/tls/CertificateAuthority.ts";
import { Program } from "../measure/Program.ts";
import type { Contender } from "./Contender.ts";
import type { Addition } from "./PatchedPod.ts";

/** A certificate for 127.0.0.1 of the kind that the webhook makes for itself, for its peers. */
export class PeerCertificate {
  /** Contains tls.crt and tls.key. */
  readonly directory: string;
  /** PEM. */
  readonly ca: string;

  private constructor(directory: string, ca: string) {
    this.directory = directory;
    this.ca = ca;
  }

  static async issue(directory: string): Promise<PeerCertificate> {
    const authority = await issueAuthority(Date.now());
    const leaf = await issueLeaf(authority, ["127.0.0.1"]);
    await writeFile(join(directory, "tls.crt"), leaf.certificate);
    await writeFile(join(directory, "tls.key"), leaf.privateKey, { mode: 0o600 });
    return new PeerCertificate(directory, authority.certificate);
  }
}

/**
 * Runs the tools/bench/peers/controller-runtime webhook from `folder`. It either diffs two pods, as such webhooks
 * usually do (`compared`), or writes the patch itself (`direct`).
 */
export function controllerRuntimeContender(options: {
  readonly folder: string;
  readonly kubeconfig: string;
  readonly certificate: PeerCertificate;
  readonly addition: Addition;
  readonly patch: "compared" | "direct";
}): Contender {
  const { folder, kubeconfig, certificate, addition, patch } = options;
  return {
    name: patch === "compared" ? "controller-runtime" : "controller-runtime, direct",
    start: async () => {
      const [port, healthPort] = [await freePort(), await freePort()];
      const environment = {
        KUBECONFIG: kubeconfig,
        PORT: String(port),
        HEALTH_ADDRESS: `127.0.0.1:${healthPort}`,
        CERTIFICATES: certificate.directory,
        ADDITION: JSON.stringify(addition),
        PATCH: patch,
      };
      const program = new Program(join(folder, "controller-runtime-webhook"), [], environment, "dropped");
      const ready = await program.ready(`http://127.0.0.1:${healthPort}/readyz`);
      return { program, ready, target: { port, path: "/mutate", ca: certificate.ca } };
    },
  };
}

/** The minimal webhook in tools/bench/peers/node, with the flags of the webhook's image. */
export function bareNodeContender(options: {
  readonly certificate: PeerCertificate;
  readonly addition: Addition;
}): Contender {
  const { ca, directory } = options.certificate;
  return {
    name: "bare Node",
    start: async () => {
      const [port, image] = [await freePort(), await readWebhookImage()];
      const environment = {
        ...image.environment,
        PORT: String(port),
        CERTIFICATES: directory,
        ADDITION: JSON.stringify(options.addition),
      };
      const program = new Program(
        process.execPath,
        [...image.flags, "tools/bench/peers/node/webhook.js"],
        environment,
      );
      const ready = await program.ready(`https://127.0.0.1:${port}/`, ca);
      return { program, ready, target: { port, path: "/mutate", ca } };
    },
  };
}

const apiPath = "bench";

/**
 * Runs the tools/bench/peers/pepr module from `folder`, with the environment that pepr gives its admission pods. Omits
 * the parent process that starts it and keeps running in pepr's image.
 */
export function peprContender(options: {
  readonly folder: string;
  readonly kubeconfig: string;
  readonly certificate: PeerCertificate;
  readonly addition: Addition;
}): Contender {
  const { folder, kubeconfig, certificate, addition } = options;
  return {
    name: "pepr",
    start: async () => {
      const port = await freePort();
      const environment = {
        KUBECONFIG: kubeconfig,
        PORT: String(port),
        PEPR_WATCH_MODE: "false",
        PEPR_PRETTY_LOG: "false",
        LOG_LEVEL: "info",
        PEPR_API_PATH: apiPath,
        SSL_CERT_PATH: join(certificate.directory, "tls.crt"),
        SSL_KEY_PATH: join(certificate.directory, "tls.key"),
        ADDITION: JSON.stringify(addition),
      };
      const program = new Program(process.execPath, [join(folder, "main.js")], environment, "dropped");
      const { ca } = certificate;
      const ready = await program.ready(`https://127.0.0.1:${port}/healthz`, ca);
      return { program, ready, target: { port, path: `/mutate/${apiPath}`, ca } };
    },
  };
}
