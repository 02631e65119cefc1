// Prevents SSRF: resolves the host of a user's URL, checks its addresses, and chooses the forward proxy, if any. A
// forward proxy resolves names itself, and often nothing else can. But we cannot check the address that it finds. So
// the proxy gets a name only where that address cannot matter, or if the administrator lists the name. Otherwise it
// gets the address that we have checked. If the administrator has set no address ranges, TLS is protection enough: a
// metadata service has no certificate for a name that an author controls.
import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { setTimeout } from "node:timers/promises";
import {
  type AddressRules,
  chooseProxy,
  createAddressGuard,
  type ForwardProxy,
  hostAndPortOf,
  isListedHost,
  loopbackDomains,
  matchesNoProxyList,
  messageOf,
  metadataServers,
} from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";

export type DestinationRules = {
  /** What the client fetches, for messages. Default: "modules". */
  readonly content?: string;
  readonly addresses?: AddressRules;
  /** Hosts (`host` or `host:port`) that may use any certificate or plain HTTP. `*` matches all. */
  readonly insecureHosts?: readonly string[];
  /** Names that a forward proxy may resolve, in the form of `NO_PROXY`. */
  readonly proxiedHosts?: readonly string[];
  /** Has `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. Default: the environment of this process. */
  readonly env?: NodeJS.ProcessEnv;
  readonly resolve?: (host: string) => Promise<readonly string[]>;
};

export type ResolvedDestination = {
  /** The host's checked addresses. The connection uses only these. Empty if the proxy gets the host of the URL. */
  readonly addresses: readonly string[];
  readonly proxy?: ForwardProxy;
};

/** How long to wait for DNS if the proxy needs no address. Some networks drop queries for outside names. */
const lookupMs = 1_000;

const resolveHost = async (host: string): Promise<readonly string[]> =>
  (await lookup(host, { all: true })).map(({ address }) => address);

/** Returns a function that says where a URL's connection goes, or throws a `ModuleFault` if it is forbidden. */
export function createDestinationResolver(rules: DestinationRules): (url: URL) => Promise<ResolvedDestination> {
  const {
    content = "modules",
    insecureHosts = [],
    proxiedHosts = [],
    env = process.env,
    resolve = resolveHost,
  } = rules;
  const { refused = [], allowsLoopback = false } = rules.addresses ?? {};
  const guard = createAddressGuard(rules.addresses);
  const namedInsecure = insecureHosts.filter((host) => host !== "*");
  const forbidden = ({ host }: URL, what: string) =>
    new ModuleFault("Forbidden", `${host} is ${what}: ${content} may not come from there`);

  function check(url: URL, addresses: readonly string[]): readonly string[] {
    for (const address of addresses) {
      const what = guard(address);
      if (what !== undefined) throw forbidden(url, `${what} (${address})`);
    }
    return addresses;
  }

  async function addressesOf(url: URL, advice = ""): Promise<readonly string[]> {
    const { hostname } = hostAndPortOf(url);
    try {
      return isIP(hostname) === 0 ? await resolve(hostname) : [hostname];
    } catch (error) {
      const message = `${url.host} could not be resolved: ${messageOf(error)}${advice}`;
      throw new ModuleFault("FetchFailed", message, { isPassing: true });
    }
  }

  function mayProxyResolve(url: URL): boolean {
    if (matchesNoProxyList(proxiedHosts, url)) return true;
    const isVerified = url.protocol === "https:" && !isListedHost(url, insecureHosts);
    // Loopback is allowed only where the author owns the machine.
    return refused.length === 0 && (isVerified || allowsLoopback || isListedHost(url, namedInsecure));
  }

  return async (url) => {
    const proxy = chooseProxy(url, env);
    if (proxy.kind === "invalid")
      throw new ModuleFault("FetchFailed", `${url.host} cannot be reached: ${proxy.message}`);
    if (proxy.kind === "direct") return { addresses: check(url, await addressesOf(url)) };
    const name = `.${url.hostname.replace(/\.+$/, "")}`;
    if ([...metadataServers, ...loopbackDomains].some((domain) => name.endsWith(`.${domain}`)))
      throw forbidden(url, "the forward proxy itself, or its metadata service");
    if (isIP(hostAndPortOf(url).hostname) === 0 && !mayProxyResolve(url))
      return { proxy, addresses: check(url, await addressesOf(url, proxyAdvice(url))) };
    check(url, await Promise.race([addressesOf(url).catch(() => []), setTimeout(lookupMs, [], { ref: false })]));
    return { proxy, addresses: [] };
  };
}

export const proxyAdvice = ({ hostname }: URL): string =>
  `; to let the forward proxy resolve the name, add ${hostname} to spec.modules.fetch.proxiedHosts of the MeshConfig`;
