export { type Violation, violationAt } from "./violation.ts";
export { labelViolations, labelValueViolations, qualifiedNameViolations, subdomainViolations } from "./names.ts";
export { metadataViolations } from "./metadata.ts";
export { overlaidFieldsOf, overlayAdvice, overlaySchemaOf } from "./overlay.ts";
export { completeBuiltin, metadataViolationsOf, objectViolations, schemaOf } from "./object.ts";
export { withCurrentFields } from "./former-fields.ts";
export { readPod } from "./pod.ts";
