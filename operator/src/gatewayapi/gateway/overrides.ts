// Finds the security settings that are lost when one MeshConfig overrides another: docs/reference/meshconfig.md
import type { MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import { switchedOff } from "@gatewright/crd-types/internal";
import { deepEqual, fieldAt, fieldOf, fieldsOf, removedFields } from "../../core/lib/index.ts";
import { completeFromClass } from "../merge-settings.ts";
import { type Problem, warningOf } from "../problem.ts";

/** The settings that may protect something. Annotations and labels do so through load balancers and network policies. */
const securityFieldPatterns = [
  /^proxy\.service\.(type|loadBalancer|allocate|externalTrafficPolicy|annotations|labels|udp\.annotations)/,
  /^proxy\.(podLabels|podAnnotations|resources\.limits|scheduling\.(nodeSelector|affinity))/,
  /^clients\.(tls\.(minVersion|ciphers|sessionResumption)|sessionCookies|trustedProxies|http2\.maxConcurrentStreams)/,
  /^clients\.forwardClientCertificate\.details/,
  /^routeDefaults\.\w+\.timeouts/,
  /^telemetry\.accessLog\.(format|json)/,
];

/** The same for the fields of a whole MeshConfig. */
const classSecurityFieldPatterns = [
  ...securityFieldPatterns,
  /^(requireGuards|hostOwners|gatewayOverrides|defaultGateways|namespaceBudget|paths\.escapedSlashes|telemetry\.accessLog)/,
  /^(mesh\.(enabled|failureMode)|modules\.(signatures|fetch\.blockedCIDRs)|backends\.externalNames)/,
  /^(extensionFilters\.(allowed|ordering)|trafficExtensions\.atGateways)$/,
];

/** Nothing is lost if the class only sets one of these defaults, or allows more than they do. */
const harmlessValues: Readonly<Record<string, readonly unknown[]>> = {
  "clients.tls.minVersion": ["1.0", "1.1", "1.2"],
  "clients.tls.sessionResumption": ["Enabled"],
  "proxy.service.type": ["LoadBalancer"],
  "proxy.service.externalTrafficPolicy": ["Cluster"],
  "proxy.service.allocateLoadBalancerNodePorts": [true],
  requireGuards: [false],
  "mesh.enabled": [false],
  "mesh.failureMode": ["Open"],
  "backends.externalNames": ["Allow"],
};

/** The protections that a class loses if it has the settings `after` in place of `before`. */
export function lostProtections(before: MeshConfigSpec = {}, after: MeshConfigSpec = {}): readonly string[] {
  const isHarmless = (path: readonly string[], value: unknown) =>
    deepEqual(value, fieldAt(switchedOff, ...path)) || harmlessValues[path.join(".")]?.includes(value);
  return removedFields(before, after)
    .filter((path) => classSecurityFieldPatterns.some((pattern) => pattern.test(path.join("."))))
    .filter((path) => !isHarmless(path, fieldAt(before, ...path)))
    .map((path) => `spec.${path.join(".")}`);
}

function replacedProtections(ofGateway: MeshConfigSpec, ofClass: MeshConfigSpec): readonly string[] {
  const merged = completeFromClass(ofGateway, ofClass);
  const isInternal = ofGateway.proxy?.service?.type === "ClusterIP";
  const lost = removedFields(merged, ofGateway).filter((path) => {
    const name = path.join(".");
    if (harmlessValues[name]?.includes(fieldAt(merged, ...path)) || (isInternal && path[1] === "service")) return false;
    return securityFieldPatterns.some((pattern) => pattern.test(name));
  });
  const { collector, path = "/dev/stdout" } = ofClass.telemetry?.accessLog ?? {};
  const log = ofGateway.telemetry?.accessLog;
  const leavesLog = log !== undefined && !log.collector && (collector !== undefined || path !== log.path);
  return [
    ...lost.map((each) => each.join(".")),
    ...(leavesLog ? [`telemetry.accessLog.${collector ? "collector" : "path"}`] : []),
  ];
}

/** Warns of each protection of the class that a Gateway's MeshConfig, `key`, drops implicitly. */
export function droppedProtections(
  key: string,
  ofGateway: MeshConfigSpec,
  ofClass: MeshConfigSpec = {},
): readonly Problem[] {
  const droppedWarning = (fields: readonly string[], remedy: string) =>
    warningOf(
      "dropped-protection",
      `MeshConfig ${key} drops the class's ${fields.map((field) => `spec.${field}`).join(", ")}; ${remedy}`,
      "spec.infrastructure.parametersRef",
    );
  const replaced = ofClass.gatewayOverrides === "Merge" ? [] : replacedProtections(ofGateway, ofClass);
  const ranges = "proxy.service.loadBalancerSourceRanges";
  const opensNodes =
    ofGateway.proxy?.service?.type === "NodePort" && fieldAt(ofClass, ...ranges.split(".")) !== undefined;
  const others = replaced.filter((field) => !(opensNodes && field === ranges));
  // The CRD of earlier releases defaulted both versions, so a stored 1.2 may not be the user's choice.
  const { minVersion, maxVersion } = fieldsOf(ofGateway.clients?.tls);
  const lowersTls =
    minVersion === "1.2" && maxVersion === "1.3" && fieldOf(ofClass.clients?.tls, "minVersion") === "1.3";
  return [
    others.length > 0 &&
      droppedWarning(others, "copy these settings to it, or set spec.gatewayOverrides: Merge for the class"),
    opensNodes && droppedWarning([ranges], "source ranges need the type LoadBalancer"),
    lowersTls &&
      droppedWarning(
        ["clients.tls.minVersion"],
        "set minVersion to 1.3 in that MeshConfig, or confirm 1.2 by removing maxVersion",
      ),
  ].filter((warning) => warning !== false);
}
