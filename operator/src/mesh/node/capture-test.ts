// The node's part in `gatewright capture-test`, which checks that pods' connections are redirected to the node's Envoy:
// finds the test's Service, and builds the nftables rules for it.
import { lookup } from "node:dns/promises";
import { type Logger, messageOf, systemClock } from "../../core/lib/index.ts";
import type { CapturePoint } from "../../xds/index.ts";
import { jumpToMtlsChain } from "./mtls-chains.ts";
import { failOpenTimeout, ipFamilies, isInFamily, nftScript, nftTable, replaceChain } from "./nft.ts";

/**
 * What the capture test calls: the cluster IP of a Service without endpoints. Its port is the health port's number,
 * which is the same for the node and for the testing pod.
 */
export type TestTarget = { readonly address: string; readonly port: number };

const lookupIntervalsMs = { unknown: 2_000, known: 30_000 };

/** Returns a function that gives the Service's last known address. */
export function followTestService(host: string, port: number, logger: Logger): () => TestTarget | undefined {
  let target: TestTarget | undefined;
  let hasWarned = false;
  async function resolve(): Promise<void> {
    try {
      target = { address: (await lookup(host)).address, port };
    } catch (error) {
      if (!hasWarned) logger.warn({ err: messageOf(error) }, "the capture test's Service has no address; trying again");
      hasWarned = true;
    }
    systemClock.after(target === undefined ? lookupIntervalsMs.unknown : lookupIntervalsMs.known, () => void resolve());
  }
  void resolve();
  return () => target;
}

/**
 * The nft commands that capture the test's target. Envoy has no listener for it, and so opens its own connection to the
 * target. A rule redirects that connection to its source address. That is the testing pod if Envoy uses clients'
 * addresses, which also tests the return path, and otherwise the node. These commands must follow those of
 * `formatCaptures`.
 */
export function formatCaptureTest(
  { addresses, transparentMark }: CapturePoint,
  target: TestTarget | undefined,
): string {
  const family = target && ipFamilies.find((each) => isInFamily(each, target.address));
  const node = family && addresses.find((address) => isInFamily(family, address));
  const chain = (...rules: readonly string[]) =>
    replaceChain("test", "nat hook output priority -105", [jumpToMtlsChain("captureOwn"), ...rules]);
  if (target === undefined || family === undefined || node === undefined) return nftScript(...chain());
  const { ip, suffix } = family;
  const backend = transparentMark === undefined ? node : `${ip} saddr`;
  return nftScript(
    `add element ${nftTable} services${suffix} { ${target.address} . ${target.port} timeout ${failOpenTimeout} }`,
    ...chain(`${ip} daddr ${target.address} tcp dport ${target.port} dnat ${ip} to ${backend}`),
  );
}
