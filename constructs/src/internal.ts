// What `gatewright to-typescript` needs to know about references and the output of cdk8s. This is not a public API: any
// release may change it.
export { shapes } from "./generated/shapes.ts";
export { productOf } from "./origins.ts";
export { resolve } from "./resolve.ts";
export type { ReferenceShape, Shape } from "./shapes.ts";
export { unquotedNumberMessage, unquotedNumbersIn } from "./unquoted-numbers.ts";
