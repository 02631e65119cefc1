// Plans the test cases of `import --prove`: probes (test requests), each with the response that nginx would give.
import { compareText, type Fields, fieldsOf, isFields, listOf, parseJson } from "../../../core/lib/index.ts";
import { parseStreamServices } from "../convert/streams.ts";
import { ImportError } from "../import-error.ts";
import { type ImportedController, type ImportedIngresses, streamsPseudoHost } from "../import.ts";
import { dig, namespacedName, type SourceObject } from "../input/objects.ts";
import { statementsAt } from "../nginx/locations.ts";
import type { KnownDifference } from "../report/notes.ts";
import { createLogReplay, logLines, parseNginxLogLine } from "./access-log.ts";
import { findKnownDifference } from "./differences.ts";
import { formatBackend, type Prediction, predictNginx } from "./model.ts";
import { deriveProbes, fitProbesToRateLimits, outageProbes } from "./probes.ts";
import { defaultClientAddress, type Expectation, type Probe, type ProbeOutcome } from "./proof.ts";

export type TestCase = {
  readonly gateway: string;
  readonly host: string;
  readonly rule: string;
  readonly probe: Probe;
  readonly expected: Expectation;
  readonly isFromLog?: true;
  /** The reported difference that explains why an aspect is not as expected. */
  readonly explain?: (got: ProbeOutcome, aspect: string) => KnownDifference | undefined;
};

export type ProofPlan = {
  readonly testCases: readonly TestCase[];
  readonly ports: Readonly<Record<string, Fields>>;
  readonly skippedLines: Readonly<Record<string, number>>;
};

export async function planProof(
  { sites, notes }: ImportedIngresses,
  objects: readonly SourceObject[],
  log: string | undefined,
): Promise<ProofPlan> {
  const notesWithDifference = notes.filter(({ difference }) => difference !== undefined);
  const byHost = Map.groupBy(
    notesWithDifference.flatMap((note) => (note.hosts?.length ? note.hosts : [""]).map((host) => ({ host, note }))),
    ({ host }) => host,
  );

  function testCaseOf(nginx: ImportedController, host: string, probe: Probe, prediction: Prediction): TestCase {
    const { location } = prediction;
    const isClosed = location !== undefined && nginx.closed.has(location);
    return {
      gateway: nginx.gateway,
      host,
      rule: location ? `${host} ${location.path} (Ingress ${namespacedName(location.settings.ingress)})` : host,
      probe: bypassCache(probe, prediction),
      // A closed rule must return 403. The model cannot predict that, because it does not know the guard that could not
      // be imported.
      expected: isClosed ? { status: "403", service: "" } : prediction.expected,
      explain: (got, aspect) => {
        const named = [host, ""].flatMap((each) => byHost.get(each) ?? []).map(({ note }) => note);
        return isClosed && got["service"]
          ? undefined
          : findKnownDifference({ ...prediction, nginx, probe, got, aspect }, named);
      },
    };
  }

  const { entries, skippedLines } = log === undefined ? { entries: [], skippedLines: {} } : await readLog(log, sites);
  const testCases = sites.flatMap((nginx) => {
    const derived = nginx.chosen.flatMap((server) =>
      deriveProbes(nginx, server).map((probe) => ({ host: server.host, probe })),
    );
    const outages = outageProbes(
      nginx,
      derived.map(({ probe }) => probe),
      nginx.closed,
    ).map((probe) => ({ host: predictNginx(nginx, probe).server?.host ?? "", probe }));
    const logged = entries
      .filter((entry) => entry.nginx === nginx)
      .map((entry) => ({ ...entry, host: entry.server.host }));
    const all = fitProbesToRateLimits<{ host: string; probe: Probe; expected?: Expectation }>(nginx, [
      ...derived,
      ...outages,
      ...logged,
    ]);
    return [
      ...all.map(
        ({ host, probe, expected }): TestCase => ({
          ...testCaseOf(nginx, host, probe, { ...predictNginx(nginx, probe), ...(expected && { expected }) }),
          ...(expected && { isFromLog: true }),
        }),
      ),
      ...streamTestCases(nginx),
    ];
  });
  return { testCases, ports: servicePortsById(objects), skippedLines };
}

/** Makes a probe bypass the cache, because the model has none and expects each probe to reach its Service. */
const bypassCache = (probe: Probe, { server, location }: Prediction): Probe =>
  server && location && statementsAt(server, location).some(({ kind }) => kind === "cache")
    ? { ...probe, headers: { ...probe.headers, "cache-control": "no-store" } }
    : probe;

const streamTestCases = ({ controller, gateway, hasStreams }: ImportedController): readonly TestCase[] =>
  parseStreamServices(controller)
    .filter(
      ({ protocol, isValid, encodes, backend }) =>
        hasStreams && protocol === "TCP" && isValid && !encodes && typeof backend.port === "number",
    )
    .map(({ port, backend }) => ({
      gateway,
      host: streamsPseudoHost,
      rule: `tcp-services ${port}`,
      probe: {
        scheme: "http",
        host: "tcp.invalid",
        port,
        method: "GET",
        path: "/",
        headers: {},
        address: defaultClientAddress,
      },
      expected: { service: formatBackend(backend) },
    }));

const servicePortsById = (objects: readonly SourceObject[]): ProofPlan["ports"] =>
  Object.fromEntries(
    objects
      .filter(({ kind }) => kind === "Service")
      .flatMap((service) =>
        listOf(dig(service.value, "spec", "ports"))
          .map(fieldsOf)
          .filter(({ protocol }) => protocol !== "UDP")
          .map((port) => [
            `${namespacedName(service)}:${String(port["port"])}`,
            Object.fromEntries(Object.entries(port).filter(([field]) => field === "name" || field === "appProtocol")),
          ]),
      ),
  );

const maxLogRequests = 50_000;

async function readLog(file: string, sites: readonly ImportedController[]) {
  const replays = sites.map((nginx) => ({ nginx, replay: createLogReplay(nginx, nginx.chosen) }));
  const skippedLines: Record<string, number> = {};
  const entries = [];
  for await (const line of logLines(file)) {
    const entry = parseNginxLogLine(line);
    const results = entry === undefined ? [] : replays.map(({ nginx, replay }) => ({ nginx, result: replay(entry) }));
    const { nginx, result = "not in the default format" } =
      results.find((each) => typeof each.result !== "string") ?? results[0] ?? {};
    const why = typeof result === "string" ? result : `beyond the first ${maxLogRequests}`;
    if (nginx && typeof result !== "string" && entries.length < maxLogRequests) entries.push({ ...result, nginx });
    else skippedLines[why] = (skippedLines[why] ?? 0) + 1;
  }
  if (entries.length === 0)
    throw new ImportError(`${file} has no line to replay: ${Object.keys(skippedLines).join("; ") || "it is empty"}`);
  return { entries: entries.toSorted((left, right) => compareText(left.probe.host, right.probe.host)), skippedLines };
}

// The file in which `--prove` saves its requests, so that CI can repeat them: a line with the ports of Services, then a
// line for each `TestCase`.

export const formatProofPlan = ({ ports, testCases }: Pick<ProofPlan, "ports" | "testCases">): string =>
  [{ ports }, ...testCases].map((line) => `${JSON.stringify(line)}\n`).join("");

const isTestCase = (value: unknown): value is TestCase =>
  ["gateway", "host", "rule"].every((field) => typeof dig(value, field) === "string") &&
  ["scheme", "host", "method", "path", "address"].every((field) => typeof dig(value, "probe", field) === "string") &&
  isFields(dig(value, "probe", "headers")) &&
  isFields(dig(value, "expected")) &&
  dig(value, "explain") === undefined;

export function parseProofPlan(file: string, text: string): ProofPlan {
  const lines = text
    .trimEnd()
    .split("\n")
    .map((line, index) => {
      const value = parseJson(line);
      if (isTestCase(value) || (index === 0 && isFields(dig(value, "ports")))) return value;
      throw new ImportError(`${file}:${index + 1}: this is not a probe`);
    });
  const ports = Object.entries(fieldsOf(dig(lines[0], "ports"))).map(([id, fields]) => [id, fieldsOf(fields)] as const);
  return { ports: Object.fromEntries(ports), testCases: lines.filter(isTestCase), skippedLines: {} };
}
