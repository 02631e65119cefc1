// Softens the errors that depend on the namespace of a cdk8s chart that has none, for which the checks assume
// `default`.
import type { Finding } from "@gatewright/check";
import { entriesIn } from "./json.ts";
import { lacksNamespace, placeOf, type Rendered } from "./rendered.ts";

export const namespaceHint =
  "this depends on the namespace of a chart that has none; give it one, or name it in the setting `defaultNamespace`";

/** Each namespace costs a run of the checks. */
const maxTried = 8;

/**
 * Downgrades an error to a warning if it would disappear when the objects without a namespace are applied to one of the
 * namespaces that the app mentions. `checkIn` runs the checks for such a namespace.
 */
export function withoutNamespaceErrors(
  findings: readonly Finding[],
  {
    own,
    all,
    rootNamespace,
  }: { readonly own: readonly Rendered[]; readonly all: readonly Rendered[]; readonly rootNamespace: string },
  checkIn: (namespace: string) => readonly Finding[],
): readonly Finding[] {
  // The reasons of conditions are in CamelCase. The other rules judge each object in isolation.
  const errorKeys = new Set(
    findings.filter(({ severity, rule }) => severity === "error" && /^[A-Z]/.test(rule)).map(placeOf),
  );
  if (errorKeys.size === 0 || !own.some(lacksNamespace)) return findings;
  const mentioned = [...own, ...all].flatMap(({ object }) =>
    entriesIn(object).flatMap(({ field, value }) =>
      typeof value === "string" &&
      /(\.namespace|amespaces\[\d+\]|metadata\.name|\.namespaces\.selector\..*)$/.test(field) &&
      field !== "metadata.name" &&
      !/\.(key|operator)$/.test(field)
        ? [value]
        : [],
    ),
  );
  const avoidable = new Set<string>();
  for (const namespace of [...new Set([rootNamespace, ...mentioned])].slice(0, maxTried)) {
    if (avoidable.size === errorKeys.size) break;
    const errors = checkIn(namespace).filter(({ severity }) => severity === "error");
    // An object that is no longer valid hides its other errors.
    if (errors.some(({ rule, field }) => rule === "metadata" && field === "metadata.namespace")) continue;
    const left = new Set(errors.map(placeOf));
    for (const place of errorKeys) if (!left.has(place)) avoidable.add(place);
  }
  return findings.map((each) =>
    each.severity === "error" && avoidable.has(placeOf(each))
      ? { ...each, severity: "warning", hint: namespaceHint }
      : each,
  );
}
