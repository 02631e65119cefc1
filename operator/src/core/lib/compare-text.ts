/** Compares by code units, so that the order does not depend on the machine's locale. */
export const compareText = (left: string, right: string): number => (left === right ? 0 : left < right ? -1 : 1);
