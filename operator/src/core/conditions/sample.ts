// Evaluates a boolean condition on one example request.
import { isIPv6 } from "node:net";
import { parseIpRange } from "@gatewright/crd-types/internal";
import { bytesOf, compileRegex } from "../regex/index.ts";
import type { PartTest, RequestCondition, RequestPart } from "./condition.ts";

/** A request, as the values of its parts. Only a repeated header has several values. */
export type SampleRequest = ReadonlyMap<RequestPart, readonly string[]>;

export const testsIn = (condition: RequestCondition): readonly PartTest[] =>
  condition.kind === "test" ? [condition] : [condition.of].flat().flatMap(testsIn);

export function holdsForSample(condition: RequestCondition, sample: SampleRequest): boolean {
  switch (condition.kind) {
    case "test":
      return sample.get(condition.on)?.some((value) => acceptsValue(condition, value)) ?? false;
    case "not":
      return !holdsForSample(condition.of, sample);
    case "all":
      return condition.of.every((part) => holdsForSample(part, sample));
    case "any":
      return condition.of.some((part) => holdsForSample(part, sample));
  }
}

export function acceptsValue({ by, value: expected }: PartTest, value: string): boolean {
  switch (by) {
    case "exact":
      return value === expected;
    case "prefix":
      return value.startsWith(expected);
    case "segments":
      return value === expected || value.startsWith(`${expected}/`);
    case "regex":
      return compileCached(expected).matches(bytesOf(value));
    case "present":
      return true;
    case "range": {
      const [{ first, last }, address] = [parseIpRange(expected), parseIpRange(value).first];
      return expected.includes(":") === isIPv6(value) && first <= address && address <= last;
    }
  }
}

export type CompiledRegex = ReturnType<typeof compileRegex>;

const compiled = new Map<string, CompiledRegex>();
const maxCompiled = 2_000;

export function compileCached(pattern: string): CompiledRegex {
  const regex = compiled.get(pattern) ?? compileRegex(pattern);
  if (compiled.size >= maxCompiled) compiled.clear();
  compiled.set(pattern, regex);
  return regex;
}
