import assert from "node:assert/strict";
import { changesOf } from "../../../../test/e2e/support/control-plane.ts";
import {
  gatewayClass,
  httpGateway,
  httpRoute,
  joinDocuments,
  service,
} from "../../../../test/e2e/support/manifests.ts";
import { allowingClass } from "../../../../test/e2e/support/filters.ts";
import { checkExtension, controllerName, placed, rootNamespace } from "../../../../test/support/translation.ts";
import { listenerKey } from "../../core/ir/index.ts";
import type { ListenerFallback } from "../../core/envoy-facts/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import type { ResourceType } from "../../xds/index.ts";
import { createReconciler, type Publisher, type XdsAck } from "./index.ts";

const proxy = "team-a/gw";

/** A replica of the operator with an Envoy that answers as the test says. */
function createReplica() {
  const versions = new Map<ResourceType, Map<string, string>>();
  /** Envoy is not sent these again, so it cannot reject them. */
  const acceptedHosts = new Set<string>();
  const answerListeners = new Set<(answer: XdsAck) => void>();
  const fallbackListeners = new Set<(fallback: ListenerFallback) => void>();
  const publisher: Publisher = {
    onFallback: (listener) => {
      fallbackListeners.add(listener);
      return () => fallbackListeners.delete(listener);
    },
    publish: (key, changes) => {
      for (const { type, name, resource } of key === proxy ? changes : []) {
        const ofType = versions.get(type) ?? new Map<string, string>();
        versions.set(type, ofType);
        if (resource === undefined) ofType.delete(name);
        else ofType.set(name, resource.version);
      }
    },
    remove: () => undefined,
    retry: () => undefined,
    onVerdict: (listener) => {
      answerListeners.add(listener);
      return () => answerListeners.delete(listener);
    },
  };
  const settings = { controllerName, rootNamespace };
  const reconciler = createReconciler({ logger: silentLogger, settings, checkExtension, publisher });
  reconciler.place(proxy, placed("127.0.0.1"));
  reconciler.synced();
  return {
    reconciler,
    served: (type: ResourceType) => versions.get(type),
    attend: async (isHere: boolean) => {
      reconciler.attend(proxy, isHere);
      await reconciler.settled();
    },
    apply: async (yaml: string, generation: number) => {
      reconciler.apply(changesOf(yaml, generation));
      await reconciler.settled();
    },
    say: async (kind: XdsAck["kind"], type: ResourceType, message = "") => {
      const all = [...(versions.get(type) ?? [])].map(([name, version]) => ({ name, version }));
      if (kind === "accepted" && type === "virtualHost") for (const { version } of all) acceptedHosts.add(version);
      const resources = all.filter(({ version }) => kind === "accepted" || !acceptedHosts.has(version));
      for (const listener of answerListeners) listener({ kind, proxy, type, resources, message });
      await reconciler.settled();
    },
    fallBack: async (error: string | undefined) => {
      for (const listener of fallbackListeners) listener({ proxy, error });
      await reconciler.settled();
    },
    statusOf: (key: string) => JSON.stringify(reconciler.statuses.get(key)?.status),
  };
}

const route = (name: string, host = name) =>
  httpRoute(name, `${host}.example.com`, "  rules: [{backendRefs: [{name: one, port: 80}]}]");
const baseline = joinDocuments(gatewayClass, httpGateway(8080), service("one", []), route("good"));

describe("createReconciler(): replicas", () => {
  let leader: ReturnType<typeof createReplica>;
  let follower: ReturnType<typeof createReplica>;

  /** The leader receives what the follower shares. */
  async function tell(): Promise<void> {
    leader.reconciler.adopt("follower", follower.reconciler.refusals());
    await leader.reconciler.settled();
  }
  async function toBoth(yaml: string, generation: number): Promise<void> {
    await leader.apply(yaml, generation);
    await follower.apply(yaml, generation);
  }

  beforeEach(async () => {
    leader = createReplica();
    follower = createReplica();
    await toBoth(baseline, 1);
    for (const replica of [leader, follower]) await replica.say("accepted", "virtualHost");
  });
  afterEach(async () => {
    await leader.reconciler.close();
    await follower.reconciler.close();
  });

  const bad = "HTTPRoute team-a/bad";
  const rejectBad = async () => {
    await toBoth(route("bad"), 1);
    await follower.say("refused", "virtualHost", "no such thing");
    await tell();
  };

  it("share nothing if nothing is rejected", () => {
    assert.deepEqual(follower.reconciler.refusals(), []);
  });

  it("report in the status what another replica's Envoys reject, and do not send it to their own", async () => {
    await rejectBad();
    assert.deepEqual(follower.reconciler.refusals(), [
      { of: "object", key: bad, message: "no such thing", content: "1" },
    ]);
    assert.match(leader.statusOf(bad), /no such thing/);
    assert.doesNotMatch(leader.statusOf("HTTPRoute team-a/good"), /no such thing/);
    assert.deepEqual(leader.served("virtualHost"), follower.served("virtualHost"));
    // Accepting the rest does not accept the object that was left out.
    await leader.say("accepted", "virtualHost");
    assert.match(leader.statusOf(bad), /no such thing/);
    assert.deepEqual(leader.reconciler.refusals(), []);
  });

  it("leave out an extension only in the Gateway whose Envoy rejects it, until its next edit", async () => {
    const guard = `{apiVersion: extensions.istio.io/v1alpha1, kind: TrafficExtension, metadata: {name: guard, namespace: ${rootNamespace}},
      spec: {phase: AUTHZ, lua: {inlineCode: "function envoy_on_request() end"}}}`;
    const codes = () =>
      [proxy, "team-a/other"].map(
        (each) => leader.reconciler.ir.listeners.get(listenerKey(each, 8080))?.extensions?.[0]?.code.kind,
      );
    await toBoth(joinDocuments(guard, httpGateway(8080).replace("name: gw", "name: other")), 1);
    for (const { reconciler } of [leader, follower]) reconciler.place("team-a/other", placed("127.0.0.2"));
    await follower.reconciler.settled();
    await follower.say("refused", "extension", "this image has no Lua");
    await tell();
    assert.deepEqual(codes(), ["error", "lua"]);
    assert.match(
      leader.statusOf(`TrafficExtension ${rootNamespace}/guard`),
      /Envoy rejected it at Gateway team-a\/gw, so there requests get 500: this image has no Lua/,
    );
    await toBoth(guard, 2);
    assert.deepEqual([codes(), [...follower.reconciler.quarantined.keys()]], [["lua", "lua"], []]);
  });

  it("forget a rejection when the object changes, whichever replica notices first", async () => {
    await rejectBad();
    await leader.apply(route("bad"), 2);
    assert.doesNotMatch(leader.statusOf(bad), /no such thing/);
    await tell();
    assert.doesNotMatch(leader.statusOf(bad), /no such thing/);
    await follower.apply(route("bad"), 2);
    assert.deepEqual(follower.reconciler.refusals(), []);
  });

  it("apply a rejection of a version that they have not seen yet once they see it", async () => {
    await toBoth(route("bad"), 1);
    await follower.apply(route("bad"), 2);
    await follower.say("refused", "virtualHost", "no such thing");
    await tell();
    assert.doesNotMatch(leader.statusOf(bad), /no such thing/);
    await leader.apply(route("bad"), 2);
    assert.match(leader.statusOf(bad), /no such thing/);
  });

  it("forget a rejection when its replica ends, unless another one shares it", async () => {
    await rejectBad();
    leader.reconciler.adopt("third", follower.reconciler.refusals());
    leader.reconciler.adopt("follower", undefined);
    await leader.reconciler.settled();
    assert.match(leader.statusOf(bad), /no such thing/);
    leader.reconciler.adopt("third", undefined);
    await leader.reconciler.settled();
    assert.doesNotMatch(leader.statusOf(bad), /no such thing/);
  });

  it("keep quarantining what a replica quarantined that has ended, and share that", async () => {
    await rejectBad();
    const published = leader.served("virtualHost");
    const spared = [...(published ?? [])];
    leader.reconciler.inherit("follower");
    await leader.reconciler.settled();
    assert.match(leader.statusOf(bad), /no such thing/);
    assert.deepEqual([...(leader.served("virtualHost") ?? [])], spared, "the object is not sent to its Envoys again");
    assert.deepEqual(leader.reconciler.refusals(), [
      { of: "object", key: bad, message: "no such thing", content: "1" },
    ]);
    // The leader treats it as its own until the object changes.
    await leader.apply(route("bad"), 2);
    assert.doesNotMatch(leader.statusOf(bad), /no such thing/);
    assert.deepEqual(leader.reconciler.refusals(), []);
  });

  it("take over neither outdated rejections nor those of listeners and clusters", async () => {
    await rejectBad();
    await follower.say("refused", "listener", "cannot listen");
    await tell();
    await leader.apply(route("bad"), 2);
    leader.reconciler.inherit("follower");
    await leader.reconciler.settled();
    assert.deepEqual(leader.reconciler.refusals(), []);
    assert.doesNotMatch(leader.statusOf(bad), /no such thing/);
    assert.doesNotMatch(leader.statusOf("Gateway team-a/gw"), /cannot listen/);
    await leader.apply(route("bad"), 1);
    assert.doesNotMatch(leader.statusOf(bad), /no such thing/);
  });

  it("ignore rejections of earlier versions", async () => {
    await rejectBad();
    const old = follower.reconciler.refusals();
    leader.reconciler.adopt("behind", old);
    await toBoth(route("bad"), 2);
    await follower.say("refused", "virtualHost", "nor that");
    await tell();
    assert.match(leader.statusOf(bad), /nor that/);
    leader.reconciler.adopt("follower", old);
    leader.reconciler.adopt("behind", follower.reconciler.refusals());
    await leader.reconciler.settled();
    assert.match(leader.statusOf(bad), /nor that/);
  });

  it("share a cluster's rejection only while the cluster is unchanged", async () => {
    await follower.say("refused", "cluster", "no such thing");
    assert.deepEqual(
      follower.reconciler.refusals().map(({ of }) => of),
      ["cluster"],
    );
    await follower.apply(
      `
apiVersion: v1
kind: Service
metadata: {name: one, namespace: team-a}
spec: {ports: [{name: http, port: 80, appProtocol: kubernetes.io/h2c}]}`,
      2,
    );
    assert.deepEqual(follower.reconciler.refusals(), []);
  });

  it("try an object themselves when the replica that rejected it has ended", async () => {
    await rejectBad();
    await leader.say("accepted", "virtualHost");
    leader.reconciler.adopt("follower", undefined);
    await leader.reconciler.settled();
    await leader.say("refused", "virtualHost", "not here either");
    assert.match(leader.statusOf(bad), /not here either/);
    assert.doesNotMatch(leader.statusOf("HTTPRoute team-a/good"), /not here either/);
  });

  it("neither blame nor share an object while they search", async () => {
    await toBoth(joinDocuments(route("bad", "shared"), route("fine", "shared")), 1);
    await follower.say("refused", "virtualHost", "no such thing");
    assert.doesNotMatch(follower.statusOf(bad) + follower.statusOf("HTTPRoute team-a/fine"), /no such thing/);
    assert.deepEqual(follower.reconciler.refusals(), []);
  });

  it("report that another replica's Envoy has fallen back to whole tables, also after an edit of the Gateway", async () => {
    const status = () => leader.statusOf("Gateway team-a/gw");
    await toBoth(allowingClass([], { proxy: { splitRouteTables: { minHosts: 0 } } }), 2);
    await follower.fallBack("no such file");
    await tell();
    assert.match(status(), /"SplitRouteTable","status":"False"[^}]*no such file/);
    await toBoth(httpGateway(8080), 2);
    await follower.say("accepted", "listener");
    await tell();
    assert.match(status(), /no such file/);
    await follower.fallBack(undefined);
    await tell();
    assert.match(status(), /"SplitRouteTable","status":"True"/);
    assert.deepEqual(follower.reconciler.refusals(), []);
  });

  for (const [type, key] of [
    ["cluster", "HTTPRoute team-a/good"],
    ["listener", "Gateway team-a/gw"],
  ] as const) {
    it(`report in a status that another replica's Envoy rejects a ${type}, until it accepts it`, async () => {
      await follower.say("refused", type, "no such thing");
      await tell();
      assert.match(leader.statusOf(key), /no such thing/);
      await leader.say("accepted", type);
      assert.match(leader.statusOf(key), /no such thing/);
      await follower.say("accepted", type);
      await tell();
      assert.doesNotMatch(leader.statusOf(key), /no such thing/);
    });

    it(`count a rejected ${type} only while its Envoy is connected, since the next one may accept it`, async () => {
      await follower.say("refused", type, "no such thing");
      await follower.attend(false);
      await tell();
      assert.doesNotMatch(leader.statusOf(key), /no such thing/);
      await follower.attend(true);
      await tell();
      assert.match(leader.statusOf(key), /no such thing/);
      await follower.say("accepted", type);
      await tell();
      await leader.say("refused", type, "no such thing");
      assert.match(leader.statusOf(key), /no such thing/);
      await leader.attend(false);
      assert.doesNotMatch(leader.statusOf(key), /no such thing/);
    });
  }
});
