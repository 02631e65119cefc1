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
export { describeMissingPem, strictPem } from "./pem-forms.ts";
export { readClusterTrustBundle } from "./sources.ts";
