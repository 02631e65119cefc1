/** The output of the Go program `apitypes`, as defined in codegen/go/internal/model/types.go. */
export type ApiModel = {
  readonly modules: readonly ApiModule[];
  readonly kinds: readonly ApiKind[];
  readonly features: readonly Feature[];
  readonly featureConstants: readonly Constant[];
  readonly crds: readonly CustomResourceDefinition[];
  /** OpenAPI schemas by kind, without descriptions. */
  readonly schemas: { readonly [kind: string]: unknown };
  /** Messages about unknown or misplaced kubebuilder markers, if the request asked for warnings instead of errors. */
  readonly warnings?: readonly string[];
};

/** Whether the model has all its parts; their content is not checked. */
export const isModel = (value: unknown): value is ApiModel =>
  typeof value === "object" &&
  value !== null &&
  ["modules", "kinds", "features", "featureConstants", "crds"].every((key) => Array.isArray(Reflect.get(value, key))) &&
  typeof Reflect.get(value, "schemas") === "object";

export type CustomResourceDefinition = {
  /** A release channel of the Gateway API, or `gatewright`. */
  readonly folder: string;
  readonly file: string;
  readonly definition: unknown;
};

export type ApiModule = {
  readonly name: string;
  readonly package: string;
  readonly types: readonly ApiType[];
  readonly constants: readonly Constant[];
};

/** One exported type: exactly one of `struct`, `alias` and `enum` is set. */
export type ApiType = {
  readonly name: string;
  readonly doc: string;
  readonly struct?: Struct;
  readonly alias?: TypeRef;
  readonly enum?: Enum;
};

export type Struct = {
  /** Set, together with `kind`, for the type of a whole Kubernetes object or list. */
  readonly apiVersion?: string;
  readonly kind?: string;
  /** Whether unknown fields are allowed. */
  readonly open?: boolean;
  readonly extends: readonly TypeRef[];
  readonly fields: readonly StructMember[];
};

export type Literal = string | number | boolean;

export type Enum = {
  readonly base: "string" | "number";
  readonly values: readonly Literal[];
  /** Whether other values are valid, too. */
  readonly open: boolean;
};

export type StructMember = {
  readonly name: string;
  readonly doc: string;
  readonly type: TypeRef;
  readonly optional: boolean;
  readonly nullable?: boolean;
  readonly experimental?: boolean;
  readonly default?: unknown;
  readonly listMapKeys?: readonly string[];
};

export type TypeRef =
  | { readonly kind: "string" | "number" | "boolean" | "unknown" | "object" | "bytes" | "intOrString" }
  | { readonly kind: "array" | "map"; readonly elem: TypeRef; readonly nullable?: boolean }
  | { readonly kind: "named"; readonly module: string; readonly name: string }
  | { readonly kind: "literals"; readonly values: readonly Literal[] };

export type Constant = { readonly name: string; readonly doc: string; readonly value: Literal };

export type Feature = {
  readonly name: string;
  readonly channel: string;
  readonly doc: string;
  readonly sets: readonly string[];
};

export type ApiKind = {
  readonly kind: string;
  readonly group: string;
  readonly version: string;
  readonly module: string;
  readonly plural: string;
  readonly singular: string;
  readonly listKind: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly namespaced: boolean;
  readonly hasStatus: boolean;
  readonly source: string;
  readonly channel?: string;
  readonly versions: readonly ApiKindVersion[];
};

type ApiKindVersion = {
  readonly name: string;
  readonly module: string;
  readonly served: boolean;
  readonly storage: boolean;
  readonly deprecated: boolean;
};
