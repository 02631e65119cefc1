export { addresses } from "./addresses.ts";
export { buildPrograms, type BuildOptions } from "./build.ts";
export { type ComponentName, componentNames, etcdUrl } from "./components.ts";
export {
  gatewayApiCrds,
  gatewayApiFolder,
  inferencePoolCrd,
  type OlderGatewayApi,
  olderGatewayApi,
} from "./gateway-api.ts";
export type { Image } from "./images.ts";
export { type Lab, type LabOptions, type LabStatus, openLab, type UpOptions } from "./lab.ts";
export { LabError, messageOf } from "./lab-error.ts";
export { mustRun, runCommand } from "./run-command.ts";
export { preflight, type Problem } from "./preflight.ts";
export {
  certManagerProgram,
  externalDnsProgram,
  flaggerProgram,
  fluxProgram,
  type GoProgram,
  helmProgram,
  labPrograms,
  rateLimitProgram,
} from "./programs.ts";
