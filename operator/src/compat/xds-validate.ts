// Keeps the released import path `xds/validate` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ formatPath,
  /** @deprecated */ type Segment,
  /** @deprecated */ validateMessage,
  /** @deprecated */ type MessageValidation as Validation,
  /** @deprecated */ type Violation,
} from "../xds/validate/index.ts";
