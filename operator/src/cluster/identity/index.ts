export { type CertificateSubject, createAuthority, issueCertificate, type KeyPair, validityFrom } from "./authority.ts";
export { nodeClusterOf } from "../../core/ir/index.ts";
export { authorizeProxy } from "./authorize-proxy.ts";
export {
  createIdentity,
  isReplicaCertificate,
  type OperatorIdentity,
} from "./identity.ts";
export { isProxyCertificate, proxyRenewalPeriod, proxyUri } from "./proxy-identity.ts";
export type { ServerCredentials } from "./server-credentials.ts";
export { isIssuedBy, lifetimeElapsed, splitCertificates } from "../../core/lib/index.ts";
export { type CaMaintenance, type ObservedSecret, openStoredTrust } from "./stored-trust.ts";
export { type CaTrust, parseTrust, type SecretData } from "./trust.ts";
export { testCaHandshake } from "./try-authority.ts";
