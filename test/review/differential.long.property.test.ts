// Random pairs of configurations on a real Envoy: `diff` must report each request whose answer differs, and each of its
// curl commands must get different answers. FUZZ_RUNS is the number of pairs, and FUZZ_SEED generates others.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { setTimeout } from "node:timers/promises";
import fc from "fast-check";
import { coversHostname } from "../../operator/src/gatewayapi/index.ts";
import {
  deriveChangedClasses,
  holdsForSample,
  type ListenerHost,
} from "../../operator/src/inspect/request-classes/index.ts";
import { diff, type DiffChange } from "../../operator/src/inspect/review/index.ts";
import { joinDocuments, service } from "../e2e/support/manifests.ts";
import { type Standalone, startStandalone } from "../e2e/support/standalone.ts";
import { classWith, manifest } from "../explain/support/tables.ts";
import { freePort } from "../support/free-port.ts";
import { fuzzSettings } from "../support/fuzz.ts";
import { needProgram } from "../support/needs.ts";
import { arbitraryPair, arbitraryRequest, commonObjects, objectsOf } from "./support/pairs.ts";
import { versionsOf } from "./support/versions.ts";

const { seed, numRuns } = fuzzSettings(30);
/** The pairs that share one Gateway, which may have 64 listeners. */
const batchSize = 30;
const requestsOfPair = 40;
const password = "-u user:password";

type Request = (typeof arbitraryRequest extends fc.Arbitrary<infer T> ? T : never) & { readonly domain: string };

const quote = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;

const argumentsOf = (
  { host, domain, path, query, method, headers, from, hasPassword }: Request,
  port: number,
): string =>
  [
    `-X ${method} --interface ${from}`,
    ...headers.map(([name, value]) => `-H ${quote(`${name}: ${value}`)}`),
    hasPassword ? password : "",
    quote(`http://${host}.${domain}:${port}${path}${query === undefined ? "" : `?q=${query}`}`),
  ].join(" ");

/** Answers each request with its own name and the request's head. Node's HTTP server would refuse some methods. */
async function startBackend(name: string) {
  const port = await freePort();
  const server = createServer((socket) => {
    let received = "";
    socket.setEncoding("latin1").on("error", () => socket.destroy());
    socket.on("data", (text: string) => {
      const heads = (received + text).split("\r\n\r\n");
      received = heads.pop() ?? "";
      for (const body of heads.map((head) => `${name}\r\n${head}\r\n`))
        socket.write(`HTTP/1.1 200 OK\r\ncontent-length: ${body.length}\r\n\r\n${body}`, "latin1");
    });
  });
  await once(server.listen(port, "127.0.0.1"), "listening");
  return { name, port, close: () => server.close() };
}

/** Runs curl with each list of arguments. Returns the responses without what differs from request to request. */
async function send(commands: readonly string[], port: number): Promise<readonly string[]> {
  const common = `-s -i --noproxy '*' --connect-to ::127.0.0.1:${port} -w '~end~'`;
  // One process sends many requests, except over HTTP/2, whose connections curl does not reuse reliably.
  const isAlone = (index: number) => commands[index]?.includes("--http2") ?? true;
  const script = commands.map(
    (each, index) =>
      `${isAlone(index) || isAlone(index - 1) || index % 100 === 0 ? "\ncurl" : " --next"} ${common} ${each}`,
  );
  const output = await new Promise<string>((resolve) => {
    execFile("sh", { maxBuffer: 1 << 28 }, (_, stdout) => resolve(stdout)).stdin?.end(script.join(""));
  });
  const responses = output.split("~end~").slice(0, -1);
  assert.equal(responses.length, commands.length);
  return responses.map((text) =>
    text
      .replaceAll(/^(date|content-length|x-request-id): .*\r\n/gim, "")
      .replaceAll(/(-timeout-ms: )(\d+)/g, (_, start: string, ms: string) => start + Math.round(Number(ms) / 1000)),
  );
}

const isAt = ({ host, hosts }: ListenerHost, name: string): boolean =>
  coversHostname(host, name) &&
  ![...hosts].some((other) => other !== host && coversHostname(host, other) && coversHostname(other, name));

const sampleOf = ({ host, domain, path, method, headers, query, from }: Request) =>
  new Map<string, readonly string[]>([
    ...Object.entries({ host: [`${host}.${domain}`], path: [path], method: [method], client: [from] }),
    ...[...Map.groupBy(headers, ([name]) => name)].map(
      ([name, lines]) => [`header ${name}`, lines.map(([, value]) => value)] as const,
    ),
    ["query q", query === undefined ? [] : [query]],
  ]);

/** Whether the printed URL of a class has the request. */
function isPrinted({ url, pathType }: DiffChange, request: Request): boolean {
  const [, host = "", path = ""] = /^http:\/\/([^:]+):\d+(.*)$/.exec(url) ?? [];
  if (!coversHostname(host, `${request.host}.${request.domain}`)) return false;
  if (pathType === "RegularExpression") return new RegExp(`^/?(?:${path.slice(1)})$`).test(request.path);
  return path === request.path || (pathType === "PathPrefix" && request.path.startsWith(path.replace(/\/?$/, "/")));
}

describe(`diff against a real Envoy (seed ${seed})`, function () {
  this.timeout(60_000 + numRuns * 2_000);
  before(() => needProgram("curl"));
  let product: Standalone | undefined;
  let backends: readonly Awaited<ReturnType<typeof startBackend>>[];
  let port: number;
  let served = 0;

  before(async () => {
    backends = await Promise.all(["one", "two", "guarded"].map(startBackend));
    port = await freePort();
  });
  after(() => Promise.all([product, ...backends].map(async (each) => each?.close())));

  function manifestsOf(versions: readonly Parameters<typeof objectsOf>[0][]): string {
    const all = versions.map((version, index) => objectsOf(version, `p${index}.io`, port));
    const listeners = [
      { name: "mark", protocol: "HTTP", port, hostname: "mark.io" },
      ...all.flatMap((each) => each.listeners),
    ];
    return joinDocuments(
      // With all hosts in one route table, Envoy switches to the next version at once.
      classWith("whole", { virtualHostDiscovery: { threshold: 100_000 } }),
      manifest("Gateway", "team-a/gw", { gatewayClassName: "whole", listeners }),
      commonObjects,
      ...backends.map((backend) => service(backend.name, [backend])),
      ...all.flatMap(({ routes }) => routes),
    );
  }

  /** Waits until Envoy serves the manifests. A route that uses all backends shows the number of the version. */
  async function serve(manifests: string): Promise<void> {
    const mark = `version-${++served}-`;
    const rules = backends.map(({ name }) => ({
      matches: [{ path: { value: `/${name}` } }],
      filters: [{ type: "RequestHeaderModifier", requestHeaderModifier: { set: [{ name: "x-mark", value: mark }] } }],
      backendRefs: [{ name, port: 80 }],
    }));
    const text =
      manifests + manifest("HTTPRoute", "team-a/mark", { parentRefs: [{ name: "gw" }], hostnames: ["mark.io"], rules });
    if (product === undefined)
      product = await startStandalone({
        files: { "all.yaml": text },
        args: ["--drain-seconds", "0"],
        statusDirectory: false,
      });
    else await product.write("all.yaml", text);
    const probes = backends.map(({ name }) => `${password} http://mark.io/${name}`);
    for (const deadline = Date.now() + 60_000; Date.now() < deadline; await setTimeout(50))
      if ((await send(probes, port)).every((response) => response.includes(mark))) return;
    assert.fail(`Envoy does not serve ${mark}: ${product.output().slice(-2_000)}`);
  }

  async function tryBatch(batch: number, size: number) {
    const sampling = { seed: seed * 100_003 + batch, unbiased: true };
    const pairs = fc.sample(arbitraryPair, { ...sampling, numRuns: size });
    const requests = fc
      .sample(arbitraryRequest, { ...sampling, numRuns: size * requestsOfPair })
      .map((request, index): Request => ({ ...request, domain: `p${index % size}.io` }));
    const texts = [0, 1].map((side) => manifestsOf(pairs.flatMap((pair) => pair[side] ?? [])));
    const versions = versionsOf(texts[0] ?? "", texts[1] ?? "", true);
    const { changes, gaps } = diff(versions, Infinity);
    const { classes } = deriveChangedClasses(versions[0].configuration, versions[1].configuration);
    assert.deepEqual([gaps, changes.length], [[], classes.length]);
    const examples = changes.filter(({ curl }) => curl !== undefined);
    // A curl command has no credentials, so it is also sent with them.
    const commands = [
      ...examples.flatMap(({ curl = "", from = "127.0.0.1" }) =>
        ["", password].map((more) => `--interface ${from} ${more} ${curl.slice("curl ".length)}`),
      ),
      ...requests.map((request) => argumentsOf(request, port)),
    ];
    const answers: (readonly string[])[] = [];
    for (const text of texts) {
      await serve(text);
      answers.push(await send(commands, port));
    }
    const differs = (index: number) => answers[0]?.[index] !== answers[1]?.[index];
    const different = requests.filter((_, index) => differs(2 * examples.length + index));
    const isReported = (request: Request) =>
      classes.some(
        ({ listenerHost, when }) =>
          isAt(listenerHost, `${request.host}.${request.domain}`) && holdsForSample(when, sampleOf(request)),
      ) &&
      (request.path.includes(";") || changes.some((change) => isPrinted(change, request)));
    const pairOf = (text: string) => pairs[Number(/\bp(\d+)\.io/.exec(text)?.[1])];
    const failures = [
      ...different
        .filter((request) => !isReported(request))
        .map((request) => ({
          unreported: argumentsOf(request, port),
          answers: answers.map((each) => each[2 * examples.length + requests.indexOf(request)]),
          pair: pairOf(request.domain),
        })),
      ...examples.flatMap((change, index) =>
        differs(2 * index) || differs(2 * index + 1)
          ? []
          : { same: change, answer: answers[0]?.[2 * index + 1], pair: pairOf(change.url) },
      ),
    ];
    return {
      failures,
      different: different.length,
      examples: examples.length,
      undecided: changes.length - examples.length,
    };
  }

  it(`reports each changed request of ${numRuns} pairs, with curl commands that show the change`, async () => {
    const results: Awaited<ReturnType<typeof tryBatch>>[] = [];
    for (let done = 0; done < numRuns; done += batchSize)
      results.push(await tryBatch(done, Math.min(batchSize, numRuns - done)));
    const failures = results.flatMap((result) => result.failures).map((failure) => JSON.stringify(failure));
    const sum = (name: "different" | "examples" | "undecided") =>
      results.reduce((all, result) => all + result[name], 0);
    const counts = `${sum("different")} changed requests, ${sum("examples")} curl commands, ${sum("undecided")} classes without one`;
    if (process.env["FUZZ_RUNS"]) process.stdout.write(`      ${counts}\n`);
    assert.ok(failures.length === 0, `${failures.length} failures:\n${failures.slice(0, 20).join("\n")}`);
    assert.ok(sum("different") > numRuns && sum("examples") > numRuns && sum("undecided") < numRuns / 2, counts);
  });
});
