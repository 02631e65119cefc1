// Writes one object as a construct, in the shortest form that synthesizes the same object.
import * as gw from "@gatewright/constructs";
import { shapes } from "@gatewright/constructs/internal";
import { findKind } from "@gatewright/crd-types";
import { ApiObject, Chart, JsonPatch } from "cdk8s";
import { deepEqual, type Fields, fieldsOf, textOf } from "../../core/lib/index.ts";
import { Call, evaluate, isLiteral, type Variable } from "./code.ts";
import { optionsOf, withFactories } from "./idioms.ts";
import { linkByConvention, linkByShape, type Linking } from "./link.ts";
import type { Manifest } from "./manifest.ts";

export type Written = {
  /** The call of the constructor. */
  readonly code: Call;
  /** The arguments of `addJsonPatch`, if it is needed. */
  readonly patches: readonly Call[];
  readonly construct: ApiObject;
  readonly isTyped: boolean;
};

type Class = { readonly name: string; readonly type: unknown };

/** Our constructs by kind. The package exports the one with options if there is one, and in `api` the generated one. */
const classes: ReadonlyMap<string, Class> = new Map(
  Object.entries(gw.api).flatMap(([name, generated]) => {
    const exported: unknown = Reflect.get(gw, name);
    const own =
      typeof exported === "function"
        ? { name: `gw.${name}`, type: exported }
        : { name: `gw.api.${name}`, type: generated };
    return "kind" in generated ? [[generated.kind, own] as const] : [];
  }),
);

const anyKind: Class = { name: "ApiObject", type: ApiObject };

const classOf = ({ whole, misfit }: Manifest): Class | undefined =>
  misfit === undefined
    ? classes.get(findKind(textOf(whole["apiVersion"]), textOf(whole["kind"]))?.kind ?? "")
    : undefined;

export type Place = {
  /** The chart of a namespace, or that of the objects without one. */
  readonly chartOf: (namespace: string | undefined) => Variable;
  readonly idIn: (chart: Variable) => string;
  readonly find: Linking["find"];
};

/** Returns undefined if cdk8s cannot synthesize the object in any form. */
export function writeConstruct(manifest: Manifest, { chartOf, idIn, find }: Place): Written | undefined {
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

  function attempt({ name, type }: Class, props: Fields, allPatches: readonly Call[]): Written | undefined {
    if (typeof type !== "function" || !(chart.value instanceof Chart)) throw new TypeError(`${name} cannot be created`);
    const code = new Call(`new ${name}`, [chart, id, props], (...args) => Reflect.construct(type, args));
    try {
      const construct = evaluate(code);
      if (construct instanceof ApiObject) {
        construct.addJsonPatch(...allPatches.map(evaluate).filter((each) => each instanceof JsonPatch));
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
function formsOf(kind: string, content: Fields, linking: Linking): readonly Fields[] {
  const shape = shapes[kind];
  const linked = fieldsOf(
    shape === undefined ? linkByConvention(content, "", linking) : linkByShape(content, shape, linking),
  );
  if (!isLiteral(linked["spec"])) return [linked];
  const spec = withFactories(kind, linked["spec"]);
  const options = optionsOf(kind, spec);
  return [...(options === undefined ? [] : [options]), { ...linked, spec }, linked];
}

const patch = (operation: "add" | "replace", pointer: string, value: unknown): Call =>
  new Call(`JsonPatch.${operation}`, [pointer, value], () => JsonPatch[operation](pointer, value));
