import assert from "node:assert/strict";

/** A cost as it was last counted. `why` says what makes it up; whoever changes the figure rewrites that. */
export type Budget = { readonly figure: number; readonly margin: number; readonly why: string };

/** A cost that has fallen fails too, or it could grow back unnoticed. */
export function assertWithin(what: string, counted: number, { figure, margin, why }: Budget): void {
  const advice =
    counted < figure
      ? "Record the gain in test/bench/counts/budgets.ts."
      : "Avoid the cost, or raise the figure in test/bench/counts/budgets.ts and say why.";
  assert.ok(
    Math.abs(counted - figure) <= margin,
    `${what}: ${counted}, but the recorded figure is ${figure} ± ${margin} (${why}). ${advice}`,
  );
}
