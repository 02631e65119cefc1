type PodLabels = Readonly<Record<string, string>>;

/** Says why a Service's selector matches none of the pods with these labels. Undefined if it matches one, or if there is none. */
export function selectorMismatch(selector: PodLabels | undefined, pods: readonly PodLabels[]): string | undefined {
  if (pods.length === 0) return undefined;
  const wanted = Object.entries(selector ?? {});
  if (wanted.length === 0) return "it has no selector";
  const lacking = pods.map((labels) => wanted.filter(([key, value]) => labels[key] !== value));
  if (lacking.some(({ length }) => length === 0)) return undefined;
  return `its selector has ${[...new Set(lacking.flat().map((entry) => entry.join("=")))].join(", ")}`;
}
