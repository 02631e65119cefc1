/** The object that a piece of configuration comes from. Statuses, logs and the quarantine refer to it. */
export type Origin = {
  /** For example `HTTPRoute`. */
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** The field path, such as `spec.rules[2]`. */
  readonly field?: string;
};

export const formatOrigin = ({ kind, namespace, name, field }: Origin): string =>
  `${kind} ${namespace}/${name}${field === undefined ? "" : ` ${field}`}`;
