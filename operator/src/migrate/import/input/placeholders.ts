// Warns of placeholders such as `${DOMAIN}` in the input of `gatewright import`. No sample takes their place, because
// the values decide what is written: which Ingresses share a host, or how many ranges an allow-list has.
import { formatPlaceholder, isOfGatewayApi, usesIn } from "@gatewright/crd-types/internal";
import { parseFieldPath } from "../../../inspect/check/index.ts";
import type { ImportInput } from "./objects.ts";

/** One sentence for each placeholder, at its first use. The variables of nginx look alike, but are in lower case. */
export function unfilledPlaceholders({ objects }: ImportInput): readonly string[] {
  const uses = objects
    .filter(({ kind, value }) => kind === "Ingress" || isOfGatewayApi(value))
    .flatMap(({ value, locate }) => usesIn({ name: "", object: value }).map((use) => ({ ...use, locate })))
    .filter(({ name }) => /^[A-Z]/.test(name));
  return [...Map.groupBy(uses, ({ name }) => name)].map(([name, [first]]) => {
    const at = first?.locate?.(parseFieldPath(first.field));
    return `${at?.file}:${at?.line}: ${formatPlaceholder(name)} has no value, and is read as text; give it one with --values`;
  });
}
