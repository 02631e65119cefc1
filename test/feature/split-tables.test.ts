// Which route tables are split, what an edit then costs, and what the commands say. test/e2e/routing/split-tables.test.ts sends requests.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { keyOfPart, partKeyOf } from "../../operator/src/core/ir/index.ts";
import type { ResourceChange } from "../../operator/src/core/envoy-facts/index.ts";
import { silentLogger, sumOf } from "../../operator/src/core/lib/index.ts";
import { decodeLastKnownGood, encodeLastKnownGood } from "../../operator/src/operator/memory/copies.ts";
import { createReconciler, type Reconciler } from "../../operator/src/serve/reconcile/index.ts";
import { checkExtension } from "../../operator/src/xds/index.ts";
import { runCli } from "../../operator/src/commands/cli/program.ts";
import { captureIo } from "../support/capture-io.ts";
import { changesOf } from "../e2e/support/control-plane.ts";
import { allowingClass, httpFilter, rules, typedFilter } from "../e2e/support/filters.ts";
import { filterRef, manifestText } from "../support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../e2e/support/manifests.ts";
import { run } from "../explain/support/command.ts";
import { makeCertificate } from "../support/certificates.ts";
import { extension, onRequest } from "../support/extension-manifests.ts";
import { controllerName, placed, rootNamespace } from "../support/translation.ts";

const splitFrom = (minHosts: number) =>
  allowingClass(["envoy.filters.http.local_ratelimit"], { proxy: { splitRouteTables: { minHosts } } });
const base = joinDocuments(
  httpGateway(80),
  service("app", [{ port: 3000 }]),
  typedFilter("limit", { localRateLimit: { requests: 5, per: "1s" } }),
);
const route = (name: string, host: string, ...filters: readonly object[]) =>
  httpRoute(name, host, rules({ filters, backendRefs: [{ name: "app", port: 80 }] }));
const targetRefs = [{ kind: "Gateway", name: "gw" }];
const tokenBucket = { maxTokens: 5, tokensPerFill: 5, fillInterval: "1s" };
const gatewayLimit = (more = {}, name = "all") =>
  typedFilter(name, { targetRefs, localRateLimit: { requests: 6000, per: "1m", ...more } });
const many = (count: number, prefix = "") =>
  Array.from({ length: count }, (_, index) => route(`r${index}`, `${prefix}r${index}.test`));

describe("a Gateway with many hostnames", function () {
  this.timeout(120_000);
  const opened: Reconciler[] = [];
  afterEach(() => Promise.all(opened.splice(0).map((reconciler) => reconciler.close())));
  afterEach(() => mock.timers.reset());

  const open = (...documents: readonly string[]) => openAfter(undefined, ...documents);

  /** Starts with what `earlier` would have saved. */
  async function openAfter(earlier: Reconciler | undefined, ...documents: readonly string[]) {
    let published: readonly ResourceChange[] = [];
    const reconciler = createReconciler({
      logger: silentLogger,
      settings: { controllerName, rootNamespace },
      checkExtension,
      maxDelayMs: 0,
      publisher: {
        publish: (_, changes) => void (published = [...published, ...changes]),
        remove: () => undefined,
        retry: () => undefined,
        onVerdict: () => () => undefined,
        tableSubscriptions: { has: () => true, onUnknown: () => () => undefined },
      },
    });
    opened.push(reconciler);
    const entry = earlier?.memory.get("Gateway team-a/gw");
    const saved = entry && decodeLastKnownGood("settings", encodeLastKnownGood(entry) ?? {});
    if (saved) reconciler.memory.restore(saved);
    reconciler.synced();
    reconciler.place("team-a/gw", placed("192.0.2.1"));
    async function apply(...more: readonly string[]) {
      return await change(changesOf(joinDocuments(...more)));
    }
    async function remove(...more: readonly string[]) {
      return await change(changesOf(joinDocuments(...more)).map((each) => ({ ...each, object: undefined })));
    }
    async function change(changes: ReturnType<typeof changesOf>) {
      const before = reconciler.computations();
      published = [];
      reconciler.apply(changes);
      await reconciler.settled();
      const parts = published.flatMap(
        ({ type, name, resource }) => (type === "route" && resource && keyOfPart(name)) || [],
      );
      const listeners = published.filter(({ type }) => type === "listener").length;
      const bytesOfParts = sumOf(published, ({ name, resource }) => (keyOfPart(name) && resource?.body.length) || 0);
      return { parts, bytesOfParts, listeners, computations: reconciler.computations() - before };
    }
    function condition(): string | undefined {
      type Status = { listeners: { conditions: { type: string; status: string; message: string }[] }[] };
      const status = reconciler.statuses.get("Gateway team-a/gw")?.status as Status | undefined;
      const found = status?.listeners[0]?.conditions.find(({ type }) => type === "SplitRouteTable");
      return found && `${found.status} ${found.message}`.trim();
    }
    const form = () => reconciler.ir.routeTables.get("team-a/gw|80")?.split?.parts ?? "whole";
    return { ...(await apply(base, ...documents)), reconciler, apply, remove, condition, form };
  }

  it("splits a table from 100 hostnames on, without a setting", async () => {
    const { parts, apply, condition } = await open(allowingClass([]), ...many(99));
    assert.deepEqual([parts, condition()], [[], undefined]);
    const grown = await apply(...many(100));
    assert.deepEqual([grown.parts.length, grown.listeners, condition()], [16, 1, "True"]);
    await apply(allowingClass([], { proxy: { splitRouteTables: { enabled: false } } }));
    assert.equal(condition(), undefined);
  });

  it("splits a table from minHosts on, and into more parts from 2,000 hostnames on", async () => {
    const { form, apply } = await open(splitFrom(3), ...many(2));
    assert.equal(form(), "whole");
    const withHosts = (count: number) =>
      [...Map.groupBy(Array.from({ length: count }).keys(), (index) => index >> 4)].map(([name, indexes]) =>
        route(`more-${name}`, indexes.map((index) => `h${index}.test`).join('", "')),
      );
    await apply(...withHosts(1_997));
    assert.equal(form(), 16);
    await apply(...many(3));
    assert.equal(form(), 256);
  });

  const hourMs = 3_600_000;
  const obstacle = route("a", 'a.test", "b.test', filterRef("limit"));

  it("does not warn of a whole table that is quick to change, unless it has the setting", async () => {
    const { condition, form } = await open(allowingClass([]), obstacle, ...many(100));
    assert.deepEqual([form(), condition()], ["whole", undefined]);
  });

  for (const [title, away, back, waiting] of [
    ["an obstacle", "apply", "remove", "whole"],
    ["its hostnames", "remove", "apply", 16],
  ] as const)
    it(`lets no namespace switch the table again and again by ${title}, even across a restart`, async () => {
      mock.timers.enable({ apis: ["Date"], now: Date.now() });
      const toggled = title === "an obstacle" ? [obstacle] : many(3);
      const gateway = await open(splitFrom(3), ...many(3));
      let switches = 0;
      for (let hour = 0; hour < 30; hour++, mock.timers.tick(hourMs))
        for (const step of [away, back]) switches += (await gateway[step](...toggled)).listeners;
      assert.deepEqual([switches, gateway.form()], [waiting === "whole" ? 1 : 0, waiting]);

      // The table now calls for the other form for good.
      const lasting = waiting === "whole" ? many(3) : many(2);
      await gateway.remove(...many(3));
      await gateway.apply(...lasting);
      mock.timers.tick(22 * hourMs);
      const restarted = await openAfter(gateway.reconciler, splitFrom(3), ...lasting);
      assert.equal(restarted.form(), waiting);
      if (waiting === "whole") assert.match(restarted.condition() ?? "", /^False .*a day after the cause has gone/);
      mock.timers.tick(2 * hourMs);
      await restarted.apply();
      assert.equal(restarted.form(), waiting === "whole" ? 16 : "whole");
    });

  it("splits a table at once if it never was split, or if minHosts changes", async () => {
    const { apply, remove, form } = await open(splitFrom(3), obstacle, ...many(3));
    await remove(obstacle);
    assert.equal(form(), 16);
    await apply(obstacle);
    await remove(obstacle);
    assert.equal(form(), "whole");
    await apply(splitFrom(2));
    assert.equal(form(), 16);
  });

  function httpsGateway(hostname: string): string {
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["a.test"] });
    const data = { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) };
    const listener = { name: "web", port: 443, protocol: "HTTPS", tls: { certificateRefs: [{ name: "tls" }] } };
    const spec = { gatewayClassName: "gatewright", listeners: [{ ...listener, hostname }] };
    return joinDocuments(
      manifestText("Secret", "tls", { type: "kubernetes.io/tls", data }),
      manifestText("Gateway", "gw", { spec }),
    );
  }

  it("splits the table of an HTTPS listener with one hostname only if minHosts is 0 or 1", async () => {
    const partsFor = async (minHosts: number) =>
      (await (await open()).apply(splitFrom(minHosts), httpsGateway("r0.test"), ...many(1))).parts.length;
    assert.deepEqual([await partsFor(2), await partsFor(1)], [0, 16]);
  });

  for (const [title, ...limits] of [["no limit"], ["a Gateway's limit", gatewayLimit()]])
    it(`publishes one part for a new route behind ${title}, with the same work beside few and many hosts`, async () => {
      const costBeside = async (count: number) =>
        (await open(splitFrom(0), ...limits, ...many(count))).apply(route("new", "new.test"));
      const few = await costBeside(3);
      assert.deepEqual(few.parts, [partKeyOf("new.test", 16)]);
      assert.deepEqual({ ...(await costBeside(400)), bytesOfParts: 0 }, { ...few, bytesOfParts: 0 });
    });

  const limit = filterRef("limit");
  const withClients = (clients: object) =>
    allowingClass(["envoy.filters.http.local_ratelimit"], { proxy: { splitRouteTables: { minHosts: 0 } }, clients });
  const loginExcept = (entry: object) =>
    joinDocuments(
      manifestText("Secret", "users", { data: { ".htpasswd": btoa("a:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=") } }),
      typedFilter("login", { targetRefs, basicAuth: { usersFrom: { name: "users" } }, except: [entry] }),
    );
  function opaqueLimit(more: object): string {
    const always = { defaultValue: { numerator: 100 } };
    const config = { statPrefix: "own", tokenBucket, filterEnabled: always, filterEnforced: always, ...more };
    return typedFilter("all", {
      ...JSON.parse(httpFilter("all", ["local_ratelimit", "LocalRateLimit", config])).spec,
      targetRefs,
    });
  }
  /** With two filter chains, no limit can be in the chain. */
  const twoChains = withClients({ trustedProxies: { addresses: ["192.0.2.0/24"] } });
  const longHeaders = Array.from({ length: 16 }, (_, at) => ({ name: `x-${at}`, value: "v".repeat(4_000) }));
  const setsLongHeaders = { type: "RequestHeaderModifier", requestHeaderModifier: { set: longHeaders } };
  const costlyWildcards = ["a", "b", "c"].map((name) => route(name, `*.${name}.test`, setsLongHeaders));

  it("copies no large wildcard into the parts of draining connections", async () => {
    const { apply } = await open(splitFrom(3), ...many(3));
    const { parts, bytesOfParts } = await apply(...costlyWildcards);
    assert.equal(parts.length, 16);
    assert.ok(bytesOfParts < 16_000, `${bytesOfParts} bytes`);
  });

  const obstacles: Readonly<Record<string, readonly [RegExp, ...string[]]>> = {
    "a limit on a wildcard": [/HTTPFilter team-a\/limit.* counts/, route("a", "*.test", limit)],
    "a limit on two hostnames": [/HTTPFilter team-a\/limit.* counts/, route("a", 'a.test", "b.test', limit)],
    "a limit with an odd fill time": [/fill time/, twoChains, gatewayLimit({ per: "7s" })],
    "a limit with a large, odd burst": [/its burst/, twoChains, gatewayLimit({ requests: 600_000_000 })],
    "a limit that reports its tokens": [
      /not a plain/,
      twoChains,
      opaqueLimit({ enableXRatelimitHeaders: "DRAFT_VERSION_03" }),
    ],
    "a limit with a second bucket": [
      /not a plain/,
      twoChains,
      opaqueLimit({
        rateLimits: [{ actions: [{ remoteAddress: {} }] }],
        descriptors: [{ entries: [{ key: "remote_address" }], tokenBucket }],
      }),
    ],
    "two limits in a row": [/another local limit/, gatewayLimit(), gatewayLimit({ perClient: {} }, "each")],
    "a limit after a login that one host skips": [
      /only some requests/,
      gatewayLimit(),
      loginExcept({ hostnames: ["r0.test"] }),
    ],
    "a limit between a login with exceptions and gzip": [
      /with exceptions/,
      gatewayLimit(),
      loginExcept({ path: { type: "Exact", value: "/healthz" } }),
      typedFilter("gzip", { targetRefs, compression: { algorithm: "Gzip" } }),
    ],
    "a limit and trusted addresses": [/trustedProxies/, gatewayLimit(), twoChains],
    "a limit and HTTP/3": [
      /HTTP\/3/,
      gatewayLimit(),
      httpsGateway("*.test"),
      withClients({ http3: { enabled: true } }),
    ],
    "an extension": [/TrafficExtension/, extension("script", onRequest(""))],
    "many wildcards": [/more than 100 matches/, ...many(101, "*.")],
    "a few costly wildcards": [/or 512 KiB/, ...costlyWildcards],
  };
  for (const [title, [message, ...documents]] of Object.entries(obstacles))
    it(`keeps a table with ${title} whole, and says why`, async () => {
      const { parts, condition } = await open(splitFrom(0), ...many(1), ...documents);
      assert.deepEqual(parts, []);
      assert.match(condition() ?? "", /^False the route table is not split/);
      assert.match(condition() ?? "", message);
    });

  it("splits a table whose limit is in the filter chain, whatever its fill time", async () => {
    assert.equal((await open(splitFrom(0), ...many(2), gatewayLimit({ per: "7s" }))).form(), 16);
  });

  it("is translated without a problem if its table must stay whole", async () => {
    const io = captureIo(joinDocuments(splitFrom(0), base, obstacle));
    assert.equal(await runCli(["translate", "-"], io), 0, io.complaints());
    assert.match(io.complaints(), /the route table is not split/);
  });

  it("has its part and its limit named by explain", async () => {
    const { text } = await run(["http://R0.test/", "-"], joinDocuments(splitFrom(0), base, gatewayLimit(), ...many(1)));
    assert.match(text, new RegExp(`table +split into 16 parts; the host selects part ${partKeyOf("r0.test", 16)}`));
    assert.match(text, /HTTPFilter team-a\/all/);
    assert.match(text, /HTTPRoute team-a\/r0/);
  });
});
