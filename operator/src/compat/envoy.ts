// Keeps the released import path `envoy` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ type AdminAddress,
  /** @deprecated */ callAdmin as askAdmin,
  /** @deprecated */ describeCrash as crashOf,
  /** @deprecated */ createWatchdog,
  /** @deprecated */ type EnvoyProcess,
  /** @deprecated */ type EnvoyProcessOptions,
  /** @deprecated */ type EnvoyResolution,
  /** @deprecated */ type EnvoyState,
  /** @deprecated */ envoyVersion,
  /** @deprecated */ resolveEnvoy,
  /** @deprecated */ type ResolveEnvoyOptions,
  /** @deprecated */ startEnvoyProcess,
  /** @deprecated */ trialTimeoutFailure as timedOut,
  /** @deprecated */ trialTimeoutFor as timeoutOf,
  /** @deprecated */ trialArguments,
  /** @deprecated */ trialBootstrap,
  /** @deprecated */ parseTrialFailure as trialFailure,
  /** @deprecated */ type TrialFailure,
  /** @deprecated */ type ModuleUnderTest as TriedModule,
  /** @deprecated */ tryModule,
  /** @deprecated */ validateConfig,
  /** @deprecated */ type Watchdog,
} from "../serve/envoy/index.ts";
export {
  /** @deprecated */ createWatchdog as createGuard,
  /** @deprecated */ type Watchdog as Guard,
} from "../serve/envoy/index.ts";
