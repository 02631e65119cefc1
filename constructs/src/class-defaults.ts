// Finds the GatewayClasses of a cdk8s app that lack the annotation which selects a named set of defaults, such as
// `0.8`. The setting `defaults` only informs the checks, and the operator annotates only an installation's class.
import { defaultsAnnotation } from "@gatewright/crd-types/internal";
import type { ApiObject } from "cdk8s";
import { textAt, valueAt } from "./json.ts";
import type { Manifest } from "./origins.ts";
import type { Input, Rendered } from "./rendered.ts";
import type { Cluster } from "./settings.ts";

const entriesOf = (object: Manifest, field: "annotations" | "labels"): Readonly<Record<string, unknown>> =>
  Object(valueAt(object, `metadata.${field}`));

const isClass = ({ kind }: { readonly kind: string }): boolean => kind === "GatewayClass";
const hasAnnotation = (object: Manifest): boolean => defaultsAnnotation in entriesOf(object, "annotations");

/** The app's classes that will lack the defaults that its settings name. */
export function classesWithoutDefaults({ objects, settings }: Pick<Cluster, "objects" | "settings">): ApiObject[] {
  const { defaults = "none", gatewayClass = "gatewright" } = settings;
  const { controllerName = "gatewright.dev/gateway-controller" } = settings;
  if (defaults === "none") return [];
  return objects.filter(isClass).filter((each) => {
    const object: Manifest = each.toJson();
    const isInstalled =
      each.name === gatewayClass || entriesOf(object, "labels")["app.kubernetes.io/part-of"] === "gatewright";
    return textAt(object, "spec.controllerName") === controllerName && !isInstalled && !hasAnnotation(object);
  });
}

/** Makes those classes state `none`, so that the setting does not apply. A class that is `stored` keeps its defaults. */
export function withStatedDefaults<Objects extends Input>(
  input: Objects,
  cluster: Cluster,
  stored: readonly Rendered[] = [],
): Objects {
  const names = new Set(classesWithoutDefaults(cluster).map(({ name }) => name));
  for (const { object } of stored) if (isClass(object)) names.delete(object.metadata.name);
  const rendered = input.rendered.map((each) => {
    const { object } = each;
    if (!isClass(object) || !names.has(object.metadata.name) || hasAnnotation(object)) return each;
    const annotations = { ...entriesOf(object, "annotations"), [defaultsAnnotation]: "none" };
    return { ...each, object: { ...object, metadata: { ...object.metadata, annotations } } };
  });
  return { ...input, rendered };
}
