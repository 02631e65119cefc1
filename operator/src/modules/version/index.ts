export {
  claimBuiltFor,
  claimForAbi,
  claimForRange,
  closeRange,
  envoyOfAbi,
  envoyVersionAnnotation,
  type VersionClaim,
  versionClaimProblem,
} from "./claim.ts";
export { compareEnvoyVersions, type EnvoyVersion, formatEnvoyVersion, parseEnvoyVersion } from "./envoy-version.ts";
