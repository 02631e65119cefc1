export { createGrants, grantProblem, type Grants, type GrantFrom, type GrantTo } from "./grants.ts";
export { refusalOf } from "../refusals.ts";
export { isSupportedTarget, targetedServices } from "./extension-targets.ts";
export { overrideProblem } from "./override-target.ts";
