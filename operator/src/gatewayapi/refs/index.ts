export { createGrants, grantProblem, type Grants, type GrantFrom } from "./grants.ts";
export { objectRejectionOf } from "../rejections.ts";
export { isSupportedTarget, targetedServices } from "./extension-targets.ts";
export { isSameOverride, overrideGrantProblem, overrideProblem, overrideTestFailure } from "./override-target.ts";
