// A setting of a rule, which becomes the action of its routes. It is no filter in the chain, so it has no row in
// `list.ts`: docs/adr/0090-a-direct-response-is-the-routes-action.md
export { buildDirectResponse } from "./build.ts";
export { type DirectAnswer, translateDirectResponse } from "./form.ts";
export { actionOfAnswer, headersOfAnswer, needsForwarding } from "./rule.ts";
