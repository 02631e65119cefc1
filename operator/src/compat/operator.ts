export {
  /** @deprecated */ type OperatorEnd,
  /** @deprecated */ type OperatorOptions,
  /** @deprecated */ runOperator,
} from "../commands/operator/index.ts";
