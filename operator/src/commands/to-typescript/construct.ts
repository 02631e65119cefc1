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
const classes: ReadonlyMap<string, ConstructClass> = new Map(
  Object.entries(gw.api).flatMap(([name, generated]) => {
    const exported: unknown = Reflect.get(gw, name);
    const own =
      typeof exported === "function"
        ? { name: `gw.${name}`, type: exported }
        : { name: `gw.api.${name}`, type: generated };
    return "kind" in generated ? [[generated.kind, own] as const] : [];
  }),
);

const anyKind: ConstructClass = { name: "ApiObject", type: ApiObject };

const classOf = ({ whole, misfit }: PreparedManifest): ConstructClass | undefined =>
  misfit === undefined
    ? classes.get(findKind(textOf(whole["apiVersion"]), textOf(whole["kind"]))?.kind ?? "")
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
  const { apiVersion, kind, metadata: stated, ...content } = manifest.props;
  const known = findKind(textOf(apiVersion), textOf(kind));
  const own = classOf(manifest);
  const { namespace: _, ...local } = fieldsOf(stated);
  const namespace = textOf(fieldsOf(stated)["namespace"]) || undefined;
  const linking = { namespace, find };
  // A Namespace goes into the chart of that namespace, ahead of the objects in it.
  const chart = chartOf(
    kind === "Namespace" && own !== undefined && namespace === undefined ? textOf(local["name"]) : namespace,
  );
  const id = idIn(chart);
  const metadata = linkByConvention(
    namespace === undefined || known?.scope === "Cluster" ? stated : local,
    "metadata",
    linking,
  );
  const patches = manifest.patches.map(({ pointer, value }) => patch("add", pointer, value));

  function attempt(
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
  const withVersion =
    known?.apiVersion === apiVersion ? patches : [patch("replace", "/apiVersion", apiVersion), ...patches];
  if (own !== undefined)
    for (const form of formsOf(textOf(kind), content, linking)) {
      const written = attempt(own, { metadata, ...form }, withVersion);
      if (written !== undefined) return written;
    }
  return attempt(anyKind, { apiVersion, kind, metadata, ...fieldsOf(linkByConvention(content, "", linking)) }, patches);
}

/** The props of one of our constructs, apart from the metadata, from the most readable form to the plainest. */
function formsOf(kind: string, content: Fields, linking: LinkContext): readonly Fields[] {
  const shape = shapes[kind];
  const linked = fieldsOf(
    shape === undefined ? linkByConvention(content, "", linking) : linkByShape(content, shape, linking),
  );
  if (!isObjectLiteral(linked["spec"])) return [linked];
  const spec = withFactories(kind, linked["spec"]);
  const options = constructOptionsFor(kind, spec);
  return [...(options === undefined ? [] : [options]), { ...linked, spec }, linked];
}

const patch = (operation: "add" | "replace", pointer: string, value: unknown): CallExpression =>
  new CallExpression(`JsonPatch.${operation}`, [pointer, value], () => JsonPatch[operation](pointer, value));
