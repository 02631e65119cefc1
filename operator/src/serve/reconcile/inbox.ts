import { type EndpointSlice, LabelServiceName } from "@gatewright/crd-types/discovery/v1";
import { type Change, objectKey, type Store } from "../../core/store/index.ts";
import type { Lane } from "./loop.ts";

/** The work queue of the reconcile loop: actions that wait for its next pass (round). */
export type Inbox = {
  readonly add: (action: () => void) => void;
  /** Adds an action for changed objects, and returns its lane. */
  readonly addChanges: (changes: readonly Change[], action: () => void) => Lane;
  /** Returns the actions for a round of this lane, in order. */
  readonly take: (lane: Lane) => readonly (() => void)[];
  /** Returns the actions of the fast lane that may overtake the running round, since it changes none of their subjects. */
  readonly takeOvertaking: () => readonly (() => void)[];
};

/**
 * Queues actions for the loop. Changes of EndpointSlices and pods take the fast lane, which skips the batching delay.
 * They do not if they would overtake a waiting change of the same Service, slice or pod.
 */
export function createInbox({ objects }: Store): Inbox {
  let fastLane: { readonly action: () => void; readonly subjects: readonly string[]; readonly mayOvertake: boolean }[] =
    [];
  let batchedActions: (() => void)[] = [];
  let waitingSubjects = new Set<string>();
  let runningSubjects = new Set<string>();

  function subjectsOf({ kind, key, object }: Change): readonly string[] {
    if (kind === "Service" || kind === "Pod") return [`${kind} ${key}`];
    if (kind !== "EndpointSlice") return [];
    return [`EndpointSlice ${key}`, ...serviceSubjectOf(object), ...serviceSubjectOf(objects.EndpointSlice.get(key))];
  }

  return {
    add: (action) => void batchedActions.push(action),
    addChanges: (changes, action) => {
      const subjects = changes.flatMap(subjectsOf);
      const takesFastLane =
        changes.every(({ kind }) => kind === "EndpointSlice" || kind === "Pod") &&
        !subjects.some((subject) => waitingSubjects.has(subject));
      if (takesFastLane) {
        const mayOvertake = !subjects.some((subject) => runningSubjects.has(subject));
        // Later changes of these subjects must stay behind this one.
        if (!mayOvertake) for (const subject of subjects) runningSubjects.add(subject);
        fastLane.push({ action, subjects, mayOvertake });
        return "fast";
      }
      batchedActions.push(action);
      for (const subject of subjects) waitingSubjects.add(subject);
      return "whole";
    },
    take: (lane) => {
      const fastActions = fastLane.map(({ action }) => action);
      runningSubjects = new Set([
        ...fastLane.flatMap(({ subjects }) => subjects),
        ...(lane === "fast" ? [] : waitingSubjects),
      ]);
      fastLane = [];
      if (lane === "fast") return fastActions;
      const taken = [...fastActions, ...batchedActions];
      batchedActions = [];
      waitingSubjects = new Set();
      return taken;
    },
    takeOvertaking: () => {
      const taken = fastLane.flatMap(({ action, mayOvertake }) => (mayOvertake ? action : []));
      fastLane = fastLane.filter(({ mayOvertake }) => !mayOvertake);
      return taken;
    },
  };
}

function serviceSubjectOf(slice: EndpointSlice | undefined): readonly string[] {
  const { namespace = "", labels } = slice?.metadata ?? {};
  const name = labels?.[LabelServiceName];
  return name === undefined ? [] : [`Service ${objectKey(namespace, name)}`];
}
