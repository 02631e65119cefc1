// The lifecycle of Gateways, classes and namespaces, with the operator up or down, and beside another implementation.
import assert from "node:assert/strict";
import { poll } from "../../support/wait.ts";
import { bareManifest } from "../../support/manifest.ts";
import { makePlace, ours, patienceMs, type Place, says } from "../support/case-places.ts";
import type { FaultLab } from "../support/fault-lab.ts";
import { gateway, gatewayClass, httpListener, route, systemNamespace } from "../support/manifests.ts";

const theirController = "example.com/other";
const inUse = "gateway-exists-finalizer.gateway.networking.k8s.io";
const classOf = (name: string, controllerName: string) => bareManifest("GatewayClass", name, { controllerName });
const ofClass = (name: string, gatewayClassName: string) => {
  const made = gateway(name);
  return { ...made, spec: { ...made.spec, gatewayClassName } };
};
const condition = (type: string, message = "") => ({
  type,
  status: "True",
  reason: type,
  message,
  lastTransitionTime: "2026-01-01T00:00:00Z",
  observedGeneration: 1,
});
const theirEntry = (name: string, message = "") => ({
  parentRef: { name },
  controllerName: theirController,
  conditions: [condition("Accepted", message)],
});

export function describeLives(lab: () => FaultLab): void {
  const address = (value: string) => ({ address: value });
  const isEmpty = (place: Place) =>
    poll("nothing is left of what was made", async () => {
      const made = await place.made();
      if (made.length > 0) throw new Error(made.join(" "));
      return true;
    });
  const entriesOf = async (place: Place, name: string) =>
    ((await place.read(`httproute/${name}`)).status?.parents ?? []).map(({ controllerName }) => controllerName);
  const scaleOperator = async (replicas: number) => {
    const deployment = ["deployment/gatewright", `--namespace=${systemNamespace}`];
    await lab().lab.kubectl(["scale", ...deployment, `--replicas=${replicas}`]);
    if (replicas > 0) return lab().rollout("deployment/gatewright", systemNamespace);
    await poll("no operator", async () => ((await lab().operators()).length === 0 ? true : undefined), patienceMs);
  };
  const deleteInUse = async (name: string) => {
    await lab().becomes(`gatewayclass/${name}`, ".metadata.finalizers", new RegExp(inUse));
    await lab().lab.kubectl(["delete", "gatewayclass", name, "--wait=false"]);
    const patch = `--patch=${JSON.stringify({ metadata: { finalizers: null } })}`;
    await lab().lab.kubectl(["patch", "gatewayclass", name, "--type=merge", patch]);
  };
  const inPlace = async (name: string, work: (place: Place) => Promise<unknown>) => {
    const place = await makePlace(lab(), name);
    try {
      await lab().steadily(() => work(place));
      await lab().takesChanges(`after-${name}`);
    } finally {
      // Later tests would count leftover objects.
      await place.delete();
    }
  };

  before(async () => {
    await lab().lab.kubectl(["apply", "--filename=-"], JSON.stringify(classOf("other", theirController)));
  });
  after(() => lab().lab.kubectl(["delete", "gatewayclass", "other", "--ignore-not-found"]));

  it("ignores another implementation's Gateways, and tolerates its status entries, even duplicates", () =>
    inPlace("beside", async (place) => {
      const both = route("both", { gateway: "own" });
      const parentRefs = [{ name: "own" }, { name: "theirs" }];
      await place.apply(gateway("own"), ofClass("theirs", "other"), { ...both, spec: { ...both.spec, parentRefs } });
      const stands = await place.serves("own");
      await lab().answers("both.example", "200", address(stands));
      await place.report("gateway/theirs", { conditions: [condition("Accepted"), condition("Programmed")] });
      const doubled = [theirEntry("theirs", "one"), theirEntry("theirs", "two"), theirEntry("theirs", "two")];
      const own = (await place.read("httproute/both")).status?.parents ?? [];
      assert.deepEqual(
        own.map(({ parentRef }) => parentRef.name),
        ["own"],
      );
      await place.report("httproute/both", { parents: [...doubled, ...own, theirEntry("theirs", "three")] });
      const theirs = await place.read("gateway/theirs");
      const shared = await place.read("httproute/both");
      // A status change must affect only our own entry.
      await place.apply({
        ...route("both", { gateway: "own", backend: "missing" }),
        spec: {
          ...route("both", { gateway: "own", backend: "missing" }).spec,
          parentRefs,
        },
      });
      const { status } = await place.when("httproute/both", says("ResolvedRefs", "False", "BackendNotFound"));
      assert.deepEqual(
        status?.parents?.filter(({ controllerName }) => controllerName !== ours),
        shared.status?.parents?.filter(({ controllerName }) => controllerName !== ours),
      );
      assert.equal((await entriesOf(place, "both")).filter((name) => name === ours).length, 1);
      assert.equal((await place.read("gateway/theirs")).metadata.resourceVersion, theirs.metadata.resourceVersion);
      assert.deepEqual(
        (await place.made()).filter((name) => /theirs/.test(name)),
        [],
      );
      assert.equal(
        await lab().lab.kubectl(["get", "gatewayclass", "other", "--output=jsonpath={.status.conditions[0].reason}"]),
        "Pending",
      );
    }));

  it("releases a Gateway that moves to another controller's class, and adopts it when it moves back", () =>
    inPlace("changed", async (place) => {
      await place.apply(gateway("moves"), route("moves", { gateway: "moves" }));
      await lab().answers("moves.example", "200", address(await place.serves("moves")));
      await place.apply(ofClass("moves", "other"));
      await isEmpty(place);
      await poll("our entry is gone", async () => ((await entriesOf(place, "moves")).length === 0 ? true : undefined));
      // The operator's last write resets the conditions, and would replace the other controller's.
      await place.when("gateway/moves", ({ status }) =>
        (status?.conditions ?? []).some((each) => each.type === "Accepted" && each.status === "Unknown"),
      );
      const mine = [condition("Accepted", "theirs")];
      await place.report("gateway/moves", { conditions: mine, addresses: [{ type: "IPAddress", value: "192.0.2.9" }] });
      await place.report("httproute/moves", { parents: [theirEntry("moves")] });
      const left = await place.read("gateway/moves");
      await lab().takesChanges("amid");
      assert.equal((await place.read("gateway/moves")).metadata.resourceVersion, left.metadata.resourceVersion);
      await place.apply(gateway("moves"));
      await lab().answers("moves.example", "200", address(await place.serves("moves")));
      await place.when("httproute/moves", says("Accepted", "True"));
      assert.deepEqual((await entriesOf(place, "moves")).toSorted(), [theirController, ours]);
    }));

  it("keeps a class from being deleted while a Gateway uses it", () =>
    inPlace("in-use", async (place) => {
      await lab().lab.kubectl(["apply", "--filename=-"], JSON.stringify(classOf("used", ours)));
      await place.apply(ofClass("user", "used"));
      await place.when("gateway/user", says("Programmed", "True"));
      await lab().lab.kubectl(["delete", "gatewayclass", "used", "--wait=false"]);
      await place.apply(route("used", { gateway: "user" }));
      await lab().answers("used.example", "200", address(await place.serves("user")));
      const { metadata } = await place.read("gatewayclass/used");
      assert.deepEqual(metadata.finalizers, [inUse]);
      await place.kubectl("delete", "gateway", "user");
      await lab().lab.kubectl(["wait", "--for=delete", "gatewayclass/used", "--timeout=60s"]);
    }));

  it("keeps serving the Gateways of a force-deleted class, and adopts them when it is recreated", () =>
    inPlace("classless", async (place) => {
      const brief = "brief";
      const cls = classOf(brief, ours);
      await lab().lab.kubectl(["apply", "--filename=-"], JSON.stringify(cls));
      await place.apply(ofClass("orphan", brief), route("orphan", { gateway: "orphan" }));
      const stands = await place.serves("orphan");
      await lab().answers("orphan.example", "200", address(stands));
      const made = await place.made();
      await deleteInUse(brief);
      await lab().takesChanges("without-class");
      const isAsBefore = async () => {
        assert.deepEqual(await place.made(), made);
        assert.equal(await lab().ask("orphan.example", address(stands)), "200");
      };
      await isAsBefore();
      await scaleOperator(0);
      await scaleOperator(2);
      await lab().takesChanges("after-a-restart");
      await isAsBefore();
      await lab().lab.kubectl(["apply", "--filename=-"], JSON.stringify(cls));
      await place.apply(route("later", { gateway: "orphan" }));
      await lab().answers("later.example", "200", address(stands));
      assert.equal(await place.serves("orphan"), stands);
      // The class moves to another controller, so all our objects must go.
      await deleteInUse(brief);
      await scaleOperator(0);
      await scaleOperator(2);
      await lab().takesChanges("before-another");
      await isAsBefore();
      await lab().lab.kubectl(["apply", "--filename=-"], JSON.stringify(classOf(brief, theirController)));
      await isEmpty(place);
      await lab().lab.kubectl(["delete", "gatewayclass", brief]);
    }));

  it("cleans up after Gateways that were deleted or reassigned while the operator was down", () =>
    inPlace("unseen", async (place) => {
      for (const name of ["goes", "moved", "stays"]) await place.apply(gateway(name), route(name, { gateway: name }));
      for (const name of ["goes", "moved", "stays"]) {
        await lab().answers(`${name}.example`, "200", address(await place.serves(name)));
        await place.when(`httproute/${name}`, says("Accepted", "True"));
      }
      await scaleOperator(0);
      await place.kubectl("delete", "gateway", "goes");
      await place.apply(ofClass("moved", "other"), ofClass("new", gatewayClass));
      await scaleOperator(2);
      await poll(
        "only what belongs to those that stay is left",
        async () => {
          const made = await place.made();
          if (!made.every((name) => /stays|new/.test(name))) throw new Error(made.join(" "));
          return true;
        },
        patienceMs,
      );
      for (const name of ["goes", "moved"])
        await poll(`our entry in ${name} is gone`, async () =>
          (await entriesOf(place, name)).length === 0 ? true : undefined,
        );
      await place.serves("new");
      assert.equal(await lab().ask("stays.example", address(await place.serves("stays"))), "200");
    }));

  it("does not block the deletion of a namespace, and serves a new one of the same name", async () => {
    const errorsBefore = (await lab().log()).split("\n").filter((line) => /ERROR/.test(line)).length;
    await lab().steadily(async () => {
      for (let times = 0; times < 2; times++) {
        const place = await makePlace(lab(), "brief");
        await place.apply(gateway("all"), route("all", { gateway: "all" }));
        await lab().answers("all.example", "200", address(await place.serves("all")));
        const { metadata } = await place.read("gateway/all");
        assert.deepEqual(metadata.finalizers ?? [], []);
        await place.delete();
      }
      await lab().takesChanges("after-a-namespace");
      const errors = (await lab().log()).split("\n").filter((line) => /ERROR/.test(line));
      assert.deepEqual(errors.slice(errorsBefore), []);
      assert.equal(await lab().metric("gatewright_infra_troubled"), 0);
      await lab().counts("gatewright_status_writes_pending", /^/, (sum) => sum === 0);
    });
  });

  it("leaves a foreign Service with the needed name alone, and proceeds when it is deleted", () =>
    inPlace("taken", async (place) => {
      const name = `web-${gatewayClass}`;
      const foreign = bareManifest("Service", name, { ports: [{ port: 1 }] });
      await place.apply(foreign, gateway("web"), route("web", { gateway: "web" }));
      await place.when("gateway/web", says("Programmed", "False", undefined, /exists already/));
      const { metadata } = await place.read(`service/${name}`);
      await place.kubectl("delete", "gateway", "web");
      await isEmpty(place);
      assert.equal((await place.read(`service/${name}`)).metadata.resourceVersion, metadata.resourceVersion);
      await place.apply(gateway("web"));
      await place.when("gateway/web", says("Programmed", "False", undefined, /exists already/));
      await place.kubectl("delete", "service", name);
      await lab().answers("web.example", "200", address(await place.serves("web")));
    }));

  it("adopts a Gateway's objects from a backup, reverts changes to its own fields, and keeps added ones", async () => {
    const place = await makePlace(lab(), "restored");
    async function deleteGateway(): Promise<void> {
      await place.kubectl("delete", "gateway/web");
      await poll("its objects are gone", async () => (await place.made()).length === 0 || undefined, patienceMs);
    }
    const second = { ...httpListener, name: "second", port: 81 };
    await place.apply(gateway("web", [httpListener, second]), route("web", { gateway: "web" }));
    await place.serves("web");
    const saved = await place.kubectl("get", "gateway/web", ...(await place.made()), "--output=json");
    await deleteGateway();
    const dropped = ["uid", "resourceVersion", "ownerReferences", "status", "clusterIP", "clusterIPs", "nodePort"];
    const [restored, ...made] = JSON.parse(saved, (key, value) => (dropped.includes(key) ? undefined : value)).items;
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: [...made, restored] });
    const uids = await lab().lab.kubectl(["create", "--filename=-", "--output=jsonpath={.metadata.uid} "], list);
    await lab().answers("web.example", "200", { address: await place.serves("web") });
    assert.ok(uids.includes((await place.read("service/web-gatewright")).metadata.uid));

    const volume = { spec: { replicas: 0, template: { spec: { volumes: [{ name: "added", emptyDir: {} }] } } } };
    await place.kubectl("patch", "deployment/web-gatewright", `--patch=${JSON.stringify(volume)}`);
    await place.kubectl("patch", "gateway/web", "--type=json", '--patch=[{"op":"remove","path":"/spec/listeners/1"}]');
    const becomes = (what: string, path: string, wanted: string) =>
      poll(
        `${wanted} at ${path}`,
        async () => (await place.kubectl("get", what, `--output=jsonpath=${path}`)) === wanted || undefined,
        patienceMs,
      );
    await becomes("service/web-gatewright", "{.spec.ports[*].port}", "80");
    await becomes("deployment/web-gatewright", '{.spec.replicas} {..volumes[?(@.name=="added")].name}', "1 added");
    await deleteGateway();
    await place.kubectl("delete", "namespace", "restored", "--wait=false");
  });

  it("serves Gateways of the longest names, and of names that differ only at their end", () =>
    inPlace("long", async (place) => {
      const long = `${"a".repeat(200)}.${"b".repeat(51)}`;
      const names = [`${long}1`.slice(-253), `${long}2`.slice(-253)];
      for (const name of names)
        await place.apply(gateway(name), {
          ...route("long", { gateway: name }),
          metadata: { name: `to-${name.slice(-1)}` },
        });
      const found = [];
      for (const name of names) {
        const { status } = await place.when(`gateway/${name}`, says("Programmed", "True"));
        const value = status?.addresses?.[0]?.value ?? "";
        await lab().answers("long.example", "200", address(value));
        found.push(value);
      }
      assert.equal(new Set(found).size, 2);
    }));

  it("puts finalizers on nothing but classes that Gateways use", async () => {
    const all = await lab().lab.kubectl([
      "get",
      "gatewayclasses,gateways,httproutes,secrets,services,deployments",
      "--all-namespaces",
      '--output=jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.finalizers}{"\\n"}{end}',
    ]);
    // Kubernetes itself holds back a Service until its load balancer is gone.
    const held = all
      .split("\n")
      .filter((line) => line.includes("[") && !line.includes("service.kubernetes.io/load-balancer-cleanup"));
    assert.deepEqual(held, [`GatewayClass ${gatewayClass} ["${inUse}"]`]);
  });
}
