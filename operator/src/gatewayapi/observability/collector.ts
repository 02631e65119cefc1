// Resolves the backendRef and headers of an OpenTelemetry collector, to which Envoy sends spans or access logs.
import type { TracingProvider } from "@gatewright/crd-types/gateway-x/v1alpha1";
import type { Collector } from "../../core/ir/index.ts";
import { tokenClusterOf } from "../../filters/index.ts";
import type { ResolveBackend } from "../backends/index.ts";
import { serverAt } from "../filters/index.ts";
import type { Problem } from "../problem.ts";

export type ResolvedCollector = { readonly collector?: Collector; readonly problem?: Problem };

export function resolveCollector(
  { backendRef, headers = [] }: TracingProvider,
  field: string,
  resolve: ResolveBackend,
): ResolvedCollector {
  const bad = headers.findIndex(({ name, value }) => !isMetadata(name, value));
  if (bad >= 0) {
    const message =
      "a gRPC header needs a name that gRPC does not reserve and that has only letters, digits, _, . and -, and a printable value without %";
    return { problem: { reason: "Invalid", field: `${field}.headers[${bad}]`, message } };
  }
  const resolved = resolve(backendRef, "collector", "grpc");
  if (resolved.kind === "unresolved") {
    const { kind: _, ...problem } = resolved;
    return { problem: { ...problem, field: `${field}.backendRef` } };
  }
  const lowerCase = headers.map(({ name, value }) => ({ name: name.toLowerCase(), value }));
  const { credentials } = resolved.cluster;
  if (credentials?.some((each) => tokenClusterOf(each) !== undefined)) {
    const message = "a collector's backendCredential must be a header, not oauth2";
    return { problem: { reason: "Invalid", field: `${field}.backendRef`, message } };
  }
  return { collector: { ...serverAt(resolved.cluster), headers: lowerCase, ...(credentials && { credentials }) } };
}

/**
 * Whether a header can be sent as gRPC metadata:
 * https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md#requests. `%` is ruled out, because Envoy validates a
 * value as a format string, but sends it unchanged.
 */
const isMetadata = (name: string, value: string): boolean =>
  /^(?!grpc-|host$|te$|content-type$)[\w.-]+$/i.test(name) && /^[ -$&-~]*$/.test(value);
