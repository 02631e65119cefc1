import { nftScript } from "./nft.ts";
import type { RunProgram } from "./run-program.ts";

/** Runs commands of `ip` that add routes and rules. Throws if one fails, unless it adds something that exists. */
export async function addRouting(run: RunProgram, family: string, commands: readonly string[]): Promise<void> {
  const { code, err } = await run("ip", [family, "-force", "-batch", "-"], nftScript(...commands));
  const failure = err.replaceAll(/^.*File exists\nCommand failed.*$/gm, "").trim();
  if (code !== 0 && (failure !== "" || err === "")) throw new Error(`ip: ${failure}`);
}
