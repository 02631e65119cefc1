import { createSocket } from "node:dgram";
import { once } from "node:events";
import type { JsonObject } from "@bufbuild/protobuf";
import { parseIpRange } from "@gatewright/crd-types/internal";

export type DnsServer = {
  readonly port: number;
  /** By name in lower case, an IP address, or how the server fails: `SERVFAIL`, `NXDOMAIN` or `silence`. Names that are not here do not exist. */
  readonly answers: Map<string, string>;
  /** Names that were asked for so far. */
  readonly asked: ReadonlySet<string>;
  readonly close: () => Promise<void>;
};

const codes = { SERVFAIL: 2, NXDOMAIN: 3 } as const;

/** A DNS server on loopback. */
export async function startDnsServer(): Promise<DnsServer> {
  const socket = createSocket("udp4");
  const answers = new Map<string, string>();
  const asked = new Set<string>();
  socket.on("message", (query, { port, address }) => {
    const { name, type, end } = questionOf(query);
    asked.add(name);
    const answer = answers.get(name) ?? "NXDOMAIN";
    if (answer !== "silence") socket.send(respond(query.subarray(0, end), answer, type), port, address);
  });
  socket.bind(0, "127.0.0.1");
  await once(socket, "listening");
  return {
    port: socket.address().port,
    answers,
    asked,
    close: () => new Promise((resolve) => socket.close(() => resolve())),
  };
}

const headerBytes = 12;
const [typeA, typeAaaa] = [1, 28];

function questionOf(query: Buffer): { readonly name: string; readonly type: number; readonly end: number } {
  const labels: string[] = [];
  let at = headerBytes;
  for (let length = query.readUInt8(at); length > 0; length = query.readUInt8(at)) {
    labels.push(query.toString("latin1", at + 1, at + 1 + length).toLowerCase());
    at += 1 + length;
  }
  return { name: labels.join("."), type: query.readUInt16BE(at + 1), end: at + 5 };
}

/** Echoes the question, followed by the address, if it is of the family in question. https://www.rfc-editor.org/rfc/rfc1035#section-4.1 */
function respond(question: Buffer, answer: string, type: number): Buffer {
  const code = answer === "SERVFAIL" || answer === "NXDOMAIN" ? codes[answer] : 0;
  const hasAddress = code === 0 && type === (answer.includes(":") ? typeAaaa : typeA);
  const response = Buffer.from(question);
  response.writeUInt16BE(0x8180 | code, 2);
  for (const [at, count] of [1, hasAddress ? 1 : 0, 0, 0].entries()) response.writeUInt16BE(count, 4 + 2 * at);
  if (!hasAddress) return response;
  const ttlSeconds = 1;
  const { first, bits } = parseIpRange(answer);
  const record = Buffer.from([0xc0, headerBytes, 0, type, 0, 1, 0, 0, 0, ttlSeconds, 0, bits / 8]);
  return Buffer.concat([response, record, Buffer.from(first.toString(16).padStart(bits / 4, "0"), "hex")]);
}

/** Our resolver, asking a server of ours, and waiting for its answers for longer than any test runs. */
export const resolverAt =
  (port: number) =>
  (bootstrap: JsonObject): JsonObject => {
    const own = bootstrap["typed_dns_resolver_config"] as { readonly typed_config: JsonObject };
    const address = { socket_address: { address: "127.0.0.1", port_value: port } };
    const typed_config = { ...own.typed_config, resolvers: [address], query_timeout_seconds: 600 };
    return { ...bootstrap, typed_dns_resolver_config: { ...own, typed_config } };
  };
