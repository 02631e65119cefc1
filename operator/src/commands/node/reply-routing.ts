import type { CapturePoint } from "../../xds/index.ts";
import { isIPv6 } from "./captures.ts";
import { marks } from "./ruleset.ts";
import type { RunProgram } from "./run-program.ts";

const table = 15_001;
const route = `local default dev lo table ${table}`;
const rule = `priority 90 fwmark ${marks.reply}/${marks.reply} lookup ${table}`;

const familiesOf = ({ addresses, transparentMark }: CapturePoint): readonly string[] =>
  transparentMark === undefined ? [] : addresses.map((address) => (isIPv6(address) ? "-6" : "-4"));

/** Makes the kernel deliver marked replies locally, although they are addressed to a pod. Throws if it cannot. */
export async function routeReplies(point: CapturePoint, run: RunProgram): Promise<void> {
  for (const family of familiesOf(point)) {
    const { code, err } = await run("ip", [family, "-batch", "-"], `route replace ${route}\nrule add ${rule}\n`);
    if (code !== 0 && !err.includes("File exists")) throw new Error(`ip: ${err.trim()}`);
  }
}

export async function removeReplyRouting(point: CapturePoint, run: RunProgram): Promise<void> {
  for (const family of familiesOf(point))
    await run("ip", [family, "-force", "-batch", "-"], `rule delete ${rule}\nroute delete ${route}\n`);
}
