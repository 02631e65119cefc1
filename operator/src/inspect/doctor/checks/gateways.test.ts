import assert from "node:assert/strict";
import type { ApiServer } from "../../../cluster/kubernetes/index.ts";
import { createFakeApiServer } from "../../../cluster/kubernetes/testing/index.ts";
import { runDoctorChecks } from "../examine.ts";

const controllerName = "gatewright.dev/gateway-controller";
const condition = (type: string, status: string, message = "") => ({ type, status, message });
const accepted = condition("Accepted", "True");
const classOf = (name: string, conditions: readonly object[], spec = {}) => ({
  metadata: { name },
  spec: { controllerName, ...spec },
  status: { conditions },
});
const gatewayOf = (name: string, conditions: readonly object[], ofListener: readonly object[] = []) => ({
  metadata: { namespace: "shop", name },
  spec: { gatewayClassName: "ours" },
  status: { addresses: [{ value: "192.0.2.1" }], conditions, listeners: [{ name: "tls", conditions: ofListener }] },
});

type Options = {
  readonly checks?: readonly string[];
  readonly isInstalled?: boolean;
  readonly shows?: "message" | "advice";
  /** Single objects, by their plural and name. */
  readonly objects?: Readonly<Record<string, object | undefined>>;
};

const operator = { spec: { template: { metadata: { labels: { app: "operator" } } } }, status: { readyReplicas: 1 } };

/** What the checks of classes and Gateways say in a cluster with an operator. */
async function diagnose(
  lists: Readonly<Record<string, readonly object[]>>,
  { checks = ["gateway-classes", "gateways"], isInstalled = true, objects = {}, shows = "message" }: Options = {},
): Promise<readonly string[]> {
  const api: ApiServer = {
    ...createFakeApiServer(),
    request: async ({ path }) => {
      if (isInstalled && path.endsWith("/deployments/gatewright")) return { status: 200, body: operator };
      const object = objects[path.split("/").slice(-2).join("/")];
      if (object !== undefined) return { status: 200, body: object };
      const items = lists[path.split("/").at(-1) ?? ""];
      return { status: items === undefined ? 404 : 200, body: { items } };
    },
  };
  const options = { namespace: "system", mesh: false, kubernetesVersion: "v1.37.2", controllerName, nowMs: 0 };
  return (await runDoctorChecks(api, options)).results
    .filter(({ check }) => checks.includes(check))
    .map((result) => `${result.verdict} ${result[shows]}`);
}

describe("the doctor's checks of classes and Gateways", () => {
  it("name a class that is not accepted with its cause, or has no status, unless it is another controller's", async () => {
    const refused = [condition("Accepted", "False", "MeshConfig system/mesh does not exist")];
    const gatewayclasses = [
      classOf("ours", refused),
      classOf("new", [condition("Accepted", "Unknown")]),
      classOf("theirs", refused, { controllerName: "example.com/other" }),
    ];
    assert.deepEqual(await diagnose({ gatewayclasses }), [
      "error GatewayClass ours is not accepted: MeshConfig system/mesh does not exist",
      "error GatewayClass new waits for its controller",
    ]);
  });

  it("name Envoys that are behind or do not start, although their Gateway is programmed", async () => {
    const faults = [condition("EnvoysBehind", "True", "Envoy shop/a"), condition("RolloutStuck", "True", "pod b")];
    const lists = { gatewayclasses: [classOf("ours", [accepted])], gateways: [gatewayOf("web", faults)] };
    assert.deepEqual(await diagnose(lists, { checks: ["envoys"] }), [
      "error Gateway shop/web has Envoys that miss changes: Envoy shop/a",
      "error new Envoys of Gateway shop/web do not start: pod b",
    ]);
  });

  it("suspect an old image only if Envoy's container fails", async () => {
    const adviceFor = async (reason: string) => {
      const gateways = [gatewayOf("web", [{ ...condition("RolloutStuck", "True", "pod b"), reason }])];
      const lists = { gatewayclasses: [classOf("ours", [accepted])], gateways };
      return (await diagnose(lists, { checks: ["envoys"], shows: "advice" })).join();
    };
    assert.match(await adviceFor("ContainerFailed"), /Unknown Overload Manager Action", remove proxy\.image/);
    assert.equal(await adviceFor("ImagePullFailed"), "error kubectl -n shop describe pods");
  });

  it("name the namespaces that have routes past their budget", async () => {
    const costly = { ...condition("CostlyNamespaces", "True", "team-a 90 %"), reason: "OverBudget" };
    const lists = { gatewayclasses: [classOf("ours", [accepted])], gateways: [gatewayOf("web", [costly])] };
    assert.deepEqual(await diagnose(lists, { checks: ["budgets"] }), ["warning Gateway shop/web: team-a 90 %"]);
  });

  it("fail for Gateways without an operator, unless one runs in another namespace", async () => {
    const gatewayclasses = [classOf("ours", [accepted])];
    const gateways = [gatewayOf("web", [accepted])];
    const leaseOf = (renewedMs: number) => ({
      metadata: { namespace: "other" },
      spec: { holderIdentity: "a", renewTime: new Date(renewedMs).toISOString() },
    });
    const says = async (lists: Parameters<typeof diagnose>[0]) =>
      (await diagnose(lists, { checks: ["operator"], isInstalled: false })).join();
    assert.match(await says({ gatewayclasses }), /^ok Gatewright is not installed.*; --operator-namespace names/);
    for (const leases of [[], [leaseOf(-60_000)]])
      assert.match(await says({ gatewayclasses, gateways, leases }), /^error .* no operator serves the 1 Gateway of/);
    assert.match(await says({ gatewayclasses, gateways, leases: [leaseOf(-2_000)] }), /^warning .* but runs in other$/);
  });

  it("name a Gateway that has an address and is not programmed, and listeners that lack something", async () => {
    const serving = [accepted, condition("Programmed", "True")];
    const gateways = [
      gatewayOf("good", serving),
      gatewayOf("down", [accepted, condition("Programmed", "False", "no Envoy is ready")]),
      gatewayOf("typo", serving, [condition("Programmed", "False", "no Secret"), condition("Conflicted", "False")]),
      gatewayOf("aws", serving, [condition("HTTP3", "False", "add the annotation")]),
    ];
    assert.deepEqual(await diagnose({ gatewayclasses: [classOf("ours", [accepted])], gateways }), [
      "ok each GatewayClass is accepted (1)",
      "error Gateway shop/down is not programmed: no Envoy is ready",
      "warning listener tls of Gateway shop/typo is not programmed: no Secret",
      "warning listener tls of Gateway shop/aws serves no HTTP/3: add the annotation",
    ]);
  });
});

describe("the doctor's checks of what a green status can hide", () => {
  const gatewayclasses = [classOf("ours", [accepted])];

  it("name a filter or policy that is not accepted, with its cause", async () => {
    const objectOf = (name: string, conditions: readonly object[]) => ({
      metadata: { namespace: "shop", name },
      spec: {},
      status: { conditions },
    });
    const lists = {
      httpfilters: [objectOf("good", [accepted]), objectOf("login", [condition("Accepted", "False", "no such rule")])],
      servicepolicies: [objectOf("new", []), objectOf("limits", [condition("Accepted", "False", "no such port")])],
    };
    assert.deepEqual(await diagnose(lists, { checks: ["notes"] }), [
      "warning HTTPFilter shop/login is not accepted: no such rule",
      "warning ServicePolicy shop/limits is not accepted: no such port",
    ]);
  });

  it("repeat the warning of an accepted Gateway, and leave a refused one to the check of Gateways", async () => {
    const gateways = [
      gatewayOf("good", [accepted]),
      gatewayOf("small", [condition("Accepted", "True", "it can be killed")]),
      gatewayOf("refused", [condition("Accepted", "False", "no such MeshConfig")]),
    ];
    assert.deepEqual(await diagnose({ gatewayclasses, gateways }, { checks: ["notes"] }), [
      "warning Gateway shop/small: it can be killed",
    ]);
  });

  it("name a Gateway's Service that selects none of its Envoys, and the labels that they lack", async () => {
    const labels = { "gateway.networking.k8s.io/gateway-name": "web" };
    const pod = { metadata: { namespace: "shop", name: "web-1", labels } };
    const stranger = { metadata: { namespace: "blog", name: "web-1", labels: { ...labels, team: "edge" } } };
    const says = (selector: object | undefined, pods: readonly object[]) => {
      const ownerReferences = [{ kind: "Gateway", name: "web" }];
      const services = [
        { metadata: { namespace: "shop", name: "web-ours", labels, ownerReferences }, spec: { selector } },
      ];
      const lists = { gatewayclasses, gateways: [gatewayOf("web", [accepted])], services, pods };
      return diagnose(lists, { checks: ["gateway-services"] });
    };
    const fine = ["ok every Gateway's Service selects its Envoys"];
    assert.deepEqual(await says(labels, [pod]), fine);
    assert.deepEqual(await says(labels, []), fine);
    assert.deepEqual(await says({ ...labels, team: "edge" }, [pod, stranger]), [
      "error Service shop/web-ours selects no Envoy of its Gateway: its selector has team=edge",
    ]);
    assert.deepEqual(await says(undefined, [pod]), [
      "error Service shop/web-ours selects no Envoy of its Gateway: it has no selector",
    ]);
  });

  it("name a Service of the operator that is missing or selects other pods", async () => {
    const says = (service?: object) =>
      diagnose({}, { checks: ["operator-service"], objects: { "services/gatewright": service } });
    assert.match((await says()).join(), /^error Service system\/gatewright does not exist, so Envoys cannot/);
    assert.match((await says({ spec: { selector: { app: "old" } } })).join(), /^error .* its selector has app=old/);
    assert.match((await says({ spec: { selector: { app: "operator" } } })).join(), /^ok/);
  });

  it("repeat what statuses say of certificates, also in a condition that is true", async () => {
    const refs = (status: string, reason: string, message: string) => ({
      ...condition("ResolvedRefs", status, message),
      reason,
    });
    const ancestors = [{ conditions: [refs("False", "InvalidCACertificateRef", "the CA expired")] }];
    const lists = {
      gatewayclasses: [classOf("ours", [accepted])],
      gateways: [
        gatewayOf("web", [refs("True", "ResolvedRefs", "")], [refs("True", "ResolvedRefs", "the list expires")]),
        gatewayOf("other", [], [refs("False", "InvalidRouteKinds", "no such kind")]),
      ],
      backendtlspolicies: [{ metadata: { namespace: "shop", name: "app" }, status: { ancestors } }],
    };
    assert.deepEqual(await diagnose(lists, { checks: ["certificates"] }), [
      "warning listener tls of Gateway shop/web: the list expires",
      "warning BackendTLSPolicy shop/app: the CA expired",
    ]);
  });

  it("say that statuses are outdated if replicas are ready, but none renews the Lease", async () => {
    const says = (renewedMs: number) => {
      const lease = { spec: { holderIdentity: "a", renewTime: new Date(renewedMs).toISOString() } };
      return diagnose({}, { checks: ["leader"], objects: { "leases/gatewright": lease } });
    };
    assert.match((await says(-2_000)).join(), /^ok/);
    assert.deepEqual(await says(-90_000), [
      "warning no replica has renewed the Lease system/gatewright for 90 s, so statuses may be outdated",
    ]);
  });
});
