// What can be edited, and random edits of it. A number is a version, and 0 means that the object is absent.
import type { Dice } from "../../support/features.ts";
import { type Place, places } from "./places.ts";

export const extensionNames = ["one", "two", "three"] as const;
export type ExtensionName = (typeof extensionNames)[number];

export type Extension = {
  readonly kind: "lua" | "wasm" | "native";
  /** `except` skips the door `open`, and `service` targets the backends' Services. */
  readonly reach: "all" | "except" | "service";
  readonly phase: "AUTHN" | "AUTHZ" | "STATS" | "UNSPECIFIED";
  readonly version: number;
};

export type State = Readonly<Partial<Record<ExtensionName, Extension | undefined>>> & {
  /** A local limit before the other filters of each rule. */
  readonly ruleLimit: number;
  readonly listenerLimit: number;
  readonly listenerAuth: number;
  readonly listenerGuard: number;
  readonly serviceGuard: number;
  /** A filter after the guard of each rule. */
  readonly lastFilter: number;
  /** The version of the filters that wait, and of the guards. */
  readonly filters: number;
  /** The processor's filter calls another Service. */
  readonly otherProcessor: number;
  readonly otherRoute: number;
  readonly otherListener: number;
  readonly certificate: number;
  readonly idleTimeout: number;
  readonly splitTables: number;
  readonly servicePolicy: number;
  /** The Service to which the rules forward. */
  readonly backend: "app" | "twin";
  /** What is deleted although waiting requests need it. */
  readonly lost?: Place | "backends" | "servers" | "filters" | "listeners" | undefined;
};

export type Edit = Partial<State>;

const counters = [
  "ruleLimit",
  "listenerLimit",
  "listenerAuth",
  "listenerGuard",
  "serviceGuard",
  "lastFilter",
  "filters",
  "otherProcessor",
  "otherRoute",
  "otherListener",
  "certificate",
  "idleTimeout",
  "splitTables",
  "servicePolicy",
] as const;

export const bareState: State = {
  ...(Object.fromEntries(counters.map((name) => [name, 0])) as Record<(typeof counters)[number], number>),
  backend: "app",
};

const drawExtension = (dice: Dice): Extension => ({
  kind: dice.pick(["lua", "wasm", "native"]),
  reach: dice.pick(["all", "except", "service"]),
  phase: dice.pick(["AUTHN", "AUTHZ", "STATS", "UNSPECIFIED"]),
  version: 1,
});

export function drawState(dice: Dice): State {
  // Without extensions and filters of the listener, requests take other filter chains.
  const share = dice.pick([0, 0.2, 0.5]);
  return {
    ...bareState,
    ...Object.fromEntries(counters.map((name) => [name, Number(dice.chance(name === "ruleLimit" ? 0.5 : share))])),
    ...Object.fromEntries(
      extensionNames.flatMap((name) => (dice.chance(share * 1.5) ? [[name, drawExtension(dice)]] : [])),
    ),
  };
}

function drawChange(dice: Dice, state: State): Edit {
  if (dice.chance(0.45)) {
    const name = dice.pick(extensionNames);
    const old = state[name];
    if (old === undefined) return { [name]: drawExtension(dice) };
    const edited = { ...old, version: old.version + 1 };
    return { [name]: dice.pick([undefined, edited, { ...drawExtension(dice), version: edited.version }]) };
  }
  if (dice.chance(0.08)) return { backend: state.backend === "app" ? "twin" : "app" };
  if (dice.chance(0.1)) {
    const lost = dice.pick([dice.pick(places), "backends", "servers", "filters", "listeners"] as const);
    return { lost: state.lost === undefined ? lost : undefined };
  }
  const name = dice.pick([...counters, "ruleLimit", "ruleLimit", "listenerLimit"] as const);
  return { [name]: state[name] > 0 && dice.chance(0.6) ? 0 : state[name] + 1 };
}

/** Some edits change several objects at once. */
export const drawEdit = (dice: Dice, state: State): Edit => ({
  ...drawChange(dice, state),
  ...(dice.chance(0.25) && drawChange(dice, state)),
});
