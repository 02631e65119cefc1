/** The parts of a URL as a client sends them. `URL` would normalize the path, which is Envoy's job. */
export type ParsedUrl = {
  readonly scheme: (typeof schemes)[number];
  /** In lower case, without brackets and port. */
  readonly host: string;
  readonly port: number;
  /** The value of the Host header. */
  readonly authority: string;
  /** The path and the query. */
  readonly path: string;
};

export type InvalidInput = { readonly kind: "invalid"; readonly message: string };

export const invalidInput = (message: string): InvalidInput => ({ kind: "invalid", message });

const schemes = ["http", "https", "tls", "tcp", "udp"] as const;
const defaultPorts: Partial<Record<ParsedUrl["scheme"], number>> = { http: 80, https: 443, tls: 443 };
const urlPattern = /^([a-z]+):(?:\/\/)?(\[[\da-f:.]+\]|[\w.-]*)(?::(\d+))?([/?][^#]*)?(?:#.*)?$/i;

/** Parses a URL, and percent-encodes non-ASCII text as browsers do. `isQueryRaw` spares the query, as curl does. */
export function parseRequestUrl(url: string, isQueryRaw = false): ParsedUrl | InvalidInput {
  if (/[\s\p{Cc}]/u.test(url))
    return invalidInput("the URL contains a space or control character; write a space as %20");
  const [, schemeText, host = "", portText, rest = ""] = urlPattern.exec(url) ?? [];
  if (schemeText === undefined || host === "")
    return invalidInput("the URL must have the form scheme://host[:port][/path]");
  const scheme = schemes.find((known) => known === schemeText.toLowerCase());
  if (scheme === undefined) return invalidInput(`the scheme must be one of ${schemes.join(", ")}, not ${schemeText}`);
  const port = portText === undefined ? defaultPorts[scheme] : Number(portText);
  if (port === undefined || port < 1 || port > 65_535) return invalidInput("the URL needs a port from 1 to 65535");
  const path = rest
    .toWellFormed()
    .replace(isQueryRaw ? /^[^?]*/ : /.*/, (part) => part.replaceAll(/\P{ASCII}+/gu, encodeURIComponent));
  return {
    scheme,
    host: host.replaceAll(/[[\]]/g, "").toLowerCase(),
    port,
    authority: port === defaultPorts[scheme] ? host : `${host}:${port}`,
    path: path.startsWith("/") ? path : `/${path}`,
  };
}

export const isHttpUrl = ({ scheme }: ParsedUrl): boolean => scheme === "http" || scheme === "https";
export const isTlsUrl = ({ scheme }: ParsedUrl): boolean => scheme === "https" || scheme === "tls";

/** Joins the segments of a path, and resolves `.` and `..` by RFC 3986, section 5.2.4. */
export function withoutDotSegments(parts: readonly string[]): string {
  const segments: string[] = [];
  for (const [index, part] of parts.entries()) {
    if (part === "..") segments.pop();
    if (part !== "." && part !== "..") segments.push(part);
    else if (index === parts.length - 1) segments.push("");
  }
  return `/${segments.join("/")}`;
}
