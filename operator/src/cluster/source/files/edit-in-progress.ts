// Decides when an edit of the files is complete. Editors, git and copying programs take several steps, and a state
// between them may have a route without its guard.
import type { Clock } from "../../../core/lib/index.ts";

export type EditInProgress = {
  /** Notes that a path has changed. */
  readonly touch: (path: string) => void;
  /** Notes that a file is missing or empty. Returns whether it may still come back. */
  readonly awaits: (file: string) => boolean;
  readonly awaited: () => readonly string[];
  readonly stopAwaiting: (file: string) => void;
  /** Call it before reading. The result says afterwards whether what was read must wait for more. */
  readonly beginReading: () => (removesObjects: boolean) => boolean;
  /** Call it when everything that was read has been reported. */
  readonly end: () => void;
  readonly close: () => void;
};

/** A pause of this length ends an edit of several files. Changes of the same path, such as a log, do not prolong it. */
const quietMs = 100;

/** The longest wait, in units of `graceMs`, while ever more paths change. */
const maxGraces = 5;

/** `onDue` is called when a wait has ended, so that the files must be read again. */
export function createEditInProgress(
  clock: Clock,
  graceMs: number,
  onDue: (isFileGone: boolean) => void,
): EditInProgress {
  const touched = new Set<string>();
  /** The timer of each absent file; undefined once it has run out. */
  const absent = new Map<string, (() => void) | undefined>();
  let cancelQuiet: (() => void) | undefined;
  let cancelLimit: (() => void) | undefined;
  let isOverdue = false;

  function touch(path: string): void {
    if (absent.has(path)) {
      // It may have come and gone again while nobody looked.
      absent.get(path)?.();
      waitFor(path, maxGraces);
    }
    if (touched.has(path)) return;
    touched.add(path);
    cancelQuiet?.();
    cancelQuiet = clock.after(quietMs, () => {
      cancelQuiet = undefined;
      onDue(false);
    });
  }

  function waitFor(file: string, graces: number): void {
    const expire = () => {
      if (cancelQuiet !== undefined && touched.size > 1 && graces > 1) return waitFor(file, graces - 1);
      absent.set(file, undefined);
      onDue(true);
    };
    absent.set(file, clock.after(graceMs, expire));
  }

  function end(): void {
    cancelQuiet?.();
    cancelLimit?.();
    [cancelQuiet, cancelLimit, isOverdue] = [undefined, undefined, false];
    touched.clear();
  }

  return {
    touch,
    awaits: (file) => {
      if (!absent.has(file)) waitFor(file, maxGraces);
      return absent.get(file) !== undefined;
    },
    awaited: () => [...absent.keys()],
    stopAwaiting: (file) => {
      const cancel = absent.get(file);
      absent.delete(file);
      if (cancel === undefined) return;
      cancel();
      // Only a part of the file may be there yet.
      touched.delete(file);
      touch(file);
    },
    beginReading: () => {
      const wasQuiet = cancelQuiet === undefined;
      return (removesObjects) => {
        const mayContinue = !wasQuiet || cancelQuiet !== undefined;
        if (isOverdue || (absent.size === 0 && !(mayContinue && (removesObjects || touched.size > 1)))) return false;
        cancelLimit ??= clock.after(maxGraces * graceMs, () => {
          isOverdue = true;
          onDue(false);
        });
        return true;
      };
    },
    end,
    close: () => {
      end();
      for (const cancel of absent.values()) cancel?.();
    },
  };
}
