// Filters that authenticate run early, before extensions of phase AUTHZ, and leave a record of their names in filter
// state. They are also in their usual slots, which skip them only if the request has that record. So a request that an
// extension moves to another rule still passes that rule's authentication.
import type { FilterStep } from "./step.ts";

/** The key of the record in filter state. */
export const recordKey = "gatewright.authentication";

export const recordOf = (steps: readonly FilterStep[]): string =>
  steps
    .flatMap(({ early, exception }) => (early ? `${early.namespace}/${early.name}${exception?.mark ?? ""}` : []))
    .join(" ");
