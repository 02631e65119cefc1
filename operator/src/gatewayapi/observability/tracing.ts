import type { Attribute, TracingConfig } from "@gatewright/crd-types/gateway-x/v1alpha1";
import type { Fraction } from "@gatewright/crd-types/gateway/v1";
import type { Tracing } from "../../core/ir/index.ts";
import type { ResolveBackend } from "../backends/index.ts";
import type { Problem } from "../problem.ts";
import {
  type AttributeValue,
  attributeValueOf,
  defaultSpanAttributes,
  knownAttributes,
  originFormat,
} from "./attributes.ts";
import { resolveCollector } from "./collector.ts";

/** The result of translating the settings for tracing. If it has a `problem`, there is no tracing. */
export type TranslatedTracing = {
  readonly tracing?: Tracing;
  readonly problem?: Problem;
  readonly warnings?: readonly Problem[];
};

const defaultRate = 0.01;

const rateOf = (fraction: Fraction | undefined, otherwise: number): number =>
  fraction === undefined ? otherwise : fraction.numerator / (fraction.denominator ?? 100);

/** Translates the settings for tracing. `gateway` is undefined for the mesh. */
export function translateTracing(
  config: TracingConfig,
  field: string,
  gateway: string | undefined,
  resolve: ResolveBackend,
): TranslatedTracing {
  const { mode, provider, attributes = [], parentBasedSampling } = config;
  if (mode !== "Enabled" || provider === undefined) return {};
  const warnings = attributes.flatMap((attribute, index) =>
    attributeValueOf(attribute) ? [] : [unknownAttribute(`${field}.attributes[${index}]`)],
  );
  const { collector, problem } = resolveCollector(provider, `${field}.provider`, resolve);
  if (collector === undefined) return { ...(problem && { problem }) };
  // If we follow the sampling decision in a request's trace header, clients can force spans. So by default only the
  // mesh does, whose clients are pods; a Gateway's clients may be anybody.
  const { mode: parents = "ImplementationDefault", samplingRate } = parentBasedSampling ?? {};
  const followsParents = parents === "ImplementationDefault" ? gateway === undefined : parents === "Enabled";
  return {
    warnings,
    tracing: {
      collector,
      serviceName: config.serviceName ?? gateway ?? "mesh",
      spanName: config.spanName ?? "%REQ(:METHOD)% %ROUTE_NAME%",
      ...attributesOf(attributes, gateway),
      rate: rateOf(config.samplingRate, defaultRate),
      ...(followsParents && { parentRate: rateOf(samplingRate, 1) }),
    },
  };
}

function attributesOf(
  declared: readonly Attribute[],
  gateway: string | undefined,
): Pick<Tracing, "attributes" | "integers" | "routeAttributes"> {
  const builtInAttributes = {
    // This replaces Envoy's own attribute, which would include the query.
    "http.url": `${originFormat}%PATH(NQ:ORIG_OR_PATH):256%`,
    "gatewright.route": "%ROUTE_NAME%",
    ...(gateway !== undefined && { "gatewright.gateway": gateway }),
  };
  const values = new Map<string, AttributeValue>(defaultSpanAttributes);
  for (const [name, format] of Object.entries(builtInAttributes)) values.set(name, { kind: "text", format });
  for (const attribute of declared) {
    const value = attributeValueOf(attribute);
    if (value !== undefined) values.set(attribute.name, value);
  }
  const namesOf = (kind: AttributeValue["kind"]) =>
    [...values].flatMap(([name, value]) => (value.kind === kind ? name : []));
  return {
    attributes: Object.fromEntries(
      [...values].flatMap(([name, value]) => (value.kind !== "route" && value.format ? [[name, value.format]] : [])),
    ),
    integers: namesOf("integer"),
    routeAttributes: namesOf("route"),
  };
}

const unknownAttribute = (field: string): Problem => ({
  reason: "NoEffect",
  field,
  isWarning: true,
  message: `is ignored: the value must be a literal, a header with a name of letters, digits, _, . and -, or one of ${[...knownAttributes.keys()].join(", ")}`,
});
