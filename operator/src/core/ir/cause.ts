/** Why a route or listener returns errors in place of serving (fails closed). It is for people; Envoy never gets it. */
export type Cause = {
  /** A name in CamelCase, such as `BackendNotFound`. */
  readonly reason: string;
  /** The field of the route or listener, such as `spec.rules[0].filters[1]`. */
  readonly field?: string;
  /** The other object that the cause is about. */
  readonly subject?: CauseSubject;
  readonly message: string;
};

export type CauseSubject = {
  readonly kind: string;
  readonly key: string;
  readonly trouble: /** It does not exist. */
    | "missing"
    /** No ReferenceGrant in the subject's namespace permits the reference. */
    | "not-granted"
    /** The subject has a problem of its own. */
    | "invalid"
    /** The class of the Gateway does not allow it. */
    | "not-allowed";
};

export const causeKey = ({ field = "", message }: Pick<Cause, "field" | "message">): string => `${field} ${message}`;

export const distinctCauses = <C extends Cause>(causes: readonly C[]): readonly C[] =>
  causes.length < 2 ? causes : [...new Map(causes.map((cause) => [causeKey(cause), cause])).values()];
