// Finds the filters that distrust the address of a trusted proxy, or the names in unverified client certificates.
import { filtersOfHost, type VirtualHost } from "../../../core/ir/index.ts";
import { type ClosedBypass, waivable } from "./closed-bypass.ts";

const effects = {
  "proxy-address":
    "it would refuse a request for which a trusted proxy names no client, unless it lists the proxy's address by itself",
  "unverified-header":
    "it would pass on no name from an unverified client certificate, unless it acknowledges unverified-header",
};

export const findDistrust = (hosts: readonly VirtualHost[], name: keyof typeof effects): readonly ClosedBypass[] =>
  hosts
    .flatMap(filtersOfHost)
    .flatMap(({ origin, distrusts }) =>
      origin && distrusts?.some(({ kind }) => kind === name) ? waivable(origin, name, effects[name]) : [],
    );
