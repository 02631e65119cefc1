import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { freePort } from "./free-port.ts";
import { testProgram } from "./test-programs.ts";

type Attributes = readonly {
  readonly key: string;
  readonly value: { readonly stringValue?: string; readonly intValue?: string };
}[];

type Item = {
  readonly traceId?: string;
  readonly spanId?: string;
  readonly parentSpanId?: string;
  readonly name?: string;
  readonly body?: { readonly stringValue?: string };
  readonly attributes?: Attributes;
};

/** A span or a log record, with the attributes of its resource. `token` is the header `x-token` of its export. */
export type Received = Omit<Item, "attributes"> & {
  readonly attributes: Readonly<Record<string, string | number | undefined>>;
  readonly token: string | undefined;
};

type Resource = {
  readonly resource: { readonly attributes?: Attributes };
  readonly scopeSpans?: readonly { readonly spans: readonly Item[] }[];
  readonly scopeLogs?: readonly { readonly logRecords: readonly Item[] }[];
};
type Line = { token?: string[] | null; export?: { resourceSpans?: Resource[]; resourceLogs?: Resource[] } };

export type Collector = Awaited<ReturnType<typeof startCollector>>;

/** The OTLP receiver of the OpenTelemetry Collector, on loopback or in a lab. */
export async function startCollector(
  tls?: { readonly certificate: string; readonly privateKey: string },
  { address = "127.0.0.1", inside = (command: readonly string[]) => command } = {},
) {
  const binary = await testProgram("collector");
  const port = await freePort();
  const grpc = {
    endpoint: `${address}:${port}`,
    include_metadata: true,
    ...(tls && { tls: { cert_pem: tls.certificate, key_pem: tls.privateKey } }),
  };
  const [program = "", ...args] = inside([binary, JSON.stringify({ protocols: { grpc } })]);
  const child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
  const [spans, logs]: [Received[], Received[]] = [[], []];
  const lines = createInterface(child.stdout).on("line", (text) => {
    const { token, export: { resourceSpans = [], resourceLogs = [] } = {} } = JSON.parse(text) as Line;
    spans.push(...resourceSpans.flatMap((resource) => itemsOf(resource, token?.[0])));
    logs.push(...resourceLogs.flatMap((resource) => itemsOf(resource, token?.[0])));
  });
  await once(lines, "line");
  return { port, spans, logs, close: () => void child.stdin.end() };
}

const itemsOf = ({ resource, scopeSpans = [], scopeLogs = [] }: Resource, token: string | undefined): Received[] =>
  [...scopeSpans.flatMap(({ spans }) => spans), ...scopeLogs.flatMap(({ logRecords }) => logRecords)].map((item) => {
    const all = [...(resource.attributes ?? []), ...(item.attributes ?? [])];
    const values = all.map(({ key, value }) => [key, value.intValue ? Number(value.intValue) : value.stringValue]);
    return { ...item, token, attributes: Object.fromEntries(values) };
  });
