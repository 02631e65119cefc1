export {
  /** @deprecated */ formatPath,
  /** @deprecated */ type Segment,
  /** @deprecated */ validateMessage,
  /** @deprecated */ type MessageValidation as Validation,
  /** @deprecated */ type Violation,
} from "../xds/validate/index.ts";
