// Chooses `timeoutSeconds` of Kubernetes watches. A dead connection looks the same as a kind without changes. The only
// sign of life that Kubernetes promises is the end of a watch, so watches are short. But restarting them is half of an
// idle operator's work. So where bookmarks keep coming, they serve as the sign of life, and watches are long. An idle
// kind gets bookmarks only if etcd sends progress notifications, as kubeadm configures it.
export type WatchTimeouts = {
  /**
   * How long the next watch should last. Only a kind with few objects gets a long watch, since a missing bookmark costs
   * a new list.
   */
  readonly nextSeconds: (isSmall: boolean) => number;
  /** Call it when a watch has ended at its timeout, and say whether a bookmark has advanced it. */
  readonly ended: (hadBookmark: boolean) => void;
  /**
   * Call it when a watch has been cut off, with its age and the time since its last line. If the previous one was cut
   * off after the same time, that is a proxy's timeout, which is returned.
   */
  readonly cut: (ageMs: number, idleMs: number) => number | undefined;
  /** Call it when the API server is unavailable, which explains why the last watch was cut off. */
  readonly excuse: () => void;
};

/** Many configurations of HAProxy close a connection that is idle for 50 s. */
export const shortWatchSeconds = 48;
export const longWatchSeconds = 240;
/** How often the API server sends a bookmark, if it does. */
export const bookmarkIntervalSeconds = 60;
/** This many watches in a row must have received a bookmark. */
export const bookmarksForLongWatch = 2;
/** A watch that is cut off sooner than this was hit by an accident, and not by a proxy's timeout. */
const minProxyTimeoutMs = 7_000;
const sameTimeoutToleranceMs = 1_000;
/**
 * How long we remember that a watch was cut off. After that, a longer watch may be cut off again, which costs a list.
 */
const rememberMs = { once: 10 * 60_000, repeated: 24 * 3_600_000 };

/** After a proxy has cut a watch off, later ones end before it could do so again. */
export function createWatchTimeouts(now: () => number): WatchTimeouts {
  let lastCutOff: { readonly limitMs: number; readonly untilMs: number; readonly isRepeated: boolean } | undefined;
  let consecutiveBookmarkedWatches = 0;
  return {
    nextSeconds: (isSmall) => {
      if (lastCutOff !== undefined && now() < lastCutOff.untilMs)
        return Math.min(shortWatchSeconds, Math.floor((0.75 * lastCutOff.limitMs) / 1_000));
      return isSmall && consecutiveBookmarkedWatches >= bookmarksForLongWatch ? longWatchSeconds : shortWatchSeconds;
    },
    ended: (hadBookmark) => void (consecutiveBookmarkedWatches = hadBookmark ? consecutiveBookmarkedWatches + 1 : 0),
    cut: (ageMs, idleMs) => {
      consecutiveBookmarkedWatches = 0;
      // A proxy limits how long a connection is idle, or how long a response takes.
      const limitMs = idleMs >= minProxyTimeoutMs ? idleMs : ageMs;
      if (limitMs < minProxyTimeoutMs) return undefined;
      const isRepeated = lastCutOff !== undefined && Math.abs(lastCutOff.limitMs - limitMs) < sameTimeoutToleranceMs;
      lastCutOff = { limitMs, untilMs: now() + (isRepeated ? rememberMs.repeated : rememberMs.once), isRepeated };
      return isRepeated ? limitMs : undefined;
    },
    excuse: () => {
      if (!lastCutOff?.isRepeated) lastCutOff = undefined;
    },
  };
}
