// Writes one manifest as a cdk8s construct in TypeScript, in the shortest form that synthesizes the same object.
import * as gw from "@gatewright/constructs";
import { shapes } from "@gatewright/constructs/internal";
import { findKind } from "@gatewright/crd-types";
import { ApiObject, Chart, JsonPatch } from "cdk8s";
import { deepEqual, type Fields, fieldsOf, textOf } from "../../core/lib/index.ts";
import { CallExpression, evaluateCode, isObjectLiteral, type Variable } from "./code.ts";
import { constructOptionsFor, withFactories } from "./idioms.ts";
import { linkByConvention, linkByShape, type LinkContext } from "./link.ts";
import type { PreparedManifest } from "./manifest.ts";

export type WrittenConstruct = {
  /** The call of the constructor. */
  readonly code: CallExpression;
  /** The arguments of `addJsonPatch`, if it is needed. */
  readonly patches: readonly CallExpression[];
  readonly construct: ApiObject;
  readonly isTyped: boolean;
};

type ConstructClass = { readonly name: string; readonly type: unknown };

/** Our constructs by kind. The package exports the one with options if there is one, and in `api` the generated one. */
const constructClassesByKind: ReadonlyMap<string, ConstructClass> = new Map(
  Object.entries(gw.api).flatMap(([name, generated]) => {
    const exported: unknown = Reflect.get(gw, name);
    const typedClass =
      typeof exported === "function"
        ? { name: `gw.${name}`, type: exported }
        : { name: `gw.api.${name}`, type: generated };
    return "kind" in generated ? [[generated.kind, typedClass] as const] : [];
  }),
);

const genericApiObjectClass: ConstructClass = { name: "ApiObject", type: ApiObject };

const classOf = ({ whole, misfit }: PreparedManifest): ConstructClass | undefined =>
  misfit === undefined
    ? constructClassesByKind.get(findKind(textOf(whole["apiVersion"]), textOf(whole["kind"]))?.kind ?? "")
    : undefined;

export type ConstructScope = {
  /** The chart of a namespace, or that of the objects without one. */
  readonly chartOf: (namespace: string | undefined) => Variable;
  readonly idIn: (chart: Variable) => string;
  readonly find: LinkContext["find"];
};

/** Returns undefined if cdk8s cannot synthesize the object in any form. */
export function writeConstruct(
  manifest: PreparedManifest,
  { chartOf, idIn, find }: ConstructScope,
): WrittenConstruct | undefined {
  const { apiVersion, kind, metadata: sourceMetadata, ...content } = manifest.props;
  const knownKind = findKind(textOf(apiVersion), textOf(kind));
  const typedClass = classOf(manifest);
  const { namespace: _, ...metadataWithoutNamespace } = fieldsOf(sourceMetadata);
  const namespace = textOf(fieldsOf(sourceMetadata)["namespace"]) || undefined;
  const linkContext = { namespace, find };
  // A Namespace goes into the chart of that namespace, ahead of the objects in it.
  const chart = chartOf(
    kind === "Namespace" && typedClass !== undefined && namespace === undefined
      ? textOf(metadataWithoutNamespace["name"])
      : namespace,
  );
  const id = idIn(chart);
  const metadata = linkByConvention(
    namespace === undefined || knownKind?.scope === "Cluster" ? sourceMetadata : metadataWithoutNamespace,
    "metadata",
    linkContext,
  );
  const patches = manifest.patches.map(({ pointer, value }) => jsonPatchCall("add", pointer, value));

  function tryConstruct(
    { name, type }: ConstructClass,
    props: Fields,
    allPatches: readonly CallExpression[],
  ): WrittenConstruct | undefined {
    if (typeof type !== "function" || !(chart.value instanceof Chart)) throw new TypeError(`${name} cannot be created`);
    const code = new CallExpression(`new ${name}`, [chart, id, props], (...args) => Reflect.construct(type, args));
    try {
      const construct = evaluateCode(code);
      if (construct instanceof ApiObject) {
        construct.addJsonPatch(...allPatches.map(evaluateCode).filter((each) => each instanceof JsonPatch));
        if (deepEqual(construct.toJson(), manifest.whole))
          return { code, patches: allPatches, construct, isTyped: type !== ApiObject };
      }
    } catch {
      // The construct does not take the object in this form.
    }
    chart.value.node.tryRemoveChild(id);
    return undefined;
  }

  // A construct writes the newest version of its kind, which the user's cluster may not have.
  const patchesWithVersion =
    knownKind?.apiVersion === apiVersion ? patches : [jsonPatchCall("replace", "/apiVersion", apiVersion), ...patches];
  if (typedClass !== undefined)
    for (const candidateProps of candidatePropsOf(textOf(kind), content, linkContext)) {
      const written = tryConstruct(typedClass, { metadata, ...candidateProps }, patchesWithVersion);
      if (written !== undefined) return written;
    }
  return tryConstruct(
    genericApiObjectClass,
    { apiVersion, kind, metadata, ...fieldsOf(linkByConvention(content, "", linkContext)) },
    patches,
  );
}

/** The props of one of our constructs, apart from the metadata, from the most readable form to the plainest. */
function candidatePropsOf(kind: string, content: Fields, linkContext: LinkContext): readonly Fields[] {
  const shape = shapes[kind];
  const linked = fieldsOf(
    shape === undefined ? linkByConvention(content, "", linkContext) : linkByShape(content, shape, linkContext),
  );
  if (!isObjectLiteral(linked["spec"])) return [linked];
  const spec = withFactories(kind, linked["spec"]);
  const options = constructOptionsFor(kind, spec);
  return [...(options === undefined ? [] : [options]), { ...linked, spec }, linked];
}

const jsonPatchCall = (operation: "add" | "replace", pointer: string, value: unknown): CallExpression =>
  new CallExpression(`JsonPatch.${operation}`, [pointer, value], () => JsonPatch[operation](pointer, value));
