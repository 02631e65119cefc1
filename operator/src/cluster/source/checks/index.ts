// Validates manifests as kubectl and the API server do, so that a file means the same here as in a cluster. The CEL
// rules of CRDs are evaluated as they are, so a new release of the Gateway API needs no work here. The rules for built-in
// kinds are written by hand, because Kubernetes has them only in Go. `test/oracle` compares both with the real code.
export { type ApiViolation } from "./violation.ts";
export { metadataViolations } from "./metadata.ts";
export { overlaidFieldsOf, overlayAdvice, overlaySchemaOf } from "./overlay.ts";
export { completeBuiltin, metadataViolationsOf, objectViolations, schemaOfKind } from "./object.ts";
export { withCurrentFields } from "./former-fields.ts";
export { readPod } from "./pod.ts";
export { metadataWithoutNulls } from "./nulls.ts";
