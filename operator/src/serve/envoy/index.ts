export { type AdminAddress, callAdmin } from "./admin.ts";
export { resolveEnvoy, resolveSupportedEnvoy } from "./envoy-binary.ts";
export { envoyVersion } from "./envoy-pin.ts";
export { type EnvoyProcess, type EnvoyProcessOptions, startEnvoyProcess } from "./envoy-process.ts";
export { byLine, type OnLines, outputPaths, type Outputs } from "./outputs.ts";
export { describeCrash, godebugSetting, isCgoCheckPanic } from "./crash.ts";
export {
  parseTrialFailure,
  trialArguments,
  trialBootstrap,
  trialTimeoutFailure,
  trialTimeoutFor,
  tryModule,
} from "./try-module.ts";
export { createWatchdog, type Watchdog } from "./watchdog.ts";
export { validateConfig } from "./validate.ts";
