import type { Clock } from "../../../../core/lib/index.ts";
import type { History } from "./history.ts";
import { isNewer, type Observed } from "./plan.ts";

/** What the writer knows about an object beyond the store. */
export type Track = {
  readonly history: History;
  /** A newer version than the watch has reported. */
  ahead?: Observed | undefined;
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
  /** Set once we have logged that the entries of others leave no room for ours. */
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
  readonly waiting: () => number;
  readonly close: () => void;
};

export function createTracks(clock: Clock, createHistory: () => History): Tracks {
  const tracks = new Map<string, Track>();

  function wait(track: Track, delayMs: number, action: () => void): void {
    track.wait?.();
    track.wait = clock.after(delayMs, () => {
      track.wait = undefined;
      action();
    });
  }

  return {
    get: (key) => tracks.get(key),
    ensure: (key) => {
      const track = tracks.get(key) ?? { history: createHistory(), conflicts: 0, failures: 0 };
      tracks.set(key, track);
      return track;
    },
    forget: (key) => {
      tracks.get(key)?.wait?.();
      tracks.delete(key);
    },
    wait,
    waiting: () => [...tracks.values()].filter((track) => track.wait !== undefined).length,
    close: () => {
      for (const track of tracks.values()) track.wait?.();
      tracks.clear();
    },
  };
}

/** The newest known state of an object. Forgets a state that the watch has caught up with. */
export function newestOf(track: Track | undefined, seen: Observed): Observed {
  const ahead = track?.ahead;
  if (track === undefined || ahead === undefined) return seen;
  if (ahead.uid === seen.uid && isNewer(ahead.resourceVersion, seen.resourceVersion)) return ahead;
  track.ahead = undefined;
  return seen;
}
