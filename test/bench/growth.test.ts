// The benchmark's claim without its clock: what a change costs does not depend on how much else there is. Work, bytes and statuses are
// counted, which is the same on every machine.
import assert from "node:assert/strict";
import { silentLogger } from "../../operator/src/core/lib/index.ts";
import { createReconciler } from "../../operator/src/serve/reconcile/index.ts";
import type { Change } from "../../operator/src/core/store/index.ts";
import { makeCertificate } from "../support/certificates.ts";
import { manifest } from "../support/manifest.ts";
import { admit, checkExtension, controllerName, placed, rootNamespace, toChange } from "../support/translation.ts";
import {
  endpointSlice,
  gateway,
  gatewayClass,
  gatewayName,
  type KubernetesObject,
  namespace,
  route,
  routeName,
  secret,
  service,
  services,
} from "./cluster/objects.ts";
import { assertWithin, type Budget } from "./counts/budget.ts";
import { changeBudgets, partBudget } from "./counts/budgets.ts";
import { listenerSet, routeOf, secretOf, sharedGateway, tenantOf } from "./tenants.ts";

const proxy = `${namespace}/${gatewayName}`;
const { certificate, privateKey } = makeCertificate({ dnsNames: ["secure.example.com"] });
const port = 3000;

type Cost = {
  readonly computations: number;
  readonly resources: number;
  readonly bytes: number;
  readonly statuses: readonly string[];
};

const put = (object: KubernetesObject, generation = 1): Change =>
  toChange(admit({ ...object, metadata: { ...object.metadata, generation } }));

const gone = (object: KubernetesObject): Change => ({ ...put(object), object: undefined });

/** Translates and publishes these objects, then measures the cost of further changes. */
async function openScene(objects: readonly KubernetesObject[], parameters?: KubernetesObject) {
  let resources = 0;
  let bytes = 0;
  let statuses: readonly string[] = [];
  const reconciler = createReconciler({
    logger: silentLogger,
    settings: { controllerName, rootNamespace },
    checkExtension,
    maxDelayMs: 0,
    publisher: {
      publish: (_, changes) => {
        resources += changes.length;
        for (const { resource } of changes) bytes += resource?.body.length ?? 0;
      },
      remove: () => undefined,
      retry: () => undefined,
      onVerdict: () => () => undefined,
    },
  });
  reconciler.onRound((round) => {
    statuses = [...statuses, ...round.statuses];
  });
  reconciler.synced();
  reconciler.place(proxy, placed("192.0.2.1"));
  reconciler.report(proxy, { kind: "ready" });
  const cost = async (changes: readonly Change[]): Promise<Cost> => {
    const before = { computations: reconciler.computations(), resources, bytes };
    statuses = [];
    reconciler.apply(changes);
    await reconciler.settled();
    return {
      computations: reconciler.computations() - before.computations,
      resources: resources - before.resources,
      bytes: bytes - before.bytes,
      statuses: statuses.toSorted(),
    };
  };
  await cost(
    [
      gatewayClass("gatewright", controllerName, parameters),
      ...(parameters ? [parameters] : []),
      secret(certificate, privateKey),
      ...services.map(service),
      ...services.map((name) => endpointSlice(name, port)),
      ...objects,
    ].map((object) => put(object)),
  );
  return { cost, close: reconciler.close };
}

type Edit = {
  readonly name: string;
  readonly changes: readonly Change[];
  readonly resources: number;
  readonly budgets: Readonly<Record<"computations" | "bytes", Budget>>;
  readonly statuses: readonly string[];
};

const ofGateway = `Gateway ${proxy}`;
const ofRoute = (name: string) => `HTTPRoute ${namespace}/${name}`;

/** In this order, each on top of those before it. */
const edits: readonly Edit[] = [
  {
    name: "a new route",
    changes: [put(route("new"))],
    resources: 1,
    budgets: changeBudgets.newRoute,
    statuses: [ofGateway, ofRoute("new")],
  },
  {
    name: "a route for all hosts, whose own rules take every request",
    changes: [put(route("all", { host: "*.example.com" }))],
    resources: 2,
    budgets: changeBudgets.wildcardRoute,
    statuses: [ofGateway, ofRoute("all")],
  },
  {
    name: "another header of a route",
    changes: [put(route("r7", { version: "1" }), 2)],
    resources: 1,
    budgets: changeBudgets.changedRoute,
    statuses: [ofRoute("r7")],
  },
  {
    name: "a route that goes to another Service, known but not yet used",
    changes: [put(route("r8", { backend: "app-b" }), 2)],
    resources: 3,
    budgets: changeBudgets.newBackend,
    statuses: [ofRoute("r8")],
  },
  {
    name: "another port of the backends of all routes",
    changes: [put(endpointSlice("app-a", port + 1))],
    resources: 1,
    budgets: changeBudgets.changedEndpoint,
    statuses: [],
  },
  {
    name: "an annotation, from which nothing follows",
    changes: [put({ ...route("r9"), metadata: { ...route("r9").metadata, labels: { a: "b" } } })],
    resources: 0,
    budgets: changeBudgets.changedLabel,
    statuses: [],
  },
  {
    name: "what is there already",
    changes: [put(route("r10"))],
    resources: 0,
    budgets: changeBudgets.sameRoute,
    statuses: [],
  },
  {
    name: "a route that goes",
    changes: [gone(route("new"))],
    resources: 1,
    budgets: changeBudgets.removedRoute,
    statuses: [ofGateway, ofRoute("new")],
  },
];

describe("a route of another implementation", () => {
  it("is not translated", async () => {
    const { cost, close } = await openScene([gateway("gatewright")]);
    const own = route("foreign");
    const foreign = { ...own, spec: { ...(own["spec"] as object), parentRefs: [{ name: "other" }] } };
    const { computations, resources } = await cost([put(foreign)]);
    await close();
    assert.deepEqual({ computations, resources }, { computations: 2, resources: 0 });
  });
});

describe("cost follows the change", () => {
  const keepsWhole = manifest(
    "MeshConfig",
    { name: "whole", namespace: rootNamespace },
    { spec: { proxy: { splitRouteTables: { enabled: false } } } },
  );
  const costs = new Map<string, Cost>();
  before(async () => {
    for (const [form, parameters] of Object.entries({ whole: keepsWhole, split: undefined }))
      for (const routes of [100, 1_000]) {
        const all = Array.from({ length: routes }, (_, index) => route(routeName(index)));
        const { cost, close } = await openScene([gateway("gatewright"), ...all], parameters);
        for (const { name, changes } of edits) costs.set(`${name} ${form} ${routes}`, await cost(changes));
        await close();
      }
  });
  const costOf = (name: string, form: string, routes: number) =>
    costs.get(`${name} ${form} ${routes}`) ?? assert.fail();

  for (const { name, resources, budgets, statuses } of edits) {
    it(`of ${name}: as much among 1,000 routes as among 100`, () => {
      const many = costOf(name, "whole", 1_000);
      assert.deepEqual(many, costOf(name, "whole", 100));
      assertWithin("computations", many.computations, budgets.computations);
      assertWithin("bytes", many.bytes, budgets.bytes);
      assert.equal(many.resources, resources);
      assert.deepEqual(many.statuses, statuses.toSorted());
    });

    it(`of ${name} in a split table: the same, and the parts that have its hosts`, () => {
      const [many, whole] = [costOf(name, "split", 1_000), costOf(name, "whole", 1_000)];
      assert.deepEqual({ ...many, bytes: 0 }, { ...costOf(name, "split", 100), bytes: 0 });
      assert.deepEqual(many.statuses, whole.statuses);
      const parts = many.resources - whole.resources;
      assert.equal(parts, name.includes("all hosts") ? 16 : Math.min(parts, 1));
      if (parts > 0) assertWithin("computations", (many.computations - whole.computations) / parts, partBudget);
      assert.ok(many.bytes - whole.bytes <= parts * (1_000 / 16) * 1.5 * changeBudgets.newRoute.bytes.figure);
    });
  }
});

describe("among ListenerSets", () => {
  const first = { name: "tenant-0", certificate, privateKey };
  const changes = [put(routeOf(first, 0, "1"), 2), put(routeOf(first, 1)), put(secretOf(tenantOf(first.name)))];

  async function costsAmong(count: number): Promise<readonly Cost[]> {
    const tenants = Array.from({ length: count }, (_, at) => ({ ...first, name: `tenant-${at}` }));
    const objects = tenants.flatMap((tenant) => [secretOf(tenant), listenerSet(tenant), routeOf(tenant, 0)]);
    const { cost, close } = await openScene([sharedGateway("gatewright"), ...objects]);
    const costs: Cost[] = [];
    for (const change of changes) costs.push(await cost([change]));
    await close();
    return costs;
  }

  it("a changed route, a new route and a new certificate cost as much among 100 as among 3", async () => {
    const many = await costsAmong(100);
    assert.deepEqual(many, await costsAmong(3));
    assert.deepEqual(
      many.map(({ resources }) => resources),
      [1, 1, 1],
    );
  });
});
