// Which route tables are split, what an edit then costs, and what the commands say. test/e2e/routing/split-tables.test.ts sends requests.
import assert from "node:assert/strict";
import { parsePartName, partKeyOf } from "../../operator/src/core/ir/index.ts";
import type { ResourceChange } from "../../operator/src/core/envoy-facts/index.ts";
import { silentLogger } from "../../operator/src/core/lib/index.ts";
import { createReconciler, type Reconciler } from "../../operator/src/serve/reconcile/index.ts";
import { checkExtension } from "../../operator/src/xds/index.ts";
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

describe("a Gateway with splitRouteTables", function () {
  this.timeout(30_000);
  const opened: Reconciler[] = [];
  afterEach(() => Promise.all(opened.splice(0).map((reconciler) => reconciler.close())));

  async function open(...documents: readonly string[]) {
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
      },
    });
    opened.push(reconciler);
    reconciler.synced();
    reconciler.place("team-a/gw", placed("192.0.2.1"));
    async function apply(...more: readonly string[]) {
      const before = reconciler.computations();
      published = [];
      reconciler.apply(changesOf(joinDocuments(...more)));
      await reconciler.settled();
      const parts = published.flatMap(({ type, name }) => (type === "route" && parsePartName(name)?.key) || []);
      const listeners = published.filter(({ type }) => type === "listener").length;
      return { parts, listeners, computations: reconciler.computations() - before };
    }
    function condition(): string | undefined {
      type Status = { listeners: { conditions: { type: string; status: string; message: string }[] }[] };
      const status = reconciler.statuses.get("Gateway team-a/gw")?.status as Status | undefined;
      const found = status?.listeners[0]?.conditions.find(({ type }) => type === "SplitRouteTable");
      return found && `${found.status} ${found.message}`.trim();
    }
    return { ...(await apply(base, ...documents)), apply, condition };
  }

  it("splits a table from minHosts on", async () => {
    const { parts, apply, condition } = await open(splitFrom(3), ...many(2));
    assert.deepEqual([parts, condition()], [["all"], undefined]);
    const grown = await apply(...many(3));
    assert.deepEqual(
      [grown.parts.filter((key) => key !== "all").length, grown.listeners, condition()],
      [256, 0, "True"],
    );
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

  it("has no parts for an HTTPS listener with one hostname, which cannot reach minHosts", async () => {
    const partsFor = async (hostname: string) =>
      (await (await open()).apply(splitFrom(100), httpsGateway(hostname))).parts;
    assert.deepEqual([await partsFor("a.test"), await partsFor("*.test")], [[], ["all"]]);
  });

  for (const [title, ...limits] of [["no limit"], ["a Gateway's limit", gatewayLimit()]])
    it(`publishes one part for a new route behind ${title}, with the same work beside few and many hosts`, async () => {
      const costBeside = async (count: number) =>
        (await open(splitFrom(0), ...limits, ...many(count))).apply(route("new", "new.test"));
      const few = await costBeside(3);
      assert.deepEqual(few.parts, [partKeyOf("new.test")]);
      assert.deepEqual(await costBeside(400), few);
    });

  const limit = filterRef("limit");
  const withClients = (clients: object) => allowingClass([], { proxy: { splitRouteTables: { minHosts: 0 } }, clients });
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
  const obstacles: Readonly<Record<string, readonly [RegExp, ...string[]]>> = {
    "a limit on a wildcard": [/HTTPFilter team-a\/limit.* counts/, route("a", "*.test", limit)],
    "a limit on two hostnames": [/HTTPFilter team-a\/limit.* counts/, route("a", 'a.test", "b.test', limit)],
    "a limit with an odd fill time": [/fill time/, gatewayLimit({ per: "7s" })],
    "a limit with a large, odd burst": [/its burst/, gatewayLimit({ requests: 600_000_000 })],
    "a limit that reports its tokens": [/not a plain/, opaqueLimit({ enableXRatelimitHeaders: "DRAFT_VERSION_03" })],
    "a limit with a second bucket": [
      /not a plain/,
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
    "a limit and trusted addresses": [
      /trustedProxies/,
      gatewayLimit(),
      withClients({ trustedProxies: { addresses: ["192.0.2.0/24"] } }),
    ],
    "a limit and HTTP/3": [
      /HTTP\/3/,
      gatewayLimit(),
      httpsGateway("*.test"),
      withClients({ http3: { enabled: true } }),
    ],
    "an extension": [/TrafficExtension/, extension("script", onRequest(""))],
    "many wildcards": [/more than 100 matches/, ...many(101, "*.")],
  };
  for (const [title, [message, ...documents]] of Object.entries(obstacles))
    it(`keeps a table with ${title} whole, and says why`, async () => {
      const { parts, condition } = await open(splitFrom(0), ...many(1), ...documents);
      assert.deepEqual(parts, ["all"]);
      assert.match(condition() ?? "", /^False the route table is not split/);
      assert.match(condition() ?? "", message);
    });

  it("has its part and its limit named by explain", async () => {
    const { text } = await run(["http://R0.test/", "-"], joinDocuments(splitFrom(0), base, gatewayLimit(), ...many(1)));
    assert.match(text, new RegExp(`table +split into 256 parts; the host selects part ${partKeyOf("r0.test")}`));
    assert.match(text, /HTTPFilter team-a\/all/);
    assert.match(text, /HTTPRoute team-a\/r0/);
  });
});
