// Keeps the released import path `operator` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ type OperatorEnd,
  /** @deprecated */ type OperatorOptions,
  /** @deprecated */ runOperator,
} from "../commands/operator/index.ts";
