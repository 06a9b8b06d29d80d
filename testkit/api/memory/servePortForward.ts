import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { acceptChannels, channelFrames, readClientFrame } from "./channelFrames.ts";
import type { PodAccess } from "./PodAccess.ts";

const path = /^\/api\/v1\/namespaces\/([^/]+)\/pods\/([^/]+)\/portforward\?ports=(\d+)$/;

const [dataChannel, errorChannel] = [0, 1];

/**
 * Answers an upgrade to a port-forward of one port, as the kubelet does over WebSocket
 * (cri/streaming/portforward/websocket.go). kubectl's own port-forward tunnels SPDY, which is not served.
 */
export function servePortForward(
  pods: PodAccess,
  { headers, url = "" }: IncomingMessage,
  client: Duplex,
): void {
  const [, namespace, name, digits] = path.exec(url) ?? [];
  if (namespace === undefined || name === undefined || !pods.connect)
    return void client.end("HTTP/1.1 404 Not Found\r\n\r\n");
  const port = Number(digits);
  client.write(acceptChannels(headers));
  for (const channel of [dataChannel, errorChannel])
    client.write(channelFrames(channel, Buffer.of(port % 256, port >> 8)));
  const pod = pods.connect({ namespace, name, port });
  pod.on("data", (data: Buffer) => client.write(channelFrames(dataChannel, data)));
  pod.on("error", ({ message }) =>
    client.write(channelFrames(errorChannel, Buffer.from(`error forwarding port ${port}: ${message}`))),
  );
  pod.on("close", () => client.end());
  let unread: Buffer = Buffer.alloc(0);
  client.on("data", (bytes: Buffer) => {
    unread = Buffer.concat([unread, bytes]);
    for (let frame = readClientFrame(unread); frame; frame = readClientFrame(unread)) {
      if (frame.data) pod.write(frame.data);
      unread = frame.rest;
    }
  });
  client.on("end", () => client.destroy()).on("close", () => pod.destroy());
}
