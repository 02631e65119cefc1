// Reads and extends `decisions.txt`, in which users answer the questions of `gatewright import` as `id: answer`.
import { printable } from "../../../core/lib/index.ts";
import { ImportError } from "../import-error.ts";
import type { Decisions, Note } from "./notes.ts";

export function parseDecisions(file: string, text: string): Decisions {
  const decisions = new Map<string, readonly string[]>();
  for (const [index, line] of text.split("\n").entries()) {
    const content = line.replace(/#.*/, "").trim();
    if (content === "") continue;
    const [, id, answer] = /^([^\s:]+):\s+"?([^\s"]+)"?$/.exec(content) ?? [];
    if (id === undefined || answer === undefined)
      throw new ImportError(`${file}:${index + 1}: expected a line such as "escaped-slashes: keep"`);
    decisions.set(id, [...new Set([...(decisions.get(id) ?? []), answer])]);
  }
  return decisions;
}

const heading =
  "# Decisions for gatewright import. Remove the # before one answer to each question, then import again.\n";

/** Appends the open questions that the text lacks, as comments. */
export function appendOpenQuestions(text: string, notes: readonly Note[]): string {
  const present = new Set(text.split("\n"));
  const added = notes.flatMap(({ verdict, message, question }) => {
    if (question === undefined || verdict === "decided") return [];
    const answers = Object.entries(question.choices).map(([choice, effect]) =>
      printable(`# ${question.id}: ${choice}  # ${effect}`),
    );
    return answers.every((line) => present.has(line)) ? [] : [`\n## ${printable(message)}\n${answers.join("\n")}\n`];
  });
  return added.length === 0 ? text : (text || heading) + added.join("");
}
