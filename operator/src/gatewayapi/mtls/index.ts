export { withCallerIdentity } from "./calling-listeners.ts";
export { createEnrolledPods, type EnrolledPods } from "./enrolled-pods.ts";
export { createEnrolments, type Enrolments } from "./enrolments.ts";
export { createMeshNodes } from "./mesh-nodes.ts";
export { exemptMtlsImports, withMtls } from "./mtls-backends.ts";
export { createReceivers, type Receivers } from "./receivers.ts";
export { defaultTrustDomain, peerBundleProblems } from "./trust.ts";
