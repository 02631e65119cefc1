// The inputs of the law. In a round, requests wait while Envoy gets some edits.
import type { Dice } from "../../support/features.ts";
import { type Place, places } from "./places.ts";
import { bareState, drawEdit, drawState, type Edit, type Extension, extensionNames, type State } from "./states.ts";

export type Round = {
  readonly from: State;
  readonly places: readonly Place[];
  readonly edits: readonly Edit[];
  /** After the edits, the requests go on waiting until the timers of Envoy and of the operator have fired. */
  readonly lingers: boolean;
};

/** The round as text, without the objects that are absent at its start. */
export function describeRound({ from, ...rest }: Round): string {
  const present = Object.fromEntries(Object.entries(from).filter(([, value]) => value !== 0));
  return JSON.stringify({ from: present, ...rest }, (_, value: unknown) => value ?? "none");
}

export const statesOf = ({ from, edits }: Round): readonly State[] =>
  edits.reduce((states, edit) => [...states, { ...from, ...states.at(-1), ...edit }], [from]);

/** Whether a state has what makes a request wait at a place. */
function canWait(state: State, place: Place): boolean {
  const extensions = extensionNames.flatMap((name) => state[name] ?? []);
  if (place === "listener") return state.listenerAuth > 0;
  if (place === "script") return extensions.some(({ kind }) => kind === "lua");
  return place !== "plugin" || extensions.some(({ kind, reach }) => kind === "wasm" && reach !== "service");
}

export function drawRound(dice: Dice): Round {
  const from = drawState(dice);
  const edits: Edit[] = [];
  for (let state = from, left = dice.pick([1, 1, 2, 3, 5]); left > 0; left--) {
    const edit = drawEdit(dice, state);
    edits.push(edit);
    state = { ...state, ...edit };
  }
  // A delay cannot be cut short, so few rounds have one.
  const drawn = places.filter((place) => canWait(from, place) && dice.chance(place === "delay" ? 0.15 : 0.4));
  return { from, places: drawn.length > 0 ? drawn : ["auth"], edits, lingers: dice.chance(0.08) };
}

function known(start: Edit, edits: readonly Edit[], lingers = false): Round {
  const from = { ...bareState, ...start };
  return {
    from,
    places: places.filter((place) => canWait(from, place) && (lingers || place !== "delay")),
    edits,
    lingers,
  };
}

function editedAndRemoved(kind: Extension["kind"], reach: Extension["reach"], phase: Extension["phase"]): Round {
  const one = { kind, reach, phase, version: 1 };
  return known({ one }, [{ one: { ...one, version: 2 } }, { one: { ...one, version: 3 } }, { one: undefined }]);
}

/** Rounds that each run has, by name. All have crashed Envoy 1.40, or are close to one that has. */
export const knownRounds: Readonly<Record<string, Round>> = {
  // Envoy drops an idle gRPC client while its calls still run, and ends the calls to a cluster that is removed.
  "long-wait": known({}, [{ otherRoute: 1, otherProcessor: 1 }], true),
  // Envoy frees an ECDS resource while requests still use its composite filters.
  "last-rule-limit": known({ ruleLimit: 1 }, [{ ruleLimit: 0 }]),
  "first-rule-limit": known({}, [{ ruleLimit: 1 }, { ruleLimit: 0 }]),
  "last-listener-limit": known({ listenerLimit: 1, listenerAuth: 1 }, [{ listenerLimit: 0 }, { listenerLimit: 2 }]),
  // Envoy selects the route again from the newest scoped routes, whose guards are in other slots.
  "split-table": known({ splitTables: 1, listenerAuth: 1 }, [{ ruleLimit: 1 }]),
  "skipped-guard": editedAndRemoved("lua", "all", "UNSPECIFIED"),
  "script-with-except": editedAndRemoved("lua", "except", "UNSPECIFIED"),
  "plugin-with-except": editedAndRemoved("wasm", "except", "AUTHZ"),
  "module-with-except": editedAndRemoved("native", "except", "STATS"),
  "script-of-service": editedAndRemoved("lua", "service", "AUTHN"),
  "plugin-of-service": editedAndRemoved("wasm", "service", "UNSPECIFIED"),
  "module-of-service": editedAndRemoved("native", "service", "AUTHZ"),
};
