import type { Agent, AgentOptions } from "node:http";
import { deepEqual } from "../../core/lib/index.ts";
import type { TlsSettings } from "./credentials.ts";

/** Shorter than the idle timeouts of proxies. */
const idleMs = 30_000;

type ProxyAgents = (proxy: string, server: string, tls: TlsSettings) => Promise<Agent>;

/** Connects to a server through a proxy and reuses the agent while the settings stay the same. */
export function createProxyAgents(): ProxyAgents {
  let last: { readonly by: readonly unknown[]; readonly agent: Agent } | undefined;
  return async (...by) => {
    if (last === undefined || !deepEqual(last.by, by)) last = { by, agent: await createAgent(...by) };
    return last.agent;
  };
}

async function createAgent(proxy: string, server: string, tls: TlsSettings): Promise<Agent> {
  const options: AgentOptions = { keepAlive: true, timeout: idleMs, scheduling: "lifo", ...tls };
  if (proxy.startsWith("socks")) {
    const { SocksProxyAgent } = await import("socks-proxy-agent");
    return new SocksProxyAgent(proxy, options);
  }
  const { HttpProxyAgent, HttpsProxyAgent } = await import("hpagent");
  return server.startsWith("https:")
    ? new HttpsProxyAgent({ ...options, proxy })
    : new HttpProxyAgent({ ...options, proxy });
}
