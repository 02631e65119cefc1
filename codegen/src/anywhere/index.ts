export { type CommandOutput, runCodegen } from "./command.ts";
