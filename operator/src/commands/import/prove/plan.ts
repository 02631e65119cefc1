// Plans the test cases of `--prove`. A test case is a probe (a test request) together with its expected outcome.
import { compareText, type Fields, fieldsOf, listOf } from "../../../core/lib/index.ts";
import { streamsOf } from "../convert/streams.ts";
import { ImportError } from "../import-error.ts";
import { type Imported, type ImportedSite, streamsHost } from "../import.ts";
import { dig, keyOf, type SourceObject } from "../input/objects.ts";
import { statementsAt } from "../nginx/locations.ts";
import type { Difference } from "../report/notes.ts";
import { createReplay, parseLogLine } from "./access-log.ts";
import { explain } from "./differences.ts";
import { logLines } from "./log-lines.ts";
import { formatBackend, predict, type Prediction } from "./model.ts";
import { outageProbes, probesOf, withinLimits } from "./probes.ts";
import { type Expectation, type Outcome, type Probe, usualAddress } from "./proof.ts";

export type TestCase = {
  readonly gateway: string;
  readonly host: string;
  readonly rule: string;
  readonly probe: Probe;
  readonly expected: Expectation;
  readonly isFromLog?: true;
  /** The reported difference that explains why an aspect is not as expected. */
  readonly explain?: (got: Outcome, aspect: string) => Difference | undefined;
};

export type Plan = {
  readonly testCases: readonly TestCase[];
  readonly ports: Readonly<Record<string, Fields>>;
  readonly skippedLines: Readonly<Record<string, number>>;
};

export async function planProof(
  { sites, notes }: Imported,
  objects: readonly SourceObject[],
  log: string | undefined,
): Promise<Plan> {
  const naming = notes.filter(({ difference }) => difference !== undefined);
  const byHost = Map.groupBy(
    naming.flatMap((note) => (note.hosts?.length ? note.hosts : [""]).map((host) => ({ host, note }))),
    ({ host }) => host,
  );

  function testCaseOf(site: ImportedSite, host: string, probe: Probe, prediction: Prediction): TestCase {
    const { location } = prediction;
    const isClosed = location !== undefined && site.closed.has(location);
    return {
      gateway: site.gateway,
      host,
      rule: location ? `${host} ${location.path} (Ingress ${keyOf(location.settings.ingress)})` : host,
      probe: pastCache(probe, prediction),
      // A closed rule must return 403. The model cannot predict that, because it does not know the guard that could not
      // be imported.
      expected: isClosed ? { status: "403", service: "" } : prediction.expected,
      explain: (got, aspect) => {
        const named = [host, ""].flatMap((each) => byHost.get(each) ?? []).map(({ note }) => note);
        return isClosed && got["service"] ? undefined : explain({ ...prediction, site, probe, got, aspect }, named);
      },
    };
  }

  const { entries, skippedLines } = log === undefined ? { entries: [], skippedLines: {} } : await readLog(log, sites);
  const testCases = sites.flatMap((site) => {
    const derived = site.chosen.flatMap((server) =>
      probesOf(site, server).map((probe) => ({ host: server.host, probe })),
    );
    const outages = outageProbes(
      site,
      derived.map(({ probe }) => probe),
      site.closed,
    ).map((probe) => ({ host: predict(site, probe).server?.host ?? "", probe }));
    const logged = entries
      .filter((entry) => entry.site === site)
      .map((entry) => ({ ...entry, host: entry.server.host }));
    const all = withinLimits<{ host: string; probe: Probe; expected?: Expectation }>(site, [
      ...derived,
      ...outages,
      ...logged,
    ]);
    return [
      ...all.map(
        ({ host, probe, expected }): TestCase => ({
          ...testCaseOf(site, host, probe, { ...predict(site, probe), ...(expected && { expected }) }),
          ...(expected && { isFromLog: true }),
        }),
      ),
      ...streamTestCases(site),
    ];
  });
  return { testCases, ports: portsOf(objects), skippedLines };
}

/** Makes a probe bypass the cache, because the model has none and expects each probe to reach its Service. */
const pastCache = (probe: Probe, { server, location }: Prediction): Probe =>
  server && location && statementsAt(server, location).some(({ kind }) => kind === "cache")
    ? { ...probe, headers: { ...probe.headers, "cache-control": "no-store" } }
    : probe;

const streamTestCases = ({ controller, gateway, hasStreams }: ImportedSite): readonly TestCase[] =>
  streamsOf(controller)
    .filter(
      ({ protocol, isValid, encodes, backend }) =>
        hasStreams && protocol === "TCP" && isValid && !encodes && typeof backend.port === "number",
    )
    .map(({ port, backend }) => ({
      gateway,
      host: streamsHost,
      rule: `tcp-services ${port}`,
      probe: {
        scheme: "http",
        host: "tcp.invalid",
        port,
        method: "GET",
        path: "/",
        headers: {},
        address: usualAddress,
      },
      expected: { service: formatBackend(backend) },
    }));

const portsOf = (objects: readonly SourceObject[]): Plan["ports"] =>
  Object.fromEntries(
    objects
      .filter(({ kind }) => kind === "Service")
      .flatMap((service) =>
        listOf(dig(service.value, "spec", "ports"))
          .map(fieldsOf)
          .filter(({ protocol }) => protocol !== "UDP")
          .map((port) => [
            `${keyOf(service)}:${String(port["port"])}`,
            Object.fromEntries(Object.entries(port).filter(([field]) => field === "name" || field === "appProtocol")),
          ]),
      ),
  );

const maxLogRequests = 50_000;

async function readLog(file: string, sites: readonly ImportedSite[]) {
  const replays = sites.map((site) => ({ site, replay: createReplay(site, site.chosen) }));
  const skippedLines: Record<string, number> = {};
  const entries = [];
  for await (const line of logLines(file)) {
    const entry = parseLogLine(line);
    const results = entry === undefined ? [] : replays.map(({ site, replay }) => ({ site, result: replay(entry) }));
    const { site, result = "not in the default format" } =
      results.find((each) => typeof each.result !== "string") ?? results[0] ?? {};
    const why = typeof result === "string" ? result : `beyond the first ${maxLogRequests}`;
    if (site && typeof result !== "string" && entries.length < maxLogRequests) entries.push({ ...result, site });
    else skippedLines[why] = (skippedLines[why] ?? 0) + 1;
  }
  if (entries.length === 0)
    throw new ImportError(`${file} has no line to replay: ${Object.keys(skippedLines).join("; ") || "it is empty"}`);
  return { entries: entries.toSorted((left, right) => compareText(left.probe.host, right.probe.host)), skippedLines };
}
