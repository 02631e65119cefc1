// Merges the defaults, a class's MeshConfig and a Gateway's: docs/reference/meshconfig.md
import type { AccessLog, MeshConfigSpec, ProxyService, TrustedProxies } from "@gatewright/crd-types/config/v1";
import { defaultSettings } from "@gatewright/crd-types/internal";
import { schemas } from "@gatewright/crd-types/schemas";
import { deepEqual, fieldAt, fieldsOf, isFields, loadOnUse } from "../core/lib/index.ts";
import { mergePatch, parseQuantity } from "../core/kubernetes-facts/index.ts";
import type * as CrdRules from "./crd-rules.ts";
import { classOnlyLogFields } from "./mesh-config.ts";

type SettingsLayers = {
  readonly ofClass?: MeshConfigSpec | undefined;
  readonly ofGateway?: MeshConfigSpec | undefined;
};

type MergedSettings = {
  /** The settings of the class. For a Gateway, only those that it sets, each of which replaces the class's. */
  readonly spec: MeshConfigSpec;
  /** Why the layers cannot be combined, although each is valid by itself. */
  readonly contradiction?: string;
};

/** Merges the layers, with later ones taking precedence. The CRD's rules validate the result. */
export function mergeSettings({ ofClass = {}, ofGateway }: SettingsLayers): MergedSettings {
  const defaults = defaultsBeside(mergePatch(ofClass, ofGateway ?? {}));
  const base: MeshConfigSpec = fieldsOf(mergePatch(defaults, ofClass));
  return ofGateway === undefined
    ? withRuleCheck(base, [defaults, ofClass])
    : withRuleCheck(completeFromClass(ofGateway, base), [base, ofGateway]);
}

/**
 * An object can be older than a rule, so a violation is reported only if no single layer already violates that rule.
 */
function withRuleCheck(spec: MeshConfigSpec, layers: readonly MeshConfigSpec[]): MergedSettings {
  if (layers.some((layer) => deepEqual(layer, spec))) return { spec };
  const contradiction = violatedRules(spec).find((rule) => !layers.flatMap(violatedRules).includes(rule));
  return { spec, ...(contradiction !== undefined && { contradiction }) };
}

/** Loaded on first use, so that the operator starts without the CEL library. */
const crdRules = loadOnUse<typeof CrdRules>("crd-rules", import.meta.url);

const violatedRules = (spec: MeshConfigSpec): readonly string[] => [
  ...crdRules()
    .ruleProblems(schemas.MeshConfig, { spec })
    .map(({ message }) => message.replace("Invalid value: ", "")),
  // Kubernetes has this rule for pods.
  ...Object.keys(spec.proxy?.resources?.requests ?? {})
    .filter((name) => requestExceedsLimit(spec, spec, name))
    .map((name) => `spec.proxy.resources: requests.${name} must not be above its limit`),
];

const amountIn = (spec: unknown, side: "requests" | "limits", name: string) =>
  parseQuantity(String(fieldAt(spec, "proxy", "resources", side, name))) ?? 0;

/** A limit of 0 means no limit. */
const requestExceedsLimit = (requesting: unknown, limiting: unknown, name: string): boolean =>
  amountIn(requesting, "requests", name) > (amountIn(limiting, "limits", name) || Number.POSITIVE_INFINITY);

/** The defaults without their memory request or limit, if that contradicts an explicit setting. */
function defaultsBeside(explicit: unknown): MeshConfigSpec {
  const without = (side: string) =>
    fieldsOf(mergePatch(defaultSettings, { proxy: { resources: { [side]: { memory: null } } } }));
  if (requestExceedsLimit(explicit, defaultSettings, "memory")) return without("limits");
  return requestExceedsLimit(defaultSettings, explicit, "memory") ? without("requests") : defaultSettings;
}

/** A Gateway's settings, each completed from the same setting of its class. */
function completeFromClass(ofGateway: MeshConfigSpec, ofClass: MeshConfigSpec): MeshConfigSpec {
  const base = inheritedPart(ofGateway, ofClass);
  const complete = (group: string, settings: object) =>
    Object.entries(settings).map(([name, value]) => [name, mergePatch(fieldAt(base, group, name), value)]);
  return Object.fromEntries(
    Object.entries(ofGateway).map(([group, settings]) => [
      group,
      isFields(settings) ? Object.fromEntries(complete(group, settings)) : settings,
    ]),
  );
}

/** The part of a class's settings that is compatible with the Gateway's, and so can be inherited. */
function inheritedPart({ clients, proxy, telemetry }: MeshConfigSpec, ofClass: MeshConfigSpec): unknown {
  const { accessLog, tracing } = ofClass.telemetry ?? {};
  return {
    ...ofClass,
    clients: {
      ...ofClass.clients,
      trustedProxies: inheritedTrustedProxies(clients?.trustedProxies, ofClass.clients?.trustedProxies),
    },
    proxy: { ...ofClass.proxy, service: inheritedService(proxy?.service, ofClass.proxy?.service) },
    telemetry: {
      accessLog: inheritedLog(telemetry?.accessLog, accessLog),
      tracing: telemetry?.tracing?.samplingRate ? {} : mergePatch(tracing, { mode: null, provider: null }),
    },
  };
}

/**
 * If the Gateway trusts different proxies than its class, they may forward the class's header from any client. So the
 * Gateway's own `trustedProxies` inherits from the class's only if it names the same header itself.
 */
const inheritedTrustedProxies = (ofGateway: TrustedProxies = {}, ofClass: TrustedProxies = {}) =>
  ofGateway.header !== undefined && ofGateway.header.toLowerCase() === ofClass.header?.toLowerCase() ? ofClass : {};

const balancerFields = { loadBalancerClass: null, loadBalancerSourceRanges: null, udp: null };

/** The fields that a type of Service cannot have. A Gateway has no way to remove them, so it does not inherit them. */
const unsupportedFields: Readonly<Record<string, object>> = {
  NodePort: balancerFields,
  ClusterIP: { ...balancerFields, externalTrafficPolicy: null, nodePorts: null },
};

/** The annotations of `udp` replace those of the main Service, which may keep the load balancer internal. */
const inheritedService = (ofGateway: ProxyService = {}, ofClass: ProxyService = {}) =>
  ofGateway.udp?.annotations
    ? { ...ofClass, udp: { annotations: ofClass.udp?.annotations ?? ofClass.annotations } }
    : mergePatch(ofClass, unsupportedFields[ofGateway.type ?? ""] ?? {});

/** The rest of the log is inherited in `observability`, which resolves the class's references in the class's namespace. */
function inheritedLog(ofGateway: AccessLog = {}, { format, json }: AccessLog = {}) {
  const layout = { ...(format && { format }), ...(json && { json }) };
  return (ofGateway.format ?? ofGateway.json) === undefined && classOnlyLogFields(layout).length === 0 ? layout : {};
}
