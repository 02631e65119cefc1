import assert from "node:assert/strict";
import { gatewayClass, httpRoute, joinDocuments } from "../../../test/e2e/support/manifests.ts";
import { createWorld } from "../../../test/support/translation.ts";
import { createManualTime } from "../cluster/kubernetes/testing/index.ts";
import { createTranslation } from "../gatewayapi/index.ts";
import { createEndpointEvents } from "./endpoint-events.ts";

const ground = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw, namespace: team-a}
spec: {gatewayClassName: gatewright, listeners: [{name: web, port: 80, protocol: HTTP}]}`;

const service = (namespace: string, name: string) => `
apiVersion: v1
kind: Service
metadata: {name: ${name}, namespace: ${namespace}}
spec: {ports: [{name: http, port: 80}]}`;

const guardedApi = `
apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata: {name: api, namespace: bank}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: team-a}]
  to: [{group: "", kind: Service, name: api}]
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: login, namespace: bank}
spec:
  targetRefs: [{group: "", kind: Service, name: api}]
  forwardAuth: {backendRef: {name: logins, port: 80}, path: /auth}`;

const slice = (isReady: boolean) => `
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: app, namespace: team-a, labels: {kubernetes.io/service-name: app}}
addressType: IPv4
ports: [{name: http, port: 8080}]
endpoints: [{addresses: [10.0.0.1], conditions: {ready: ${isReady}}}]`;

const route = (name: string) => httpRoute(name, undefined, "  rules: [{backendRefs: [{name: app, port: 80}]}]");
const warning = (name: string, backends = "Service team-a/app port 80") =>
  `team-a/${name} Warning: no ready endpoint at ${backends}, so requests to it fail`;

function open() {
  const world = createWorld(createTranslation);
  const clock = createManualTime();
  const state = { isLeader: true, told: [] as string[] };
  const { update } = createEndpointEvents({
    reconciler: { store: world.inputs.store, ir: world.ir, translation: world, read: async (look) => look() },
    events: { tell: ({ key }, { type, note }) => void state.told.push(`${key} ${type}: ${note}`) },
    isLeader: () => state.isLeader,
    clock,
  });
  world.apply(joinDocuments(gatewayClass, ground, service("team-a", "app")));
  world.place("team-a/gw");
  /** Resolves to the events of the next seconds. */
  async function after(seconds: number, manifest?: string): Promise<readonly string[]> {
    if (manifest !== undefined) world.apply(manifest);
    update();
    await clock.advance(seconds * 1_000);
    return state.told.splice(0);
  }
  return { after, state };
}

describe("createEndpointEvents()", () => {
  it("warns each route of a Service without ready endpoints once, and says when that ends", async () => {
    const { after } = open();
    assert.deepEqual(await after(60, route("one")), [warning("one")]);
    assert.deepEqual(await after(60, route("two")), [warning("two")]);
    const recoveries = ["one", "two"].map((name) => `team-a/${name} Normal: all backends have ready endpoints again`);
    assert.deepEqual(await after(60, slice(true)), recoveries);
    assert.deepEqual(await after(60, slice(false)), [warning("one"), warning("two")]);
  });

  it("warns a route that keeps sessions among Services without endpoints", async () => {
    const { after } = open();
    const backends = "backendRefs: [{name: app, port: 80}, {name: next, port: 80}]";
    const sticky = httpRoute("one", undefined, `  rules: [{sessionPersistence: {}, ${backends}}]`);
    assert.deepEqual(await after(60, joinDocuments(service("team-a", "next"), sticky)), [
      warning("one", "Service team-a/app port 80, Service team-a/next port 80"),
    ]);
  });

  it("warns the routes whose clusters a Gateway's default retry has replaced", async () => {
    const { after } = open();
    const parameters = "infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: own}}";
    const retrying = `${ground.replace("listeners", `${parameters}, listeners`)}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: own, namespace: team-a}
spec: {routeDefaults: {http: {retry: {attempts: 3}}}}`;
    const backends = "backendRefs: [{name: app, port: 80}, {name: next, port: 80}]";
    const sticky = httpRoute("two", undefined, `  rules: [{sessionPersistence: {}, ${backends}}]`);
    assert.deepEqual(await after(60, joinDocuments(retrying, service("team-a", "next"), route("one"), sticky)), [
      warning("one"),
      warning("two", "Service team-a/app port 80, Service team-a/next port 80"),
    ]);
  });

  it("says whether a standby gets the requests, and nothing of a standby without endpoints", async () => {
    const { after } = open();
    const policy = `
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata: {name: app, namespace: team-a}
spec: {targetRefs: [{name: app}], failover: [{name: spare, port: 80}]}`;
    const objects = joinDocuments(service("team-a", "spare"), policy, slice(true), route("one"));
    assert.deepEqual(await after(60, objects), []);
    assert.deepEqual(await after(60, slice(false)), [warning("one")]);
    assert.deepEqual(await after(60, slice(true).replaceAll("name: app", "name: spare")), [
      warning("one").replace("requests to it fail", "a standby gets its requests"),
    ]);
  });

  it("names no server of another namespace for which the route has no grant", async () => {
    const { after } = open();
    const to = (name: string) =>
      httpRoute(name, undefined, `  rules: [{backendRefs: [{name: ${name}, namespace: bank, port: 80}]}]`);
    const services = ["api", "logins", "vault"].map((name) => service("bank", name));
    assert.deepEqual(await after(60, joinDocuments(...services, guardedApi, to("api"), to("vault"))), [
      warning("api", "Service bank/api port 80, the server of a Service's filter"),
    ]);
  });

  it("says nothing if the endpoints follow their route within a moment", async () => {
    const { after } = open();
    assert.deepEqual([await after(4, route("one")), await after(60, slice(true))], [[], []]);
  });

  it("reports as a new leader what began before", async () => {
    const { after, state } = open();
    state.isLeader = false;
    assert.deepEqual(await after(60, route("one")), []);
    state.isLeader = true;
    assert.deepEqual(await after(60), [warning("one")]);
  });
});
