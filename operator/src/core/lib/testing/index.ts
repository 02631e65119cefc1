export { createRecorder, type LogRecorder } from "./recorder.ts";
