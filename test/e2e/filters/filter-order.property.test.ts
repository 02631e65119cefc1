// A real Envoy runs random lists of filters as they are written, or the lists are refused.
import assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import fc from "fast-check";
import { explain, type RequestQuestion, type TranslationTables } from "../../../operator/src/inspect/explain/index.ts";
import { compare, logFormat, type Observation, observe } from "../../explain/support/observe.ts";
import { classWith, manifest, tablesOf } from "../../explain/support/tables.ts";
import { type Asked, startHttpAuth } from "../../support/auth-server.ts";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { fuzzSettings } from "../../support/fuzz.ts";
import { send } from "../../support/http-client.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { httpFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { joinDocuments, service } from "../support/manifests.ts";
import { hasCondition, startStandalone } from "../support/standalone.ts";

/** A request on its way. `asked` is what `x-trail` was when the login's server got the request. */
type State = { headers: Record<string, string>; asked?: string };

/** `run` changes the state as the filter would, and returns the status if the filter refuses the request. */
type Kind = { readonly spec?: object; readonly entry?: object; readonly run?: (state: State) => number | false | void };

const adding = (value: string) => ({ add: [{ name: "x-trail", value }] });
const trailing = (value: string) => (state: State) =>
  void (state.headers["x-trail"] = [state.headers["x-trail"] ?? [], value].flat().join());
const rbac = (action: string, name: string, value: string) => ({
  rbac: { action, policies: [{ name: "one", permissions: [{ header: { name, value } }] }] },
});

const kinds: Readonly<Record<string, Kind>> = {
  a: { spec: { headerMutation: { request: adding("a") } }, run: trailing("a") },
  b: { spec: { headerMutation: { request: adding("b") } }, run: trailing("b") },
  modifier: { entry: { type: "RequestHeaderModifier", requestHeaderModifier: adding("m") }, run: trailing("m") },
  mark: {
    spec: { headerMutation: { request: { set: [{ name: "x-outside", value: "0" }] } } },
    run: ({ headers }) => void (headers["x-outside"] = "0"),
  },
  office: { spec: rbac("DENY", "x-outside", "1"), run: ({ headers }) => headers["x-outside"] === "1" && 403 },
  ann: { spec: rbac("ALLOW", "x-client", "ann"), run: ({ headers }) => headers["x-client"] !== "ann" && 403 },
  key: {
    spec: { apiKeyAuth: { keysFrom: { name: "keys" }, forwardClientHeader: "x-client" } },
    run: ({ headers }) => (headers["x-api-key"] ? void (headers["x-client"] = "ann") : 401),
  },
  server: {
    spec: { forwardAuth: { backendRef: { name: "auth", port: 80 }, signInURL: "https://login.test/" } },
    run: (state) => {
      state.asked = state.headers["x-trail"] ?? "";
      return state.headers["authorization"] === "no" && 302;
    },
  },
  quota: { spec: { localRateLimit: { requests: 100_000, keys: { apiKeyClient: true } } } },
  limit: { spec: { localRateLimit: { requests: 100_000 } } },
  // Its service has no endpoints, so it refuses each request that reaches it.
  global: { spec: { globalRateLimit: { requests: 1, failureMode: "Closed" } }, run: () => 503 },
  small: { spec: { bodyLimit: { maxSize: "1Ki" } } },
  buffer: {},
  cors: { entry: { type: "CORS", cors: { allowOrigins: ["https://a.test"] } } },
  rewrite: { entry: { type: "URLRewrite", urlRewrite: { hostname: "inner.test" } } },
};

const { seed } = fuzzSettings(1);
const places = { rule: 40, listener: 25, backendRef: 15, "beside-extension": 15 };
const isFor = (place: string, name: string) =>
  kinds[name]?.entry === undefined || (place !== "listener" && (place !== "backendRef" || name !== "cors"));

const lists = Object.entries(places).flatMap(([place, numRuns], index) => {
  const names = Object.keys(kinds).filter((name) => isFor(place, name));
  const random = fc.sample(fc.shuffledSubarray(names, { minLength: 2, maxLength: 5 }), { seed: seed + index, numRuns });
  const known = [
    ["office", "key", "server"],
    ["quota", "key"],
    ["a", "key", "quota", "server"],
    ["global", "server", "a"],
    ["global", "office", "small"],
    ["modifier", "server"],
  ].filter((written) => written.every((name) => names.includes(name)));
  return [...known, ...random].map((written, at) => ({ place, written, host: `${place.toLowerCase()}-${at}` }));
});

const probes = [[], ["x-api-key: 1"]].flatMap((key) =>
  [[], ["authorization: no"], ["x-outside: 1"], ["authorization: no", "x-outside: 1"]].map((more) => [...key, ...more]),
);

const entriesOf = (written: readonly string[]) => written.map((name) => kinds[name]?.entry ?? filterRef(name));

function manifestsOf(ports: readonly [number, number]): string {
  const listener = (name: string, port: number, more = {}) => ({ name, port, protocol: "HTTP", ...more });
  const listeners = lists
    .filter(({ place }) => place === "listener")
    .map(({ host, written }) =>
      listener(host, ports[0], { hostname: `${host}.test`, filters: { requests: entriesOf(written) } }),
    );
  const gateway = (name: string, own: readonly object[]) =>
    manifest("Gateway", `team-a/${name}`, { gatewayClassName: "written", listeners: own });
  const route = (name: string, parent: string, filters: readonly object[], ofBackend: readonly object[] = []) =>
    manifest("HTTPRoute", `team-a/${name}`, {
      parentRefs: [{ name: parent }],
      hostnames: [`${name}.test`],
      rules: [{ filters, backendRefs: [{ name: "app", port: 80, filters: ofBackend }] }],
    });
  const perClient = { ipv6PrefixLength: 64 };
  return joinDocuments(
    classWith("written", {
      extensionFilters: { allowed: ["envoy.filters.http.buffer"] },
      telemetry: { accessLog: { json: logFormat } },
    }),
    gateway("gw", [listener("web", ports[0]), ...listeners]),
    gateway("extended", [listener("web", ports[1])]),
    manifest("TrafficExtension", "gatewright-system/idle", {
      phase: "AUTHZ",
      selector: { matchLabels: { "gateway.networking.k8s.io/gateway-name": "extended" } },
      lua: { inlineCode: "function envoy_on_request(handle) end" },
    }),
    ...lists.map(({ place, host, written }) => {
      const at = (...wanted: readonly string[]) => (wanted.includes(place) ? entriesOf(written) : []);
      return route(
        host,
        place === "beside-extension" ? "extended" : "gw",
        at("rule", "beside-extension"),
        at("backendRef"),
      );
    }),
    route("limits", "gw", ["each", "total"].map(filterRef)),
    manifest("HTTPFilter", "team-a/each", { localRateLimit: { requests: 2, per: "1h", perClient } }),
    manifest("HTTPFilter", "team-a/total", { localRateLimit: { requests: 3, per: "1h" } }),
    ...Object.entries(kinds).flatMap(([name, { spec }]) =>
      spec ? manifest("HTTPFilter", `team-a/${name}`, spec) : [],
    ),
    httpFilter("buffer", ["buffer", "BufferPerRoute", { buffer: { maxRequestBytes: 1024 } }]),
    manifest("Secret", "team-a/keys", { stringData: { ann: "1" } }),
    manifest("Service", "gatewright-system/gatewright-ratelimit", { ports: [{ port: 8081 }] }),
  );
}

/** What a client, the login's server and the backend see if the filters run as they are written. */
function asWritten(written: readonly string[], { headers }: RequestQuestion) {
  const state: State = { headers: Object.fromEntries(headers.map((line) => line.split(": "))) };
  const status = written.reduce((found, name) => found || kinds[name]?.run?.(state) || 0, 0) || 200;
  return { status, asked: state.asked, trail: status === 200 ? state.headers["x-trail"] : undefined };
}

const textOf = (header: unknown) => (typeof header === "string" ? header.replaceAll(" ", "") : undefined);

describe(`random lists of filters that are to run as written (seed ${seed})`, function () {
  this.timeout(240_000);
  let tables: TranslationTables;
  let observations: readonly Observation[];
  let asked: readonly Asked[];
  const limited: number[] = [];

  before(async () => {
    await using started = new AsyncDisposableStack();
    const closing = <T extends { readonly close: () => Promise<void> }>(part: T) =>
      started.adopt(part, ({ close }) => close());
    const [app, auth] = [closing(await startEchoBackend("app")), closing(await startHttpAuth({}))];
    const folder = started.adopt(temporaryFolder("order"), (path) => rm(path, { recursive: true }));
    const [log, ports] = [join(folder, "access.log"), [await freePort(), await freePort()] as const];
    const all = joinDocuments(manifestsOf(ports), service("app", [app]), service("auth", [auth]));
    const args = ["--access-log", log, "--drain-seconds", "0"];
    const product = closing(await startStandalone({ files: { "all.yaml": all }, args }));
    tables = await tablesOf(all);
    for (const name of ["gw", "extended"])
      await product.statusWhen("Gateway", "team-a", name, ({ status }) =>
        hasCondition(status.conditions, "Programmed", "True"),
      );
    const questions = lists.flatMap(({ place, host }) =>
      probes.map((headers): RequestQuestion => {
        const url = `http://${host}.test:${ports[place === "beside-extension" ? 1 : 0]}/`;
        return { kind: "request", url, method: "GET", headers, from: "127.0.0.1" };
      }),
    );
    observations = await observe(questions, log);
    asked = auth.asked();
    for (const from of [1, 1, 1, 2, 2].map((client) => `127.0.0.${client}`))
      limited.push((await send({ port: ports[0], host: "limits.test", from }, "/")).status);
  });

  /** The message of the condition by which a list is refused. */
  function refusalOf({ place, host }: (typeof lists)[number]): string | undefined {
    const [object, reason] =
      place === "listener"
        ? ["Gateway team-a/gw", "InvalidListenerFilterOrder"]
        : [`HTTPRoute team-a/${host}`, "IncompatibleFilters"];
    type Entry = { name?: string; conditions: { type: string; status: string; reason: string; message: string }[] };
    const { listeners = [], parents = [] } = (tables.statuses.get(object)?.status ?? {}) as Record<string, Entry[]>;
    const { conditions } = parents[0] ?? listeners.find(({ name }) => name === host) ?? assert.fail(host);
    const accepted = conditions.find(({ type }) => type === "Accepted");
    return accepted?.status === "False" && accepted.reason === reason ? accepted.message : undefined;
  }

  it("runs each list as written, or returns 500 and says what to move", () => {
    for (const [id, { question, response }] of observations.entries()) {
      const list = lists[Math.floor(id / probes.length)] ?? assert.fail();
      const check = asked.find(({ headers }) => headers["x-case"] === String(id));
      const seen = {
        status: response?.status,
        asked: check && (textOf(check.headers["x-trail"]) ?? ""),
        trail: textOf(response?.echo?.headers["x-trail"]),
      };
      const refusal = refusalOf(list);
      if (refusal !== undefined) assert.match(refusal, /: move [\w ]+ before [\w ]+: /);
      const wanted = refusal ? { status: 500, asked: undefined, trail: undefined } : asWritten(list.written, question);
      assert.deepEqual(seen, wanted, `${list.place} [${list.written.join()}] with ${question.headers.join()}`);
    }
  });

  it("refuses some lists in each place, and serves most", () => {
    for (const place of Object.keys(places)) {
      const refusals = lists.filter((list) => list.place === place).map(refusalOf);
      const share = refusals.filter(Boolean).length / refusals.length;
      assert.ok(share > 0 && share < 0.7, `${place}: ${share}`);
    }
  });

  it("is what explain says", () => {
    const results = observations.map((observation) => {
      const answer = explain(tables, observation.question, { maxLost: 0 });
      assert.ok(answer.kind === "request");
      const isRefused = observation.response?.status === 500;
      if (isRefused) assert.match(JSON.stringify([answer.summary, answer.steps]), /move [\w ]+ before/, answer.request);
      const result = compare(answer, observation);
      // `explain` knows neither that the limit's service is down, nor what a script does, but must name these cases.
      const isOpen = observation.line?.details === "rate_limiter_error" || answer.request.includes("beside-extension");
      return isOpen && answer.branches.some(({ status }) => status === observation.response?.status)
        ? "branch"
        : result;
    });
    assert.deepEqual(results.filter((result) => typeof result === "object").slice(0, 3), []);
  });

  it("counts in both of two local limits on a rule", () => assert.deepEqual(limited, [200, 200, 429, 200, 429]));
});
