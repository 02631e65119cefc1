// The generated module `constructs/kubernetes-object.ts`. It does for any kind what the generated constructs of
// @gatewright/constructs do for ours.
import { importFrom, importTypes, type SourceStatement } from "../api/source.ts";

export const emitBaseClass = (): readonly SourceStatement[] => [
  importTypes("@gatewright/crd-types/schema", "Schema"),
  importFrom("cdk8s", { namedImports: ["ApiObject", "type ApiObjectMetadata", "Lazy"] }),
  importTypes("constructs", "Construct"),
  importFrom("../kinds.ts", { namedImports: ["kinds", "type ObjectName"] }),
  importFrom("../schemas.ts", { namedImports: ["schemas"] }),
  importFrom("../validators.ts", { namedImports: ["validate"] }),
  baseClassSource,
];

// This code uses only the library of ES2016, which is the one that cdk8s's template compiles with.
const baseClassSource = String.raw`export type { Construct };

type Below<Paths, Key> = Paths extends [Key, infer Next, ...infer Rest] ? [Next, ...Rest] : never;

/** Makes the fields at these paths optional. The API server fills in their defaults. */
export type WithDefaults<T, Paths> = [Paths] extends [never]
  ? T
  : T extends readonly (infer Item)[]
    ? readonly WithDefaults<Item, Paths>[]
    : T extends object
      ? { [Key in keyof T as [Key] extends Paths ? never : Key]: WithDefaults<T[Key], Below<Paths, Key>> } &
        { [Key in keyof T]?: WithDefaults<T[Key], Below<Paths, Key>> }
      : T;

/** The props of an object: all of its fields except for apiVersion, kind and status. */
export type ObjectProps<Manifest> = {
  [Key in keyof Manifest as Exclude<Key, "apiVersion" | "kind" | "metadata" | "status">]: Manifest[Key];
} & {
  readonly metadata?: ApiObjectMetadata;
};

declare const console: { warn(text: string): void };

type Fields = Record<string | number, unknown>;

const isFields = (value: unknown): value is Fields => typeof value === "object" && value !== null;

/** cdk8s drops each null. This puts back those that the API server stores: in nullable fields and in free-form JSON. */
function restoreNulls(written: unknown, given: unknown, schema: Schema | undefined): void {
  if (given instanceof Lazy) return restoreNulls(written, given.produce(), schema);
  if (!isFields(written) || !isFields(given)) return;
  const isFree = schema === undefined || schema["x-kubernetes-preserve-unknown-fields"] === true;
  for (const key of Object.keys(given)) {
    const stated = Array.isArray(given) ? schema?.items : (schema?.properties?.[key] ?? schema?.additionalProperties);
    const inner = typeof stated === "object" ? stated : isFree || stated === true ? undefined : {};
    const part = given[key];
    const value: unknown = part instanceof Lazy ? part.produce() : part;
    if (value !== null) restoreNulls(written[key], value, inner);
    else if (written[key] === undefined && (inner === undefined || inner.nullable === true)) written[key] = null;
  }
}

/** Placeholders of Flux and Helm, and tokens of the CDKs. A tool replaces them before a cluster sees the object. */
const placeholder = /[$#{]\{|PLACEHOLDER_|-\d\.\d+e\+289/;

function problemsOf(manifest: unknown): readonly string[] {
  const valueAt = (path: readonly (string | number)[]) =>
    path.reduce<unknown>((value, step) => (isFields(value) ? value[step] : undefined), manifest);
  return validate(manifest)
    .filter(({ path }) => !placeholder.test(JSON.stringify(valueAt(path)) ?? ""))
    .map(({ message }) => message);
}

/** The base class of all constructs for Kubernetes objects. */
export abstract class KubernetesObject<Props extends { readonly metadata?: ApiObjectMetadata }> extends ApiObject {
  readonly #props: Props;
  #lastChecked = "";

  protected constructor(scope: Construct, id: string, identity: { readonly apiVersion: string; readonly kind: string }, props: Props) {
    super(scope, id, { ...props, ...identity });
    this.#props = props;
  }

  /** Prints a warning for each problem. The context "gatewright.dev/check" can make them errors, or switch them off. */
  override toJson(): ReturnType<ApiObject["toJson"]> {
    const manifest = super.toJson();
    const isGlobal = kinds.some((each) => each.group === this.apiGroup && each.kind === this.kind && each.scope === "Cluster");
    // cdk8s applies a chart's namespace to all its objects.
    if (isGlobal && this.#props.metadata?.namespace === undefined) delete manifest.metadata.namespace;
    restoreNulls(manifest, { ...this.#props, metadata: undefined }, schemas[(this.apiVersion + "/" + this.kind) as ObjectName]);

    const settings = this.node.tryGetContext("gatewright.dev/check");
    const text = JSON.stringify(manifest);
    if (settings === false || text === this.#lastChecked) return manifest;
    const problems = problemsOf(manifest).map((message) => "[" + this.node.path + "] " + message);
    if (problems.length > 0 && [true, "all"].includes(settings?.strict)) throw new Error(problems.join("\n"));
    for (const problem of problems) console.warn("warning: " + problem);
    this.#lastChecked = text;
    return manifest;
  }
}`;
