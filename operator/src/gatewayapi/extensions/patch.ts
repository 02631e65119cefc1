// Parses and matches the one supported kind of EnvoyFilter patch: a MERGE of a dynamic module's per-route config.
import type { ConfigPatch, PatchMatch } from "@gatewright/crd-types/networking/v1alpha3";
import {
  canonicalConfigJson,
  configSizeProblem,
  type ModuleOverride,
  parseExtensionName,
  type Route,
} from "../../core/ir/index.ts";
import { isFields } from "../../core/lib/index.ts";
import type { Problem } from "../problem.ts";

/** One entry of `typed_per_filter_config`. Fields of problems are relative to the patch. */
export type PatchEntry = Pick<ModuleOverride, "extension" | "config" | "filterName"> & { readonly problem?: Problem };

const perRouteType = "type.googleapis.com/envoy.extensions.filters.http.dynamic_modules.v3.DynamicModuleFilterPerRoute";
export const perFilterConfigField = "patch.value.typed_per_filter_config";

const unsupported = (field: string, message: string): Problem => ({ reason: "UnsupportedValue", field, message });

/** The fields of a protobuf message in JSON, with names in snake_case. Protobuf's JSON also allows camelCase. */
const messageFields = (value: unknown): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(isFields(value) ? value : {}).map(([name, field]) => [
      name.replaceAll(/[A-Z]/g, "_$&").toLowerCase(),
      field,
    ]),
  );

/** The overrides in a patch of an EnvoyFilter, or why it is outside of the supported subset. */
export function parsePatch({ applyTo, match = {}, patch = {} }: ConfigPatch): readonly PatchEntry[] | Problem {
  if (applyTo !== "HTTP_ROUTE") return unsupported("applyTo", "only HTTP_ROUTE is supported");
  if (patch.operation !== "MERGE") return unsupported("patch.operation", "only MERGE is supported");
  const value = messageFields(patch.value);
  const { routeConfiguration: table = {} } = match;
  const [other] = [
    ...unknownFieldProblems("match", match, ["context", "routeConfiguration"]),
    ...unknownFieldProblems("match.routeConfiguration", table, ["portNumber", "vhost"]),
    ...unknownFieldProblems("match.routeConfiguration.vhost", table.vhost, ["name", "domainName", "route"]),
    ...unknownFieldProblems("match.routeConfiguration.vhost.route", table.vhost?.route, ["name"]),
    ...unknownFieldProblems("patch.value", value, ["typed_per_filter_config"]),
  ];
  if (other !== undefined) return other;
  const configs = value["typed_per_filter_config"];
  if (!isFields(configs) || Object.keys(configs).some((name) => parseExtensionName(name) === undefined))
    return unsupported(perFilterConfigField, "its keys must be extensions.istio.io/trafficextension/NAMESPACE.NAME");
  return Object.entries(configs).map(([extension, config]) => parseEntry(extension, messageFields(config)));
}

const unknownFieldProblems = (path: string, value: object | undefined, known: readonly string[]): readonly Problem[] =>
  Object.keys(value ?? {})
    .filter((name) => !known.includes(name))
    .map((name) => unsupported(`${path}.${name}`, `is not supported; use ${known.join(", ")}`));

function parseEntry(extension: string, fields: Readonly<Record<string, unknown>>): PatchEntry {
  const field = `${perFilterConfigField}[${JSON.stringify(extension)}]`;
  const failed = (problem: Problem) => ({ extension, config: "", problem });
  const { "@type": type, filter_name: filterName, filter_config: any } = fields;
  if (type !== perRouteType) return failed(unsupported(field, `@type must be ${perRouteType}`));
  if (filterName !== undefined && typeof filterName !== "string")
    return failed(unsupported(field, "filter_name must be a string"));
  const config = any === undefined ? "" : configTextOfAny(messageFields(any));
  if (config === undefined)
    return failed(unsupported(field, "filter_config must be a google.protobuf.Struct or StringValue with a value"));
  const problem =
    unknownFieldProblems(field, fields, ["@type", "filter_name", "filter_config"])[0] ??
    configSizeProblem(config, field);
  return problem ? failed(problem) : { extension, config, ...(filterName !== undefined && { filterName }) };
}

function configTextOfAny({ "@type": type, value }: Readonly<Record<string, unknown>>): string | undefined {
  if (type === "type.googleapis.com/google.protobuf.Struct" && isFields(value)) return canonicalConfigJson(value);
  return type === "type.googleapis.com/google.protobuf.StringValue" && typeof value === "string" ? value : undefined;
}

export const matchesContext = ({ context = "ANY" }: PatchMatch, kind: "Gateway" | "Service"): boolean =>
  context === "ANY" || (context === "GATEWAY") === (kind === "Gateway");

export function matchesHost(
  { routeConfiguration: { portNumber, vhost = {} } = {} }: PatchMatch,
  host: string,
  port: number,
): boolean {
  return (
    (portNumber || port) === port &&
    [vhost.name, vhost.domainName].every((name) => !name || name === host || name === `${host}:${port}`)
  );
}

export function matchesRoute({ context, routeConfiguration }: PatchMatch, route: Route): boolean {
  const { name = "" } = routeConfiguration?.vhost?.route ?? {};
  // Istio calls the route of all inbound requests "default".
  if (name === "" || (name === "default" && context === "SIDECAR_INBOUND")) return true;
  return name.includes("/") ? `${route.name}/`.startsWith(`${name}/`) : route.name.split("/")[2] === name;
}
