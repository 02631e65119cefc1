export { createManualClock } from "./manual-clock.ts";
export { ScriptedProxy, ScriptedStream, set } from "./scripted.ts";
export { askForClusters } from "./wire.ts";
