// Features that work alone also work together. Each input is a rule with two or three random features, whose backend
// stops and starts, under random settings of the MeshConfig. FUZZ_SEED and FUZZ_RUNS give other and more inputs, and FUZZ_INPUT=3,7 runs only these.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { crc32 } from "node:zlib";
import type { RequestExplanation } from "../../../operator/src/inspect/explain/index.ts";
import { poll } from "../../support/wait.ts";
import { freePort } from "../../support/free-port.ts";
import { fuzzSettings } from "../../support/fuzz.ts";
import { type Answer, send } from "../../support/http-client.ts";
import { admit } from "../../support/translation.ts";
import {
  type CombinationGateway,
  isRed,
  logins,
  startCombinationGateway,
  statusesIn,
} from "../support/combination-gateway.ts";
import { type Backend, backendCookie, pageOf, startBackend } from "../support/combination-servers.ts";
import { type Combination, drawCombination, drawSettings, objectsOf } from "../support/combinations.ts";
import { allFeatures, diceOf, sessionHeader } from "../support/features.ts";
import { randomFrom } from "../support/tenant-objects.ts";

/** Inputs that Envoy gets at once. They wait for their health checks side by side. */
const perRound = 60;

const cookie = 'id="a b"; plain=1';
const [small, large] = [randomBytes(100), randomBytes(1_000_000)];

type Headers = Readonly<Record<string, string>>;

type Request = {
  /** It is also the query, which no rewrite changes. */
  readonly page: string;
  readonly path?: string;
  readonly body?: Buffer;
  readonly headers?: Headers;
};

/** What may happen to a request, beside what `explain` says. */
type Expected = { readonly from: readonly string[]; readonly orStatus?: readonly number[] };

const backendOf = ({ headers }: Answer) => headers["x-backend"]?.toString();

/** The headers that continue the session that an answer has started. */
function sessionIn({ headers }: Answer): Headers | undefined {
  const own = [headers["set-cookie"] ?? []].flat().find((line) => line !== backendCookie);
  if (own !== undefined) return { cookie: own.split(";")[0] ?? "" };
  return headers[sessionHeader] === undefined ? undefined : { [sessionHeader]: String(headers[sessionHeader]) };
}

function assertUnchanged(answer: Answer, backend: string, { page, body }: Request): void {
  assert.ok(answer.body === pageOf(backend, page.includes("large")), "the body of a response has changed");
  if (body === undefined) return;
  assert.ok(answer.headers["x-checksum"] === String(crc32(body)), "the body of a request has changed");
  assert.ok(answer.headers["x-cookie"] === cookie, "the cookies of a request have changed");
  assert.ok(answer.headers["set-cookie"]?.includes(backendCookie), "the cookie of a response has changed");
}

/** Returns a function that sends a request for one input, and asserts what must hold for any answer. */
function clientOf(gateway: CombinationGateway, { name, features }: Combination, mayFail: boolean) {
  const target = { port: gateway.port, host: `${name}.test` };
  const login = Object.fromEntries(features.flatMap((each) => Object.entries(logins[each.name] ?? {})));
  const explanations = new Map<string, RequestExplanation>();
  return async (request: Request, { from, orStatus = [] }: Expected): Promise<Answer> => {
    const { page, path = "/", body } = request;
    const method = body ? "POST" : "GET";
    const ofBody = body && { cookie, "content-type": "text/plain", "content-length": String(body.length) };
    const headers = { ...login, origin: `http://${target.host}`, ...ofBody, ...request.headers };
    const key = JSON.stringify([path, headers]);
    const explained =
      explanations.get(key) ??
      (await gateway.explain(`http://${target.host}:${target.port}${path}`, method, { host: target.host, ...headers }));
    explanations.set(key, explained);
    const what = `${method} ${page.replace(/-\d+$/, "")}`;
    const answer = await send(target, `${path}?${page}`, {
      method,
      headers,
      timeoutMs: 60_000,
      ...(body && { body }),
    }).catch((error: unknown) => assert.fail(`${what} got no answer\n${String(error)}`));
    const [backend, { status }] = [backendOf(answer), answer];
    const details = `\nexplain: ${explained.summary}\nanswer: ${status} ${JSON.stringify(answer.headers)} ${answer.body.slice(0, 100)}`;
    if (backend === undefined) {
      assert.ok([...statusesIn(explained), ...orStatus].includes(status), `${what} got ${status}${details}`);
      assert.ok(
        status !== 500 || mayFail || path !== "/" || page === "large",
        `${what} got 500 under green statuses${details}`,
      );
      return answer;
    }
    assert.ok(from.includes(backend), `${what} was answered by ${backend}${details}`);
    assert.ok(
      explained.backends.some(({ cluster }) => cluster),
      `${what} reached a backend, though explain names none${details}`,
    );
    if (status === 200) assertUnchanged(answer, backend, request);
    else assert.ok(orStatus.includes(status), `${what} got ${status} from a backend${details}`);
    return answer;
  };
}

/** Returns the backends that have answered. */
async function tryOut(
  gateway: CombinationGateway,
  combination: Combination,
  main: Backend,
): Promise<readonly string[]> {
  const { name, weights, features, objects } = combination;
  const has = (feature: string, of?: string) =>
    features.some((each) => each.name === feature && each.of === (of ?? each.of));
  const statuses = await gateway.statusOf(objects.filter(({ metadata }) => metadata.name !== `${name}-broken`));
  const ask = clientOf(gateway, combination, isRed.test(statuses));
  const unlessWarnedOf = (error: Error) => {
    if (!statuses.includes("can truncate a response") || !error.message.endsWith("\nError: aborted")) throw error;
  };
  const weighted = (["main", "canary"] as const).filter((each) => weights[each]);
  const usual = {
    from: [...weighted, ...(has("failover") && statuses.includes("go to a standby") ? ["standby"] : [])],
  };

  await ask({ page: "broken", path: "/broken" }, { from: [] });
  const sessions = new Map<string, Headers | undefined>();
  for (let count = 0; count < 20 && sessions.size < weighted.length; count++) {
    const answer = await ask({ page: `first-${count}` }, usual);
    const backend = backendOf(answer);
    if (backend !== undefined) sessions.set(backend, sessionIn(answer));
    else if (!weights.missing && weighted.length === 1) break;
  }
  for (const request of [
    { page: "small", body: small },
    { page: "large", body: large },
    { page: "large" },
    { page: "large" },
  ])
    await ask(request, usual).catch(unlessWarnedOf);
  if (has("sessionPersistence", "rule"))
    for (const [backend, headers] of sessions) {
      assert.ok(headers !== undefined, "no session has started");
      await ask({ page: "session", headers }, { from: [backend] });
    }
  if (!sessions.has("main")) return [...sessions.keys()];

  // A status that speaks of the standby says why it does not take all requests. No upload here is large enough for a 503.
  const hasStandby =
    has("failover") &&
    !/(?<!503 instead of the )standby|failover\[/.test(statuses) &&
    !JSON.stringify(features).includes('"attempts":0');
  const others = [...weighted.slice(1), ...(has("failover") ? ["standby"] : [])];
  const outage = { from: others, orStatus: hasStandby ? [] : [503] };
  const during = [
    { page: "upload-in-outage", body: large },
    ...[0, 1, 2].map((at) => ({ page: `page-of-outage-${at}` })),
  ];
  const takers = new Set<string | undefined>();
  await main.close();
  for (const request of during) takers.add(backendOf(await ask(request, outage)));

  await main.start();
  const recovery = { from: [...weighted, ...others], orStatus: [503] };
  let count = 0;
  await poll("the backend gets requests again", async () => {
    const answers = [];
    for (const _ of weighted) answers.push(await ask({ page: `again-${count++}` }, recovery));
    return answers.some((answer) => backendOf(answer) === "main") || undefined;
  });
  for (const request of during.slice(1)) await ask(request, usual);
  await ask({ page: "error", body: small, headers: { "x-status": "503" } }, recovery);
  return [...sessions.keys(), ...takers].filter((each) => each !== undefined);
}

describe("random combinations of features", function () {
  const { numRuns, seed } = fuzzSettings(perRound);
  const only = process.env["FUZZ_INPUT"];
  this.timeout(300_000 + numRuns * 1_000);
  let gateway: CombinationGateway;
  const mains: Backend[] = [];

  before(async () => {
    gateway = await startCombinationGateway();
    while (mains.length < perRound) mains.push(await startBackend("main", await freePort()));
  });

  after(async () => {
    await gateway?.close();
    await Promise.all(mains.map((main) => main.close()));
  });

  it("draw a valid value for each feature", async () => {
    const dice = diceOf(randomFrom(seed));
    const lacking = (await allFeatures()).filter(({ draw }) => Object.values(draw(dice)).includes(undefined));
    assert.deepEqual(
      lacking.map(({ name }) => name),
      [],
      "add values for their fields to `samples` in support/features.ts",
    );
  });

  it("fail no upload beside an endpoint that is down, whichever buffers, retries and standbys are set", async () => {
    const retry = { name: "retry", of: "rule", fields: { retry: { attempts: 2, backoff: "100ms" } } } as const;
    const standby = {
      name: "failover",
      of: "ServicePolicy",
      fields: { failover: [{ name: "standby", port: 80 }] },
    } as const;
    const others = [{ port: await freePort() }];
    const inputs = [[], [retry], [standby], [retry, standby]].map((features, at) => {
      const name = `upload-${at}`;
      const objects = objectsOf({ name, weights: { main: 1 }, features }, gateway.port).map((each) => admit(each));
      return { combination: { name, objects }, main: gateway.servers.canary, others };
    });
    const [clients, routeDefaults] = [{ bufferSize: "1Mi" }, { http: retry.fields }];
    const body = Buffer.alloc(3_000_000);
    const failures = new Set<string>();
    for (const settings of [{ clients }, { routeDefaults }, { clients, routeDefaults }]) {
      await gateway.configure(settings);
      await gateway.serve(inputs);
      for (const { name } of inputs.map(({ combination }) => combination))
        for (let count = 0; count < 6; count++) {
          const headers =
            count % 2 === 0 ? { "content-length": String(body.length) } : { "transfer-encoding": "chunked" };
          const options = { method: "POST", body, headers, timeoutMs: 60_000 };
          const answer = await send({ port: gateway.port, host: `${name}.test` }, "/", options).catch(() => undefined);
          if (answer?.status !== 200) failures.add(`${name} with ${JSON.stringify(settings)}: ${answer?.status}`);
        }
    }
    assert.deepEqual([...failures], []);
  });

  it("answer each request unchanged, from a backend that the rule could choose, or as explain and the status say", async () => {
    const all = await allFeatures();
    const numbers = only === undefined ? Array.from({ length: numRuns }, (_, at) => at) : only.split(",").map(Number);
    const faults: { readonly kind: string; readonly names: string; readonly about: string }[] = [];
    const answered: string[] = [];
    while (numbers.length > 0) {
      const inputs = mains.slice(0, numbers.length).map((main) => {
        const number = numbers.shift() ?? 0;
        const random = randomFrom(Math.imul(seed, 1_000_003) + Math.imul(number, 7_919));
        return { number, main, combination: drawCombination(`input-${number}`, gateway.port, all, diceOf(random)) };
      });
      const round = Math.floor((inputs[0]?.number ?? 0) / perRound);
      const settings = drawSettings(diceOf(randomFrom(Math.imul(seed, 1_000_003) - round)));
      await Promise.all([gateway.configure(settings), ...mains.map((main) => main.start())]);
      await gateway.serve(inputs);
      const runs = inputs.map(async ({ number, main, combination }) => {
        try {
          answered.push(...(await tryOut(gateway, combination, main)));
        } catch (error) {
          const { weights, features } = combination;
          const [kind = "", ...details] = (error as Error).message.split("\n");
          const about = [
            `FUZZ_SEED=${seed} FUZZ_INPUT=${number}`,
            JSON.stringify({ weights, features, settings }),
            ...details,
          ];
          faults.push({
            kind,
            names: `${number} (${features.map((each) => each.name).join(", ")})`,
            about: about.join("\n"),
          });
        }
      });
      await Promise.all(runs);
    }
    const report = [...Map.groupBy(faults, ({ kind }) => kind)].map(
      ([kind, cases]) => `${kind}, with the inputs ${cases.map(({ names }) => names).join(", ")}\n${cases[0]?.about}`,
    );
    assert.ok(report.length === 0, `\n${report.join("\n\n")}`);
    // Inputs that are all refused would prove nothing.
    for (const [backend, share] of only === undefined ? Object.entries({ main: 0.5, canary: 0.1, standby: 0.05 }) : [])
      assert.ok(
        answered.filter((each) => each === backend).length >= numRuns * share,
        `too few inputs reached ${backend}`,
      );
  });
});
