// Delays new connections to Services while a mesh node upgrades from a release that deletes its nftables table on exit.
// A second table drops their SYNs until the new process redirects (captures) them to Envoy again.
import { ipFamilies, listedElements, nftScript, nftTable } from "./nft.ts";

const holdTable = `${nftTable}_upgrade`;

/** How long the hold lasts if the next process never gets ready. */
const timeout = "1m";

export const upgradeHoldRemoval = nftScript(`add table ${holdTable}`, `delete table ${holdTable}`);

/**
 * The commands that create the second table from `listing`, the output of `nft list table`. Its chain runs after ours
 * and before kube-proxy's, so it sees only connections that are no longer captured.
 */
export const formatUpgradeHold = (listing: string): string =>
  upgradeHoldRemoval +
  nftScript(
    `add table ${holdTable}`,
    `add chain ${holdTable} hold { type nat hook prerouting priority -104; policy accept; }`,
    ...ipFamilies.flatMap(({ suffix, type, ip }) =>
      [
        { set: `services${suffix}`, key: type, fields: `${ip} daddr` },
        { set: `clients${suffix}`, key: `${type} . ${type}`, fields: `${ip} saddr . ${ip} daddr` },
      ].flatMap(({ set, key, fields }) => [
        `add set ${holdTable} ${set} { type ${key} . inet_service; timeout ${timeout}; }`,
        ...listedElements(listing, set).map((element) => `add element ${holdTable} ${set} { ${element.key} }`),
        `add rule ${holdTable} hold ${fields} . tcp dport @${set} counter drop`,
      ]),
    ),
  );
