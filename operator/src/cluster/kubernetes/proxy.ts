import { BlockList, isIP } from "node:net";

type Env = Readonly<Record<string, string | undefined>>;

/**
 * The proxy that the environment sets for a server, by the rules of kubectl and other Go clients: local addresses are
 * never proxied. https://pkg.go.dev/golang.org/x/net/http/httpproxy#Config
 */
export function proxyFor(server: URL, env: Env): string | undefined {
  const named = server.protocol === "https:" ? either(env, "https_proxy") : either(env, "http_proxy");
  if (named === undefined) return undefined;
  const host = server.hostname.replace(/^\[(.*)\]$/, "$1");
  const port = server.port || (server.protocol === "https:" ? "443" : "80");
  if (host === "localhost" || isWithin(host, "127.0.0.0", 8) || isWithin(host, "::1", 128)) return undefined;
  const exempt = (either(env, "no_proxy") ?? "").split(",").map((entry) => entry.trim().toLowerCase());
  if (exempt.some((entry) => covers(entry, host, port))) return undefined;
  return named.includes("://") ? named : `http://${named}`;
}

const either = (env: Env, name: string): string | undefined => env[name] || env[name.toUpperCase()] || undefined;

/**
 * Whether an entry of `NO_PROXY` covers a host. An entry is `*`, an address, a range, or a domain with its subdomains;
 * addresses and domains may have a port.
 */
function covers(entry: string, host: string, port: string): boolean {
  if (entry === "*") return true;
  const [network = "", bits] = entry.split("/");
  if (bits !== undefined) return isWithin(host, network, Number(bits));
  const at = isIP(entry) === 0 ? entry.lastIndexOf(":") : -1;
  const name = (at === -1 ? entry : entry.slice(0, at)).replace(/^\[(.*)\]$/, "$1").replace(/^\*\./, ".");
  if (name === "" || (at !== -1 && entry.slice(at + 1) !== port)) return false;
  if (isIP(name) !== 0) return isWithin(host, name, isIP(name) === 4 ? 32 : 128);
  return isIP(host) === 0 && (host === name || host.endsWith(name.startsWith(".") ? name : `.${name}`));
}

function isWithin(address: string, network: string, bits: number): boolean {
  const family = isIP(network);
  if (family === 0 || isIP(address) !== family || !(bits >= 0 && bits <= (family === 4 ? 32 : 128))) return false;
  const list = new BlockList();
  const type = family === 4 ? "ipv4" : "ipv6";
  list.addSubnet(network, bits, type);
  return list.check(address, type);
}
