import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import type { Logger } from "../../core/lib/index.ts";

/** Makes Envoy log one line per message, in the format that `forwardLog` parses. */
export const logFormatFlags = ["--log-format", "[%l][%n] %v", "--log-format-escaped"] as const;

// Messages that appear at every start or stop and do not help, or that we log ourselves without the resource's text.
const ignorableMessages = [
  "There is no configured limit to the number of allowed active downstream connections",
  "caught ENVOY_SIGTERM",
  "gRPC config for type.googleapis.com/",
  "AggregatedResources gRPC config stream to",
  // Envoy always rejects this listener. Its only job is to make Envoy load code before that code serves.
  "gatewright-download-probe",
  // The probe for the CPU architecture makes an Envoy on x86-64 log this: serve/relay/architecture-probe.ts
  "dynamic module /lib/ld-linux-aarch64.so.1",
  // We report once that Envoy cannot load the module for split route tables, and Envoy does at each try.
  "gatewright-part-key",
  // Envoy warns that this field is unfinished. We use it anyway, because the alternative is deprecated.
  "udp_proxy.v3.UdpProxyConfig.matcher\\' is marked as work-in-progress",
  // Our docs for these filters already say that they are unfinished, and Envoy repeats it for each use, at each edit.
  "api_key_auth.proto\\' marked as work-in-progress",
  "maxmind.proto\\' marked as work-in-progress",
  // The same for the sampler of `untracedRoutes`.
  "CELSamplerConfig.expression\\' is marked as work-in-progress",
  "xds/type/v3/cel.proto\\' marked as work-in-progress",
  // The same for the ranges of addresses that a local rate limit exempts.
  "xds/core/v3/cidr.proto\\' marked as work-in-progress",
  // Our bootstrap uses this unfinished filter, so that parallel requests share one refresh of an OIDC token. Tests
  // cover what we need of it (xds/provider-calls.ts).
  "cache_v2/v3/cache.proto\\' marked as work-in-progress",
  // Any client can cause these with a large body, and gets 413.
  "content length exceeds maximum (",
  "request size exceeds maximum (",
  // Any client can cause this message, and it contains the request's query. The access log has the cause.
  "Responding with 401 Unauthorized. Cause: ",
];

const maxChars = 400;

/** How much of Envoy's log we keep to explain a crash: enough for a backtrace. */
const tailLength = 32_768;

/**
 * Forwards Envoy's log to ours: warnings and errors at their level, everything else at debug level. Returns a function
 * that gives the end of the log.
 *
 * Once Envoy has caught a fatal signal, only its backtrace passes. Envoy follows that with a dump of the request in
 * flight, which has the query, the cookies and the credentials. No option switches the dump off.
 */
export function forwardLog(stream: Readable, logger: Logger, keepsLongMessages = false): () => string {
  let tail = "";
  let hasCrashed = false;
  createInterface({ input: stream }).on("line", (line) => {
    const [, level = "", component = "", text = ""] = /^\[(\w+)\]\[([\w-]+)\] (.*)$/.exec(line) ?? [
      "",
      "error",
      "",
      line,
    ];
    if (hasCrashed && component !== "backtrace") return;
    hasCrashed ||= line.includes("[critical][backtrace] Caught ");
    tail = `${tail}${line}\n`.slice(-tailLength);
    // Envoy's errors may contain a whole resource.
    const message = text.length > maxChars && !keepsLongMessages ? `${text.slice(0, maxChars)}…` : text;
    if (message === "") return;
    const fields = component === "" ? {} : { component };
    const isExpected = ignorableMessages.some((phrase) => message.includes(phrase));
    if (isExpected || !/^(warning|warn|error|critical)$/.test(level)) logger.debug(fields, `envoy: ${message}`);
    else if (level.startsWith("warn")) logger.warn(fields, `envoy: ${message}`);
    else logger.error(fields, `envoy: ${message}`);
  });
  return () => tail;
}
