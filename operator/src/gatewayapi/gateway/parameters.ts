// Resolves a Gateway's `spec.infrastructure.parametersRef` to a MeshConfig, and merges that with its class's.
import type {
  ClientPolicy,
  MeshConfig,
  MeshConfigSpec,
  PathPolicy,
  RouteDefaults,
} from "@gatewright/crd-types/config/v1";
import { type Gateway, GatewayReasonInvalidParameters } from "@gatewright/crd-types/gateway/v1";
import { concurrencyOf, defaultTargetCPUPercent, type ProxyDeployment } from "../../core/ir/index.ts";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { parseQuantity } from "../../core/kubernetes-facts/index.ts";
import { objectKey, storedKinds, storeKeyOf } from "../../core/store/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { lastGoodGateway } from "../last-known-good.ts";
import { mergeSettings } from "../merge-settings.ts";
import { classOnlyFieldsOf, meshConfigProblem, withOnlyGatewayTelemetry } from "../mesh-config.ts";
import { formatKind, formatList } from "../messages.ts";
import { withLastValidOwners } from "../owner-list.ts";
import { type CauseSubject, describeProblem, type Problem, warningOf } from "../problem.ts";
import type { ClassView } from "../views.ts";
import { fieldsNeedingHostAccess } from "./host-access.ts";
import { droppedProtections } from "./overrides.ts";

export type GatewayParameters =
  | {
      readonly kind: "valid";
      readonly deployment: ProxyDeployment;
      readonly clients?: ClientPolicy;
      readonly paths?: PathPolicy;
      readonly routeDefaults?: RouteDefaults;
      readonly requireGuards?: boolean | undefined;
      /** The MeshConfig, with only the telemetry that a Gateway may choose. */
      readonly telemetry?: MeshConfig;
      readonly surplus?: ClassOnlyFields;
      readonly warnings?: readonly Problem[];
      /** The MeshConfig, with what it inherits from that of the class. */
      readonly config?: MeshConfig;
      /** The settings that the MeshConfig itself has, if they differ from `config`. */
      readonly stated?: MeshConfigSpec;
      /**
       * Why the parameters that the Gateway names are unusable. The other fields then hold its last valid parameters.
       */
      readonly problem?: Problem;
    }
  | { readonly kind: "invalid"; readonly problem: Problem };

/** The fields of a MeshConfig that only a class can use. */
type ClassOnlyFields = { readonly key: string; readonly fields: readonly string[] };

/** The parameters of each Gateway that names some, by Gateway key. */
export function createParameters(
  graph: Graph,
  inputs: TranslationInputs,
  own: Table<Gateway>,
  classes: Table<ClassView>,
): Table<GatewayParameters> {
  const { MeshConfig } = inputs.store.objects;
  return graph.map("gatewayParameters", {
    from: own,
    compute: (gateway): GatewayParameters | undefined => {
      const usable = (key: string) => {
        const config = MeshConfig.get(key);
        return config && withLastValidOwners(config, () => lastGoodGateway(inputs, gateway)?.config);
      };
      const declared = resolveParameters(gateway, inputs.settings.rootNamespace, usable, classes);
      if (declared?.kind !== "invalid") return declared;
      const { config, stated: last = config?.spec } = lastGoodGateway(inputs, gateway) ?? {};
      if (config === undefined) return declared;
      // The Gateway inherits from its class's current settings, unless the two contradict each other.
      const { spec, contradiction } = mergeWithClass(classes.get(gateway.spec.gatewayClassName), last);
      return { ...parametersOf(contradiction ? config : { ...config, spec }, last), problem: declared.problem };
    },
  });
}

const invalid = (message: string, subject?: CauseSubject): GatewayParameters => ({
  kind: "invalid",
  problem: {
    reason: GatewayReasonInvalidParameters,
    field: "spec.infrastructure.parametersRef",
    ...(subject && { subject }),
    message,
  },
});

function resolveParameters(
  { metadata, spec }: Gateway,
  rootNamespace: string,
  configAt: (key: string) => MeshConfig | undefined,
  classes: Table<ClassView>,
): GatewayParameters | undefined {
  const ref = spec.infrastructure?.parametersRef;
  if (ref === undefined) return undefined;
  const { group } = storedKinds.MeshConfig;
  if (ref.group !== group || ref.kind !== "MeshConfig")
    return invalid(`kind ${formatKind(ref)} is not supported; use ${group}/MeshConfig`);
  const key = objectKey(metadata.namespace ?? "", ref.name);
  const mesh = configAt(key);
  if (mesh === undefined)
    return invalid(`MeshConfig ${key} does not exist`, { kind: "MeshConfig", key, trouble: "missing" });
  const problem = meshConfigProblem(mesh, rootNamespace);
  if (problem !== undefined)
    return invalid(`MeshConfig ${key}: ${describeProblem(problem)}`, { kind: "MeshConfig", key, trouble: "invalid" });
  return gatewayParametersOf(mesh, spec.gatewayClassName, classes.get(spec.gatewayClassName));
}

const mergeWithClass = (view: ClassView | undefined, ofGateway: MeshConfigSpec = {}) =>
  mergeSettings({ ofClass: view?.stated?.spec, ofGateway });

/** The parameters that a valid MeshConfig gives a Gateway of this class. */
function gatewayParametersOf(declared: MeshConfig, className: string, view: ClassView | undefined): GatewayParameters {
  const { metadata, spec: own = {} } = declared;
  const key = storeKeyOf(declared);
  const ofClass = view?.mesh;
  const { spec, contradiction } = mergeWithClass(view, own);
  if (contradiction !== undefined)
    return invalid(`MeshConfig ${key}: with the settings of GatewayClass ${className}, ${contradiction}; set both`);
  const parameters = parametersOf({ ...declared, spec }, own);
  const merged = mergeDeployments(deploymentOf(ofClass), parameters.deployment);
  const forbiddenFields = fieldsNeedingHostAccess(merged, metadata.namespace ?? "", ofClass);
  const cause =
    (merged.network ?? "Pod") === "Pod"
      ? "the volumes, containers, patches or serviceAccount of the class"
      : `the network ${merged.network}`;
  if (forbiddenFields.length > 0)
    return invalid(
      `MeshConfig ${key}: with ${cause}, ${formatList(forbiddenFields)} can only be set if the MeshConfig of GatewayClass ${className} has ${metadata.namespace} in spec.hostAccess.namespaces`,
      { kind: "MeshConfig", key, trouble: "invalid" },
    );
  const fields = classOnlyFieldsOf(declared);
  const warnings = droppedProtections(key, own, ofClass?.spec);
  return {
    ...parameters,
    ...(fields.length > 0 && { surplus: { key, fields } }),
    ...(warnings.length > 0 && { warnings }),
  };
}

function parametersOf(
  config: MeshConfig,
  declared: MeshConfigSpec = {},
): GatewayParameters & { readonly kind: "valid" } {
  const { clients, paths, routeDefaults, requireGuards, telemetry } = config.spec ?? {};
  return {
    kind: "valid",
    config,
    ...(!deepEqual(declared, config.spec ?? {}) && { stated: declared }),
    deployment: deploymentOf(config),
    ...(clients && { clients }),
    ...(paths && { paths }),
    ...(routeDefaults && { routeDefaults }),
    requireGuards,
    ...(telemetry && { telemetry: withOnlyGatewayTelemetry(config) }),
  };
}

/** The warnings about a Gateway's settings, which its class and its own MeshConfig make together. */
export function parameterWarnings(
  parameters: GatewayParameters | undefined,
  view: ClassView,
): readonly Problem[] | undefined {
  const own = parameters?.kind === "valid" ? parameters.deployment : undefined;
  const warnings = [
    ...(ignoredParameterWarnings(parameters, view) ?? []),
    ...cpuTargetWarnings(mergeDeployments(deploymentOf(view.mesh), own)),
  ];
  return warnings.length > 0 ? warnings : undefined;
}

/**
 * Warns of the class's protections that a Gateway's MeshConfig drops, and of its fields that only a class can use,
 * unless the class has the same MeshConfig.
 */
function ignoredParameterWarnings(
  parameters: GatewayParameters | undefined,
  { mesh }: ClassView,
): readonly Problem[] | undefined {
  const { surplus, requireGuards, warnings } = parameters?.kind === "valid" ? parameters : {};
  const messages = [
    surplus !== undefined &&
      (mesh === undefined || storeKeyOf(mesh) !== surplus.key) &&
      `ignores ${formatList(surplus.fields)} of MeshConfig ${surplus.key}: only a GatewayClass can set these fields`,
    requireGuards === false &&
      mesh?.spec?.requireGuards === true &&
      "ignores spec.requireGuards of its MeshConfig: the GatewayClass requires guards, and a Gateway cannot turn that off",
  ].filter((message) => message !== false);
  if (messages.length === 0) return warnings;
  const field = "spec.infrastructure.parametersRef";
  return [...(warnings ?? []), ...messages.map((message) => ({ reason: "no-effect", field, message }))];
}

/**
 * Merges the settings for a deployment: the Gateway's `own` replace those of its class. If the Gateway sets `replicas`,
 * the class's `autoscaling` is dropped. If it sets `replicas` or `autoscaling`, the class's DaemonSet becomes a
 * Deployment.
 */
export function mergeDeployments(ofClass: ProxyDeployment, own: ProxyDeployment = {}): ProxyDeployment {
  const { autoscaling: _, ...fixed } = ofClass;
  const needsDeployment = ofClass.kind === "DaemonSet" && (own.replicas ?? own.autoscaling) !== undefined;
  return { ...(own.replicas === undefined ? ofClass : fixed), ...(needsDeployment && { kind: "Deployment" }), ...own };
}

/** A MeshConfig's settings for the deployment of proxies. */
export function deploymentOf(mesh: MeshConfig | undefined): ProxyDeployment {
  const { resources, ...rest } = mesh?.spec?.proxy ?? {};
  if (resources === undefined) return rest;
  const requests = resources.requests && quantitiesAsStrings(resources.requests);
  // A limit of 0 only removes an inherited one.
  const limits = Object.entries(quantitiesAsStrings(resources.limits ?? {})).filter(
    ([, each]) => parseQuantity(each) !== 0,
  );
  return {
    ...rest,
    resources: { ...(requests && { requests }), ...(limits.length > 0 && { limits: Object.fromEntries(limits) }) },
  };
}

/** Quantities may be written as numbers: `cpu: 2`. */
const quantitiesAsStrings = (amounts: Readonly<Record<string, string | number>>): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, String(amount)]));

/** Kubernetes does not scale while a metric is within a tenth of its target. */
const autoscalerTolerance = 1.1;

const formatCores = (cores: number): string => `${Number(cores.toFixed(2))} ${cores === 1 ? "core" : "cores"}`;

/** Warns if Envoy cannot use the CPU at which its autoscaler would add a pod. */
export function cpuTargetWarnings(deployment: ProxyDeployment): readonly Problem[] {
  const { kind, autoscaling, resources, patches = [] } = deployment;
  if (autoscaling === undefined || kind === "DaemonSet") return [];
  // A patch may replace the metrics.
  if (patches.some((patch) => patch.kind === "HorizontalPodAutoscaler")) return [];
  const limit = parseQuantity(resources?.limits?.["cpu"] ?? "");
  const request = parseQuantity(resources?.requests?.["cpu"] ?? "") ?? limit ?? 0;
  const { targetCPUPercent = defaultTargetCPUPercent } = autoscaling;
  const needed = (autoscalerTolerance * request * targetCPUPercent) / 100;
  const workers = concurrencyOf(deployment);
  if (needed < Math.min(workers, limit ?? workers)) return [];
  const [cause, remedy] =
    limit !== undefined && limit <= needed
      ? [`its CPU limit is ${formatCores(limit)}`, "raise the limit"]
      : [
          `its worker threads can use only ${formatCores(workers)}`,
          `set spec.proxy.concurrency to ${Math.floor(needed) + 1}`,
        ];
  const message = `CPU load never adds a pod: the autoscaler waits until Envoy uses more than ${formatCores(needed)}, but ${cause}; in the MeshConfig, ${remedy}, or lower spec.proxy.autoscaling.targetCPUPercent`;
  return [warningOf("autoscaling-target", message)];
}
