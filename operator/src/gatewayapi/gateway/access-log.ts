// Translates the access log settings of a MeshConfig.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { AccessLog } from "../../core/ir/index.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import type { TranslationSettings } from "../inputs.ts";
import { accessLogProblem } from "../mesh-config.ts";
import { routePrefixes } from "../route-prefixes.ts";

const defaultPath = "/dev/stdout";

/** Replaces an invalid format. It has no client details, since that format may have been meant to omit them. */
const minimalFormat = { format: '[%START_TIME%] %RESPONSE_CODE% %RESPONSE_FLAGS% "%ROUTE_NAME%"', json: undefined };

/** The access log, if any. The path in the settings overrides the class's MeshConfig, which also sets the format. */
export function accessLogOf(
  mesh: MeshConfig | undefined,
  { accessLogPath }: TranslationSettings,
): AccessLog | undefined {
  const declared = mesh?.spec?.telemetry?.accessLog;
  if (mesh === undefined || declared === undefined)
    return accessLogPath === undefined ? undefined : { path: accessLogPath };
  const { namespace = "", name = "" } = mesh.metadata;
  const path = accessLogPath ?? declared.path ?? defaultPath;
  const { format, json } = accessLogProblem(mesh) === undefined ? declared : minimalFormat;
  return {
    path: path === defaultPath ? "stdout" : path,
    ...(format !== undefined && { format: `${format}\n` }),
    ...(json !== undefined && { json }),
    ...loggedRequestsOf(mesh),
    ...(name !== "" && { origin: { kind: "MeshConfig", namespace, name } }),
  };
}

type LogSelection = Pick<AccessLog, "only" | "exceptRoutes" | "logsFailedHandshakes" | "logsEachAttempt">;

/**
 * What gets a line in the access log of a MeshConfig. An explicit `false` is kept, since it overrides the class's
 * `true`.
 */
export function loggedRequestsOf(mesh: MeshConfig): LogSelection {
  const { only, exceptRoutes, failedHandshakes, attempts } = mesh.spec?.telemetry?.accessLog ?? {};
  const { errors, slowerThan = "", routes, percent } = only ?? {};
  const slowerThanMs = parseDurationMs(slowerThan);
  const conditions = {
    ...(errors === true && { errors }),
    ...(slowerThanMs !== undefined && { slowerThanMs }),
    ...(routes && { routes: routePrefixes(mesh, routes) }),
    ...(percent !== undefined && { percent }),
  };
  return {
    ...(only && { only: conditions }),
    ...(exceptRoutes && { exceptRoutes: routePrefixes(mesh, exceptRoutes) }),
    ...(failedHandshakes !== undefined && { logsFailedHandshakes: failedHandshakes }),
    ...(attempts !== undefined && { logsEachAttempt: attempts }),
  };
}
