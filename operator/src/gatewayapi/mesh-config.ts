// Validates a MeshConfig, the parameters of a GatewayClass or a Gateway, and finds the parts that have no effect.
import { type AccessLog, type MeshConfig, MeshConfigReasonInvalid } from "@gatewright/crd-types/config/v1";
import { formatProblem } from "../core/envoy-facts/index.ts";
import type { Table } from "../core/lib/index.ts";
import { extensionFilterNames, filterSettingsIn } from "../filters/index.ts";
import { signaturePolicyProblems } from "../modules/index.ts";
import { retiredSettings } from "../stored/index.ts";
import { hostOwnerProblems, ownerlessGuestWarnings } from "./owner-list.ts";
import { databaseProblems } from "./databases.ts";
import { budgetProblems } from "./namespace-budget.ts";
import type { RejectedConfig } from "./inputs.ts";
import { formatList } from "./messages.ts";
import { joinProblems, type Problem } from "./problem.ts";
import { overwrittenLabelWarnings, proxyProblems } from "./proxy-settings.ts";
import { objectRejectionOf } from "./rejections.ts";
import { unreadProblem } from "./unread.ts";

/**
 * Why a MeshConfig as a whole has no effect; undefined if it has one. Outside of the root namespace, a MeshConfig may
 * configure only the Gateways that name it: how their proxies are deployed, who their clients are, the
 * defaults of their routes, whether these need guards, who owns their hosts, and what they report.
 */
export function meshConfigProblem(mesh: MeshConfig, rootNamespace: string): Problem | undefined {
  const unread = unreadProblem(mesh, MeshConfigReasonInvalid);
  if (unread !== undefined || mesh.metadata.namespace === rootNamespace) return unread;
  const classOnly = classOnlyFieldsOf(mesh);
  if (classOnly.length === 0) return undefined;
  const message = `a MeshConfig outside of namespace ${rootNamespace} cannot have ${formatList(classOnly)}, which only a class may set`;
  return { reason: MeshConfigReasonInvalid, message };
}

/** The fields of a MeshConfig that a Gateway's parameters cannot set. */
export const classOnlyFieldsOf = ({ spec = {} }: MeshConfig): readonly string[] => [
  ...Object.keys(spec).flatMap((field) => (gatewayFields.has(field) ? [] : [`spec.${field}`])),
  ...classOnlyProxyFields.flatMap((field) => (spec.proxy?.[field] === undefined ? [] : [`spec.proxy.${field}`])),
  ...classOnlyLogFields(spec.telemetry?.accessLog),
];

/**
 * The fields of `proxy` that only a class may set. They give privileges to Envoy's pod, which any author of a Gateway
 * could otherwise obtain by letting the operator create that pod.
 */
export const classOnlyProxyFields = [
  "serviceAccount",
  "volumes",
  "volumeMounts",
  "initContainers",
  "sidecars",
  "patches",
] as const;

const gatewayFields = new Set([
  "proxy",
  "clients",
  "paths",
  "routeDefaults",
  "requireGuards",
  "hostOwners",
  "telemetry",
]);

/**
 * The fields of an access log that only a class may set: a path other than /dev/stdout, and format commands that read
 * more than the request, such as `%ENVIRONMENT(…)%`.
 */
export function classOnlyLogFields({
  path = "/dev/stdout",
  format = "",
  json = {},
}: AccessLog = {}): readonly string[] {
  const readsMore = (text: string) => formatProblem(text) !== undefined && formatProblem(text, "log") === undefined;
  return [
    ...(path === "/dev/stdout" ? [] : ["spec.telemetry.accessLog.path"]),
    ...([format, ...Object.values(json)].some(readsMore)
      ? ["spec.telemetry.accessLog with ENVIRONMENT, METADATA or FILTER_STATE"]
      : []),
  ];
}

/** The MeshConfig with only the telemetry that a Gateway's parameters can set. */
export function withOnlyGatewayTelemetry(mesh: MeshConfig): MeshConfig {
  const { accessLog, ...rest } = mesh.spec?.telemetry ?? {};
  const isOwn = accessLog !== undefined && classOnlyLogFields(accessLog).length === 0;
  return { ...mesh, spec: { telemetry: { ...rest, ...(isOwn && { accessLog }) } } };
}

/** Warns of settings that another one of the same MeshConfig, or the operator, overrides. */
export const overriddenFieldWarnings = (mesh: MeshConfig): readonly Problem[] => [
  ...overriddenScaleWarnings(mesh),
  ...overwrittenLabelWarnings(mesh),
  ...unusedTrustRootWarnings(mesh),
  ...ownerlessGuestWarnings(mesh),
  ...retiredSettings(mesh.spec),
];

function unusedTrustRootWarnings({ spec }: MeshConfig): readonly Problem[] {
  const { trustRoot, identities } = spec?.modules?.signatures ?? {};
  if (trustRoot === undefined || identities !== undefined) return [];
  return [
    { reason: "no-effect", field: "spec.modules.signatures.trustRoot", message: "has no effect without identities" },
  ];
}

/**
 * The invalid entries of `modules.signatures`. Such an entry accepts no signature, so a module's signature must match
 * one of the other entries.
 */
const signerProblems = ({ spec }: MeshConfig): readonly Problem[] =>
  signaturePolicyProblems(spec?.modules?.signatures ?? {}).map(({ field, message }) => ({
    reason: MeshConfigReasonInvalid,
    field: `spec.modules.signatures.${field}`,
    message,
  }));

function overriddenScaleWarnings({ spec: { proxy = {} } = {} }: MeshConfig): readonly Problem[] {
  const beside = (other: string, ...fields: readonly (keyof typeof proxy)[]) =>
    fields
      .filter((field) => proxy[field] !== undefined)
      .map((field) => ({
        reason: "no-effect",
        field: `spec.proxy.${field}`,
        message: `has no effect together with ${other}`,
      }));
  if (proxy.kind === "DaemonSet") return beside("kind DaemonSet", "replicas", "autoscaling", "disruption");
  return proxy.autoscaling === undefined ? [] : beside("autoscaling", "replicas");
}

/**
 * What is wrong with the format of the access log. One bad format command would make Envoy reject every listener of the
 * class. So on a problem the listeners get a minimal format, and the rest of the MeshConfig still applies.
 */
export function accessLogProblem({ spec }: MeshConfig): Problem | undefined {
  const { format, json } = spec?.telemetry?.accessLog ?? {};
  const field = "spec.telemetry.accessLog";
  const invalid = (at: string, message: string) => ({ reason: MeshConfigReasonInvalid, field: at, message });
  if (format !== undefined && json !== undefined) return invalid(field, "at most one of format and json can be given");
  const texts: readonly (readonly [path: string, text: string])[] = [
    ...(format === undefined ? [] : [["format", format] as const]),
    ...Object.entries(json ?? {}).map(([name, text]) => [`json[${JSON.stringify(name)}]`, text] as const),
  ];
  for (const [path, text] of texts) {
    const problem = formatProblem(text, "log");
    if (problem !== undefined) return invalid(`${field}.${path}`, problem.message);
  }
  return undefined;
}

/**
 * Validates a MeshConfig by itself. Only what no operator could serve counts as a problem: another operator may have
 * its root namespace here, and a later release may know more filters.
 */
export function validateMeshConfig(
  mesh: MeshConfig,
  rootNamespace: string,
): { readonly problems: readonly Problem[]; readonly warnings: readonly Problem[] } {
  const misplaced = meshConfigProblem(mesh, rootNamespace);
  return {
    problems: [accessLogProblem(mesh) ?? [], invalidValueProblems(mesh)].flat(),
    warnings:
      misplaced === undefined ? [...unknownFilterProblems(mesh), ...overriddenFieldWarnings(mesh)] : [misplaced],
  };
}

/** The part of a MeshConfig that is in effect: if Envoy has rejected the access log's path, that path is left out. */
export function effectiveMeshConfig(mesh: MeshConfig, quarantine: Table<RejectedConfig>): MeshConfig {
  const { spec } = mesh;
  if (spec?.telemetry?.accessLog === undefined || objectRejectionOf(quarantine, "MeshConfig", mesh) === undefined)
    return mesh;
  const { path: _, ...accessLog } = spec.telemetry.accessLog;
  return { ...mesh, spec: { ...spec, telemetry: { ...spec.telemetry, accessLog } } };
}

export const ignoredSettingsProblem = (mesh: MeshConfig, quarantine: Table<RejectedConfig>): Problem | undefined =>
  joinProblems(
    [ignoredAccessLogProblem(mesh, quarantine) ?? [], unknownFilterProblems(mesh), invalidValueProblems(mesh)].flat(),
  );

/** The problems of the values that the CRD admits, but that no operator can use. */
const invalidValueProblems = (mesh: MeshConfig): readonly Problem[] => [
  ...signerProblems(mesh),
  ...hostOwnerProblems(mesh),
  ...budgetProblems(mesh.spec),
  ...filterSettingsIn(mesh.spec).problems.map(({ field, message }) => ({
    reason: MeshConfigReasonInvalid,
    field: `spec.${field}`,
    message,
  })),
  ...databaseProblems(mesh),
  ...proxyProblems(mesh),
];

function ignoredAccessLogProblem(mesh: MeshConfig, quarantine: Table<RejectedConfig>): Problem | undefined {
  const problem = accessLogProblem(mesh);
  if (problem !== undefined)
    return { ...problem, message: `${problem.message}; only time, status and route are logged` };
  const rejection = objectRejectionOf(quarantine, "MeshConfig", mesh);
  return rejection === undefined
    ? undefined
    : {
        reason: MeshConfigReasonInvalid,
        field: "spec.telemetry.accessLog.path",
        message: `${rejection}; requests are logged to the standard output`,
      };
}

/** Reports unknown names in the MeshConfig's lists of filters. Most such names are misspelled. */
function unknownFilterProblems({ spec }: MeshConfig): readonly Problem[] {
  const { allowed = [], alsoAllowed = [], order = [] } = spec?.extensionFilters ?? {};
  return Object.entries({ allowed, alsoAllowed, order }).flatMap(([list, names]) =>
    [...names.entries()]
      .filter(([, name]) => !extensionFilterNames.includes(name))
      .map(([index, name]) => ({
        reason: MeshConfigReasonInvalid,
        field: `spec.extensionFilters.${list}[${index}]`,
        message: `${JSON.stringify(name)} has no effect: HTTPFilters do not support it`,
      })),
  );
}
