import { randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { KubeApi } from "../../lib/kube/KubeApi.ts";
import type { KubeObject } from "../../lib/kube/KubeObject.ts";
import { freePort } from "../network/freePort.ts";
import { kubeconfigText, tokenSeconds } from "../api/kubeconfigText.ts";
import { type LogLine, ManagedProcess, type ProcessCircumstances } from "../process/ManagedProcess.ts";
import type { Plane } from "../cluster/planes.ts";

interface Deployment extends KubeObject {
  readonly spec: {
    readonly template: {
      readonly spec: {
        readonly serviceAccountName: string;
        readonly containers: readonly {
          readonly env?: readonly {
            readonly name: string;
            readonly value?: string;
            readonly valueFrom?: { readonly fieldRef?: { readonly fieldPath: string } };
          }[];
        }[];
      };
    };
  };
}

interface DeployedEnvironment {
  readonly serviceAccountName: string;
  readonly environment: Readonly<Record<string, string>>;
}

/** The environment that the chart's Deployment `name` gives the webhook in `pod`. */
async function readDeployedEnvironment(
  api: Pick<KubeApi, "get">,
  { namespace, name, pod }: { readonly namespace: string; readonly name: string; readonly pod: string },
): Promise<DeployedEnvironment> {
  const reference = { apiVersion: "apps/v1", kind: "Deployment", namespace, name };
  const deployment = await api.get<Deployment>(reference, { signal: AbortSignal.timeout(30_000) });
  const { serviceAccountName, containers } = deployment.spec.template.spec;
  const fields: Readonly<Record<string, string>> = {
    "metadata.name": pod,
    "metadata.namespace": namespace,
    "metadata.uid": randomUUID(),
  };
  const environment: Record<string, string> = {};
  for (const { name, value, valueFrom } of containers[0]?.env ?? [])
    environment[name] = value ?? fields[valueFrom?.fieldRef?.fieldPath ?? ""] ?? "";
  return { serviceAccountName, environment };
}

export interface WebhookPlace {
  readonly plane: Plane;
  /** The API server's URL. Defaults to the plane's URL. */
  readonly url?: string;
  readonly namespace: string;
  readonly directory: string;
  /** The chart's name for its objects. */
  readonly fullname?: string;
  /** The pod that the process represents; each replica needs its own. */
  readonly pod?: string;
  readonly drainDelay?: string;
}

/** Picks free ports on 127.0.0.1, and adapts the environment of the chart's Deployment to run the webhook there. */
export async function prepareWebhook(place: WebhookPlace) {
  const { plane, namespace, directory, drainDelay = "0s", url = plane.url } = place;
  const { fullname = "stellar-peer-discovery", pod = `${fullname}-0` } = place;
  const own = { namespace, name: fullname, pod };
  const { environment, serviceAccountName: name } = await readDeployedEnvironment(plane.api, own);
  const call = { signal: AbortSignal.timeout(30_000) };
  const { token } = await plane.api.createToken(
    { namespace, name },
    { expirationSeconds: tokenSeconds },
    call,
  );
  const kubeconfig = join(directory, `${pod}.kubeconfig`);
  await writeFile(kubeconfig, kubeconfigText({ url, ca: plane.ca, token }));
  const [port, healthPort] = [await freePort(), await freePort()];
  const adapted = {
    ...environment,
    KUBECONFIG: kubeconfig,
    WEBHOOK_ADDRESS: `127.0.0.1:${port}`,
    HEALTH_ADDRESS: `127.0.0.1:${healthPort}`,
    CERTIFICATE_NAMES: "127.0.0.1",
    DRAIN_DELAY: drainDelay,
  };
  return { environment: adapted, fullname, pod, port, probeUrl: `http://127.0.0.1:${healthPort}` };
}

/**
 * Runs the webhook's bundle as a process, with the settings of the chart's Deployment and the permissions of its
 * service account. Points the chart's webhook configuration at the process on loopback.
 */
export class WebhookReplica {
  readonly process: ManagedProcess;
  readonly probeUrl: string;
  /** HTTPS, on 127.0.0.1. */
  readonly port: number;

  private constructor(process: ManagedProcess, probeUrl: string, port: number) {
    this.process = process;
    this.probeUrl = probeUrl;
    this.port = port;
  }

  static async start(
    options: WebhookPlace & {
      readonly program: string;
      /** Whether to point the webhook configuration at this replica. Set it to false behind a proxy. */
      readonly called?: boolean;
      readonly onLine?: (line: LogLine) => void;
      readonly circumstances?: ProcessCircumstances;
    },
  ): Promise<WebhookReplica> {
    const { called = true, circumstances, directory, onLine, plane, program } = options;
    const { environment, fullname, pod, port, probeUrl } = await prepareWebhook(options);
    const process = new ManagedProcess({
      name: "webhook",
      program,
      environment,
      logFile: join(directory, called ? "webhook.log" : `${pod}.log`),
      ...(onLine && { onLine }),
      ...(circumstances && { circumstances }),
    });
    if (called) await WebhookReplica.call(plane, fullname, port);
    return new WebhookReplica(process, probeUrl, port);
  }

  async ready(): Promise<boolean> {
    try {
      const response = await fetch(`${this.probeUrl}/readyz`, { signal: AbortSignal.timeout(10_000) });
      return response.ok;
    } catch {
      return false;
    }
  }

  /** Points the API server at the process's address, because Services have no address here. */
  static async call(plane: Plane, fullname: string, port: number): Promise<void> {
    const signal = AbortSignal.timeout(10_000);
    const url = `https://127.0.0.1:${port}/mutate`;
    const reference = {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "MutatingWebhookConfiguration",
      name: fullname,
    };
    const body = [
      { op: "remove", path: "/webhooks/0/clientConfig/service" },
      { op: "add", path: "/webhooks/0/clientConfig/url", value: url },
    ];
    await plane.api.patch(reference, { type: "json", body }, { signal });
  }
}
