import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { gatewrightMain } from "../../support/commands.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

/** Runs the step `Review` of the workflow in docs/guides/gitops.md. Returns its exit code and its report. */
export function runReviewStep(earlier: string, later: string, open = ""): string {
  const guide = readFileSync(new URL("../../../docs/guides/gitops.md", import.meta.url), "utf8");
  const steps: readonly Record<string, string>[] = parse(/```yaml\n(name: .*?)```/s.exec(guide)?.[1] ?? "").jobs.review
    .steps;
  const script = `main=("$@"); gatewright() { "$0" "\${main[@]}" "$@"; }\n${steps.find(({ name }) => name === "Review")?.["run"]}`;
  const cwd = temporaryFolder("workflow");
  try {
    mkdirSync(join(cwd, "new/review"), { recursive: true });
    for (const [name, text] of Object.entries({ open, values: "", unseen: "" }))
      writeFileSync(join(cwd, `new/review/${name}.yaml`), text);
    writeFileSync(join(cwd, "old.yaml"), earlier);
    writeFileSync(join(cwd, "new.yaml"), later);
    const { status } = spawnSync("bash", ["-ec", script, process.execPath, ...gatewrightMain], { cwd });
    return `${status} ${readFileSync(join(cwd, "report.md"), "utf8")}`;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
