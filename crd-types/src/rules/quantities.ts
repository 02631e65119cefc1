import { type CelFunc, celFunc, celMethod, CelScalar } from "@bufbuild/cel";

const { DOUBLE, STRING } = CelScalar;

function amountOf(text: string): number {
  const [, number, binary, decimal = " "] = /^(.*[\d.])(?:([KMGTPE])i|([numkMGTPE]))?$/.exec(text) ?? [];
  const unit = binary ? 1024 ** " KMGTPE".indexOf(binary) : 1000 ** ("num kMGTPE".indexOf(decimal) - 3);
  const amount = Number(number) * unit;
  if (Number.isNaN(amount)) throw new Error(`${JSON.stringify(text)} is no quantity`);
  return amount;
}

/** The part of https://kubernetes.io/docs/reference/using-api/cel/#kubernetes-quantity-library that our rules use. */
export const quantityFunctions: readonly CelFunc[] = [
  celFunc("quantity", [STRING], DOUBLE, amountOf),
  celMethod("asApproximateFloat", DOUBLE, [], DOUBLE, function asApproximateFloat() {
    return this;
  }),
];
