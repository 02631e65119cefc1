export { runStandalone, type StandaloneEnd } from "./run.ts";
export type { Terminal } from "./terminal-display.ts";
export { createLogDisplay } from "./display.ts";
export { createRunFolder, removeRunFolder } from "./run-folder.ts";
export { privilegedPortOffset } from "./placement.ts";
export { type Session, startSession } from "./session.ts";
