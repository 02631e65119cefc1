import { chooseProxy, type ProxyChoice } from "./forward-proxy.ts";
import { systemCaBundle, usesDefaultCaFile } from "./system-cas.ts";

/** The forward proxy and the trusted CAs for this process's outgoing requests. The results never change. */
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
  hasUsualAuthorities: usesDefaultCaFile(env),
});
