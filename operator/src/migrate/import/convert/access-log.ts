// Converts the access log settings of ingress-nginx, such as `log-format-upstream`, to a MeshConfig's `accessLog`.
import type { AccessLog } from "@gatewright/crd-types/config/v1";
import { isFields, parseJson } from "../../../core/lib/index.ts";
import { stringMapOf } from "../input/objects.ts";
import { isConfigEnabled } from "../nginx/controller.ts";
import { expandVariables } from "../nginx/values.ts";
import { commandOperatorFor } from "./headers.ts";
import type { NginxConversion } from "./scope.ts";

const logCommandOperators: ReadonlyMap<string, string> = new Map(
  Object.entries({
    time_local: "%START_TIME(%d/%b/%Y:%H:%M:%S %z)%",
    time_iso8601: "%START_TIME%",
    request: "%REQ(:method)% %REQ(:path)% %PROTOCOL%",
    server_protocol: "%PROTOCOL%",
    status: "%RESPONSE_CODE%",
    upstream_status: "%RESPONSE_CODE%",
    bytes_sent: "%BYTES_SENT%",
    body_bytes_sent: "%BYTES_SENT%",
    request_length: "%BYTES_RECEIVED%",
    request_time: "%DURATION%",
    upstream_response_time: "%RESPONSE_DURATION%",
    upstream_addr: "%UPSTREAM_HOST%",
    proxy_upstream_name: "%UPSTREAM_CLUSTER%",
  }),
);

const maxExceptedRoutes = 64;

export function convertAccessLog(conversion: NginxConversion): AccessLog {
  const { controller, notes, unlogged } = conversion;
  if (isConfigEnabled(controller, "disable-access-log") || isConfigEnabled(controller, "disable-http-access-log"))
    return { enabled: false };
  if (unlogged.length > maxExceptedRoutes)
    notes.add(
      { topic: "enable-access-log" },
      "differs",
      `only ${maxExceptedRoutes} of ${unlogged.length} routes are left out of the log`,
    );
  return {
    ...convertLogFormat(conversion),
    ...(unlogged.length > 0 && { exceptRoutes: unlogged.slice(0, maxExceptedRoutes) }),
  };
}

function convertLogFormat({ controller, notes }: NginxConversion): AccessLog {
  const topic = "log-format-upstream";
  const format = controller.config.get(topic)?.trim();
  if (!format) return {};
  const missing = new Set<string>();
  const convert = (text: string) =>
    expandVariables(text.replaceAll("%", "%%"), (name) => {
      const command = logCommandOperators.get(name) ?? commandOperatorFor(name);
      if (command === undefined) missing.add(`$${name}`);
      return command ?? "-";
    });
  const fields = jsonFields(format);
  const log = fields
    ? { json: Object.fromEntries([...fields].map(([name, value]) => [name, convert(value)])) }
    : { format: convert(format) };
  notes.add(
    { source: controller.configMap, topic },
    "differs",
    `durations are in milliseconds${missing.size > 0 ? `, and Envoy logs - for ${[...missing].join(", ")}` : ""}`,
  );
  return log;
}

function jsonFields(format: string): ReadonlyMap<string, string> | undefined {
  const value = parseJson(format.replaceAll(/(":\s*)(\$\w+)/g, '$1"$2"'));
  return isFields(value) ? stringMapOf(value) : undefined;
}
