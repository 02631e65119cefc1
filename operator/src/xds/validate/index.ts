export { validateMessage } from "./validate.ts";
export { formatPath, type Segment } from "./violation.ts";
