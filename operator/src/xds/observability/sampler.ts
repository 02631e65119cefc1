// Builds the OpenTelemetry sampler, which decides which requests get a span.
//
// The decision is random, so that a client cannot affect the rate by choosing IDs. Envoy's parent-based sampler follows
// only the flag in `traceparent`, so an early header mutation sets that flag from a random UUID. Without a parent,
// Envoy has generated the trace ID itself. Two Gateways therefore decide independently, unless the second has
// `parentBasedSampling`.
//
// A CEL sampler on the request ID would drop `tracestate`, and IDs that begin with a timestamp would be sampled either
// always or never. `random_sampling` cannot overrule a parent, and ignores IDs that are not UUIDs. Envoy cannot fill in
// `http.route`, so each route carries it, and switching tracing on or off sends all routes again.
//
// A route's own sampling rates have no effect beside a sampler. So routes are excepted by a CEL sampler, which gets
// only the requests without a parent: those have no `tracestate` to lose.
import { fromJson, type JsonObject } from "@bufbuild/protobuf";
import { HeaderValueOption_HeaderAppendAction as Append } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/early_header_mutation/header_mutation/v3/header_mutation_pb";
import type { Tracing } from "../../core/ir/index.ts";
import { packAny, protoRegistry } from "../../core/proto/index.ts";
import { removeHeader, writeHeader } from "../../filters/index.ts";
import { celAttribute, celCall, celExpression, celHas, celMethod, celOr, celString } from "../cel-tree.ts";

/**
 * Builds Envoy's sampler. A request with a parent span follows the parent's flag, which `buildTraceparentMutation` has
 * set. Any other request is sampled by its trace ID, which Envoy has drawn at random.
 */
export function buildSampler({ rate, exceptRoutes }: Tracing) {
  const numerator = rate > 0 ? Math.max(Math.round(Math.min(rate, 1) * 1_000_000), 1) : 0;
  const wrappedSampler = exceptRoutes
    ? samplerExceptRoutes(exceptRoutes)
    : samplerConfig("trace_id_ratio_based", "TraceIdRatioBased", {
        samplingPercentage: { numerator, denominator: "MILLION" },
      });
  return fromJson(TypedExtensionConfigSchema, samplerConfig("parent_based", "ParentBased", { wrappedSampler }), {
    registry: protoRegistry(),
  });
}

const samplerConfig = (name: string, type: string, config: JsonObject): JsonObject => ({
  name: `envoy.tracers.opentelemetry.samplers.${name}`,
  typedConfig: {
    "@type": `type.googleapis.com/envoy.extensions.tracers.opentelemetry.samplers.v3.${type}SamplerConfig`,
    ...config,
  },
});

/**
 * CEL can neither draw a random number nor read the trace ID. So `buildTraceparentMutation` puts its decision for a
 * request without a parent into `tracestate`, which the tracer ignores for such a request, and replaces for the
 * backend.
 */
const tracestateDecision = { yes: "gatewright=1", no: "gatewright=0" };

function samplerExceptRoutes(prefixes: readonly string[]): JsonObject {
  const isDrawn = celCall(
    "_==_",
    celCall("_[_]", celAttribute("request", "headers"), celString("tracestate")),
    celString(tracestateDecision.yes),
  );
  const isListed = celOr(
    prefixes.map((prefix) => celMethod(celAttribute("xds", "route_name"), "startsWith", celString(prefix))),
  );
  const isExcepted = celCall("_&&_", celHas("xds", "route_name"), isListed);
  return samplerConfig("cel", "CEL", {
    expression: celExpression(celCall("_&&_", isDrawn, celCall("!_", isExcepted))),
  });
}

/** The name of the early header mutation. */
export const traceparentMutationName = "gatewright.traceparent";

/** A temporary header that holds a random UUID. */
const randomUuidHeader = "x-gatewright-chance";

/**
 * A temporary header that exists only if `traceparent` is valid. It first holds the new flags, and then the new
 * `traceparent`.
 */
const scratchHeader = "x-gatewright-trace";

const traceparentCel = 'request.headers["traceparent"]';

const notZero = "0*[1-9a-f][0-9a-f]*";
const traceparentFields = `-${notZero}-${notZero}-[0-9a-f]{2}`;
const laterVersion = "(?:0[1-9a-f]|[1-9a-e][0-9a-f]|f[0-9a-e])";

/**
 * A CEL expression for whether `traceparent` is valid. Later versions of the header may have more fields. One pattern
 * for both digits and lengths would be cheaper, but would exceed Envoy's limit of size.
 * https://www.w3.org/TR/trace-context/#versioning-of-traceparent
 */
const isValidTraceparentCel = [
  '"traceparent" in request.headers',
  `${traceparentCel}.matches("^(?:00${traceparentFields}|${laterVersion}${traceparentFields}(?:-[^,]*)?)$")`,
  `${traceparentCel}.matches("^[0-f]{2}-[0-f]{32}-[0-f]{16}-")`,
].join(" && ");

const isParentSampledCel = String.raw`${traceparentCel}.matches(r"^\C{54}[13579bdf]")`;

/** A CEL expression that is true with the probability `rate`: it compares a random UUID with a bound. */
function probabilityCel(rate: number): string {
  if (rate <= 0 || rate >= 1) return String(rate >= 1);
  const bound = Math.floor(rate * 16 ** 8).toString(16);
  return `request.headers["${randomUuidHeader}"] < "${bound.padStart(8, "0")}"`;
}

/** Sets a header, unless the value turns out empty. */
const setHeader = (key: string, value: string) => writeHeader(key, value, Append.OVERWRITE_IF_EXISTS_OR_ADD);

/**
 * Builds the header mutation that samples requests with a parent, before the tracer runs. It writes the decision into a
 * valid `traceparent`. It removes an invalid one, for which Envoy would start no trace.
 */
export function buildTraceparentMutation({ rate, parentRate, exceptRoutes }: Tracing) {
  const effectiveRate = parentRate ?? rate;
  const isTraced =
    parentRate === undefined
      ? probabilityCel(effectiveRate)
      : `${isParentSampledCel} && ${probabilityCel(effectiveRate)}`;
  const needsChance = [effectiveRate, ...(exceptRoutes ? [rate] : [])].some((each) => each > 0 && each < 1);
  const forNewTrace = `"traceparent" in request.headers ? "" : (${probabilityCel(rate)} ? "${tracestateDecision.yes}" : "${tracestateDecision.no}")`;
  // Even the shortest CEL expression adds 4 % to the cost of a request, so these mutations use only one, unless routes are excepted.
  const mutations = [
    ...(needsChance ? [setHeader(randomUuidHeader, "%UNIQUE_ID%")] : []),
    removeHeader(scratchHeader),
    setHeader(scratchHeader, `%CEL(${isValidTraceparentCel} ? (${isTraced} ? "01" : "00") : "")%`),
    writeHeader(scratchHeader, `%REQ(traceparent):53%%REQ(${scratchHeader})%`, Append.OVERWRITE_IF_EXISTS),
    removeHeader("traceparent"),
    setHeader("traceparent", `%REQ(${scratchHeader})%`),
    removeHeader(scratchHeader),
    ...(exceptRoutes ? [setHeader("tracestate", `%CEL(${forNewTrace})%`)] : []),
    ...(needsChance ? [removeHeader(randomUuidHeader)] : []),
  ];
  return { name: traceparentMutationName, typedConfig: packAny(HeaderMutationSchema, { mutations }) };
}
