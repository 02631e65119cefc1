// Writes the generated parts of the pages again from the published results, for example after a target has changed.
import { fileURLToPath } from "node:url";
import { writeReport } from "./cluster/report.ts";
import { type Comparison, fillPage } from "./comparison.ts";
import { published, readPublished, updateReadme } from "./readme.ts";

export async function writePages(comparisons: readonly Comparison[]): Promise<number> {
  await writeReport(fileURLToPath(published("")), await readPublished("results.json"));
  for (const comparison of comparisons)
    await fillPage(comparison, await readPublished(`${comparison.name}-results.json`));
  await updateReadme();
  return 0;
}
