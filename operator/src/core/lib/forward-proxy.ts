// Chooses the forward proxy for an outgoing request from `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`.
import { BlockList, isIP } from "node:net";
import { isAddressOrCidr, parseCidr } from "./ip-range.ts";
import { unescape } from "node:querystring";
import { Sensitive } from "./sensitive.ts";

type Env = Readonly<Record<string, string | undefined>>;

export type ForwardProxy = {
  readonly kind: "proxy";
  readonly hostname: string;
  readonly port: number;
  /** Whether the connection to the proxy itself has TLS. */
  readonly isTls: boolean;
  /** The value of `Proxy-Authorization`. */
  readonly authorization?: Sensitive;
};

export type ProxyChoice =
  ForwardProxy | { readonly kind: "direct" } | { readonly kind: "invalid"; readonly message: string };

/** How to reach a server that an object names by its URL. No proxy can resolve the names of a cluster or short names. */
export function chooseProxy(server: URL, env: Env): ProxyChoice {
  const proxyUrl = proxyFor(server, env);
  const isInternal = /^[^.[]+$|\.(svc|localhost)\.?$|\.svc\.([^.]+\.)*(local|internal)\.?$/.test(server.hostname);
  if (proxyUrl === undefined || isInternal) return { kind: "direct" };
  const url = URL.parse(proxyUrl);
  // A password with `/`, `?` or `#` ends the host early. The message must not quote it.
  if (url === null || !/^https?:$/.test(url.protocol) || (url.pathname + url.search + url.hash).includes("@")) {
    const variable = server.protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY";
    const message = `${variable} must be an http or https URL, with a percent-encoded password if it has one`;
    return { kind: "invalid", message };
  }
  const credentials = Buffer.from(unescape(`${url.username}:${url.password}`)).toString("base64");
  return {
    kind: "proxy",
    ...hostAndPortOf(url),
    isTls: url.protocol === "https:",
    ...(url.username + url.password !== "" && { authorization: new Sensitive(`Basic ${credentials}`) }),
  };
}

/** The host of a URL without brackets, and its port. */
export const hostAndPortOf = ({ hostname, port, protocol }: URL) => ({
  hostname: hostname.replace(/^\[(.*)\]$/, "$1"),
  port: Number(port || (protocol === "https:" ? 443 : 80)),
});

/**
 * The proxy that the environment sets for a server, by the rules of kubectl and other Go clients: local addresses are
 * never proxied. https://pkg.go.dev/golang.org/x/net/http/httpproxy#Config
 */
export function proxyFor(server: URL, env: Env): string | undefined {
  const proxyUrl =
    server.protocol === "https:" ? readEnvInEitherCase(env, "https_proxy") : readEnvInEitherCase(env, "http_proxy");
  if (proxyUrl === undefined) return undefined;
  const host = hostAndPortOf(server).hostname;
  if (host === "localhost" || isInCidr(host, "127.0.0.0/8") || isInCidr(host, "::1")) return undefined;
  if (matchesNoProxyList((readEnvInEitherCase(env, "no_proxy") ?? "").split(","), server)) return undefined;
  return proxyUrl.includes("://") ? proxyUrl : `http://${proxyUrl}`;
}

/** Whether a list in the form of `NO_PROXY` has the URL's server. */
export function matchesNoProxyList(entries: readonly string[], server: URL): boolean {
  const { hostname, port } = hostAndPortOf(server);
  return entries.some((entry) => noProxyEntryMatches(entry.trim().toLowerCase(), hostname, String(port)));
}

const readEnvInEitherCase = (env: Env, name: string): string | undefined =>
  env[name] || env[name.toUpperCase()] || undefined;

/**
 * Whether an entry of `NO_PROXY` covers a host. An entry is `*`, an address, a range, or a domain with its subdomains;
 * addresses and domains may have a port.
 */
function noProxyEntryMatches(entry: string, host: string, port: string): boolean {
  if (entry === "*") return true;
  if (entry.includes("/")) return isInCidr(host, entry);
  const at = isIP(entry) === 0 ? entry.lastIndexOf(":") : -1;
  const name = (at === -1 ? entry : entry.slice(0, at)).replace(/^\[(.*)\]$/, "$1").replace(/^\*\./, ".");
  if (name === "" || (at !== -1 && entry.slice(at + 1) !== port)) return false;
  if (isIP(name) !== 0) return isInCidr(host, name);
  return isIP(host) === 0 && (host === name || host.endsWith(name.startsWith(".") ? name : `.${name}`));
}

function isInCidr(address: string, cidr: string): boolean {
  const { address: network, prefixLength } = parseCidr(cidr);
  const family = isIP(network);
  if (!isAddressOrCidr(cidr) || isIP(address) !== family) return false;
  const list = new BlockList();
  const type = family === 4 ? "ipv4" : "ipv6";
  list.addSubnet(network, prefixLength, type);
  return list.check(address, type);
}
