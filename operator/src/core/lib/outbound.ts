import { chooseProxy, type ProxyChoice } from "./forward-proxy.ts";
import { hasUsualAuthorities, systemCaBundle } from "./system-cas.ts";

/** How a process reaches the servers that objects name by URL. The functions always give the same results. */
export type Outbound = {
  readonly proxyOf: (server: URL) => ProxyChoice;
  /** The trusted CAs, in PEM. */
  readonly authorities: () => string;
  /** Whether the CA file in Envoy's image can be used in place of `authorities`. */
  readonly hasUsualAuthorities: boolean;
};

export const findOutbound = (env = process.env): Outbound => ({
  proxyOf: (server) => chooseProxy(server, env),
  authorities: systemCaBundle,
  hasUsualAuthorities: hasUsualAuthorities(env),
});
