import type { Clock } from "../../../../core/lib/index.ts";
import type { History } from "./history.ts";
import { isNewer, type Observed } from "./plan.ts";

/** What the writer knows about an object beyond the store. */
export type Track = {
  readonly history: History;
  /** A newer version than the watch has reported. */
  ahead?: { readonly object: Observed; readonly cancelDoubt: () => void } | undefined;
  /** A version that caused a conflict: do not base a write on it. */
  stale?: string | undefined;
  /** The watch is late: read the object. */
  reread?: boolean;
  /** Consecutive conflicts. */
  conflicts: number;
  failures: number;
  /** The status that could not be written. A different one may be tried at once. */
  failed?: unknown;
  /** The hash (`effectOf`) of a patch whose fields the server drops, so that sending it is useless. */
  ineffective?: string | undefined;
  /** Set once we have logged that other controllers' entries leave no room for ours. */
  crowded?: boolean;
  /** Cancels the scheduled action. */
  wait?: (() => void) | undefined;
};

export type Tracks = {
  readonly get: (key: string) => Track | undefined;
  readonly ensure: (key: string) => Track;
  readonly forget: (key: string) => void;
  /** Schedules `action`, and replaces what was scheduled for the object. */
  readonly wait: (track: Track, delayMs: number, action: () => void) => void;
  /** Notes a version from a response. Calls `onDoubt` if the watch has not caught up with it in time. */
  readonly advance: (track: Track, object: Observed, onDoubt: () => void) => void;
  readonly waiting: () => number;
  readonly close: () => void;
};

/** A watch that is this late may never report the version, because a restore of etcd has undone it. */
const doubtMs = 30_000;

export function createTracks(clock: Clock, createHistory: () => History): Tracks {
  const tracks = new Map<string, Track>();

  function wait(track: Track, delayMs: number, action: () => void): void {
    track.wait?.();
    track.wait = clock.after(delayMs, () => {
      track.wait = undefined;
      action();
    });
  }

  function stop(track: Track | undefined): void {
    track?.wait?.();
    track?.ahead?.cancelDoubt();
  }

  return {
    get: (key) => tracks.get(key),
    ensure: (key) => {
      const track = tracks.get(key) ?? { history: createHistory(), conflicts: 0, failures: 0 };
      tracks.set(key, track);
      return track;
    },
    forget: (key) => {
      stop(tracks.get(key));
      tracks.delete(key);
    },
    wait,
    advance: (track, object, onDoubt) => {
      track.ahead?.cancelDoubt();
      track.ahead = { object, cancelDoubt: clock.after(doubtMs, onDoubt) };
    },
    waiting: () => [...tracks.values()].filter((track) => track.wait !== undefined).length,
    close: () => {
      for (const track of tracks.values()) stop(track);
      tracks.clear();
    },
  };
}

/** The newest known state of an object. Forgets a state that the watch has caught up with. */
export function newestOf(track: Track | undefined, seen: Observed): Observed {
  if (track?.ahead === undefined) return seen;
  const { object, cancelDoubt } = track.ahead;
  if (object.uid === seen.uid && isNewer(object.resourceVersion, seen.resourceVersion)) return object;
  cancelDoubt();
  track.ahead = undefined;
  return seen;
}
