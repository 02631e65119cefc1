// Sets up policy routing for transparent proxying: the mesh's Envoy connects from its client's IP address, so the
// backend's replies must be delivered to Envoy and not to that pod.
import type { CapturePoint } from "../../xds/index.ts";
import { isIPv6 } from "./captures.ts";
import { nftScript } from "./nft.ts";
import { addRouting } from "./routing.ts";
import { marks } from "./ruleset.ts";
import type { RunProgram } from "./run-program.ts";

const routingTableId = 15_001;
const localRoute = `local default dev lo table ${routingTableId}`;
const arrivedReplyMark = marks.reply + marks.arrived;

/**
 * The routing rules that deliver marked replies locally. With `src_valid_mark=1`, the kernel validates a reply's source
 * by a lookup with the same mark, from `lo`. That lookup must skip our routing table: there every source is local, so
 * the kernel would drop the reply as a martian. See `__fib_validate_source` in net/ipv4/fib_frontend.c
 */
const policyRules = [
  "priority 91 nop",
  `priority 89 iif lo fwmark ${arrivedReplyMark}/${arrivedReplyMark} goto 91`,
  `priority 90 fwmark ${marks.reply}/${marks.reply} lookup ${routingTableId}`,
];

const familiesOf = ({ addresses, transparentMark }: CapturePoint): readonly string[] =>
  transparentMark === undefined ? [] : addresses.map((address) => (isIPv6(address) ? "-6" : "-4"));

/** Throws if the rules cannot be added. */
export async function routeReplies(point: CapturePoint, run: RunProgram): Promise<void> {
  for (const family of familiesOf(point))
    await addRouting(run, family, [`route replace ${localRoute}`, ...policyRules.map((rule) => `rule add ${rule}`)]);
}

export async function removeReplyRouting(point: CapturePoint, run: RunProgram): Promise<void> {
  const commands = nftScript(
    ...policyRules.map((rule) => `rule delete ${rule}`).toReversed(),
    `route delete ${localRoute}`,
  );
  for (const family of familiesOf(point)) await run("ip", [family, "-force", "-batch", "-"], commands);
}
