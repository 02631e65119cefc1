/** @module @gatewright/charts */

export { type Channel, Crds, ExtensionCrds, GatewayApiCrds, type Overlay } from "./crds.ts";
export type { InstallationProps } from "./install-options.ts";
export { Installation } from "./installation.ts";
export { MeshNodes } from "./mesh-nodes.ts";
export { GrafanaDashboards } from "./monitoring/dashboards.ts";
export { EnvoyPodMonitor } from "./monitoring/pod-monitor.ts";
export { Operator } from "./operator.ts";
export { OperatorDashboard } from "./operator-dashboard.ts";
export { OperatorGuard } from "./operator-guard.ts";
export { type OperatorOptions } from "./operator-options.ts";
export { MeshRoleBinding, OperatorRoles } from "./operator-roles.ts";
export { type MonitoringOptions, OperatorAlerts, OperatorServiceMonitor } from "./operator-monitoring.ts";
export { MeshNetworkPolicy, OperatorNetworkPolicy } from "./operator-network-policy.ts";
export { OperatorWebhook } from "./operator-webhook.ts";
export { RateLimitService } from "./rate-limit.ts";
export { UserRoles } from "./user-roles.ts";
