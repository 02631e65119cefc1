import { isIPv6 } from "node:net";
import { bytesOf, compileRegex, parseIpRange } from "../lib/index.ts";
import type { Condition, Subject, Test } from "./condition.ts";

/** A request, as the values of its parts. Only a repeated header has several values. */
export type Sample = ReadonlyMap<Subject, readonly string[]>;

export const testsIn = (condition: Condition): readonly Test[] =>
  condition.kind === "test" ? [condition] : [condition.of].flat().flatMap(testsIn);

export function holds(condition: Condition, sample: Sample): boolean {
  switch (condition.kind) {
    case "test":
      return sample.get(condition.on)?.some((value) => accepts(condition, value)) ?? false;
    case "not":
      return !holds(condition.of, sample);
    case "all":
      return condition.of.every((part) => holds(part, sample));
    case "any":
      return condition.of.some((part) => holds(part, sample));
  }
}

export function accepts({ by, value: wanted }: Test, value: string): boolean {
  switch (by) {
    case "exact":
      return value === wanted;
    case "prefix":
      return value.startsWith(wanted);
    case "segments":
      return value === wanted || value.startsWith(`${wanted}/`);
    case "regex":
      return compile(wanted).matches(bytesOf(value));
    case "present":
      return true;
    case "range": {
      const [{ first, last }, address] = [parseIpRange(wanted), parseIpRange(value).first];
      return wanted.includes(":") === isIPv6(value) && first <= address && address <= last;
    }
  }
}

export type Compiled = ReturnType<typeof compileRegex>;

const compiled = new Map<string, Compiled>();
const maxCompiled = 2_000;

export function compile(pattern: string): Compiled {
  const regex = compiled.get(pattern) ?? compileRegex(pattern);
  if (compiled.size >= maxCompiled) compiled.clear();
  compiled.set(pattern, regex);
  return regex;
}
