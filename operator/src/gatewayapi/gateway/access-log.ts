import type { LoggedRoute, MeshConfig } from "@gatewright/crd-types/config/v1";
import type { AccessLog } from "../../core/ir/index.ts";
import { parseDurationMs } from "../../core/lib/index.ts";
import type { Settings } from "../inputs.ts";
import { accessLogProblem } from "../mesh-config.ts";

const defaultPath = "/dev/stdout";

/**
 * The log format that replaces an invalid one. It has no client details, since the invalid format may have been meant
 * to omit them.
 */
const fallback = { format: '[%START_TIME%] %RESPONSE_CODE% %RESPONSE_FLAGS% "%ROUTE_NAME%"', json: undefined };

/** The access log, if any. The path in the settings overrides the class's MeshConfig, which also sets the format. */
export function accessLogOf(mesh: MeshConfig | undefined, { accessLogPath }: Settings): AccessLog | undefined {
  const stated = mesh?.spec?.telemetry?.accessLog;
  if (mesh === undefined || stated === undefined)
    return accessLogPath === undefined ? undefined : { path: accessLogPath };
  const { namespace = "", name = "" } = mesh.metadata;
  const path = accessLogPath ?? stated.path ?? defaultPath;
  const { format, json } = accessLogProblem(mesh) === undefined ? stated : fallback;
  return {
    path: path === defaultPath ? "stdout" : path,
    ...(format !== undefined && { format: `${format}\n` }),
    ...(json !== undefined && { json }),
    ...loggedRequestsOf(mesh),
    ...(name !== "" && { origin: { kind: "MeshConfig", namespace, name } }),
  };
}

/** Which requests the access log of a MeshConfig selects. */
export function loggedRequestsOf({ metadata, spec }: MeshConfig): Pick<AccessLog, "only" | "exceptRoutes"> {
  const { only, exceptRoutes } = spec?.telemetry?.accessLog ?? {};
  const { errors, slowerThan = "", routes, percent } = only ?? {};
  const slowerThanMs = parseDurationMs(slowerThan);
  const prefixOf = ({ namespace = metadata.namespace, name, sectionName }: LoggedRoute) =>
    `${[namespace, name, sectionName ?? []].flat().join("/")}/`;
  const conditions = {
    ...(errors === true && { errors }),
    ...(slowerThanMs !== undefined && { slowerThanMs }),
    ...(routes && { routes: routes.map(prefixOf) }),
    ...(percent !== undefined && { percent }),
  };
  return { ...(only && { only: conditions }), ...(exceptRoutes && { exceptRoutes: exceptRoutes.map(prefixOf) }) };
}
