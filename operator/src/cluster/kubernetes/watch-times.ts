// A dead connection looks like a kind without changes. The only sign of life that Kubernetes promises is the end of a
// watch, so watches are short. But starting them again is half of an idle operator's work. So where bookmarks keep
// coming, they take that role. They do for an idle kind only if etcd reports its progress, as kubeadm sets it up.
export type WatchTimes = {
  /** How long the next watch should last. Only a small kind risks a long one, since a missing bookmark costs a list. */
  readonly nextSeconds: (isSmall: boolean) => number;
  /** Call it when a watch has ended on time, and say whether a bookmark has advanced it. */
  readonly ended: (hadBookmark: boolean) => void;
  /** Call it when a watch has not ended on time. Returns the time that it was allowed, if that was the same before. */
  readonly cut: (ageMs: number, idleMs: number) => number | undefined;
  /** Call it when the API server is away, which explains the last cut. */
  readonly excuse: () => void;
};

/** Many configurations of HAProxy close a connection that is idle for 50 s. */
export const shortSeconds = 48;
export const longSeconds = 240;
/** How often the API server sends a bookmark, if it does. */
export const bookmarkSeconds = 60;
/** So many watches in a row must have brought a bookmark. */
export const trialWatches = 2;
/** An earlier cut is an accident, and no proxy's timeout. */
const minLimitMs = 7_000;
const sameLimitMs = 1_000;
/** How long a cut counts. The next longer watch may be cut again, which costs a list. */
const holdMs = { once: 10 * 60_000, repeated: 24 * 3_600_000 };

/** Chooses the times of one kind's watches. After a cut, they end before a proxy could cut them again. */
export function createWatchTimes(now: () => number): WatchTimes {
  let last: { readonly limitMs: number; readonly untilMs: number; readonly isRepeated: boolean } | undefined;
  let withBookmarks = 0;
  return {
    nextSeconds: (isSmall) => {
      if (last !== undefined && now() < last.untilMs)
        return Math.min(shortSeconds, Math.floor((0.75 * last.limitMs) / 1_000));
      return isSmall && withBookmarks >= trialWatches ? longSeconds : shortSeconds;
    },
    ended: (hadBookmark) => void (withBookmarks = hadBookmark ? withBookmarks + 1 : 0),
    cut: (ageMs, idleMs) => {
      withBookmarks = 0;
      // A proxy limits how long a connection is idle, or how long a response takes.
      const limitMs = idleMs >= minLimitMs ? idleMs : ageMs;
      if (limitMs < minLimitMs) return undefined;
      const isRepeated = last !== undefined && Math.abs(last.limitMs - limitMs) < sameLimitMs;
      last = { limitMs, untilMs: now() + (isRepeated ? holdMs.repeated : holdMs.once), isRepeated };
      return isRepeated ? limitMs : undefined;
    },
    excuse: () => {
      if (!last?.isRepeated) last = undefined;
    },
  };
}
