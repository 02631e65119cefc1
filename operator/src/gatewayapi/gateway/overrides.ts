// How the settings of a Gateway override those of its class: docs/reference/meshconfig.md#for-one-gateway
import type { AccessLog, MeshConfigSpec, Proxy, ProxyService, TrustedProxies } from "@gatewright/crd-types/config/v1";
import {
  fieldAt,
  fieldOf,
  fieldsOf,
  isFields,
  mergePatch,
  parseQuantity,
  removedFields,
} from "../../core/lib/index.ts";
import { classFieldsOfLog } from "../mesh-config.ts";
import { type Problem, warningOf } from "../problem.ts";

/**
 * A Gateway's settings, each completed from the same setting of its class if that has `gatewayOverrides: Merge`. The
 * settings that the Gateway does not touch stay absent.
 */
export const inheriting = (own: MeshConfigSpec, ofClass: MeshConfigSpec = {}): MeshConfigSpec =>
  ofClass.gatewayOverrides === "Merge" ? completed(own, ofClass) : own;

function completed(own: MeshConfigSpec, ofClass: MeshConfigSpec): MeshConfigSpec {
  const base = heritage(own, ofClass);
  const complete = (group: string, settings: object) =>
    Object.entries(settings).map(([name, value]) => [name, mergePatch(fieldAt(base, group, name), value)]);
  return Object.fromEntries(
    Object.entries(own).map(([group, settings]) => [
      group,
      isFields(settings) ? Object.fromEntries(complete(group, settings)) : settings,
    ]),
  );
}

/** The part of a class's settings that goes together with those of the Gateway. */
function heritage({ clients, proxy, telemetry }: MeshConfigSpec, ofClass: MeshConfigSpec): unknown {
  const { accessLog, tracing } = ofClass.telemetry ?? {};
  return {
    ...ofClass,
    clients: {
      ...ofClass.clients,
      trustedProxies: trustHeritage(clients?.trustedProxies, ofClass.clients?.trustedProxies),
    },
    proxy: { ...ofClass.proxy, service: serviceHeritage(proxy?.service, ofClass.proxy?.service) },
    telemetry: {
      accessLog: logHeritage(telemetry?.accessLog, accessLog),
      tracing: telemetry?.tracing?.samplingRate ? {} : mergePatch(tracing, { mode: null, provider: null }),
    },
  };
}

/** Other proxies than the class's may pass on its header from any client, so the Gateway must name that itself. */
const trustHeritage = (own: TrustedProxies = {}, ofClass: TrustedProxies = {}) =>
  own.header !== undefined && own.header.toLowerCase() === ofClass.header?.toLowerCase() ? ofClass : {};

/** The annotations of `udp` replace those of the main Service, which may keep the load balancer internal. */
const serviceHeritage = (own: ProxyService = {}, ofClass: ProxyService = {}) =>
  own.udp?.annotations
    ? { ...ofClass, udp: { annotations: ofClass.udp?.annotations ?? ofClass.annotations } }
    : ofClass;

/** The rest of the log is inherited in `observability`, which resolves the class's references in the class's namespace. */
function logHeritage(own: AccessLog = {}, { format, json }: AccessLog = {}) {
  const layout = { ...(format && { format }), ...(json && { json }) };
  return (own.format ?? own.json) === undefined && classFieldsOfLog(layout).length === 0 ? layout : {};
}

/** Two merged settings that cannot hold together, although each MeshConfig is valid by itself. */
export function contradictionIn({ clients = {}, proxy = {} }: MeshConfigSpec): string | undefined {
  const { tls: { minVersion = "1.0", maxVersion = "1.3" } = {}, sessionCookies: cookies = {} } = clients;
  if (minVersion > maxVersion) return "spec.clients.tls.minVersion is above maxVersion";
  if (cookies.sameSite === "None" && cookies.secure === "Never")
    return "spec.clients.sessionCookies has sameSite None and secure Never";
  return contradictionOfProxy(proxy);
}

const amount = (quantity: unknown) => parseQuantity(String(quantity)) ?? Number.NaN;

function contradictionOfProxy({ autoscaling, resources = {}, service = {} }: Proxy): string | undefined {
  const { requests = {}, limits = {} } = resources;
  const excess = Object.keys(requests).find((name) => amount(requests[name]) > amount(limits[name]));
  if (amount(autoscaling?.minReplicas) > amount(autoscaling?.maxReplicas))
    return "spec.proxy.autoscaling.minReplicas is above maxReplicas";
  if (service.ipFamilyPolicy === "SingleStack" && service.ipFamilies?.length === 2)
    return "spec.proxy.service has two ipFamilies and the ipFamilyPolicy SingleStack";
  return excess && `spec.proxy.resources.requests.${excess} is above its limit`;
}

/** The settings that may protect something. Annotations and labels do so through load balancers and network policies. */
const protections = [
  /^proxy\.service\.(type|loadBalancer|allocate|externalTrafficPolicy|annotations|labels|udp\.annotations)/,
  /^proxy\.(podLabels|podAnnotations|resources\.limits|scheduling\.(nodeSelector|affinity))/,
  /^clients\.(tls\.(minVersion|ciphers|sessionResumption)|sessionCookies|trustedProxies|http2\.maxConcurrentStreams)/,
  /^clients\.forwardClientCertificate\.details/,
  /^routeDefaults\.\w+\.timeouts/,
  /^telemetry\.accessLog\.(format|json)/,
];

/** Nothing is lost where the class only states one of these defaults, or allows more than they do. */
const harmless: Readonly<Record<string, readonly unknown[]>> = {
  "clients.tls.minVersion": ["1.0", "1.1", "1.2"],
  "clients.tls.sessionResumption": ["Enabled"],
  "proxy.service.type": ["LoadBalancer"],
  "proxy.service.externalTrafficPolicy": ["Cluster"],
  "proxy.service.allocateLoadBalancerNodePorts": [true],
};

function replacedProtections(own: MeshConfigSpec, ofClass: MeshConfigSpec): readonly string[] {
  const merged = completed(own, ofClass);
  const isInternal = own.proxy?.service?.type === "ClusterIP";
  const lost = removedFields(merged, own).filter((path) => {
    const name = path.join(".");
    if (harmless[name]?.includes(fieldAt(merged, ...path)) || (isInternal && path[1] === "service")) return false;
    return protections.some((pattern) => pattern.test(name));
  });
  const { collector, path = "/dev/stdout" } = ofClass.telemetry?.accessLog ?? {};
  const log = own.telemetry?.accessLog;
  const leavesLog = log !== undefined && !log.collector && (collector !== undefined || path !== log.path);
  return [
    ...lost.map((each) => each.join(".")),
    ...(leavesLog ? [`telemetry.accessLog.${collector ? "collector" : "path"}`] : []),
  ];
}

/** Warns of each protection of the class that a Gateway's MeshConfig, `key`, drops without saying so. */
export function droppedProtections(key: string, own: MeshConfigSpec, ofClass: MeshConfigSpec = {}): readonly Problem[] {
  const drops = (fields: readonly string[], remedy: string) =>
    warningOf(
      "dropped-protection",
      `MeshConfig ${key} drops the class's ${fields.map((field) => `spec.${field}`).join(", ")}; ${remedy}`,
      "spec.infrastructure.parametersRef",
    );
  const replaced = ofClass.gatewayOverrides === "Merge" ? [] : replacedProtections(own, ofClass);
  const ranges = "proxy.service.loadBalancerSourceRanges";
  const opensNodes = own.proxy?.service?.type === "NodePort" && fieldAt(ofClass, ...ranges.split(".")) !== undefined;
  const others = replaced.filter((field) => !(opensNodes && field === ranges));
  // The CRD of earlier releases has filled in both versions, so a stored 1.2 may be nobody's choice.
  const { minVersion, maxVersion } = fieldsOf(own.clients?.tls);
  const lowersTls =
    minVersion === "1.2" && maxVersion === "1.3" && fieldOf(ofClass.clients?.tls, "minVersion") === "1.3";
  return [
    others.length > 0 && drops(others, "repeat that there, or set spec.gatewayOverrides: Merge for the class"),
    opensNodes && drops([ranges], "source ranges need the type LoadBalancer"),
    lowersTls && drops(["clients.tls.minVersion"], "set it to 1.3 there, or confirm 1.2 by removing maxVersion"),
  ].filter((warning) => warning !== false);
}
