// Reads settings from the manual, so that a test runs what users copy.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parse } from "yaml";

/** The text that a page has in the pattern's group. */
export function textOf(page: string, pattern: RegExp) {
  const [, text] = pattern.exec(readFileSync(new URL(`../../../docs/${page}`, import.meta.url), "utf8")) ?? [];
  assert(text !== undefined, `${page} lacks ${pattern}`);
  return text;
}

export const recipe = (page: string, pattern: RegExp) => parse(textOf(page, pattern));
