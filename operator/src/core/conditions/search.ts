// A small constraint solver: finds an HTTP request that meets a boolean condition, or proves that there is none. It
// tells whether route matches overlap or shadow each other.
import { type IpRange, parseIpRange } from "@gatewright/crd-types/internal";
import { escapeRegex } from "../regex/index.ts";
import { CannotSay, inlineHeaders } from "../replay/index.ts";
import { findShortestMatchingText, type SearchBudget, spendSteps } from "./automaton.ts";
import { not, type PartTest, type RequestCondition, type RequestPart } from "./condition.ts";
import { anyPathTest } from "./matchers.ts";
import { acceptsValue, holdsForSample, type SampleRequest } from "./sample.ts";

/** The set of requests that can arrive at a host or a listener. */
export type RequestSpace = {
  /** The values of the parts that a condition does not mention. */
  readonly defaults: SampleRequest;
  /** The constraints that every value of a request part satisfies: tests, or their negations. */
  readonly limitsOf: (requestPart: RequestPart) => readonly RequestCondition[];
  /** Whether a request may repeat a header with different values. */
  readonly repeatsHeaders: boolean;
  /** Limits the work of all searches in this space together. */
  readonly budget?: SearchBudget;
};

/** The space of one host's requests, whose searches together take at most this many steps. */
export const hostRequestSpace = (steps: number): RequestSpace & { readonly budget: SearchBudget } => ({
  defaults: new Map(Object.entries({ path: ["/"], method: ["GET"] })),
  limitsOf: (on) => (on === "path" ? [anyPathTest] : []),
  repeatsHeaders: false,
  budget: { steps },
});

type ValueConstraints = { readonly wanted: PartTest[]; readonly unwanted: PartTest[] };

/** The most alternatives that one search tries. */
const maxBranches = 2_000;

/** The cost of one test of a value, in steps of the budget. */
const stepsOfTest = 100;

/** Throws `CannotSay` if the condition is too complex. */
export function findRequest(condition: RequestCondition, space: RequestSpace): SampleRequest | undefined {
  let branches = 0;
  // Satisfies the plain tests first. If the result fails a disjunction, tries each operand of that disjunction.
  function search(conditions: readonly RequestCondition[]): SampleRequest | undefined {
    if (++branches > maxBranches) throw new CannotSay("too many matches to compare");
    const { literals, choices: disjunctions } = splitConjunction(conditions);
    spendSteps(space.budget, stepsOfTest * (literals.length + disjunctions.length));
    const sample = solveLiterals(literals, space);
    const [unmetDisjunction] = disjunctions
      .filter((of) => sample !== undefined && !of.some((each) => holdsForSample(each, sample)))
      .toSorted((left, right) => left.length - right.length);
    if (unmetDisjunction === undefined) return sample;
    const others = disjunctions
      .filter((of) => of !== unmetDisjunction)
      .map((of): RequestCondition => ({ kind: "any", of }));
    for (const operand of unmetDisjunction) {
      const found = search([...literals, ...others, operand]);
      if (found !== undefined) return found;
    }
    return undefined;
  }
  return search([condition]);
}

/** Like `findRequest`, but returns `unknown` if the condition is too complex. */
export function tryFindRequest(condition: RequestCondition, space: RequestSpace): SampleRequest | "none" | "unknown" {
  try {
    return findRequest(condition, space) ?? "none";
  } catch (error) {
    if (error instanceof CannotSay) return "unknown";
    throw error;
  }
}

/** Splits a conjunction into tests or their negations, and the operands of disjunctions. */
function splitConjunction(conditions: readonly RequestCondition[]) {
  const literals: RequestCondition[] = [];
  const disjunctions: (readonly RequestCondition[])[] = [];
  function add(condition: RequestCondition): void {
    const isNegated = condition.kind === "not";
    const inner = condition.kind === "not" ? condition.of : condition;
    if (inner.kind === "test") return void literals.push(condition);
    if (inner.kind === "not") return add(inner.of);
    const operands = isNegated ? inner.of.map(not) : inner.of;
    if ((inner.kind === "all") === isNegated) disjunctions.push(operands);
    else for (const operand of operands) add(operand);
  }
  for (const condition of conditions) add(condition);
  return { literals, choices: disjunctions };
}

function solveLiterals(literals: readonly RequestCondition[], space: RequestSpace): SampleRequest | undefined {
  const constraintsByPart = new Map<RequestPart, ValueConstraints>();
  function add(literal: RequestCondition): void {
    const test = literal.kind === "not" ? literal.of : literal;
    if (test.kind !== "test") return;
    const constraints = constraintsByPart.getOrInsert(test.on, { wanted: [], unwanted: [] });
    (test === literal ? constraints.wanted : constraints.unwanted).push(test);
  }
  for (const literal of literals) add(literal);
  const sample = new Map(space.defaults);
  for (const [requestPart, constraints] of constraintsByPart) {
    for (const limit of space.limitsOf(requestPart)) add(limit);
    const values = valuesFor(requestPart, constraints, space);
    if (values === undefined) return undefined;
    sample.set(requestPart, values);
  }
  return sample;
}

function valuesFor(
  requestPart: RequestPart,
  { wanted: required, unwanted: forbidden }: ValueConstraints,
  space: RequestSpace,
): readonly string[] | undefined {
  const defaultValues = space.defaults.get(requestPart);
  if (defaultValues === undefined && required.length === 0) return [];
  const value = findValue(requestPart, { wanted: required, unwanted: forbidden }, defaultValues ?? [], space);
  if (value !== undefined) return [value];
  // A header matches if one of its lines does, so each test may be satisfied by a separate line.
  const [part, name = ""] = requestPart.split(" ");
  if (!space.repeatsHeaders || part !== "header" || inlineHeaders.has(name) || required.length < 2) return undefined;
  const lines = required.flatMap(
    (test) => findValue(requestPart, { wanted: [test], unwanted: forbidden }, [], space) ?? [],
  );
  return lines.length === required.length ? [...new Set(lines)] : undefined;
}

const methods = ["POST", "PUT", "DELETE", "PATCH", "OPTIONS", "HEAD", "get"];

function findValue(
  requestPart: RequestPart,
  { wanted: required, unwanted: forbidden }: ValueConstraints,
  defaultValues: readonly string[],
  { budget }: RequestSpace,
): string | undefined {
  const satisfiesAll = (value: string) =>
    required.every((test) => acceptsValue(test, value)) && !forbidden.some((test) => acceptsValue(test, value));
  if (requestPart === "client")
    return [...defaultValues, ...rangeEdges([...required, ...forbidden].map(({ value }) => value))].find(satisfiesAll);
  const exact = required.find(({ by }) => by === "exact");
  if (exact !== undefined) return [exact.value].find(satisfiesAll);
  // Most searches end with one of these guesses.
  const prefixes = required.filter(({ by }) => by === "prefix" || by === "segments").map(({ value }) => value);
  const guess = [
    ...defaultValues,
    ...prefixes.flatMap((prefix) => [prefix, `${prefix.replace(/\/$/, "")}/x`]),
    ...(requestPart === "method" ? methods : ["x"]),
  ].find(satisfiesAll);
  if (guess !== undefined) return guess;
  // Most of the negated tests are irrelevant. So the search adds one only after a candidate value has matched it.
  const patterns = [...new Set(required.map(patternOf))];
  const avoided: string[] = [];
  while (avoided.length <= maxAvoided) {
    const bytes = findShortestMatchingText(patterns, avoided, alphabetOf(requestPart), budget);
    if (bytes === undefined) return undefined;
    const value = Buffer.from(bytes, "latin1").toString();
    if (value.includes("\uFFFD")) throw new CannotSay(`a value of ${requestPart} that is not UTF-8`);
    const violatedPatterns = forbidden.filter((test) => acceptsValue(test, value)).map(patternOf);
    if (violatedPatterns.length === 0) return value;
    if (violatedPatterns.some((pattern) => patterns.includes(pattern))) return undefined;
    avoided.push(...new Set(violatedPatterns));
  }
  throw new CannotSay("too many matches to compare");
}

/** The maximum number of negated tests that one search for a value takes into account. */
const maxAvoided = 200;

const regexSuffixByTest = { exact: "", prefix: ".*", segments: "(?:/.*)?", present: ".*", range: "" };
const patternOf = ({ by, value }: PartTest): string =>
  by === "regex" ? value : escapeRegex(value) + regexSuffixByTest[by];

const bytes = (from: number, to: number): string =>
  String.fromCharCode(...Array.from({ length: to - from + 1 }, (_, index) => from + index));
const visibleAscii = [...new Set(`x${bytes(0x61, 0x7a)}1234567890${bytes(0x41, 0x5a)}/-._${bytes(0x21, 0x7e)}`)].join(
  "",
);

/**
 * The bytes that each request part can contain when Envoy matches it. In a path, Envoy has already percent-encoded all
 * other bytes.
 */
const alphabets: Readonly<Record<string, string>> = {
  path: visibleAscii.replaceAll(/["#<>?\\^`{|}]/g, ""),
  method: visibleAscii.replaceAll(/[^\w-]/g, ""),
  host: visibleAscii.replaceAll(/[^a-z\d.-]/g, ""),
  query: visibleAscii.replaceAll(/[#&]/g, "") + bytes(0x80, 0xff),
  header: `${visibleAscii} \t${bytes(0x80, 0xff)}`,
};

const alphabetOf = (requestPart: RequestPart): string => alphabets[requestPart.split(" ")[0] ?? ""] ?? visibleAscii;

function formatAddress(value: bigint, bits: IpRange["bits"]): string {
  const parts = (count: number, size: number) =>
    Array.from({ length: count }, (_, index) => BigInt.asUintN(size, value >> BigInt((count - 1 - index) * size)));
  if (bits === 32) return parts(4, 8).join(".");
  const groups = parts(8, 16).map((group) => group.toString(16));
  return new URL(`http://[${groups.join(":")}]`).hostname.slice(1, -1);
}

/**
 * The addresses at the edges of the ranges. The ranges divide the address space into intervals, and each interval
 * contains one of these addresses.
 */
const rangeEdges = (ranges: readonly string[]): readonly string[] =>
  [...ranges, "0.0.0.0/0", "::/0"]
    .map(parseIpRange)
    .flatMap(({ first, last, bits }) => [first + 1n, first, last + 1n].map((value) => formatAddress(value, bits)));
