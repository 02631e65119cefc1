export { type ExitCode, exitCodes, type Io, processIo, runCli } from "../commands/cli/index.ts";
