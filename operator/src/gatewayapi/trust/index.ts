export {
  type Authorities,
  authorityKey,
  type AuthorityProblem,
  type AuthorityRef,
  bundleRefOf,
  createAuthorities,
  type ResolvedTrust,
} from "./authorities.ts";
export { readCertificates } from "./certificates.ts";
export { keyUsageProblem, serverCertificateProblem } from "./leaf.ts";
export { currentCaBundle, deadlineOfBundle, unloadableCaMessages } from "./loose-bundle.ts";
export { describeMissingPem, normalizePemBlock } from "./pem-forms.ts";
export { subjectTitleOf, warningMs, warningTimeOf } from "./validity.ts";
export { readClusterTrustBundle } from "./sources.ts";
