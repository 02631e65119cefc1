// nginx and Envoy Gateway choose among a Service's pods without regard to its `sessionAffinity`. We follow it, unless a
// ServicePolicy has `loadBalancing`.
import { keyOfOrigin } from "../../../core/ir/index.ts";
import { fieldAt, type Fields, fieldsOf, listOf } from "../../../core/lib/index.ts";
import type { translateInputs } from "../../../inspect/check/index.ts";
import type { SourceObject } from "../input/objects.ts";
import type { ImportNotes } from "../report/notes.ts";
import { createManifest, type ImportOutput, joinObjectName } from "./output.ts";

type Translated = ReturnType<typeof translateInputs>["translated"];

const loadBalancing = { algorithm: "LeastRequest" };

/** The Services that a translation must see for `ignoreAffinity`. */
export const servicesWithAffinity = (objects: readonly SourceObject[]): readonly Fields[] =>
  objects.flatMap(({ kind, name, namespace, value: { spec } }) =>
    kind === "Service" && fieldAt(spec, "sessionAffinity") === "ClientIP"
      ? createManifest(kind, { name, namespace }, fieldsOf(spec))
      : [],
  );

export function ignoreAffinity(
  { output, notes }: { readonly output: ImportOutput; readonly notes: ImportNotes },
  { ir: { clusters } }: Translated,
): void {
  const keys = [...clusters.keys()].flatMap((each) => {
    const { hasAffinity, origin, traffic, protocol } = clusters.get(each) ?? {};
    const isChanged = hasAffinity && protocol !== "udp" && !traffic?.usesClusterIp && !traffic?.hashBy;
    return isChanged && origin ? keyOfOrigin(origin) : [];
  });
  for (const key of new Set(keys)) {
    const [namespace = "", name = ""] = key.split("/");
    const policies = output.ofKind("ServicePolicy").flatMap(({ file, object }) => {
      const [target] = listOf(fieldAt(object, "spec", "targetRefs"));
      const isOfService = object.metadata.namespace === namespace && fieldAt(target, "name") === name;
      return isOfService ? { file, object, port: fieldAt(target, "sectionName") } : [];
    });
    // Policies are not merged, so that of a port needs the field too.
    for (const { file, object } of policies) {
      const spec = fieldsOf(object["spec"]);
      if (!("routeTo" in spec)) output.add(file, { ...object, spec: { loadBalancing, ...spec } });
    }
    if (policies.every(({ port }) => port !== undefined))
      output.add(
        `${namespace}/_services.yaml`,
        createManifest(
          "ServicePolicy",
          { name: joinObjectName(name, "affinity"), namespace },
          { targetRefs: [{ name }], loadBalancing },
        ),
      );
    notes.waive(
      { topic: "sessionAffinity" },
      `Service ${key} gets a ServicePolicy with loadBalancing, so that as before, its sessionAffinity does not choose the pod`,
    );
  }
}
