export { type MessageValidation, validateMessage } from "./validate.ts";
export { formatPath, type Segment, type Violation } from "./violation.ts";
