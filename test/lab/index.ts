export { addresses } from "./addresses.ts";
export { buildPrograms } from "./build.ts";
export { etcdUrl } from "./components.ts";
export {
  gatewayApiCrds,
  gatewayApiFolder,
  inferencePoolCrd,
  olderGatewayApi,
} from "./gateway-api.ts";
export { type Lab, openLab, type UpOptions } from "./lab.ts";
export { LabError, messageOf } from "./lab-error.ts";
export { mustRun, runCommand } from "./run-command.ts";
export { preflight } from "./preflight.ts";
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
