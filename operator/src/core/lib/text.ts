/** A number with its noun: "1 route", "2 routes". */
export const counted = (count: number, noun: string, nouns = `${noun}s`): string =>
  `${count} ${count === 1 ? noun : nouns}`;

/** Counts what a list omits: "1 more problem", "2 more problems". */
export const more = (count: number, noun: string): string => counted(count, `more ${noun}`);

/** Compares by code units, so that the order does not depend on the machine's locale. */
export const compareText = (left: string, right: string): number => (left === right ? 0 : left < right ? -1 : 1);

/** The message of whatever was thrown. */
export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
