import { ApiObject, App, Chart, JsonPatch } from "cdk8s";
import type { Construct } from "constructs";
import { adjust, isSet, type Manifest, withSetValuesAnnotation } from "./adjust.ts";
import { ClassSettings } from "./class-settings.ts";
import { Crds, ExtensionCrds } from "./crds.ts";
import { type InstallationProps, type InstallOptions, resolveInstallOptions } from "./install-options.ts";
import { MeshNodes } from "./mesh-nodes.ts";
import { GrafanaDashboards } from "./monitoring/dashboards.ts";
import { EnvoyPodMonitor } from "./monitoring/pod-monitor.ts";
import { OperatorDashboard } from "./operator-dashboard.ts";
import { OperatorGuard } from "./operator-guard.ts";
import { OperatorAlerts, OperatorServiceMonitor } from "./operator-monitoring.ts";
import { MeshNetworkPolicy, OperatorNetworkPolicy } from "./operator-network-policy.ts";
import { watchesSomeNamespaces } from "./operator-options.ts";
import { MeshRoleBinding, OperatorRoles } from "./operator-roles.ts";
import { Operator } from "./operator.ts";
import { OperatorWebhook } from "./operator-webhook.ts";
import { RateLimitService } from "./rate-limit.ts";
import { UserRoles } from "./user-roles.ts";

/**
 * Everything that installs Gatewright, as one chart: what `gatewright-charts install` prints. Without `meshConfig` it
 * has no GatewayClass, since applying one would remove the fields that the administrator has applied to it. The
 * operator then creates the class.
 */
export class Installation extends Chart {
  constructor(scope: Construct, id: string, props: InstallationProps) {
    super(scope, id);
    // cdk8s writes a file for each chart, also for a nested one. So the parts are drafted in an app of their own.
    for (const object of installationManifests(props, { operatorCreatesClass: true })) {
      const { namespace, name } = object.metadata;
      const added = new ApiObject(
        this,
        [object.kind, namespace ?? [], name].flat().join(" "),
        withSetValuesAnnotation(object, props),
      );
      // cdk8s drops nulls, which the patches of a class need.
      if (object.kind === "MeshConfig") added.addJsonPatch(JsonPatch.replace("/spec", object.spec));
    }
  }
}

export function installationManifests(
  props: InstallationProps,
  operatorOverrides: { operatorCreatesClass?: boolean } = {},
): readonly Manifest[] {
  const options = resolveInstallOptions(props);
  const parts = installationCharts({ ...options, operator: { ...options.operator, ...operatorOverrides } });
  // The props still have their nulls, which remove fields.
  return parts.flatMap((part) => part.toJson().map((object) => adjust(object, props)));
}

/**
 * The charts of an installation, in the order in which to apply them: the namespace before its contents, and CRDs
 * before their objects.
 */
export function installationCharts({
  channel,
  overlay,
  extensionCrds,
  operator,
  extras,
}: InstallOptions): readonly Chart[] {
  const app = new App();
  return [
    ...(channel === undefined ? [] : [new Crds(app, "crds", channel, overlay)]),
    ...(extensionCrds ? [new ExtensionCrds(app, "extension-crds")] : []),
    ...(extras.userRoles ? [new UserRoles(app, "user-roles", extras)] : []),
    new OperatorRoles(app, "operator-roles", operator),
    ...(extras.guard ? [new OperatorGuard(app, "operator-guard", operator)] : []),
    ...(extras.webhook ? [new OperatorWebhook(app, "operator-webhook", operator)] : []),
    ...(operator.dashboard === true ? [new OperatorDashboard(app, "operator-dashboard", operator)] : []),
    ...(extras.networkPolicy ? [new OperatorNetworkPolicy(app, "network-policy", operator)] : []),
    ...(isSet(operator.meshConfig) ? [new ClassSettings(app, "class-settings", operator)] : []),
    new Operator(app, "operator", operator),
    ...(operator.mesh ? [new MeshNodes(app, "mesh-nodes", operator)] : []),
    ...(operator.mesh && watchesSomeNamespaces(operator) ? [new MeshRoleBinding(app, "mesh-role", operator)] : []),
    ...(operator.mesh && extras.networkPolicy ? [new MeshNetworkPolicy(app, "mesh-policy", operator)] : []),
    ...(extras.rateLimit ? [new RateLimitService(app, "rate-limit", operator)] : []),
    ...monitoringCharts(app, { operator, extras }),
  ];
}

function monitoringCharts(app: App, { operator, extras }: InstallOptions): readonly Chart[] {
  const monitoring = {
    ...operator,
    monitoringLabels: extras.monitoringLabels,
    fewerSeries: extras.fewerSeries ?? false,
  };
  return [
    ...(operator.monitoring || extras.serviceMonitor
      ? [new OperatorServiceMonitor(app, "service-monitor", monitoring)]
      : []),
    ...(operator.monitoring || extras.alerts ? [new OperatorAlerts(app, "alerts", monitoring)] : []),
    ...(operator.monitoring
      ? [new EnvoyPodMonitor(app, "pod-monitor", monitoring), new GrafanaDashboards(app, "grafana", monitoring)]
      : []),
  ];
}
