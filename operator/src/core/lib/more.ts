/** Counts what a list omits: "1 more problem", "2 more problems". */
export const more = (count: number, noun: string): string => `${count} more ${noun}${count === 1 ? "" : "s"}`;
