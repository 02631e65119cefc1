export {
  type Authorities,
  type AuthorityProblem,
  type AuthorityRef,
  authorityKey,
  bundleRefOf,
  createAuthorities,
  type Trust,
} from "./authorities.ts";
export { readCertificates } from "./certificates.ts";
export { keyUsageProblem, serverCertificateProblem } from "./leaf.ts";
export { currentBundle, deadlineOfBundle, faultsOfBundle } from "./loose-bundle.ts";
export { describeMissingPem, strictPem } from "./pem-forms.ts";
export { titleOf, warningMs, warningTimeOf } from "./validity.ts";
export { readClusterTrustBundle } from "./sources.ts";
