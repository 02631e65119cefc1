export { Ground, Scripted, set } from "./scripted.ts";
