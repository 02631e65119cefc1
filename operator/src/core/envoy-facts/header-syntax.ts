// The syntax of HTTP headers, and headers that users must not change. We check these ourselves, because no API server
// has checked manifests in files.

/** Whether a text is a token of HTTP, as a header's name must be: https://www.rfc-editor.org/rfc/rfc9110#name-tokens */
export const isToken = (text: string): boolean => /^[A-Za-z0-9!#$%&'*+\-.^_`|~]{1,256}$/.test(text);

/** Whether Envoy accepts a header's value. It may have tabs, but no other control characters. */
export const isHeaderValue = (text: string): boolean =>
  // oxlint-disable-next-line no-control-regex -- control characters are the point
  Buffer.byteLength(text) <= 16_384 && !/[\x00-\x08\x0a-\x1f\x7f]/.test(text);

/** The headers for which `isFramingHeader` is true, in lower case. */
export const framingHeaders: readonly string[] = [
  "connection",
  "content-length",
  "keep-alive",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
];

const framing: ReadonlySet<string> = new Set(framingHeaders);

/**
 * Whether Envoy manages this header for each connection. Changing such a header allows request smuggling: a backend
 * with a wrong content length takes the next request on the connection for the rest of the body.
 */
export const isFramingHeader = (headerName: string): boolean => framing.has(headerName.toLowerCase());

/**
 * Returns the warning for a change of a header that Envoy manages itself, such as `Connection: keep-alive`, which
 * recipes for other proxies often set. Such a change is ignored. Returns undefined for other headers, and for changes
 * on which the author may rely: any change of `Content-Length`, and the removal of a request's `Upgrade`.
 */
export function ignoredHeaderWarning(
  name: string,
  list: "set" | "add" | "remove",
  of: "request" | "response",
): string | undefined {
  const lower = name.toLowerCase();
  const isReliedOn = lower === "content-length" || (lower === "upgrade" && list === "remove" && of === "request");
  if (!framing.has(lower) || isReliedOn) return undefined;
  return `${name} is left out, because Envoy manages this header for each connection; delete the entry`;
}

/** A group of a regex, as nginx's users write it. Prices and hashes of passwords, such as `$1.50` and `$2y$`, differ. */
const groupPattern = /\$(?:[1-9](?![\w$]|[.,]\d)|\{[1-9]\})/;

/** Returns the warning for a header's value with a group such as `$1`, which Envoy does not replace. */
export function literalGroupWarning(value: string): string | undefined {
  const [group] = groupPattern.exec(value) ?? [];
  return group && `${group} is sent as literal text; to send a part of the path, capture it with header_to_metadata`;
}

/** The headers that an authorization server must not set, in lower case: https://gateway-api.sigs.k8s.io/geps/gep-1494/ */
export const controlHeaders: readonly string[] = [
  ...framingHeaders,
  ":authority",
  "authority",
  "expect",
  "host",
  "http2-settings",
  "proxy-authenticate",
  "proxy-authorization",
];

// The characters allowed in hosts and paths. We check them ourselves, because no API server has checked manifests in
// files.

/** A precise hostname, as Gateway API spells it. */
export const isPreciseHostname = (text: string): boolean =>
  text.length <= 253 && /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/.test(text);

/** A target path: absolute, without query, fragment, spaces or control characters. */
// oxlint-disable-next-line no-control-regex -- control characters are the point
export const isAbsolutePath = (text: string): boolean => /^\/[^\x00-\x20\x7f?#]*$/.test(text) && text.length <= 1024;
