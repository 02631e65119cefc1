export { createManualClock } from "./manual-clock.ts";
export { ScriptedProxy, Scripted, set } from "./scripted.ts";
