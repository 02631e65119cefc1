// Tracks which optional kinds and fields the operator can use: those whose CRD is installed and that RBAC allows.
import type { Unavailability } from "../gatewayapi/index.ts";
import type { ServedKinds } from "../cluster/kubernetes/index.ts";
import { type Clock, deepEqual, systemClock } from "../core/lib/index.ts";
import type { KindState } from "../cluster/source/index.ts";
import type { OptionalField, StoredKind } from "../core/store/index.ts";

export type AvailabilityOptions = {
  /** Optional kinds, whose cached objects must not be used while the kind is unavailable. */
  readonly kinds: readonly StoredKind[];
  readonly served: ServedKinds["served"];
  readonly absentFields: () => ReadonlySet<OptionalField>;
  readonly versionProblem: () => string | undefined;
  /** The state of each watched kind. */
  readonly states: () => ReadonlyMap<StoredKind, KindState>;
  /** Called with the unavailable kinds, starting with the first `update`. */
  readonly onChange: (unavailable: ReadonlyMap<StoredKind | OptionalField, Unavailability>) => void;
  readonly clock?: Clock;
  /** Milliseconds since 1970. */
  readonly now?: () => number;
};

export type Availability = {
  /** Checks for changes. */
  readonly update: () => void;
  readonly close: () => void;
};

/**
 * How long cached objects stay in effect while their kind is forbidden. A starting API server denies requests until it
 * has loaded its roles.
 */
const forbiddenGraceMs = 10_000;

export function createAvailability(options: AvailabilityOptions): Availability {
  const { clock = systemClock, now = Date.now } = options;
  let lastReported: ReadonlyMap<StoredKind | OptionalField, Unavailability> | undefined;
  let cancel: (() => void) | undefined;
  let isClosed = false;

  function update(): void {
    if (isClosed) return;
    cancel?.();
    cancel = undefined;
    const states = options.states();
    const unavailable = new Map<StoredKind | OptionalField, Unavailability>();
    for (const field of options.absentFields()) unavailable.set(field, { kind: "absent" });
    const versionProblem = options.versionProblem();
    if (versionProblem !== undefined) unavailable.set("GatewayClass", { kind: "unsupported", message: versionProblem });
    for (const kind of options.kinds) {
      const state = options.served().has(kind)
        ? unavailabilityOf(kind, states.get(kind))
        : ({ kind: "absent" } as const);
      if (state !== undefined) unavailable.set(kind, state);
    }
    if (lastReported !== undefined && deepEqual([...lastReported], [...unavailable])) return;
    lastReported = unavailable;
    options.onChange(unavailable);
  }

  /** Why a served kind is unavailable, if it is. Until its objects are listed, the previous result stays. */
  function unavailabilityOf(kind: StoredKind, state: KindState | undefined): Unavailability | undefined {
    const before = lastReported === undefined ? ({ kind: "absent" } as const) : lastReported.get(kind);
    if (state === undefined) return before;
    const { isListed, trouble } = state;
    if (trouble?.kind !== "forbidden") return isListed ? undefined : before;
    const remainingMs = isListed ? trouble.since + forbiddenGraceMs - now() : 0;
    if (remainingMs <= 0) return { kind: "unreadable", message: trouble.message };
    cancel = clock.after(remainingMs, update);
    return before;
  }

  return {
    update,
    close: () => {
      isClosed = true;
      cancel?.();
    },
  };
}
