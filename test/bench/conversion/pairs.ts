// Cases with pairs of a Gateway's policy and a route's. Each pair has a listener, a route with the policy, and a route without.
import fc from "fast-check";
import type { KubernetesObject } from "../cluster/objects.ts";
import { type Case, sourceClass, testNamespace, withKnownUser } from "./cases.ts";
import { type Pair, knownPairs } from "./known-pairs.ts";
import {
  downPort,
  securityPolicy,
  securityRequests,
  type Side,
  sides,
  trafficPolicy,
  trafficRequests,
  upPort,
} from "./pair-policies.ts";
import type { Variant } from "./variants.ts";

const teamNamespace = `${testNamespace}-team`;
const group = "gateway.networking.k8s.io";

/**
 * Starting Envoys takes most of a run, so pairs share a Gateway: the upper policy of its first pair targets the Gateway,
 * and those of the others a listener each. Every other Gateway has a single pair, whose filters can target all of it.
 */
const sizes = [1, 9];

/** The known pairs, and `count` random ones. */
export function pairCases(count: number, seed: number): readonly (Case & { readonly variants: readonly Variant[] })[] {
  const cases = Object.entries(knownPairs).map(([name, { variants, ...pair }]) => ({
    name,
    objects: objectsOf([pair]),
    variants,
  }));
  for (let [index, left] = [0, count]; left > 0; index++) {
    const numRuns = Math.min(left, sizes[index % sizes.length] ?? 1);
    const isSecurity = index % 10 < 6;
    const own = seed * 1000 + index;
    cases.push({
      name: `pairs-${seed}-${index}`,
      objects: objectsOf(fc.sample(randomPair(isSecurity), { seed: own, numRuns, unbiased: true })),
      variants: isSecurity ? securityRequests(own) : trafficRequests,
    });
    left -= numRuns;
  }
  return cases;
}

function randomPair(isSecurity: boolean): fc.Arbitrary<Pair> {
  const policy = isSecurity ? securityPolicy : trafficPolicy;
  return fc
    .record({
      kind: fc.constant(isSecurity ? "SecurityPolicy" : "BackendTrafficPolicy"),
      above: policy("gateway"),
      own: policy("route"),
      mergeType: fc.constantFrom(undefined, "StrategicMerge", "JSONMerge"),
      isOfTeam: fc.boolean(),
    })
    .map((pair): Pair => JSON.parse(JSON.stringify(pair)));
}

const objectOf = (apiVersion: string, kind: string, name: string, namespace: string, fields: object) => ({
  apiVersion,
  kind,
  metadata: { name, namespace },
  ...fields,
});

const service = (name: string, namespace: string, ...ports: readonly number[]) =>
  objectOf("v1", "Service", name, namespace, {
    spec: { selector: { app: name }, ports: ports.map((port) => ({ name: `port-${port}`, port })) },
  });

/** What the policies of one side refer to. */
function serversOf(side: Side, namespace: string): readonly KubernetesObject[] {
  const secret = (name: string, entry: string, value: string) =>
    objectOf("v1", "Secret", `${name}-${side}`, namespace, { data: { [entry]: btoa(value) } });
  const app = `ext-auth-${side}`;
  const template = { metadata: { labels: { app } }, spec: { containers: [{ name: "server", image: "ext-auth" }] } };
  return [
    withKnownUser(secret("users", ".htpasswd", "nobody:{SHA}2jmj7l5rSw0yVb/vlWAYkK/YBwk=")),
    secret("keys", `client-${side}`, side),
    secret("oidc", "client-secret", side),
    service(app, namespace, upPort, downPort),
    service(`provider-${side}`, namespace, upPort),
    objectOf("apps/v1", "Deployment", app, namespace, { spec: { selector: { matchLabels: { app } }, template } }),
  ];
}

function objectsOf(pairs: readonly Pair[]): readonly KubernetesObject[] {
  const listeners = pairs.map((_, index) => ({
    name: `pair-${index}`,
    port: 8000 + index,
    protocol: "HTTP",
    allowedRoutes: { namespaces: { from: "All" } },
  }));
  const spec = { gatewayClassName: sourceClass.metadata.name, listeners };
  return [
    objectOf(`${group}/v1`, "Gateway", "edge", testNamespace, { spec }),
    ...sides.flatMap((side) => serversOf(side, testNamespace)),
    ...serversOf("route", teamNamespace),
    ...pairs.flatMap(objectsOfPair),
  ];
}

function objectsOfPair({ kind, above, own, mergeType, isOfTeam, filters }: Pair, index: number) {
  const [sectionName, namespace] = [`pair-${index}`, isOfTeam ? teamNamespace : testNamespace];
  const route = (name: string, at: string, path: string, more: object) => [
    service(name, at, 8100),
    objectOf(`${group}/v1`, "HTTPRoute", name, at, {
      spec: {
        parentRefs: [{ name: "edge", namespace: testNamespace, sectionName }],
        hostnames: ["shop.example.com"],
        rules: [{ matches: [{ path: { value: path } }], backendRefs: [{ name, port: 8100 }], ...more }],
      },
    }),
  ];
  const policy = (name: string, at: string, target: object, spec: object) =>
    objectOf("gateway.envoyproxy.io/v1alpha1", kind, name, at, {
      spec: { targetRefs: [{ group, ...target }], ...spec },
    });
  const gateway = { kind: "Gateway", name: "edge", ...(index > 0 && { sectionName }) };
  const name = `own-${index}`;
  return [
    ...route(name, namespace, "/own", { ...(filters && { filters }) }),
    ...route(`other-${index}`, testNamespace, "/", {}),
    ...(above ? [policy(`above-${index}`, testNamespace, gateway, above)] : []),
    policy(name, namespace, { kind: "HTTPRoute", name }, { ...own, ...(mergeType && { mergeType }) }),
  ];
}
