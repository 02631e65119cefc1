// A construct accepts its own options or the fields of the Kubernetes object. Either way, its spec can be extended until synthesis.
import type { ApiObjectMetadata } from "cdk8s";
import type { Construct } from "constructs";
import { copyOf } from "./copies.ts";
import { knownOptions, whenKnown } from "./options.ts";

/** Options that all constructs accept. */
export type CommonOptions = {
  /**
   * Name, namespace, labels and annotations.
   * @default - a name from the construct's place in the tree, and the namespace of the chart
   */
  readonly metadata?: ApiObjectMetadata;
  /** A raw `spec` cannot be combined with these options. */
  readonly spec?: never;
};

type ObjectProps<Spec> = { readonly metadata?: ApiObjectMetadata; readonly spec: Spec };

/**
 * Returns the props for the generated construct. A plain `spec` gets only a shallow copy, since apps may add to it
 * later.
 */
export function objectOf<Spec extends object, Options extends CommonOptions>(
  props: ObjectProps<Spec> | Options,
  toSpec: (options: Options) => Spec,
): ObjectProps<Spec> {
  if (!isObject<Spec>(props)) {
    const { metadata } = props;
    const options = copyOf({ ...props });
    for (const name of ["metadata", "spec"]) Reflect.deleteProperty(options, name);
    return { ...(metadata !== undefined && { metadata }), spec: toSpec(options) };
  }
  const isPlain = Object.getPrototypeOf(props.spec) === Object.prototype;
  return { ...props, spec: isPlain ? { ...props.spec } : props.spec };
}

/** The path that a new construct will have. */
export const pathOf = ({ node }: Construct, id: string): string => `${node.path}/${id}`;

/**
 * Throws on an option that is not in `known`. Not all constructs need it: some copy their options into the spec, where
 * validation at synthesis finds unknown fields.
 */
export function requireKnown<Options extends CommonOptions>(
  path: string,
  props: ObjectProps<unknown> | Options,
  known: readonly (keyof Options & string)[],
): void {
  if (!isObject(props)) knownOptions(path, props, [...known, "metadata"]);
}

const isObject = <Spec>(props: { readonly spec?: unknown }): props is ObjectProps<Spec> => props.spec !== undefined;

export type Mutable<Spec> = { -readonly [Field in keyof Spec]: Spec[Field] };

/** Appends to a copy, because the list may belong to the caller. */
export function append<Item>(list: readonly Item[] | undefined, item: Item): readonly Item[] {
  return whenKnown(list, (items) => [...(items ?? []), item]);
}
