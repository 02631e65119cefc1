// Downloads and builds what the tests use before any of them starts. So the user sees the progress, and no test spends
// its time limit on a build.
import path from "node:path";
import { buildReleasedVersion, firstRelease, lastRelease } from "../cluster/support/released-version.ts";
import { buildSlowPrograms } from "../cluster/support/slow-programs.ts";
import { unpackedImage } from "../conformance/unpacked-image.ts";
import { buildPrograms, mustRun } from "../lab/index.ts";
import type { labMode } from "../lab/testing/lab-mode.ts";
import { builtVariable } from "../support/commands.ts";
import { envoyBinary } from "../support/envoy.ts";
import { installAioquic } from "../support/http3-client.ts";
import { withProgress } from "../support/progress.ts";
import { pathWithReleaseTools } from "../support/release-tools.ts";
import { testPrograms } from "../support/test-programs.ts";

export async function prepareTests(labs: typeof labMode, report: (line: string) => void): Promise<void> {
  await envoyBinary();
  await installAioquic();
  await pathWithReleaseTools();
  // `buildPackages()` blocks its process while it compiles, so it runs in another one, and this one prints the progress.
  const packaging = path.resolve(import.meta.dirname, "../../packaging/src/main.ts");
  await withProgress("building the packages", () => mustRun([process.execPath, packaging, "build"]));
  process.env[builtVariable] = "1";
  if (labs !== "none") await prepareImages(labs, report);
  // These are last, because they wait while another process compiles the lab's programs, as one does in the gate.
  await buildPrograms(Object.values(testPrograms), { report });
  if (labs === "all") await buildSlowPrograms(report);
}

async function prepareImages(labs: typeof labMode, report: (line: string) => void): Promise<void> {
  await unpackedImage(report);
  for (const commit of labs === "all" ? [firstRelease, lastRelease] : [lastRelease])
    await withProgress(`building the release ${commit.slice(0, 7)}, once`, () => buildReleasedVersion(commit));
}
