// The import path `@gatewright/operator/cli`: operator/README.md.
export { type ExitCode, type Io, processIo, runCli } from "../commands/cli/index.ts";
