export { createAuthority, issueCertificate, lifetimeFrom } from "./authority.ts";
export { nodeClusterOf } from "../../core/ir/index.ts";
export { authorizeProxy, type ConnectingProxy } from "./authorize-proxy.ts";
export {
  createIdentity,
  type Identity,
  type IdentityOptions,
  type ObservedSecret,
  type SecretDamage,
} from "./identity.ts";
export { isProxy } from "./proxy-identity.ts";
export { isReplica } from "./replica-identity.ts";
export type { ServerCredentials, ServerMaterial } from "./server-credentials.ts";
export { ageOf, certificatesIn, isIssuedBy } from "../../core/lib/index.ts";
export type { SecretData } from "./trust.ts";
