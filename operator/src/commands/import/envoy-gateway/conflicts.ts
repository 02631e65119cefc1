// Each filter is valid by itself. Only translation can tell whether the filters of a rule also work together.
import { fieldsOf } from "../../../core/lib/index.ts";
import { check } from "../../../inspect/check/index.ts";
import { keyOf } from "../input/objects.ts";
import { newName } from "./conversion.ts";
import { specOf } from "./field.ts";
import { importedClass } from "./gateway-class.ts";
import type { Placing } from "./placement.ts";
import type { Route } from "./topology.ts";

/** Blocks each route that would return 500 with the filters that it gets, and asks about one whose hash they defeat. */
export function noteConflicts(placing: Placing, files: ReadonlyMap<string, string>): void {
  const { routes, options, notes, all } = placing;
  const attached = ({ source, parentRefs }: Route) => {
    const parents = parentRefs.map((ref) => ({
      ...fieldsOf(ref.value),
      name: newName(placing, ref.at("name").text ?? ""),
    }));
    return {
      apiVersion: "gateway.networking.k8s.io/v1",
      ...source.value,
      kind: source.kind,
      spec: { ...fieldsOf(specOf(source).value), parentRefs: parents },
    };
  };
  const values = [
    ...routes.filter(({ isCopied }) => !isCopied).map(attached),
    ...["Namespace", "ReferenceGrant"].flatMap(all).map(({ value }) => value),
  ];
  const inputs = [
    ...[...files].map(([name, text]) => ({ name, bytes: Buffer.from(text) })),
    { name: "routes", values },
  ];
  const { findings } = check(inputs, {
    ...options,
    channel: "experimental",
    isComplete: false,
    gatewayClass: importedClass,
    nowMs: 0,
  });
  const byName = new Map(routes.map(({ source, name }) => [`${source.kind} ${keyOf({ ...source, name })}`, source]));
  for (const finding of findings) {
    const source = byName.get(`${finding.kind} ${keyOf(finding)}`);
    if (source === undefined) continue;
    if (finding.rule === "unhashed-backends")
      notes.confirm({ source, topic: "hash" }, `${finding.field}: ${finding.message}`);
    if (finding.severity === "error" && finding.rule === "IncompatibleFilters")
      notes.add({ source, topic: "filters" }, "blocked", `${finding.field} would answer 500: ${finding.message}`);
  }
}
