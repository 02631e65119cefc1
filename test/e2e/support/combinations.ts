// One input of the test of combinations: a rule with two or three features, and the objects around it.
import { schemas } from "@gatewright/crd-types/schemas";
import { toService } from "../../support/backend-objects.ts";
import { filterRef, manifest, type Manifest } from "../../support/manifest.ts";
import { admit } from "../../support/translation.ts";
import { type Dice, type Feature, isValid } from "./features.ts";

const api = "gateway.networking.k8s.io";

/** The weights of a rule's backends. The Service `missing` does not exist. */
type Weights = Readonly<Partial<Record<"main" | "canary" | "missing", number>>>;

const splits: readonly Weights[] = [
  { main: 1 },
  { main: 1 },
  { main: 1 },
  { main: 1, canary: 1 },
  { main: 1, canary: 1 },
  { main: 1, canary: 1 },
  { main: 1, canary: 0 },
  { main: 3, missing: 1 },
];

export type Combination = {
  /** Starts the names of its objects, and its host. Its Service `main` has this very name. */
  readonly name: string;
  readonly weights: Weights;
  readonly features: readonly (Pick<Feature, "name" | "of"> & { readonly fields: object; readonly place?: string })[];
  readonly objects: readonly Manifest[];
};

/** These decide who answers, or change how others see the route. So they are drawn more often. */
const favourites = /^(?:cache|failover|sessionPersistence|retry|transform)$/;

function drawFeatures(all: readonly Feature[], dice: Dice): Combination["features"] {
  const often = all.filter(({ name }) => favourites.test(name));
  const count = dice.pick([2, 3, 3]);
  const drawn = new Set<Feature>();
  while (drawn.size < count) drawn.add(dice.pick(dice.chance(0.5) ? often : all));
  return [...drawn].map(({ name, of, draw }) => {
    const places = name === "backendCredential" ? ["Service"] : ["rule", "rule", "backendRef", "Service", "listener"];
    return { name, of, fields: draw(dice), ...(of === "HTTPFilter" && { place: dice.pick(places) }) };
  });
}

/** Beside the rule for `/`, a second route has one for `/broken`, whose Service does not exist. */
export function objectsOf(
  { name, weights, features }: Omit<Combination, "objects">,
  port: number,
): readonly Manifest[] {
  const fieldsOf = (kind: Feature["of"]) => features.filter(({ of }) => of === kind).map(({ fields }) => fields);
  const filters = features
    .filter(({ of }) => of === "HTTPFilter")
    .map((each, at) => ({ ...each, key: `${name}-${at}` }));
  const refsAt = (at: string) => filters.filter(({ place }) => place === at).map(({ key }) => filterRef(key));
  const listeners = { group: api, kind: "ListenerSet", name };
  const targets: Readonly<Record<string, object>> = { Service: toService(name), listener: listeners };
  const backendRefs = Object.entries(weights).map(([backend, weight]) =>
    backend === "main"
      ? { name, port: 80, weight, filters: refsAt("backendRef") }
      : { name: backend, port: 80, weight },
  );
  const rule = {
    ...Object.fromEntries(fieldsOf("rule").flatMap((fields) => Object.entries(fields))),
    filters: [...fieldsOf("filter"), ...refsAt("rule")],
    ...(!features.some((each) => each.name === "requestRedirect") && { backendRefs }),
  };
  const route = (own: string, stated: object) =>
    manifest("HTTPRoute", own, { apiVersion: `${api}/v1`, spec: { parentRefs: [listeners], rules: [stated] } });
  const policy = (apiVersion: string, kind: Feature["of"]) => {
    const entries = fieldsOf(kind).flatMap((fields) => Object.entries(fields));
    const spec = { targetRefs: [toService(name)], ...Object.fromEntries(entries) };
    return entries.length === 0 ? [] : [manifest(kind, name, { apiVersion, spec })];
  };
  const listener = { name: "own", port, protocol: "HTTP", hostname: `${name}.test` };
  return [
    manifest("ListenerSet", name, {
      apiVersion: `${api}/v1`,
      spec: { parentRef: { name: "gw" }, listeners: [listener] },
    }),
    route(name, rule),
    route(`${name}-broken`, {
      matches: [{ path: { value: "/broken" } }],
      backendRefs: [{ name: "missing", port: 80 }],
    }),
    ...policy("config.aether.io/v1", "ServicePolicy"),
    ...policy("gateway.networking.x-k8s.io/v1alpha1", "XBackendTrafficPolicy"),
    ...filters.map(({ key, fields, place = "" }) =>
      manifest("HTTPFilter", key, {
        spec: { ...fields, ...(targets[place] && { targetRefs: [targets[place]] }) },
      }),
    ),
  ];
}

/** Draws until the API server would accept all objects. `port` is the Gateway's. */
export function drawCombination(name: string, port: number, all: readonly Feature[], dice: Dice): Combination {
  for (let attempt = 0; attempt < 50; attempt++) {
    const drawn = { name, weights: dice.pick(splits), features: drawFeatures(all, dice) };
    const objects = objectsOf(drawn, port);
    const isWhole = drawn.features.every(({ fields }) => !Object.values(fields).includes(undefined));
    if (isWhole && objects.every((each) => isValid(schemas[each.kind as keyof typeof schemas], each)))
      return { ...drawn, objects: objects.map((each) => admit(each)) };
  }
  throw new Error(`no valid combination for ${name}`);
}

/** The settings of a MeshConfig that are meant to help. None of them may fail a request that passes without it. */
export function drawSettings({ pick }: Dice): object {
  const retry = pick([
    { attempts: 2 },
    { attempts: 3, backoff: "20ms" },
    { attempts: 5, codes: [502], backoff: "100ms" },
  ]);
  const http2 = { streamWindowSize: "4Mi", connectionWindowSize: "16Mi" };
  return {
    clients: { bufferSize: pick(["32Ki", "256Ki", "1Mi", "8Mi"]), ...pick([{}, { http2 }]) },
    routeDefaults: { http: { ...pick([{}, { retry }, { retry }]), ...pick([{}, { timeouts: { request: "5m" } }]) } },
    ...pick([{}, { backends: { idleTimeout: "2s" } }]),
  };
}
