// For an upgrade from a release that cannot hand over, and deletes its table with all captures when it ends. A second
// table holds new connections to the captured ports until the new process captures them again.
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
