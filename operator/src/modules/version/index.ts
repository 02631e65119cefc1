export {
  annotationVersionForAbi,
  boundOpenVersionRange,
  claimBuiltFor,
  claimForAbi,
  claimForRange,
  envoyVersionAnnotation,
  type VersionClaim,
  versionClaimProblem,
} from "./claim.ts";
export { formatEnvoyVersion, parseEnvoyVersion } from "./envoy-version.ts";
