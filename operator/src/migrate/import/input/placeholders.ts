// Finds placeholders such as `${DOMAIN}` in the input of `gatewright import`. No sample takes their place, because
// the values decide what is written: which Ingresses share a host, or how many ranges an allow-list has.
import { formatPlaceholder, isOfGatewayApi, type Use, usesIn } from "@gatewright/crd-types/internal";
import { parseFieldPath } from "../../../inspect/check/index.ts";
import type { ImportInput } from "./objects.ts";

/** The variables of nginx look alike, but are in lower case. */
export const unfilledUsesIn = (object: unknown): readonly Use[] =>
  usesIn({ name: "", object }).filter(({ name }) => /^[A-Z]/.test(name));

/** One sentence for each placeholder, at its first use. */
export function unfilledPlaceholders({ objects }: ImportInput): readonly string[] {
  const uses = objects
    .filter(({ kind, value }) => kind === "Ingress" || isOfGatewayApi(value))
    .flatMap(({ value, locate }) => unfilledUsesIn(value).map((use) => ({ ...use, locate })));
  return [...Map.groupBy(uses, ({ name }) => name)].map(([name, [first]]) => {
    const at = first?.locate?.(parseFieldPath(first.field));
    return `${at?.file}:${at?.line}: ${formatPlaceholder(name)} has no value; give it one with --values`;
  });
}
