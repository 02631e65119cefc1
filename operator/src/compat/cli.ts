// Keeps the released import path `cli` working for existing programs. The operator does not use it.
export { type ExitCode, exitCodes, type Io, processIo, runCli } from "../commands/cli/index.ts";
