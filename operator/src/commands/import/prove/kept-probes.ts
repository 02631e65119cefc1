// The file in which `--prove` saves its requests, so that CI can repeat them: a line with the ports of Services, then a
// line for each `TestCase`.
import { fieldsOf, isFields, parseJson } from "../../../core/lib/index.ts";
import { ImportError } from "../import-error.ts";
import { dig } from "../input/objects.ts";
import type { Plan, TestCase } from "./plan.ts";

export const formatPlan = ({ ports, testCases }: Pick<Plan, "ports" | "testCases">): string =>
  [{ ports }, ...testCases].map((line) => `${JSON.stringify(line)}\n`).join("");

const isTestCase = (value: unknown): value is TestCase =>
  ["gateway", "host", "rule"].every((field) => typeof dig(value, field) === "string") &&
  ["scheme", "host", "method", "path", "address"].every((field) => typeof dig(value, "probe", field) === "string") &&
  isFields(dig(value, "probe", "headers")) &&
  isFields(dig(value, "expected")) &&
  dig(value, "explain") === undefined;

export function parsePlan(file: string, text: string): Plan {
  const lines = text
    .trimEnd()
    .split("\n")
    .map((line, index) => {
      const value = parseJson(line);
      if (isTestCase(value) || (index === 0 && isFields(dig(value, "ports")))) return value;
      throw new ImportError(`${file}:${index + 1}: this is not a probe`);
    });
  const ports = Object.entries(fieldsOf(dig(lines[0], "ports"))).map(([id, fields]) => [id, fieldsOf(fields)] as const);
  return { ports: Object.fromEntries(ports), testCases: lines.filter(isTestCase), skippedLines: {} };
}
