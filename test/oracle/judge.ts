import { execFileSync } from "node:child_process";
import { testProgram } from "../support/test-programs.ts";
import type { Case } from "./corpus.ts";

/** The result of `ValidateAll()` for each message: `valid`, or `invalid` with the reasons. */
export async function judge(cases: readonly Case[]): Promise<readonly string[]> {
  const input = cases.map(({ typeName, bytes }) => `${typeName} ${Buffer.from(bytes).toString("base64")}\n`).join("");
  const verdicts = execFileSync(await testProgram("oracle"), { input, maxBuffer: 2 ** 30, encoding: "utf8" });
  return verdicts.trimEnd().split("\n");
}
