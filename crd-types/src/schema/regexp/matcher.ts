import { contains } from "./charset.ts";
import { compileProgram, type Program } from "./program.ts";
import { parsePattern } from "./syntax.ts";

export type Matcher = { readonly test: (text: string) => boolean };

/** A DFA state: a set of program positions and its transitions, built lazily. */
type State = {
  /** Positions that consume a character. */
  readonly chars: readonly number[];
  readonly accepts: boolean;
  readonly acceptsAtEnd: boolean;
  readonly ascii: (State | undefined)[];
  readonly others: Map<number, State>;
};

// The limits of the cache of states, which is cleared when it exceeds one. Hostile text can create many states.
const maxStates = 1000;
const maxPlaces = 1_000_000;
const maxTransitions = 20_000;

/**
 * Compiles a CRD pattern with RE2's semantics and linear matching time. JavaScript's RegExp backtracks: the Gateway API's `^[!-~]+([\t
 * ]?[!-~]+)*$` takes exponential time for a header of 100 letters that ends in an umlaut.
 *
 * @throws PatternError if the pattern cannot be parsed.
 */
export function compilePattern(source: string): Matcher {
  const program = compileProgram(parsePattern(source));
  let states = new Map<string, State>();
  /** The number of program positions in all states together. */
  let places = 0;
  let transitions = 0;

  function stateOf(reached: Iterable<number>, atBegin: boolean): State {
    const { chars, ends, accepts } = follow(program, reached, atBegin);
    const acceptsAtEnd = accepts || reachesMatchAtEnd(program, ends, atBegin);
    const key = `${accepts}:${acceptsAtEnd}:${chars.join()}`;
    const known = states.get(key);
    if (known !== undefined) return known;
    const state: State = { chars, accepts, acceptsAtEnd, ascii: [], others: new Map() };
    states.set(key, state);
    places += chars.length;
    return state;
  }

  function step(from: State, char: number): State {
    if (states.size > maxStates || places > maxPlaces || transitions > maxTransitions) forget();
    const reached = new Set<number>([program.start]);
    for (const place of from.chars) {
      const instruction = program.instructions[place];
      if (instruction?.kind === "char" && contains(instruction.set, char)) reached.add(instruction.next);
    }
    const to = stateOf(reached, false);
    transitions++;
    if (char < 128) from.ascii[char] = to;
    else from.others.set(char, to);
    return to;
  }

  function forget(): void {
    states = new Map();
    places = 0;
    transitions = 0;
    first = stateOf([program.start], true);
  }

  let first: State = stateOf([program.start], true);

  return {
    test: (text) => {
      let state = first;
      for (let index = 0; index < text.length; index++) {
        if (state.accepts) return true;
        const char = text.codePointAt(index) ?? 0;
        if (char > 0xffff) index++;
        state = (char < 128 ? state.ascii[char] : state.others.get(char)) ?? step(state, char);
      }
      return state.acceptsAtEnd;
    },
  };
}

/** Follows all transitions that need neither a character nor the end of the text. */
function follow({ instructions }: Program, places: Iterable<number>, atBegin: boolean) {
  const seen = new Set<number>();
  const chars: number[] = [];
  const ends: number[] = [];
  let accepts = false;
  const waiting = [...places];
  for (let place = waiting.pop(); place !== undefined; place = waiting.pop()) {
    if (seen.has(place)) continue;
    seen.add(place);
    const instruction = instructions[place];
    if (instruction?.kind === "char") chars.push(place);
    else if (instruction?.kind === "end") ends.push(place);
    else if (instruction?.kind === "match") accepts = true;
    else if (instruction?.kind === "split") for (const next of instruction.nexts) waiting.push(next);
    else if (instruction?.kind === "begin" && atBegin) waiting.push(instruction.next);
  }
  return { chars: chars.sort((a, b) => a - b), ends: ends.sort((a, b) => a - b), accepts };
}

function reachesMatchAtEnd(program: Program, ends: readonly number[], atBegin: boolean): boolean {
  const passed = new Set<number>();
  let open = ends;
  while (open.length > 0) {
    const afterEnd = open.flatMap((place) => {
      passed.add(place);
      const instruction = program.instructions[place];
      return instruction?.kind === "end" ? [instruction.next] : [];
    });
    const { accepts, ends: more } = follow(program, afterEnd, atBegin);
    if (accepts) return true;
    open = more.filter((place) => !passed.has(place));
  }
  return false;
}
