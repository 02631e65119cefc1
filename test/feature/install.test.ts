// What the installer lets the operator do is what the operator does.
import assert from "node:assert/strict";
import { Operator, OperatorGuard, OperatorRoles, OperatorWebhook } from "@gatewright/charts";
import { kinds } from "@gatewright/crd-types";
import { Testing } from "cdk8s";
import { kindsWithWrittenStatus, operatorCreatedKinds, readKinds } from "../../charts/src/operator-roles.ts";
import { webhookConfigurationName, webhookService } from "../../operator/src/serve/admission/index.ts";
import type { DesiredStatus } from "../../operator/src/gatewayapi/index.ts";
import { infraKinds } from "../../operator/src/cluster/infra/index.ts";
import { storedKinds } from "../../operator/src/core/store/index.ts";

type Rule = {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
  readonly resourceNames?: readonly string[];
};
type Manifest = {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly rules?: readonly Rule[];
  readonly spec?: { readonly ports?: readonly { readonly name: string; readonly port: number }[] };
};

const options = {
  namespace: "gateways",
  image: "example.com/gatewright:v1",
  replicas: 2,
  controllerName: "gatewright.dev/gateway-controller",
  gatewayClass: "gatewright",
};
const synth = <Props extends object>(
  make: new (app: ReturnType<typeof Testing.app>, id: string, props: Props) => OperatorRoles,
  props: Props,
): readonly Manifest[] => Testing.synth(new make(Testing.app(), "chart", props));

/** `group/resource verb`, of all rules of the roles of a kind. */
const grantsOf = (kind: "ClusterRole" | "Role"): ReadonlySet<string> =>
  new Set(
    synth(OperatorRoles, options)
      .filter((object) => object.kind === kind)
      .flatMap(({ rules = [] }) => rules)
      .flatMap(({ apiGroups, resources, verbs }) =>
        apiGroups.flatMap((group) =>
          resources.flatMap((resource) => verbs.map((verb) => `${group}/${resource} ${verb}`)),
        ),
      ),
  );

const grants = (verbs: readonly string[], ...paths: readonly string[]) =>
  paths.flatMap((path) => verbs.map((verb) => `${path} ${verb}`));
const pathsOf = (names: readonly string[], subresource = "") =>
  names.map((name) => {
    const info = Object.values(kinds).find(({ id }) => id === name);
    assert.ok(info, name);
    return `${info.group}/${info.plural}${subresource}`;
  });
const read = ["get", "list", "watch"];

describe("the installer", () => {
  it("names the kinds that the operator reads, and those that it makes", () => {
    assert.deepEqual(readKinds.toSorted(), Object.keys(storedKinds).toSorted());
    assert.deepEqual(operatorCreatedKinds.toSorted(), infraKinds.map(({ kind }) => kind).toSorted());
    const made = Object.fromEntries(
      infraKinds.map(({ kind, group, version, plural }) => [kind, { group, version, plural }]),
    );
    for (const name of operatorCreatedKinds) {
      const { group, version, plural } = kinds[name];
      assert.deepEqual(made[name], { group, version, plural });
    }
  });

  it("names the kinds whose status the operator writes", () => {
    // The compiler asks for a new kind here.
    const reported: Readonly<Record<DesiredStatus["kind"], true>> = {
      BackendTLSPolicy: true,
      Gateway: true,
      GatewayClass: true,
      GRPCRoute: true,
      HTTPFilter: true,
      HTTPRoute: true,
      InferencePool: true,
      ListenerSet: true,
      MeshConfig: true,
      ServicePolicy: true,
      TCPRoute: true,
      TLSRoute: true,
      UDPRoute: true,
      TrafficExtension: true,
      EnvoyFilter: true,
      XMesh: true,
      XBackend: true,
      XBackendTrafficPolicy: true,
      XTelemetryPolicy: true,
    };
    assert.deepEqual(kindsWithWrittenStatus.toSorted(), Object.keys(reported).toSorted());
  });

  it("lets the operator do in all namespaces what it must, and nothing else", () => {
    const expected = [
      ...grants(read, ...pathsOf([...new Set([...Object.keys(storedKinds), ...infraKinds.map(({ kind }) => kind)])])),
      ...grants(["patch"], ...pathsOf(kindsWithWrittenStatus, "/status")),
      ...grants(["create", "patch"], "events.k8s.io/events"),
      ...grants(["create", "delete", "patch"], ...pathsOf(infraKinds.map(({ kind }) => kind))),
      ...grants(["patch"], ...pathsOf(["GatewayClass"])),
      ...grants(["list", "watch"], "coordination.k8s.io/leases"),
      ...grants(read, "apiextensions.k8s.io/customresourcedefinitions", "/nodes"),
      ...grants([...read, "patch"], "admissionregistration.k8s.io/validatingwebhookconfigurations"),
    ];
    assert.deepEqual([...grantsOf("ClusterRole")].toSorted(), expected.toSorted());
    assert.deepEqual(
      [...grantsOf("Role")].toSorted(),
      [
        ...grants(["create", "get", "update"], "coordination.k8s.io/leases"),
        ...grants(["create", "delete"], "/pods"),
        ...grants(["create", "patch"], "config.aether.io/httpfilters"),
        "config.aether.io/meshconfigs create",
        "/pods/log get",
        "/secrets update",
      ].toSorted(),
    );
  });

  it("puts all of it into the one namespace, and the operator's parts find each other", () => {
    const objects = [...synth(OperatorRoles, options), ...synth(Operator, options)];
    const namespaces = new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []));
    assert.deepEqual([...namespaces], ["gateways"]);
    assert.deepEqual(
      objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`),
      [
        "Namespace gateways",
        "ServiceAccount gatewright",
        "ClusterRole gatewright-operator-gateways",
        "ClusterRoleBinding gatewright-operator-gateways",
        "Role gatewright",
        "RoleBinding gatewright",
        "Service gatewright",
        "Deployment gatewright",
        "PodDisruptionBudget gatewright",
        "GatewayClass gatewright",
      ],
    );
  });

  it("makes what the operator writes its webhook to, and where API servers find it", () => {
    const [configuration] = synth(OperatorWebhook, options);
    const name = webhookConfigurationName(options.namespace);
    assert.equal(configuration?.metadata.name, name);
    const rules = synth(OperatorRoles, options).flatMap((object) => object.rules ?? []);
    const ofWebhooks = rules.filter(({ resources }) => resources.includes("validatingwebhookconfigurations"));
    assert.deepEqual(
      ofWebhooks.map(({ resourceNames }) => resourceNames),
      [[name]],
    );
    const { name: serviceName, port, portName } = webhookService;
    const found = synth(Operator, options).find(({ kind }) => kind === "Service");
    assert.equal(found?.metadata.name, serviceName);
    assert.ok(found.spec?.ports?.some((each) => each.name === portName && each.port === port));
  });

  it("guards what the operator makes, and watches over nobody else", () => {
    const [policy] = synth(OperatorGuard, options);
    assert.match(JSON.stringify(policy), /system:serviceaccount:gateways:gatewright'/);
    for (const { plural } of infraKinds) assert.ok(JSON.stringify(policy).includes(`"${plural}"`), plural);
  });

  it("makes no budget for one replica, which could never be moved, and no class where none is wanted", () => {
    const { gatewayClass: _, ...rest } = options;
    assert.deepEqual(
      synth(Operator, { ...rest, replicas: 1 }).map(({ kind }) => kind),
      ["Service", "Deployment"],
    );
  });
});
