export { type ExitCode, type Io, processIo } from "./io.ts";
export { runCli } from "./program.ts";
