// Keeps the released import path `source/checks` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ completeBuiltin,
  /** @deprecated */ labelValueViolations,
  /** @deprecated */ labelViolations,
  /** @deprecated */ metadataViolations,
  /** @deprecated */ metadataViolationsOf,
  /** @deprecated */ objectViolations,
  /** @deprecated */ overlaySchemaOf,
  /** @deprecated */ qualifiedNameViolations,
  /** @deprecated */ readPod,
  /** @deprecated */ schemaOfKind as schemaOf,
  /** @deprecated */ subdomainViolations,
  /** @deprecated */ type ApiViolation as Violation,
  /** @deprecated */ violationAt,
} from "../cluster/source/checks/index.ts";
export {
  /** @deprecated Use `Violation`. */
  type ApiViolation as Fault,
  /** @deprecated Use `violationAt`. */
  violationAt as faultAt,
  /** @deprecated Use `metadataViolationsOf`. */
  metadataViolationsOf as metadataFaultsOf,
  /** @deprecated Use `labelViolations`. */
  labelViolations as labelFaults,
  /** @deprecated Use `labelValueViolations`. */
  labelValueViolations as labelValueFaults,
  /** @deprecated Use `metadataViolations`. */
  metadataViolations as metadataFaults,
  /** @deprecated Use `objectViolations`. */
  objectViolations as objectFaults,
  /** @deprecated Use `qualifiedNameViolations`. */
  qualifiedNameViolations as qualifiedNameFaults,
  /** @deprecated Use `subdomainViolations`. */
  subdomainViolations as subdomainFaults,
} from "../cluster/source/checks/index.ts";
