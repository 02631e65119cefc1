// Configures how Envoy finds a client's IP and scheme, and which `X-Forwarded-*` headers it trusts or removes.
import { HeaderValueOption_HeaderAppendAction as Append } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { HttpConnectionManagerSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/early_header_mutation/header_mutation/v3/header_mutation_pb";
import { XffConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/original_ip_detection/xff/v3/xff_pb";
import { type AddressRange, type ClientSettings, withMappedRanges } from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import {
  cidrOf,
  type Mutation,
  regexStringMatcher,
  removeHeaderVariants,
  removeHeaderVariantsExcept,
  removeOnMatch,
  writeHeader,
} from "../../filters/index.ts";
import { bareAddressMutation, copyAddressMutation } from "./client-address.ts";

type ManagerInit = Init<typeof HttpConnectionManagerSchema>;

/**
 * Removes a header by a matcher. Envoy's own `remove` first builds an index of all headers, which costs more
 * than one pass over them.
 */
const removeExactHeader = (value: string) => removeOnMatch({ matchPattern: { case: "exact", value } });

/**
 * Removes the headers that match a pattern. That runs for each header of each request, so the pattern must begin with
 * `^x`: RE2 then rejects most names by their first letter (docs/performance/envoy.md).
 */
const removeMatching = (regex: `^x${string}`) => removeOnMatch(regexStringMatcher(regex));

/**
 * Removes forwarding headers that are spelled with `_`, which many applications read as `-`. No proxy uses these
 * spellings, so a client has forged them, even if a trusted proxy passes them on.
 */
const removeUnderscored = removeMatching("^x(?:(?:-forwarded_|_forwarded[-_]).*|-real_ip|_real[-_]ip)");

/**
 * Removes the forwarding headers, in every spelling. Envoy then sets its own `x-forwarded-for` and `x-forwarded-proto`.
 */
const removeForwardingHeaders: readonly Mutation[] = [
  removeMatching("^x[-_](?:forwarded[-_].*|real[-_]ip)"),
  removeExactHeader("forwarded"),
];

/** Matches the first value of a list, as its only group. */
export const firstEntryPattern = String.raw`^[, \t]*([^, \t]+)`;

/**
 * Reduces the scheme and the host to their first values, which are the client's. Some proxies append to these headers,
 * but Envoy, filters and backends expect one value. An empty result leaves a header alone.
 */
const keepFirstValues = ["x-forwarded-proto", "x-forwarded-host"].map((key): Mutation => {
  const list = `request.headers["${key}"]`;
  const value = String.raw`%CEL("${key}" in request.headers && ${list}.contains(",") ? re.extract(${list}, r"${firstEntryPattern}", r"\1") : "")%`;
  return writeHeader(key, value, Append.OVERWRITE_IF_EXISTS);
});

const earlyMutationSettings = (mutations: readonly Mutation[]): ManagerInit => ({
  earlyHeaderMutationExtensions: [
    {
      name: "envoy.http.early_header_mutation.header_mutation",
      typedConfig: packAny(HeaderMutationSchema, { mutations: [...mutations] }),
    },
  ],
});

/** Envoy removes a client's `x-forwarded-client-cert` only in its usual spelling, so we remove this one. */
const removeForgedCertHeader = removeExactHeader("x-forwarded-client_cert");

/** Logs prefer these to the real path and host. Envoy removes a client's values itself only with `useRemoteAddress`. */
const removeOriginals = ["x-envoy-original-path", "x-envoy-original-host"].map((name) => removeExactHeader(name));

export const withoutForgedCertificates: ManagerInit = earlyMutationSettings([
  removeUnderscored,
  removeForgedCertHeader,
]);

/**
 * We set no `internal_address_config`, so that no address counts as internal. Even with an empty one, Envoy 1.40 would
 * obey the `x-envoy-…` headers of loopback clients.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_conn_man/headers#x-forwarded-for
 */
export function forwardingSettings(
  trusted: ClientSettings["trustedProxies"],
  isFromTrusted: boolean,
  forwardsCertificates = false,
): ManagerInit {
  const certMutations = forwardsCertificates ? [removeForgedCertHeader] : [];
  // In the mesh, forwarding headers are kept, but the client is always the calling pod. Trusting only 0.0.0.0, from
  // which no connection comes, has that effect.
  if (trusted?.kind === "pods") return trustedRangeSettings([{ address: "0.0.0.0", prefixLength: 32 }], []);
  if (trusted?.kind === "hops")
    return {
      useRemoteAddress: true,
      xffNumTrustedHops: trusted.count,
      ...earlyMutationSettings([
        removeUnderscored,
        ...certMutations,
        ...keepFirstValues,
        ...bareAddressMutations(trusted.count),
      ]),
    };
  const header = trusted?.header;
  if (trusted === undefined || !isFromTrusted)
    return {
      useRemoteAddress: true,
      ...earlyMutationSettings([...removeForwardingHeaders, ...(header ? [removeHeaderVariants(header.name)] : [])]),
    };
  const ranges = withMappedRanges(trusted.ranges);
  if (header === undefined)
    return trustedRangeSettings(ranges, [
      ...removeOriginals,
      ...certMutations,
      ...keepFirstValues,
      ...bareAddressMutations(maxCleanedAddresses),
    ]);
  const { name, isRequired } = header;
  const copyMutations = [
    ...removeHeaderVariantsExcept(name, [name]),
    removeExactHeader("x-forwarded-for"),
    copyAddressMutation(name, isRequired),
  ];
  return trustedRangeSettings(
    ranges,
    [...removeOriginals, ...certMutations, ...keepFirstValues, bareAddressMutation],
    copyMutations,
  );
}

/**
 * How many addresses with a port or brackets we clean up in `X-Forwarded-For`. Each one adds time to every request. A
 * request with more of them is refused.
 */
const maxCleanedAddresses = 4;

const bareAddressMutations = (count: number): readonly Mutation[] =>
  Array.from({ length: count }, () => bareAddressMutation);

/** Returns the settings that trust proxies in these ranges. `initialMutations` run before any header is removed. */
function trustedRangeSettings(
  ranges: readonly AddressRange[],
  mutations: readonly Mutation[],
  initialMutations: readonly Mutation[] = [],
): ManagerInit {
  return {
    originalIpDetectionExtensions: [
      {
        name: "envoy.http.original_ip_detection.xff",
        typedConfig: packAny(XffConfigSchema, {
          xffTrustedCidrs: { cidrs: ranges.map(cidrOf) },
          skipXffAppend: false,
        }),
      },
    ],
    // Envoy overwrites `x-envoy-external-address` only for untrusted peers, so here a client's value must be removed.
    ...earlyMutationSettings([
      ...initialMutations,
      removeUnderscored,
      removeExactHeader("x-envoy-external-address"),
      ...mutations,
    ]),
  };
}

/**
 * Some HTTP/2 servers, such as Kestrel, reject a `:scheme` that is not their connection's. `x-forwarded-proto` has the
 * client's.
 */
const upstreamScheme = { schemeHeaderTransformation: { matchUpstream: true } };

/** How Envoy finds the scheme that a client has used. `plainPort` is the listener's port, unless Envoy terminates TLS. */
export function schemeSettings(
  { httpsPorts, proxyProtocol }: ClientSettings,
  plainPort: number | undefined,
): Init<typeof HttpConnectionManagerSchema> {
  if (httpsPorts === undefined || plainPort === undefined) return upstreamScheme;
  if (proxyProtocol) return { ...upstreamScheme, forwardProtoConfig: { httpsDestinationPorts: [...httpsPorts] } };
  // This sets `x-forwarded-proto` too. Envoy cannot combine it with `matchUpstream`.
  return httpsPorts.includes(plainPort)
    ? { schemeHeaderTransformation: { transformation: { case: "schemeToOverwrite", value: "https" } } }
    : upstreamScheme;
}
