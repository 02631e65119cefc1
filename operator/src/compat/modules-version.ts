// Keeps the released import path `modules/version` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ claimBuiltFor as builtFor,
  /** @deprecated */ versionClaimProblem as claimProblem,
  /** @deprecated */ boundOpenVersionRange as closeRange,
  /** @deprecated */ compareEnvoyVersions as compareVersions,
  /** @deprecated */ annotationVersionForAbi as envoyOfAbi,
  /** @deprecated */ type EnvoyVersion,
  /** @deprecated */ formatEnvoyVersion,
  /** @deprecated */ claimForAbi as fromAbi,
  /** @deprecated */ parseEnvoyVersion,
  /** @deprecated */ claimForRange as supports,
  /** @deprecated */ envoyVersionAnnotation as versionAnnotation,
  /** @deprecated */ type VersionClaim,
} from "../modules/version/index.ts";
export {
  /** @deprecated Use `claimProblem`. */
  versionClaimProblem as judgeClaim,
} from "../modules/version/index.ts";
