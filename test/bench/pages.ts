// Writes the generated parts of the pages again from the published results, for example after a target has changed.
import { fileURLToPath } from "node:url";
import { writeReport } from "./cluster/report.ts";
import { published, readPublished, updateReadme } from "./readme.ts";

export async function writePages(): Promise<number> {
  await writeReport(fileURLToPath(published("")), await readPublished("results.json"));
  await updateReadme();
  return 0;
}
