// Runs the step `Review` of the workflow in docs/guides/gitops.md, on objects as a renderer of Flux writes them.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { manifest } from "../explain/support/tables.ts";
import { gatewrightMain } from "../support/commands.ts";
import { release } from "./support/gitops.ts";
import { basicAuth, gateway, parentRefs, rule } from "./support/site.ts";

const labels = { "helm.toolkit.fluxcd.io/name": "admin", "helm.toolkit.fluxcd.io/namespace": "shop" };
const spec = { parentRefs, hostnames: ["admin...PLACEHOLDER_DOMAIN.."], rules: [rule("/")] };
const site = (tag: string) => gateway + release({ tag }) + manifest("HTTPRoute", "shop/admin", spec, { labels });
const login = manifest("HTTPFilter", "edge/login", { ...basicAuth, targetRefs: [{ kind: "Gateway", name: "web" }] });

function review(edited: string): string {
  const guide = readFileSync(new URL("../../docs/guides/gitops.md", import.meta.url), "utf8");
  const steps: readonly Record<string, string>[] = parse(/```yaml\n(name: .*?)```/s.exec(guide)?.[1] ?? "").jobs.review
    .steps;
  const script = `main=("$@"); gatewright() { "$0" "\${main[@]}" "$@"; }\n${steps.find(({ name }) => name === "Review")?.["run"]}`;
  const cwd = mkdtempSync(join(tmpdir(), "gatewright-workflow-"));
  try {
    mkdirSync(join(cwd, "new/review"), { recursive: true });
    for (const name of ["open", "values", "unseen"]) writeFileSync(join(cwd, `new/review/${name}.yaml`), "");
    writeFileSync(join(cwd, "old.yaml"), site("1") + login);
    writeFileSync(join(cwd, "new.yaml"), edited);
    const { status } = spawnSync("bash", ["-ec", script, process.execPath, ...gatewrightMain], { cwd });
    return `${status} ${readFileSync(join(cwd, "report.md"), "utf8")}`;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

describe("the workflow of the guide to GitOps", function () {
  this.timeout(300_000);

  it("passes a new image tag", () => assert.match(review(site("2") + login), /^0 ### No request changes/));

  it("fails for a deleted login, with both reports", () =>
    assert.match(review(site("1")), /^1 ### .*lost guard: 1[^]*admin\.late-domain[^]*Not allowed: 1/));
});
