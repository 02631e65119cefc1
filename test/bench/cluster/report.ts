// Generates the results and tables of docs/performance.
import { mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { createFigureSource } from "./report-figures.ts";
import { formatCircumstances, formatFigures, formatLeft, formatProduction } from "./report-tables.ts";
import type { Results } from "./results.ts";

/** The generated parts of the page. */
export function partsOf(results: readonly Results[]): Readonly<Record<string, string>> {
  const source = createFigureSource(results);
  return {
    production: formatProduction(source),
    circumstances: formatCircumstances(results),
    figures: [formatFigures(source), formatLeft(results)].filter((text) => text !== "").join("\n\n"),
  };
}

/** Writes the results, and the parts between marks of the folder's README.md; all else in it is left as it is. */
export async function writeReport(folder: string, results: readonly Results[]): Promise<void> {
  await mkdir(folder, { recursive: true });
  await writeFile(path.join(folder, "results.json"), `${JSON.stringify(results, undefined, 1)}\n`);
  const page = path.join(folder, "README.md");
  const parts = partsOf(results);
  const before = await readFile(page, "utf8").catch(() => "");
  const marked =
    before === ""
      ? Object.keys(parts)
          .map((name) => `${beginOf(name)}\n${end}\n`)
          .join("\n")
      : before;
  await writeFile(page, fillParts(marked, parts));
}

const beginOf = (name: string): string => `<!-- written by the benchmark: ${name} -->`;
const end = "<!-- end -->";

/** Replaces the text between each part's markers. Fails if a marker is missing. */
export function fillParts(page: string, parts: Readonly<Record<string, string>>): string {
  let filled = page;
  for (const [name, content] of Object.entries(parts)) {
    const from = filled.indexOf(beginOf(name));
    const to = filled.indexOf(end, from);
    if (from < 0 || to < 0) throw new Error(`the page has no part ${beginOf(name)} … ${end}`);
    filled = `${filled.slice(0, from + beginOf(name).length)}\n${content}\n${filled.slice(to)}`;
  }
  return filled;
}
