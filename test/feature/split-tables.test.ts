// Which route tables are split, what an edit then costs, and what the commands say. test/e2e/routing/split-tables.test.ts sends requests.
import assert from "node:assert/strict";
import { parsePartName, partKeyOf } from "../../operator/src/core/ir/index.ts";
import { type ResourceChange, silentLogger } from "../../operator/src/core/lib/index.ts";
import { createReconciler, type Reconciler } from "../../operator/src/serve/reconcile/index.ts";
import { checkExtension } from "../../operator/src/xds/index.ts";
import { changesOf } from "../e2e/support/control-plane.ts";
import { allowingClass, filterRef, rules, typedFilter } from "../e2e/support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../e2e/support/manifests.ts";
import { run } from "../explain/support/command.ts";
import { makeCertificate } from "../support/certificates.ts";
import { extension, onRequest } from "../support/extension-manifests.ts";
import { manifestText } from "../support/manifest.ts";
import { controllerName, placed, rootNamespace } from "../support/translation.ts";

const splitFrom = (minHosts: number) => allowingClass([], { proxy: { splitRouteTables: { minHosts } } });
const base = joinDocuments(
  httpGateway(80),
  service("app", [{ port: 3000 }]),
  typedFilter("limit", { localRateLimit: { requests: 5, per: "1s" } }),
);
const route = (name: string, host: string, ...filters: readonly object[]) =>
  httpRoute(name, host, rules({ filters, backendRefs: [{ name: "app", port: 80 }] }));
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

  it("has no parts for an HTTPS listener with one hostname, which cannot reach minHosts", async () => {
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["a.test"] });
    const data = { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) };
    const listener = { name: "web", port: 443, protocol: "HTTPS", tls: { certificateRefs: [{ name: "tls" }] } };
    const partsFor = async (hostname: string) => {
      const { apply } = await open(manifestText("v1", "Secret", "tls", { type: "kubernetes.io/tls", data }));
      const spec = { gatewayClassName: "gatewright", listeners: [{ ...listener, hostname }] };
      return (await apply(splitFrom(100), manifestText("gateway.networking.k8s.io/v1", "Gateway", "gw", { spec })))
        .parts;
    };
    assert.deepEqual([await partsFor("a.test"), await partsFor("*.test")], [[], ["all"]]);
  });

  it("publishes one part for a new route, with the same work beside few and many hosts", async () => {
    const costBeside = async (count: number) =>
      (await open(splitFrom(0), ...many(count))).apply(route("new", "new.test"));
    const few = await costBeside(3);
    assert.deepEqual(few.parts, [partKeyOf("new.test")]);
    assert.deepEqual(await costBeside(400), few);
  });

  const limit = filterRef("limit");
  const obstacles: Readonly<Record<string, readonly [RegExp, ...string[]]>> = {
    "a limit on a wildcard": [/HTTPFilter team-a\/limit.* counts/, route("a", "*.test", limit)],
    "a limit on two hostnames": [/HTTPFilter team-a\/limit.* counts/, route("a", 'a.test", "b.test', limit)],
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

  it("has its part named by explain", async () => {
    const { text } = await run(["http://R0.test/", "-"], joinDocuments(splitFrom(0), base, ...many(1)));
    assert.match(text, new RegExp(`table +split into 256 parts; the host selects part ${partKeyOf("r0.test")}`));
    assert.match(text, /HTTPRoute team-a\/r0/);
  });
});
