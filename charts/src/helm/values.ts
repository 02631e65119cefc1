// Declares the values of the Helm chart, each with its default, description and JSON schema.
import type { Schema } from "@gatewright/crd-types/schema";
import { schemas } from "@gatewright/crd-types/schemas";
import { components } from "../adjustments.ts";
import { meshDefaults } from "../mesh-nodes.ts";
import { defaultAffinity, defaultResources } from "../operator.ts";
import { rateLimitDefaults } from "../rate-limit.ts";

type HelmValue = { readonly default: unknown; readonly description: string; readonly schema: Schema };

const stringSchema = (more: Schema = {}): Schema => ({ type: "string", ...more });
const booleanSchema: Schema = { type: "boolean" };
const anyObject: Schema = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
const stringMapSchema: Schema = { type: "object", additionalProperties: stringSchema() };
const dnsLabelPattern = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const domainPattern = `${dnsLabelPattern}(\\.${dnsLabelPattern})*`;

const listSchema = (items: Schema = anyObject): Schema => ({ type: "array", items });
const namedList = listSchema({ ...anyObject, required: ["name"] });
const objectSchema = (properties: Readonly<Record<string, Schema>>): Schema => ({ type: "object", properties });
const intOrString: Schema = { "x-kubernetes-int-or-string": true, anyOf: [{ type: "integer" }, { type: "string" }] };
const labels: Schema = { type: "object", additionalProperties: stringSchema({ pattern: "^[A-Za-z0-9_.-]{0,63}$" }) };

const emptyByDefault = (schema: Schema, description: string): HelmValue => ({
  default: schema.type === "string" ? "" : schema.type === "array" ? [] : {},
  description,
  schema,
});

/** The values of the operator's workload that each of the `components` has too. */
const workloadValues = {
  podLabels: emptyByDefault(labels, "Labels of all pods of this chart. For the pods of Envoys, use meshConfig"),
  deploymentAnnotations: emptyByDefault(stringMapSchema, "Annotations of the operator's Deployment"),
  podSecurityContext: emptyByDefault(
    anyObject,
    "Merged with the security context of the operator's pods, such as {fsGroup: 2000}",
  ),
  securityContext: emptyByDefault(anyObject, "Merged with the security context of the operator's container"),
  livenessProbe: emptyByDefault(anyObject, "Merged with the operator's liveness probe, such as {periodSeconds: 30}"),
  readinessProbe: emptyByDefault(anyObject, "Merged with the operator's readiness probe"),
  startupProbe: emptyByDefault(anyObject, "Merged with the operator's startup probe"),
  topologySpreadConstraints: emptyByDefault(
    listSchema(),
    "Replace the constraint that spreads the operator's pods over nodes",
  ),
  dnsPolicy: emptyByDefault(stringSchema(), "The DNS policy of the operator's pods"),
  dnsConfig: emptyByDefault(anyObject, "The DNS settings of the operator's pods"),
  hostAliases: emptyByDefault(listSchema(), "Entries of /etc/hosts in the operator's pods"),
  extraArgs: emptyByDefault(listSchema(stringSchema()), "Extra arguments of the operator"),
  extraEnv: emptyByDefault(
    namedList,
    "Extra environment variables of the operator, such as [{name: HTTPS_PROXY, value: ...}]",
  ),
  extraEnvFrom: emptyByDefault(listSchema(), "Secrets and ConfigMaps with extra environment variables of the operator"),
  extraVolumes: emptyByDefault(namedList, "Extra volumes of the operator's pods"),
  extraVolumeMounts: emptyByDefault(namedList, "Extra volume mounts of the operator's container"),
};

const componentSchema = objectSchema({
  ...Object.fromEntries(Object.entries(workloadValues).map(([name, { schema }]) => [name, schema])),
  podAnnotations: stringMapSchema,
  resources: anyObject,
  nodeSelector: anyObject,
  tolerations: listSchema(),
  affinity: anyObject,
  priorityClassName: stringSchema(),
});

/**
 * Values that a parent chart passes to its dependencies. `enabled` is the usual name in a dependency's `condition`. We
 * ignore everything in `global`: otherwise an upgrade would move running pods to a registry that may lack their images.
 */
export const parentValues = { global: { type: "object" }, enabled: booleanSchema } as const;

/** The values that a user may not unset. In Helm, setting a value to null removes it. */
export const requiredValues = ["image", "replicas", "controllerName"] as const;

/** The operator's options have the same names as in `OperatorOptions`. */
export const helmValueDefinitions = (image: string) =>
  ({
    image: { default: image, description: "The operator's image", schema: stringSchema({ minLength: 1 }) },
    imageRegistry: emptyByDefault(
      stringSchema({ pattern: "^([A-Za-z0-9.-]+(:[0-9]+)?(/[a-z0-9._-]+)*)?$" }),
      "Replaces the registry of all images, Envoy's included, such as registry.internal or registry.internal/mirror",
    ),
    imagePullPolicy: {
      default: "",
      description: "Always, IfNotPresent or Never; empty: Kubernetes' default for the tag",
      schema: stringSchema({ enum: ["", "Always", "IfNotPresent", "Never"] }),
    },
    imagePullSecrets: {
      default: [],
      description:
        "Pull secrets for the operator's image, such as [{name: registry}]. Set those for Envoy's image in a MeshConfig",
      schema: { type: "array", items: { type: "object", properties: { name: stringSchema() }, required: ["name"] } },
    },
    replicas: {
      default: 2,
      description: "The number of operator replicas. Only the leader writes statuses, but all serve Envoys",
      schema: { type: "integer", minimum: 1, maximum: 99 },
    },
    controllerName: {
      default: "gatewright.dev/gateway-controller",
      description: "GatewayClasses with this controllerName are served. A second operator in the cluster needs its own",
      schema: stringSchema({ pattern: `^${domainPattern}/[A-Za-z0-9/._~%!$&'()*+,;=:-]+$`, maxLength: 253 }),
    },
    gatewayClass: {
      default: "gatewright",
      description: "The GatewayClass to create; empty: none",
      schema: stringSchema({ pattern: `^(${domainPattern})?$` }),
    },
    meshConfig: emptyByDefault(
      schemas.MeshConfig.properties?.["spec"] ?? anyObject,
      "The settings of that class and its Envoys: the spec of a MeshConfig, such as {proxy: {replicas: 2}}",
    ),
    commonLabels: emptyByDefault(labels, "Labels of all objects and pods, also of those that the operator creates"),
    watchNamespaces: {
      default: [],
      description: "Limits the operator to these namespaces and its own; they must exist. Empty: all namespaces",
      schema: {
        type: "array",
        items: stringSchema({ pattern: `^${dnsLabelPattern}$`, maxLength: 63 }),
        uniqueItems: true,
      },
    },
    watchNamespaceLabel: {
      default: "",
      description:
        "Like watchNamespaces, but selects them by a label such as team=shop. Each of these namespaces needs a RoleBinding",
      schema: stringSchema({ pattern: "^([A-Za-z0-9_./-]+=[A-Za-z0-9_.-]*)?$" }),
    },
    sharedCrds: {
      default: true,
      description:
        "Installs the CRDs of the Gateway API and of Istio's kinds. Set it to false where the platform manages them, and with Flux, which overwrites existing CRDs",
      schema: booleanSchema,
    },
    proxyImage: { default: "", description: "Envoy's image, unless a MeshConfig sets one", schema: stringSchema() },
    resources: {
      default: defaultResources,
      description: "CPU and memory of each replica of the operator",
      schema: anyObject,
    },
    nodeSelector: {
      default: {},
      description: "Labels of the nodes on which the operator may run",
      schema: stringMapSchema,
    },
    tolerations: {
      default: [],
      description: "Taints of nodes that the operator tolerates",
      schema: { type: "array", items: anyObject },
    },
    affinity: {
      default: defaultAffinity,
      description: "The affinity of the operator's pods. The default spreads them over zones",
      schema: anyObject,
    },
    podAnnotations: { default: {}, description: "Annotations of the operator's pods", schema: stringMapSchema },
    priorityClassName: { default: "", description: "The PriorityClass of the operator", schema: stringSchema() },
    ...workloadValues,
    hostNetwork: {
      default: false,
      description: "Runs the operator in the network of its nodes, for an API server that cannot reach pods",
      schema: booleanSchema,
    },
    service: emptyByDefault(
      objectSchema({ annotations: stringMapSchema }),
      "The operator's Service: {annotations: ...}",
    ),
    serviceAccount: emptyByDefault(
      objectSchema({ annotations: stringMapSchema }),
      "The operator's ServiceAccount: {annotations: ...}",
    ),
    podDisruptionBudget: emptyByDefault(
      {
        ...objectSchema({ enabled: booleanSchema, minAvailable: intOrString, maxUnavailable: intOrString }),
        not: { required: ["minAvailable", "maxUnavailable"] },
      },
      "enabled, and minAvailable or maxUnavailable. By default, two or more replicas get maxUnavailable: 1",
    ),
    components: emptyByDefault(
      objectSchema(Object.fromEntries(Object.keys(components).map((name) => [name, componentSchema]))),
      `The values from resources to extraVolumeMounts, for the chart's other pods: ${Object.keys(components).join(", ")}`,
    ),
    logLevel: {
      default: "info",
      description: "The lowest level that is logged: debug, info, warn, error or silent",
      schema: stringSchema({ enum: ["debug", "info", "warn", "error", "silent"] }),
    },
    logFormat: {
      default: "text",
      description: "text for people, json for programs that collect logs",
      schema: stringSchema({ enum: ["text", "json"] }),
    },
    mesh: {
      default: false,
      description: "A DaemonSet that applies routes of Services on each node, in the namespace NAMESPACE-mesh",
      schema: booleanSchema,
    },
    meshEnvoyImage: {
      default: meshDefaults.envoyImage,
      description: "The image from which nodes copy /usr/local/bin/envoy; it must have cp",
      schema: stringSchema({ minLength: 1 }),
    },
    meshSourceAddress: {
      default: "client",
      description: "The address that backends see in the mesh: client, or node if the network plugin needs it",
      schema: stringSchema({ enum: ["client", "node"] }),
    },
    meshResources: {
      default: meshDefaults.resources,
      description: "CPU and memory of the mesh's pod on each node",
      schema: anyObject,
    },
    rateLimit: {
      default: false,
      description: "envoyproxy/ratelimit and a Valkey, which keep the counters of globalRateLimit",
      schema: booleanSchema,
    },
    rateLimitImage: {
      default: rateLimitDefaults.image,
      description: "The image of envoyproxy/ratelimit",
      schema: stringSchema({ minLength: 1 }),
    },
    rateLimitStoreImage: {
      default: rateLimitDefaults.storeImage,
      description: "Valkey's image",
      schema: stringSchema({ minLength: 1 }),
    },
    assignedUsers: {
      default: false,
      description:
        "Set it if the platform assigns each pod a user ID, as OpenShift does: the pods of rateLimit then set none",
      schema: booleanSchema,
    },
    dashboard: {
      default: false,
      description: "The read-only dashboard, for gatewright dashboard and gatewright explain --live",
      schema: booleanSchema,
    },
    guard: {
      default: true,
      description: "A ValidatingAdmissionPolicy that denies the operator changes to objects that it has not created",
      schema: booleanSchema,
    },
    webhook: {
      default: true,
      description: "Rejects invalid HTTPFilters, MeshConfigs and TrafficExtensions before they are stored",
      schema: booleanSchema,
    },
    userRoles: {
      default: true,
      description:
        "Extends the roles view and edit to HTTPFilters and ServicePolicies, and adds roles for routes. Enable it once in a cluster",
      schema: booleanSchema,
    },
    aggregateRoutes: {
      default: false,
      description: "With userRoles, extends the roles view and edit to routes and ListenerSets too",
      schema: booleanSchema,
    },
    networkPolicy: {
      default: false,
      description: "A NetworkPolicy that allows only xDS, metrics, the webhook and connections between replicas",
      schema: booleanSchema,
    },
    monitoring: {
      default: false,
      description:
        "Metrics by route, a PodMonitor for Envoys, Grafana dashboards, and the next two. Enable it once in a cluster",
      schema: booleanSchema,
    },
    fewerSeries: {
      default: false,
      description:
        "With monitoring: Prometheus gets only the main metrics of each backend, about a tenth of the series",
      schema: booleanSchema,
    },
    serviceMonitor: {
      default: false,
      description: "A ServiceMonitor for the Prometheus operator",
      schema: booleanSchema,
    },
    alerts: { default: false, description: "Alerts, as a PrometheusRule", schema: booleanSchema },
    monitoringLabels: {
      default: {},
      description: "Labels by which Prometheus selects monitors and rules, such as {release: prometheus}",
      schema: stringMapSchema,
    },
  }) as const satisfies Readonly<Record<string, HelmValue>>;
