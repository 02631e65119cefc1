import { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { WebSocket } from "ws";
import { apiFailure, type ClusterConnection, ClusterError, resourcePath } from "../../../cluster/kubernetes/index.ts";
import { parseJson } from "../../../core/lib/index.ts";

export type PodPort = { readonly namespace: string; readonly name: string; readonly port: number };

const dataChannel = 0;

/**
 * Opens a connection to a port of a pod through the API server. The first byte of each WebSocket message names its
 * channel: data or error. The first message of each channel holds only the port number, and is skipped.
 * https://github.com/kubernetes/cri-streaming/blob/v0.37.2/pkg/streaming/portforward/websocket.go
 */
export async function forwardPort(
  { api, credentials }: ClusterConnection,
  { namespace, name, port }: PodPort,
): Promise<Duplex> {
  const { headers, tls, agent } = await credentials.current();
  const path = resourcePath({ group: "", version: "v1", plural: "pods", namespace, name, subresource: "portforward" });
  const socket = new WebSocket(`${api.address}${path}?ports=${port}`, "v4.channel.k8s.io", {
    ...tls,
    agent,
    handshakeTimeout: 15_000,
    finishRequest: (request) => request.setHeaders(new Map(Object.entries(headers))).end(),
  });
  const stream = new Duplex({
    read: () => socket.resume(),
    write: (chunk: Buffer, _, done) => socket.send(Buffer.concat([Buffer.of(dataChannel), chunk]), done),
    destroy: (error, done) => {
      socket.terminate();
      done(error);
    },
  });
  const fail = (why: string) =>
    stream.destroy(new ClusterError(`cannot forward port ${port} of pod ${namespace}/${name}: ${why}`));
  const opened = new Set<number | undefined>();
  socket.on("message", (message: Buffer) => {
    const [channel] = message;
    if (!opened.has(channel)) opened.add(channel);
    else if (channel !== dataChannel) fail(message.toString("utf8", 1));
    else if (!stream.push(message.subarray(1))) socket.pause();
  });
  socket.on("close", () => stream.push(null));
  socket.on("error", ({ message }) => fail(message));
  socket.on("unexpected-response", (_, response) => {
    void text(response)
      .catch(() => "")
      .then((body) => fail(apiFailure({ status: response.statusCode ?? 0, body: parseJson(body) ?? body })));
  });
  return new Promise((resolve, reject) => {
    socket.on("open", () => resolve(stream));
    stream.on("error", reject);
  });
}
