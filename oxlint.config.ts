export { lintSettings as default } from "./projenrc/lint.ts";
