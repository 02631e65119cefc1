/** An object in memory with a name for messages, such as a construct's path. */
export type NamedObject = { readonly name: string; readonly object: unknown };

/** A problem with an object. */
export type Finding = {
  readonly severity: "error" | "warning";
  /** The name from `NamedObject`. */
  readonly name: string;
  /**
   * The path of the field, such as `spec.rules[0].matches[1].path.value`; empty if the finding is about the whole
   * object.
   */
  readonly field: string;
  /** The rule that the object violates, such as `cel`. docs/reference/commands/check.md lists them. */
  readonly rule: string;
  readonly message: string;
};

export type CheckOptions = {
  /** The release channel of the cluster's CRDs. */
  readonly channel?: "standard" | "experimental";
  /** If true, the cluster is taken to have only the checked objects, so a reference to any other is an error. */
  readonly isComplete?: boolean;
  readonly controllerName?: string;
  /** The name of a GatewayClass that is assumed to exist in the cluster. Default: `gatewright`. */
  readonly gatewayClass?: string;
  readonly rootNamespace?: string;
};

/**
 * Returns the problems that the API server, the operator and Envoy would report, as `gatewright check` does for files. Invalid objects
 * never make it throw.
 */
export type CheckObjects = (objects: readonly NamedObject[], options?: CheckOptions) => readonly Finding[];

export declare const checkObjects: CheckObjects;
