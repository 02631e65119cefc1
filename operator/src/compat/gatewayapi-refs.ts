// Keeps the released import path `gatewayapi/refs` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ createGrants,
  /** @deprecated */ type GrantFrom,
  /** @deprecated */ grantProblem,
  /** @deprecated */ type Grants,
  /** @deprecated */ type GrantTo,
  /** @deprecated */ isSameOverride,
  /** @deprecated */ isSupportedTarget,
  /** @deprecated */ overrideTestFailure as overrideFailure,
  /** @deprecated */ overrideGrantProblem,
  /** @deprecated */ overrideProblem,
  /** @deprecated */ objectRejectionOf as rejectionOf,
  /** @deprecated */ targetedServices,
} from "../gatewayapi/refs/index.ts";
export {
  /** @deprecated Use `rejectionOf`. */
  objectRejectionOf as refusalOf,
} from "../gatewayapi/refs/index.ts";
