// Generates the files of the Helm chart from the cdk8s charts: templates, values, schema and CRDs.
import { supportedReleases } from "@gatewright/crd-types";
import { App, type Chart } from "cdk8s";
import { stringify } from "yaml";
import { ClassSettings } from "../class-settings.ts";
import { Crds, ExtensionCrds, GatewayApiCrds } from "../crds.ts";
import { toStrictJsonSchema, withNullableFields } from "../json-schemas.ts";
import { MeshNodes } from "../mesh-nodes.ts";
import { GrafanaDashboards } from "../monitoring/dashboards.ts";
import { EnvoyPodMonitor } from "../monitoring/pod-monitor.ts";
import { OperatorAlerts, OperatorServiceMonitor } from "../operator-monitoring.ts";
import { OperatorDashboard } from "../operator-dashboard.ts";
import { OperatorGuard } from "../operator-guard.ts";
import { MeshNetworkPolicy, OperatorNetworkPolicy } from "../operator-network-policy.ts";
import { MeshRoleBinding, OperatorRoles } from "../operator-roles.ts";
import { OperatorWebhook } from "../operator-webhook.ts";
import { Operator } from "../operator.ts";
import { RateLimitService } from "../rate-limit.ts";
import { UserRoles } from "../user-roles.ts";
import { adjustmentFiles, wrapWithAdjustments } from "./adjust-template.ts";
import { crdGuard, crdGuardRemoval, type Manifest, withGuardAnnotation } from "./crd-guard.ts";
import { helmTemplateOf, placeholderOptions } from "./template.ts";
import { helmValueDefinitions, parentValues, requiredValues } from "./values.ts";
import { meshGuard } from "./mesh-guard.ts";
import { settingsGuard } from "./settings-guard.ts";
import { storedSettingsFiles, storedValueSchemas } from "./stored-settings.ts";

export type HelmChartOptions = { readonly version: string; readonly image: string };

type File = readonly [path: string, text: string];

export const chartFolder = "gatewright-chart";

export const subcharts = ["shared-crds", "crds"] as const;

type SynthesizedObject = {
  readonly kind: string;
  readonly metadata: { readonly name?: string; readonly annotations?: object };
};

/** The template conditions for the kinds of objects that are rendered only for certain values. */
const conditionsByKind: Readonly<Record<string, string>> = {
  PodDisruptionBudget: 'dig "enabled" (gt (int .Values.replicas) 1) (.Values.podDisruptionBudget | default dict)',
  GatewayClass: ".Values.gatewayClass",
};

const wrapInIf = (condition: string | undefined, text: string) =>
  condition === undefined ? text : `{{- if ${condition} }}\n${text}{{- end }}\n`;

/**
 * Marks the objects that must outlast an uninstall. A class that Gateways use has a finalizer, so without the operator
 * its deletion would never finish.
 */
const withKeepPolicy = (object: SynthesizedObject): SynthesizedObject =>
  object.kind === "GatewayClass"
    ? {
        ...object,
        metadata: {
          ...object.metadata,
          annotations: { ...object.metadata.annotations, "helm.sh/resource-policy": "keep" },
        },
      }
    : object;

function templateOfChart(chart: Chart, condition?: string, byKind = conditionsByKind): string {
  const objects = (chart.toJson() as readonly SynthesizedObject[])
    // Helm creates the namespace or uses an existing one.
    .filter(({ kind, metadata }) => kind !== "Namespace" || metadata.name !== placeholderOptions.namespace)
    .map((object) => wrapInIf(byKind[object.kind], helmTemplateOf(withKeepPolicy(object))));
  return wrapInIf(condition, objects.join(""));
}

export function helmChart({ version, image }: HelmChartOptions): readonly File[] {
  const app = new App();
  const files = [chartFile(version), ...crdFiles(app, version), ...templateFiles(app, image)];
  return files.map(([name, text]) => [`${chartFolder}/${name}`, text]);
}

/** The CRDs and their guard are in subcharts, because `helm lint` would reject the guard in the chart's own `crds/`. */
function crdFiles(app: App, version: string): readonly File[] {
  const own = new Crds(app, "crds", "none").toJson();
  const shared = [new GatewayApiCrds(app, "gateway-api-crds", "standard"), new ExtensionCrds(app, "extension-crds")];
  return [
    ["templates/crd-guard-removal.yaml", crdGuardRemoval],
    ...subcharts.map((name): File => [`charts/${name}/Chart.yaml`, stringify({ apiVersion: "v2", name, version })]),
    crdFile(crdGuard, "charts/shared-crds/crds/0-"),
    ...shared
      .flatMap((chart) => chart.toJson())
      .map((crd) => crdFile(withGuardAnnotation(crd), "charts/shared-crds/crds/")),
    ...own.map((crd) => crdFile(crd, "charts/crds/crds/")),
  ];
}

/** The objects of the cdk8s charts, templated with Helm values. */
function templateFiles(app: App, image: string): readonly File[] {
  const isLimited = "(or .Values.watchNamespaces .Values.watchNamespaceLabel)";
  const { watchNamespaces: _, watchNamespaceLabel: __, ...unlimited } = placeholderOptions;
  const templates: Readonly<Record<string, string>> = {
    "user-roles": templateOfChart(
      new UserRoles(app, "user-roles"),
      "and .Values.userRoles (not .Values.aggregateRoutes)",
    ),
    "user-roles-aggregated": templateOfChart(
      new UserRoles(app, "aggregated-roles", { aggregateRoutes: true }),
      "and .Values.userRoles .Values.aggregateRoutes",
    ),
    "operator-roles": templateOfChart(new OperatorRoles(app, "operator-roles", unlimited), `not ${isLimited}`),
    "operator-roles-limited": templateOfChart(new OperatorRoles(app, "limited-roles", placeholderOptions), isLimited),
    "operator-guard": templateOfChart(new OperatorGuard(app, "operator-guard", placeholderOptions), ".Values.guard"),
    "operator-webhook": templateOfChart(
      new OperatorWebhook(app, "operator-webhook", placeholderOptions),
      ".Values.webhook",
    ),
    "operator-dashboard": templateOfChart(
      new OperatorDashboard(app, "dashboard", placeholderOptions),
      ".Values.dashboard",
    ),
    operator: templateOfChart(new Operator(app, "operator", placeholderOptions), undefined, {
      ...conditionsByKind,
      GatewayClass: "and .Values.gatewayClass (not .Values.meshConfig)",
    }),
    "class-settings": templateOfChart(
      new ClassSettings(app, "class-settings", placeholderOptions),
      ".Values.meshConfig",
    ),
    "network-policy": templateOfChart(
      new OperatorNetworkPolicy(app, "policy", placeholderOptions),
      ".Values.networkPolicy",
    ),
    "mesh-nodes": templateOfChart(new MeshNodes(app, "mesh-nodes", placeholderOptions), ".Values.mesh"),
    "mesh-role": templateOfChart(
      new MeshRoleBinding(app, "mesh-role", placeholderOptions),
      `and .Values.mesh ${isLimited}`,
    ),
    "mesh-policy": templateOfChart(
      new MeshNetworkPolicy(app, "mesh-policy", placeholderOptions),
      "and .Values.mesh .Values.networkPolicy",
    ),
    "rate-limit": templateOfChart(new RateLimitService(app, "rate-limit", placeholderOptions), ".Values.rateLimit"),
    "service-monitor": templateOfChart(
      new OperatorServiceMonitor(app, "monitor", placeholderOptions),
      "or .Values.monitoring .Values.serviceMonitor",
    ),
    alerts: templateOfChart(
      new OperatorAlerts(app, "alerts", placeholderOptions),
      "or .Values.monitoring .Values.alerts",
    ),
    "pod-monitor": templateOfChart(
      new EnvoyPodMonitor(app, "pod-monitor", placeholderOptions),
      "and .Values.monitoring (not .Values.fewerSeries)",
    ),
    "pod-monitor-fewer-series": templateOfChart(
      new EnvoyPodMonitor(app, "fewer-series", { ...placeholderOptions, fewerSeries: true }),
      "and .Values.monitoring .Values.fewerSeries",
    ),
    grafana: templateOfChart(new GrafanaDashboards(app, "grafana", placeholderOptions), ".Values.monitoring"),
  };
  return [
    ["values.yaml", valuesFile(image)],
    ["values.schema.json", `${JSON.stringify(valuesSchema(image), undefined, 2)}\n`],
    ...Object.entries(templates).map(
      ([name, text]) => [`templates/${name}.yaml`, wrapWithAdjustments(name, text)] as const,
    ),
    ...adjustmentFiles,
    ...storedSettingsFiles,
    ["templates/mesh-guard.yaml", meshGuard],
    ["templates/settings-guard.yaml", settingsGuard],
    ["templates/NOTES.txt", installNotes],
  ];
}

/**
 * A file of `crds/`. `helm install` applies these files one by one, in the order of their names, and Helm never
 * upgrades or deletes them.
 */
const crdFile = (object: Manifest, prefix: string): File => [
  `${prefix}${object.metadata.name}.yaml`,
  stringify(object, { lineWidth: 0 }),
];

const chartFile = (version: string): File => [
  "Chart.yaml",
  stringify({
    apiVersion: "v2",
    name: "gatewright",
    description: "A Kubernetes Gateway API implementation with Envoy as its data plane",
    type: "application",
    version,
    appVersion: version,
    kubeVersion: `>=${supportedReleases.kubernetes.oldest}.0-0`,
    keywords: ["gateway-api", "envoy", "ingress"],
    // Helm installs the subcharts in this order, so our CRDs are not left behind if it fails at a shared one.
    dependencies: [
      { name: "shared-crds", version, condition: "sharedCrds" },
      { name: "crds", version },
    ],
  }),
];

function valuesFile(image: string): string {
  return Object.entries(helmValueDefinitions(image))
    .map(([name, { default: value, description }]) => `# ${description}\n${stringify({ [name]: value })}`)
    .join("\n");
}

const valuesSchema = (image: string) => ({
  $schema: "http://json-schema.org/draft-07/schema#",
  type: "object",
  additionalProperties: false,
  required: requiredValues,
  properties: {
    ...parentValues,
    ...storedValueSchemas,
    // Helm adds a key for each subchart to the values, so the schema must allow those keys.
    ...Object.fromEntries(
      subcharts.map((name) => [
        name,
        { type: "object", additionalProperties: false, properties: { global: parentValues.global } },
      ]),
    ),
    ...Object.fromEntries(
      Object.entries(helmValueDefinitions(image)).map(([name, { schema, description }]) => [
        name,
        {
          description,
          ...(name === "meshConfig" ? withNullableFields(toStrictJsonSchema(schema)) : toStrictJsonSchema(schema)),
        },
      ]),
    ),
  },
});

// The text that Helm prints after an installation. The example is not indented, because a shell would then not find
// `EOF`, and kubectl would not find `---`.
const installNotes = `{{- $example := first (.Values.watchNamespaces | default (list "default")) -}}
Gatewright serves Gateways of the class {{ .Values.gatewayClass | default "that you create" }}.

  kubectl --namespace {{ .Release.Namespace }} rollout status deployment gatewright
{{- if .Values.gatewayClass }}
  kubectl get gatewayclass {{ .Values.gatewayClass }}
{{- end }}

{{ if and (.Values.global).imageRegistry (not .Values.imageRegistry) -}}
Warning: global.imageRegistry does not apply to this chart. Set its own value imageRegistry.

{{ end -}}
{{ with .Values.watchNamespaceLabel -}}
It watches a namespace once that has the label and a RoleBinding:

  kubectl label namespace NAME {{ . }}
  kubectl --namespace NAME create rolebinding gatewright-operator-{{ $.Release.Namespace }} --clusterrole gatewright-operator-{{ $.Release.Namespace }}-namespaced --serviceaccount {{ $.Release.Namespace }}:gatewright

{{ end -}}
A first Gateway, and a route to a Service named shop:

kubectl apply -f - <<EOF
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: {{ $example | quote }} }
spec:
  gatewayClassName: {{ .Values.gatewayClass | default "CLASS" }}
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop, namespace: {{ $example | quote }} }
spec:
  parentRefs: [{name: web}]
  rules: [{backendRefs: [{name: shop, port: 80}]}]
EOF
`;
