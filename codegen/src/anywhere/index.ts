export { runCodegen } from "./command.ts";
