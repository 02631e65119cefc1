// Finds the security settings that are lost when one MeshConfig overrides another: docs/reference/meshconfig.md
import type { MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import { defaultSettings } from "@gatewright/crd-types/internal";
import { deepEqual, fieldAt, fieldOf, removedFields } from "../../core/lib/index.ts";
import { hasFormerTlsVersions } from "../../stored/index.ts";
import { type Problem, warningOf } from "../problem.ts";

/** The settings that may protect something. Annotations and labels do so through load balancers and network policies. */
const securityFieldPatterns = [
  /^proxy\.service\.(type|loadBalancer|allocate|externalTrafficPolicy|annotations|labels|udp\.annotations)/,
  /^proxy\.(podLabels|podAnnotations|resources\.limits|scheduling\.(nodeSelector|affinity))/,
  /^clients\.(tls\.(minVersion|ciphers|sessionResumption)|sessionCookies|trustedProxies|http2\.maxConcurrentStreams)/,
  /^clients\.forwardClientCertificate\.details/,
  /^routeDefaults\.\w+\.timeouts/,
  /^(requireGuards|hostOwners|defaultGateways|namespaceBudget|paths\.escapedSlashes|telemetry\.accessLog)/,
  /^(mesh\.(enabled|failureMode)|modules\.(signatures|fetch\.blockedCIDRs)|backends\.externalNames)/,
  /^extensionFilters\.allowed$/,
];

/** Nothing is lost if the class only sets one of these defaults, or allows more than they do. */
const harmlessValues: Readonly<Record<string, readonly unknown[]>> = {
  "clients.tls.minVersion": ["1.0", "1.1", "1.2"],
  "clients.tls.sessionResumption": ["Enabled"],
  "proxy.service.type": ["LoadBalancer"],
  "proxy.service.externalTrafficPolicy": ["Cluster"],
  "proxy.service.allocateLoadBalancerNodePorts": [true],
  "proxy.resources.limits.memory": ["0"],
  "namespaceBudget.configuration": ["0"],
  "namespaceBudget.bufferedBytes": ["0"],
  "defaultGateways.namespaces": [["*"]],
  "paths.escapedSlashes": ["UnescapeAndRedirect"],
  "telemetry.accessLog.enabled": [false],
  requireGuards: [false],
  "mesh.enabled": [false],
  "mesh.failureMode": ["Open"],
  "backends.externalNames": ["Allow"],
};

/** The protections that a class loses if its MeshConfig states `after` in place of `before`. */
export function lostProtections(before: MeshConfigSpec = {}, after: MeshConfigSpec = {}): readonly string[] {
  const isHarmless = (path: readonly string[], value: unknown) =>
    [fieldAt(defaultSettings, ...path), ...(harmlessValues[path.join(".")] ?? [])].some((each) =>
      deepEqual(each, value),
    );
  return removedFields(before, after)
    .filter((path) => securityFieldPatterns.some((pattern) => pattern.test(path.join("."))))
    .filter((path) => !isHarmless(path, fieldAt(before, ...path)))
    .map((path) => `spec.${path.join(".")}`);
}

/** Warns of each protection of the class that a Gateway's MeshConfig, `key`, drops implicitly. */
export function droppedProtections(
  key: string,
  ofGateway: MeshConfigSpec,
  ofClass: MeshConfigSpec = {},
): readonly Problem[] {
  const droppedWarning = (field: string, remedy: string) =>
    warningOf(
      "dropped-protection",
      `MeshConfig ${key} drops the class's spec.${field}; ${remedy}`,
      "spec.infrastructure.parametersRef",
    );
  const ranges = "proxy.service.loadBalancerSourceRanges";
  const opensNodes =
    ofGateway.proxy?.service?.type === "NodePort" && fieldAt(ofClass, ...ranges.split(".")) !== undefined;
  // Such a 1.2 may not be the user's choice.
  const lowersTls = hasFormerTlsVersions(ofGateway) && fieldOf(ofClass.clients?.tls, "minVersion") === "1.3";
  return [
    opensNodes && droppedWarning(ranges, "source ranges need the type LoadBalancer"),
    lowersTls &&
      droppedWarning(
        "clients.tls.minVersion",
        "set minVersion to 1.3 in that MeshConfig, or confirm 1.2 by removing maxVersion",
      ),
  ].filter((warning) => warning !== false);
}
