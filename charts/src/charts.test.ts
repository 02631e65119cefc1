import assert from "node:assert/strict";
import { Testing } from "cdk8s";
import { Crds, ExtensionCrds, MeshNodes, Operator, UserRoles } from "./index.ts";

type Synthesized = {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly annotations?: Record<string, string> };
};

describe("Crds", () => {
  const namesOf = (channel: "standard" | "experimental") => {
    const objects: Synthesized[] = Testing.synth(new Crds(Testing.app(), "crds", channel));
    return new Map(
      objects.map(({ metadata }) => [metadata.name, metadata.annotations?.["gateway.networking.k8s.io/channel"]]),
    );
  };

  it("has the Gateway API's kinds of a channel, marked so, and ours", () => {
    const standard = namesOf("standard");
    assert.equal(standard.get("httproutes.gateway.networking.k8s.io"), "standard");
    assert.ok(standard.has("httpfilters.config.aether.io"));
    assert.ok(standard.has("meshconfigs.config.aether.io"));
    const experimental = namesOf("experimental");
    assert.equal(experimental.get("httproutes.gateway.networking.k8s.io"), "experimental");
    assert.ok([...standard.keys()].every((name) => experimental.has(name)));
    assert.ok(experimental.size > standard.size);
  });

  it("asks Argo CD and Flux to keep each CRD", () => {
    const charts = [new Crds(Testing.app(), "crds", "standard"), new ExtensionCrds(Testing.app(), "crds")];
    for (const { metadata } of charts.flatMap((chart): Synthesized[] => chart.toJson()))
      assert.partialDeepStrictEqual(metadata.annotations, {
        "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
        "kustomize.toolkit.fluxcd.io/prune": "disabled",
      });
  });

  it("has the admission policy for ExternalAuth and its binding in the channel that has the filter", () => {
    const othersOf = (channel: "standard" | "experimental") =>
      Testing.synth(new Crds(Testing.app(), "crds", channel))
        .filter(({ kind }: Synthesized) => kind !== "CustomResourceDefinition")
        .map(({ kind, metadata }: Synthesized) => `${kind} ${metadata.name}`);
    assert.deepEqual(othersOf("standard"), []);
    assert.deepEqual(othersOf("experimental"), [
      "ValidatingAdmissionPolicy external-auth-headers.gateway.networking.k8s.io",
      "ValidatingAdmissionPolicyBinding external-auth-headers.gateway.networking.k8s.io",
    ]);
  });

  it("has the definitions of an overlay in place of those of the same name, and marks them", () => {
    const objects: Synthesized[] = Testing.synth(
      new Crds(Testing.app(), "crds", "experimental", "cluster-trust-bundle-ref"),
    );
    const names = objects
      .filter(({ kind }) => kind !== "ValidatingAdmissionPolicyBinding")
      .map(({ metadata }) => metadata.name);
    assert.deepEqual([...new Set(names)], names);
    assert.deepEqual(names.toSorted(), [...namesOf("experimental").keys()].toSorted());
    const marked = objects.filter(({ metadata }) => metadata.annotations?.["gatewright.dev/overlay"] !== undefined);
    assert.deepEqual(marked.map(({ metadata }) => metadata.name).toSorted(), [
      "backendtlspolicies.gateway.networking.k8s.io",
      "gateways.gateway.networking.k8s.io",
    ]);
    assert.ok(marked.every((definition) => JSON.stringify(definition).includes('"clusterTrustBundleRef"')));
  });
});

describe("UserRoles", () => {
  it("lets viewers read HTTPFilters and editors write them, and gives neither access to MeshConfigs", () => {
    const rulesFor = (verbs: readonly string[]) =>
      ["httpfilters", "servicepolicies"].map((resource) => ({
        apiGroups: ["config.aether.io"],
        resourceNames: [],
        resources: [resource],
        verbs,
      }));
    const roles = Testing.synth(new UserRoles(Testing.app(), "roles")).filter(({ metadata }) => metadata.labels);
    assert.deepEqual(
      roles.map(({ metadata, rules }: { metadata: { name: string; labels: object }; rules: unknown }) => [
        metadata.name,
        Object.keys(metadata.labels).toSorted(),
        rules,
      ]),
      [
        [
          "gatewright-view",
          [
            "rbac.authorization.k8s.io/aggregate-to-admin",
            "rbac.authorization.k8s.io/aggregate-to-edit",
            "rbac.authorization.k8s.io/aggregate-to-view",
          ],
          rulesFor(["get", "list", "watch"]),
        ],
        [
          "gatewright-edit",
          ["rbac.authorization.k8s.io/aggregate-to-admin", "rbac.authorization.k8s.io/aggregate-to-edit"],
          rulesFor(["create", "delete", "deletecollection", "patch", "update"]),
        ],
      ],
    );
  });

  it("lets teams write routes and ListenerSets, but no Gateway or MeshConfig, and aggregates that on request", () => {
    const roles = Testing.synth(new UserRoles(Testing.app(), "roles", { aggregateRoutes: true }));
    const allowed = (role: string, verb: string): readonly string[] =>
      roles
        .filter(({ metadata }) => metadata.labels[`rbac.authorization.k8s.io/aggregate-to-${role}`])
        .flatMap(({ rules }) => rules)
        .flatMap(({ verbs, resources }) => (verbs.includes(verb) ? resources : []));
    assert.deepEqual(allowed("view", "create"), []);
    assert.partialDeepStrictEqual(allowed("view", "list"), ["httproutes", "listenersets", "gateways"]);
    assert.deepEqual(
      allowed("edit", "create").join(" "),
      "httpfilters servicepolicies httproutes grpcroutes tlsroutes tcproutes udproutes listenersets referencegrants backendtlspolicies",
    );
  });
});

describe("the workloads", () => {
  const options = { namespace: "gateways", image: "gatewright:v1", replicas: 2, controllerName: "example.com/a" };
  const resources = { limits: { memory: "1500M", "hugepages-2Mi": "4Mi" }, claims: [{ name: "a", request: "b" }] };

  for (const [Workload, kind, component, hasToken] of [
    [Operator, "Deployment", "operator", true],
    [MeshNodes, "DaemonSet", "node", false],
  ] as const) {
    const specOf = (more: object) =>
      Testing.synth(new Workload(Testing.app(), "any-id", { ...options, ...more })).find((each) => each.kind === kind)
        .spec;

    it(`keep the selector of the ${kind}, which a cluster cannot change`, () => {
      const { selector, template } = specOf({});
      const matchLabels = { "app.kubernetes.io/name": "gatewright", "app.kubernetes.io/component": component };
      assert.deepEqual(selector, { matchLabels });
      assert.deepEqual(template.metadata.labels, { ...matchLabels, "app.kubernetes.io/part-of": "gatewright" });
    });

    it(`give the ${kind} the user's resources as written, and no default of cdk8s-plus that has an effect`, () => {
      const pod = specOf({ resources, meshResources: resources }).template.spec;
      assert.deepEqual(pod.containers[0].resources, resources);
      assert.equal(pod.automountServiceAccountToken, hasToken);
      for (const container of pod.initContainers ?? []) assert.equal(container.resources, undefined);
      assert.doesNotMatch(JSON.stringify(pod), /imagePullPolicy/);
    });
  }

  it("spread the operator over nodes by their only constraint, which a node without a zone would else escape", () => {
    const chart = new Operator(Testing.app(), "operator", { ...options, affinity: { nodeAffinity: {} } });
    const pod = Testing.synth(chart).find(({ kind }) => kind === "Deployment").spec.template.spec;
    assert.deepEqual(
      pod.topologySpreadConstraints.map(({ topologyKey }: { topologyKey: string }) => topologyKey),
      ["kubernetes.io/hostname"],
    );
    assert.match(JSON.stringify(pod.affinity.podAntiAffinity), /"topologyKey":"topology.kubernetes.io\/zone"/);
  });
});
