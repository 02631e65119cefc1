// Decides whether any string matches one set of regexes and none of a second set. It runs their RE2 programs in
// parallel on all strings, shortest first, until no new combination of states appears.
import { CannotSay } from "../replay/index.ts";
import { compileCached, type CompiledRegex } from "./sample.ts";
import { sumOf } from "../lib/index.ts";

type Instruction = {
  readonly op: number;
  readonly out: number;
  readonly arg: number;
  readonly runes: Int32Array;
  readonly matchRune: (code: number) => boolean;
};
type RegexProgram = { readonly inst: readonly Instruction[]; readonly start: number };

/** The operations and flags of RE2's programs: https://pkg.go.dev/regexp/syntax#InstOp */
const op = { alt: 1, altMatch: 2, capture: 3, emptyWidth: 4, fail: 5, match: 6, nop: 7, rune: 8, anyButNewline: 11 };
const flags = { begin: 1 | 4, end: 2 | 8, word: 16 | 32 };

type AutomatonState = {
  readonly id: number;
  readonly accepts: boolean;
  /** The state after one more character. Undefined if no string with this prefix can match. */
  readonly after: (code: number) => AutomatonState | undefined;
};

type Automaton = {
  readonly start: AutomatonState;
  /** Maps each byte to its equivalence class: bytes that the regex does not distinguish get the same number. */
  readonly groups: readonly number[];
};

const automata = new WeakMap<CompiledRegex, Automaton>();

const automatonOf = (pattern: string): Automaton =>
  automata.getOrInsertComputed(compileCached(pattern), () => createAutomaton(pattern));

function createAutomaton(pattern: string): Automaton {
  const program: RegexProgram = compileCached(pattern).re2().prog;
  return { start: createStates(program, pattern), groups: byteEquivalenceClasses(program) };
}

function byteEquivalenceClasses({ inst }: RegexProgram): readonly number[] {
  const consumingInstructions = new Map(
    inst.filter((step) => step.op >= op.rune).map((step) => [`${step.arg} ${step.runes.join()}`, step]),
  );
  const keys = Array.from({ length: 256 }, (_, code) =>
    [...consumingInstructions.values()].map((step) => Number(step.matchRune(code))).join(""),
  );
  return keys.map((key) => keys.indexOf(key));
}

/** Turns a program into a deterministic automaton, whose states are built when they are first reached. */
function createStates({ inst, start }: RegexProgram, pattern: string): AutomatonState {
  const states = new Map<string, AutomatonState>();

  /** The instructions that read a character or accept, reached from `from` at a position that has the flags `at`. */
  function epsilonClosure(from: readonly number[], at: number): readonly Instruction[] {
    const reached = new Set(from);
    const found: Instruction[] = [];
    for (const index of reached) {
      const step = inst[index];
      if (step === undefined || step.op === op.fail) continue;
      if (step.op > op.anyButNewline || (step.op === op.emptyWidth && step.arg & flags.word))
        throw new CannotSay(`the regular expression ${pattern}`);
      if (step.op === op.match || step.op >= op.rune) found.push(step);
      else if (step.op !== op.emptyWidth || (step.arg & ~at) === 0) reached.add(step.out);
      if (step.op === op.alt || step.op === op.altMatch) reached.add(step.arg);
    }
    return found;
  }

  function createState(from: readonly number[], at: number): AutomatonState {
    const consumingInstructions = epsilonClosure(from, at).filter((step) => step.op !== op.match);
    const known = new Map<number, AutomatonState | undefined>();
    function follow(code: number): AutomatonState | undefined {
      const outs = consumingInstructions.filter((step) => step.matchRune(code)).map(({ out }) => out);
      const next = [...new Set(outs)].toSorted((left, right) => left - right);
      if (next.length > 0 && !states.has(next.join())) states.set(next.join(), createState(next, 0));
      return states.get(next.join());
    }
    return {
      id: at === 0 ? states.size : -1,
      accepts: epsilonClosure(from, at | flags.end).some((step) => step.op === op.match),
      after: (code) => {
        if (!known.has(code)) known.set(code, follow(code));
        return known.get(code);
      },
    };
  }

  return createState([start], flags.begin);
}

/** The most combinations of states that one search visits. */
const maxStates = 10_000;

type AutomatonRun = { readonly index: number; readonly state: AutomatonState };

/** The remaining work that searches may do. A step is one instruction of a regex, run for one character. */
export type SearchBudget = { steps: number };

/** The most steps of one search that has a budget. */
const maxSteps = 400_000;

const tooComplexMessage = "regular expressions that are too complex to compare";

export function spendSteps(budget: SearchBudget | undefined, steps: number): void {
  if (budget === undefined) return;
  budget.steps -= steps;
  if (budget.steps < 0) throw new CannotSay(tooComplexMessage);
}

/**
 * The shortest text that matches all of `mustMatch` and none of `mustNotMatch`. Undefined if there is none. `alphabet`
 * has a character for each byte that the text may have, the preferred ones first.
 */
export function findShortestMatchingText(
  mustMatch: readonly string[],
  mustNotMatch: readonly string[],
  alphabet: string,
  budget?: SearchBudget,
): string | undefined {
  const key = JSON.stringify([mustMatch.toSorted(), mustNotMatch.toSorted(), alphabet, budget === undefined]);
  if (searchCache.size >= maxResults) searchCache.clear();
  const result =
    searchCache.get(key) ?? searchProductAutomaton(mustMatch, mustNotMatch, alphabet, budget ? maxSteps : Infinity);
  searchCache.set(key, result);
  // A known result costs as much as a new one, so that the result does not depend on earlier searches.
  spendSteps(budget, result.steps);
  if (result.isCutOff) throw new CannotSay(tooComplexMessage);
  return result.text;
}

type SearchResult = { readonly steps: number; readonly text?: string; readonly isCutOff?: true };

/** Caches searches, since the hosts and ports of a route, and the classes of a host, repeat them. */
const searchCache = new Map<string, SearchResult>();
const maxResults = 10_000;

function searchProductAutomaton(
  mustMatch: readonly string[],
  mustNotMatch: readonly string[],
  alphabet: string,
  limit: number,
): SearchResult {
  const patterns = [...mustMatch, ...mustNotMatch];
  // The operator searches with a limit, and must not keep the states of every regex that it has seen.
  const all = patterns.map(limit === Infinity ? automatonOf : createAutomaton);
  const size = sumOf(patterns, (pattern) => compileCached(pattern).programSize());
  let steps = 256 * size;
  const spendStep = () => (steps += size) <= limit;
  const charactersByClass = Map.groupBy(alphabet, (character) =>
    all.map(({ groups }) => groups[character.charCodeAt(0)]).join(),
  );
  const characters = [...charactersByClass.values()].flatMap((group) => group.slice(0, 1));
  const first = all.map(({ start }, index): AutomatonRun => ({ index, state: start }));
  const queue = [{ text: "", runs: first }];
  const seen = new Set<string>();
  const acceptsAll = createAcceptsAllTest(characters, spendStep);
  for (const { text, runs } of queue) {
    if (runs.every(({ index, state }) => state.accepts === index < mustMatch.length)) return { steps, text };
    for (const character of characters) {
      if (!spendStep() || seen.size > maxStates) return { steps: Math.min(steps, limit), isCutOff: true };
      const next = advanceRuns(runs, character.charCodeAt(0), mustMatch.length);
      if (next === undefined || next.some(({ index, state }) => index >= mustMatch.length && acceptsAll(state)))
        continue;
      const key = next.map(({ index, state }) => `${index}:${state.id}`).join();
      if (!seen.has(key)) queue.push({ text: text + character, runs: next });
      seen.add(key);
    }
  }
  return { steps };
}

/**
 * Returns a test for whether a state accepts every continuation. A string that reaches such a state always matches the
 * regex.
 */
function createAcceptsAllTest(
  characters: readonly string[],
  spendStep: () => boolean,
): (state: AutomatonState) => boolean {
  const known = new Map<AutomatonState, boolean>();
  function acceptsAllSuffixes(first: AutomatonState): boolean {
    const reached = new Set([first]);
    for (const state of reached)
      for (const character of known.get(state) ? [] : characters) {
        const next = state.after(character.charCodeAt(0));
        if (!next?.accepts || known.get(next) === false || reached.size > maxStates || !spendStep()) return false;
        reached.add(next);
      }
    for (const state of reached) known.set(state, true);
    return true;
  }
  return (state) => {
    if (!known.has(state)) known.set(state, state.accepts && acceptsAllSuffixes(state));
    return known.get(state) === true;
  };
}

/** Drops the runs that can no longer match. Undefined if one of the first `required` is among them. */
function advanceRuns(runs: readonly AutomatonRun[], code: number, required: number): AutomatonRun[] | undefined {
  const next: AutomatonRun[] = [];
  for (const { index, state: before } of runs) {
    const state = before.after(code);
    if (state !== undefined) next.push({ index, state });
    else if (index < required) return undefined;
  }
  return next;
}
