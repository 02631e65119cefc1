export {
  /** @deprecated */ formatPath,
  /** @deprecated */ type Segment,
  /** @deprecated */ validateMessage,
  /** @deprecated */ type Validation,
  /** @deprecated */ type Violation,
} from "../xds/validate/index.ts";
