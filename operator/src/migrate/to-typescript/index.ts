export { convertToTypescript } from "./convert.ts";
