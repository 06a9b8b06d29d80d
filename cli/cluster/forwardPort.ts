import type { ClientRequest, IncomingMessage } from "node:http";
import { Agent } from "node:http";
import type { RequestOptions } from "node:https";
import { Duplex, PassThrough } from "node:stream";
import { ApiError } from "../../lib/kube/ApiError.ts";
import { type KubeConfig, WebSocketHandler } from "../../lib/kube/clientNode.ts";
import { resourcePath } from "../../lib/kube/http/resourcePath.ts";
import { statusError } from "../../lib/kube/http/statusError.ts";
import { tlsOptions } from "../../lib/kube/http/tlsOptions.ts";
import type { KubeCredentials } from "../../lib/kube/KubeConnection.ts";

export interface PodPort {
  readonly namespace: string;
  readonly name: string;
  readonly port: number;
}

/** The parts of the `ws` package's WebSocket that this file uses. */
interface Tunnel {
  send(data: Buffer): void;
  terminate(): void;
  once(event: "close", listener: () => void): void;
}

const dataChannel = 0;

/** Each channel begins with the port's number (kubelet, cri/streaming/portforward/websocket.go). */
const portBytes = 2;

/** Bytes of one message. The kubelet sends 32 KiB at a time. */
const maxPayload = 1024 * 1024;

function refusal(status: number, { name, namespace }: PodPort): ApiError {
  const hint = status === 403 ? "; it needs the rights to get and create pods/portforward" : "";
  const message = `port-forward to ${namespace}/${name} was refused with HTTP ${status}${hint}`;
  return new ApiError({ status, reason: statusError(status, "").reason, message });
}

/** Opens client-node's WebSocket. It takes a KubeConfig, but reads only the address and the options from it. */
async function openTunnel(
  server: URL,
  options: RequestOptions,
  pod: PodPort,
  onData: (channel: number, data: Buffer) => boolean,
): Promise<Tunnel> {
  let status: number | undefined;
  const finishRequest = (request: ClientRequest): void => {
    request.prependListener("response", ({ statusCode }: IncomingMessage) => (status = statusCode)).end();
  };
  const config = {
    getCurrentCluster: () => ({ server: server.href.replace(/\/$/, "") }),
    applyToHTTPSOptions: async (into: object) => Object.assign(into, options, { finishRequest, maxPayload }),
  } as unknown as KubeConfig;
  const unused = { stdin: new PassThrough(), stdout: new PassThrough(), stderr: new PassThrough() };
  const path = resourcePath({ apiVersion: "v1", kind: "Pod", ...pod, subresource: "portforward" });
  try {
    const handler = new WebSocketHandler(config, undefined, unused);
    return (await handler.connect(`${path}?ports=${pod.port}`, null, onData)) as Tunnel;
  } catch (event) {
    throw status === undefined
      ? ((event as { readonly error?: unknown }).error ?? event)
      : refusal(status, pod);
  }
}

/**
 * Connects to a port on a pod's loopback interface, as `kubectl port-forward` does, and resolves with an HTTP agent for
 * one request. The connection lasts until the signal aborts. client-node's class PortForward would bring its typed
 * APIs and undici into the bundle, so this uses the WebSocket handler beneath it.
 */
export async function forwardPort(
  server: URL,
  { agent, headers, tls }: KubeCredentials,
  pod: PodPort,
  signal: AbortSignal,
): Promise<Agent> {
  const begun = new Set<number>();
  let failure: Error | undefined;
  let hasEnded = false;
  const socket = new Duplex({
    // The kubelet may report a failure before the request is listening.
    read: () => settle(),
    write: (chunk: Buffer, _encoding, done) => {
      tunnel.send(Buffer.concat([Buffer.of(dataChannel), chunk]));
      done();
    },
  });
  const settle = (): void => {
    if (socket.listenerCount("error") === 0) return;
    if (failure) socket.destroy(failure);
    else if (hasEnded) socket.push(null);
  };
  const options = { ...tlsOptions(tls), agent, headers, signal };
  const tunnel = await openTunnel(server, options, pod, (channel, message) => {
    const data = begun.has(channel) ? message : message.subarray(portBytes);
    begun.add(channel);
    if (data.length === 0) return true;
    if (channel === dataChannel) socket.push(data);
    else failure ??= new Error(data.toString("utf8", 0, 1_000));
    settle();
    return true;
  });
  tunnel.once("close", () => {
    hasEnded = true;
    settle();
  });
  if (signal.aborted) tunnel.terminate();
  signal.addEventListener("abort", () => tunnel.terminate(), { once: true });
  return Object.assign(new Agent(), { createConnection: () => socket });
}
