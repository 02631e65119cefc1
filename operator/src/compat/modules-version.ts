export {
  /** @deprecated */ builtFor,
  /** @deprecated */ claimProblem,
  /** @deprecated */ closeRange,
  /** @deprecated */ compareVersions,
  /** @deprecated */ envoyOfAbi,
  /** @deprecated */ type EnvoyVersion,
  /** @deprecated */ formatEnvoyVersion,
  /** @deprecated */ fromAbi,
  /** @deprecated */ parseEnvoyVersion,
  /** @deprecated */ supports,
  /** @deprecated */ versionAnnotation,
  /** @deprecated */ type VersionClaim,
} from "../modules/version/index.ts";
export {
  /** @deprecated Use `claimProblem`. */
  claimProblem as judgeClaim,
} from "../modules/version/index.ts";
