type PodLabels = Readonly<Record<string, string>>;

/** Says why a Service's selector matches none of the pods with these labels. Undefined if it matches one, or if there is none. */
export function selectorMismatch(selector: PodLabels | undefined, pods: readonly PodLabels[]): string | undefined {
  if (pods.length === 0) return undefined;
  const requiredLabels = Object.entries(selector ?? {});
  if (requiredLabels.length === 0) return "it has no selector";
  const missingLabelsByPod = pods.map((labels) => requiredLabels.filter(([key, value]) => labels[key] !== value));
  if (missingLabelsByPod.some(({ length }) => length === 0)) return undefined;
  return `its selector has ${[...new Set(missingLabelsByPod.flat().map((entry) => entry.join("=")))].join(", ")}`;
}
