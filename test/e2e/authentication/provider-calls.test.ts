// Calls for tokens and keys from an Envoy with the bootstrap of a pod.
import assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { createLogger } from "../../../operator/src/core/lib/index.ts";
import { createProviderStore } from "../../../operator/src/providers/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { poll } from "../../support/wait.ts";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { extensionClass } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send } from "../../support/http-client.ts";
import { manifest } from "../../support/manifest.ts";
import { type ModuleProxyOptions, startModuleProxy } from "../../support/module-proxy.ts";
import { startStrictProvider } from "../../support/strict-provider.ts";
import { httpGateway, httpRoute, service } from "../support/manifests.ts";
import { startModuleOperator } from "../support/module-operator.ts";

const cookiesOf = ({ headers }: Answer) =>
  [headers["set-cookie"] ?? []]
    .flat()
    .map((line) => line.split(";")[0])
    .join("; ");

async function start(started: AsyncDisposableStack, options: Partial<ModuleProxyOptions>, telemetry = {}) {
  const folder = temporaryFolder("calls");
  started.defer(() => rm(folder, { recursive: true }));
  const providers = createProviderStore({
    logger: createLogger({ level: "silent", format: "text", write: () => undefined }),
    memory: { read: () => undefined, write: () => undefined },
    allowsLoopback: true,
  });
  const [operator, app, provider] = await Promise.all([
    startModuleOperator(folder, { providers }),
    startEchoBackend("app"),
    startStrictProvider({ realm: { needsNoUserAgent: true } }),
  ]);
  for (const each of [app, provider]) started.defer(each.close);
  let ending: Promise<void> | undefined;
  const endOperator = () => (ending ??= operator.close().then(providers.close));
  started.defer(endOperator);
  const target = { port: await freePort(), host: "app.test" };
  const oidc = { issuer: provider.issuerOf("realm"), clientID: "app", backendRef: { name: "provider", port: 80 } };
  await operator.apply(
    extensionClass({ telemetry, modules: { enabled: true, delivery: options.hasAgent ? "Agent" : "Mirror" } }),
    httpGateway(target.port),
    httpRoute("app", target.host, "  rules: [{backendRefs: [{name: app, port: 80}]}]"),
    service("app", [app]),
    service("provider", [provider]),
    manifest(
      "HTTPFilter",
      { name: "sso", namespace: "team-a" },
      { spec: { targetRefs: [{ kind: "Gateway", name: "gw" }], oidc } },
    ),
  );
  const identity = await operator.identityOf("team-a/gw");
  const base = { folder: join(folder, "pod"), cluster: "team-a/gw", adsPort: operator.port, identity, hasAgent: false };
  const envoy = await startModuleProxy({ ...base, ...options });
  started.defer(envoy.stop);
  // After an error of a script, Envoy goes on without it.
  started.defer(() => assert.doesNotMatch(envoy.log(), /\[error\]\[lua\]/));
  const navigation = { headers: { accept: "text/html" }, withinMs: 60_000 };
  const begin = () => eventually(target, "/", ({ status }) => status === 302, navigation);
  await begin();

  async function startSession(): Promise<string> {
    const first = await begin();
    const { headers } = await fetch(String(first.headers["location"]), { redirect: "manual" });
    const { pathname, search } = new URL(headers.get("location") ?? "");
    return cookiesOf(await send(target, pathname + search, { headers: { cookie: cookiesOf(first) } }));
  }
  const statusWith = async (cookie: string) => (await send(target, "/", { headers: { cookie } })).status;
  const logIn = async () => statusWith(await startSession());

  /** Each call of the result redeems the same refresh token, which the provider accepts once. */
  async function expiredSession(): Promise<() => Promise<number>> {
    const [cookie = ""] = /[\w-]+-refresh=[^;]+/.exec(await startSession()) ?? [];
    return () => statusWith(cookie);
  }
  return { provider, envoy, statusWith, startSession, logIn, expiredSession, endOperator };
}

/** Changes figures of the internal listener, and lets a shared answer stay fresh for longer than any test. */
const withFigures = (...changes: readonly (readonly [RegExp, string])[]): Partial<ModuleProxyOptions> => ({
  editBootstrap: (bootstrap) => {
    let text = JSON.stringify(bootstrap);
    for (const [figure, replacement] of [[/kept_seconds = 30/, "kept_seconds = 1800"] as const, ...changes]) {
      assert.match(text, figure);
      text = text.replace(figure, replacement);
    }
    return JSON.parse(text) as object;
  },
});

const oneSlot = withFigures([/= 128, 64/, "= 1, 1"], [/hash:sub\(1, 16\)/, "'0'"]);

describe("a login in a pod", function () {
  this.timeout(120_000);

  for (const hasAgent of [false, true])
    it(`gets a new key from the operator ${hasAgent ? "through the agent" : "over mTLS"}, and from the provider once the operator has ended`, async () => {
      await using started = new AsyncDisposableStack();
      const { provider, logIn, endOperator } = await start(started, { hasAgent });
      provider.rotateKey("realm");
      assert.equal(await logIn(), 200);
      await endOperator();
      provider.rotateKey("realm");
      // Envoy keeps the operator's last answer for a moment.
      await poll("a login with the new key", async () => (await logIn()) === 200 || undefined, 60_000);
    });

  it("evicts the shared answer of a refresh, although it is still fresh", async () => {
    await using started = new AsyncDisposableStack();
    const { expiredSession } = await start(started, withFigures([/"fixed_delay":"30s"/, '"fixed_delay":"0.1s"']));
    const refresh = await expiredSession();
    assert.equal(await refresh(), 200);
    await poll("the provider refuses the used token", async () => (await refresh()) === 401 || undefined);
  });

  it("stores no answer beyond its limit of refreshes, and still serves them", async () => {
    await using started = new AsyncDisposableStack();
    const bucket = '"max_tokens":2,"tokens_per_fill":1,"fill_interval":"86400s"';
    const { expiredSession } = await start(
      started,
      withFigures([/"max_tokens":1000,[^}]*/, bucket], [/"fixed_delay":"30s"/, '"fixed_delay":"1800s"']),
    );
    const [within, beyond] = [await expiredSession(), await expiredSession()];
    assert.deepEqual([await within(), await within(), await beyond(), await beyond()], [200, 200, 200, 401]);
  });

  it("caches the refreshes of made-up cookies in a fixed set of slots", async () => {
    await using started = new AsyncDisposableStack();
    // With one holder for all, each refresh gets the first slot, as it does once the last lease has ended.
    const { envoy, statusWith, startSession } = await start(started, oneSlot);
    const [name = ""] = /[\w-]+-refresh=/.exec(await startSession()) ?? [];
    for (let count = 0; count < 20; count++) assert.equal(await statusWith(`${name}made-up-${count}`), 401);
    // The second entry has the leases.
    assert.match(await envoy.admin("/stats?filter=cache_sessions_entries"), /: 2\n/);
  });

  it("serves a refresh that finds no free slot, and stores nothing for it", async () => {
    await using started = new AsyncDisposableStack();
    const { expiredSession } = await start(started, withFigures([/= 128, 64/, "= 1, 1"]));
    const [first, second] = [await expiredSession(), await expiredSession()];
    assert.deepEqual([await first(), await second(), await first(), await second()], [200, 200, 200, 401]);
  });

  it("redeems each token once while parallel refreshes of many compete for one bucket", async () => {
    await using started = new AsyncDisposableStack();
    const { provider, expiredSession } = await start(started, withFigures([/= 128, 64/, "= 1, 64"]));
    const sessions = await Promise.all(Array.from({ length: 20 }, expiredSession));
    const statuses = await Promise.all(Array.from({ length: 4 }, () => sessions.map((refresh) => refresh())).flat());
    assert.deepEqual([new Set(statuses), provider.count("realm/refresh_token")], [new Set([200]), 20]);
  });

  it("gives nobody the tokens that another's refresh has left in a slot", async () => {
    await using started = new AsyncDisposableStack();
    const { expiredSession, statusWith, startSession } = await start(started, oneSlot);
    const [name = ""] = /[\w-]+-refresh=/.exec(await startSession()) ?? [];
    const [first, second] = [await expiredSession(), await expiredSession()];
    assert.deepEqual([await first(), await statusWith(`${name}made-up`), await second()], [200, 401, 200]);
  });

  it("drops the series of an idle route, and starts them again", async () => {
    await using started = new AsyncDisposableStack();
    const often = withFigures([
      /"stats_eviction_interval":"3600s"/,
      '"stats_eviction_interval":"0.5s","stats_flush_interval":"0.5s"',
    ]);
    const { envoy, statusWith } = await start(started, often, { routeMetrics: true });
    const hasSeries = async () =>
      /duration_milliseconds_bucket/.test(await envoy.admin("/stats/prometheus?filter=^gatewright"));
    const counted = () =>
      poll("the route's histogram", async () => ((await statusWith("")) > 0 && (await hasSeries())) || undefined);
    await counted();
    await poll("no histogram", async () => !(await hasSeries()) || undefined);
    await counted();
  });
});
