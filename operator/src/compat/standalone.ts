// Keeps the released import path `standalone` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ createLogDisplay,
  /** @deprecated */ createRunFolder,
  /** @deprecated */ type EnvoyResolution,
  /** @deprecated */ envoyVersion,
  /** @deprecated */ removeRunFolder,
  /** @deprecated */ resolveEnvoy,
  /** @deprecated */ type ResolveEnvoyOptions,
  /** @deprecated */ runStandalone,
  /** @deprecated */ type StandaloneEnd,
  /** @deprecated */ type StandaloneOptions,
  /** @deprecated */ startSession,
  /** @deprecated */ type Terminal,
} from "../commands/standalone/index.ts";
