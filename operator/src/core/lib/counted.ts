/** A number with its noun: "1 route", "2 routes". */
export const counted = (count: number, noun: string, nouns = `${noun}s`): string =>
  `${count} ${count === 1 ? noun : nouns}`;

/** Counts what a list omits: "1 more problem", "2 more problems". */
export const more = (count: number, noun: string): string => counted(count, `more ${noun}`);
