// Envoy Gateway runs Envoy's command operators, such as `%REQ(host)%`, in the values of a route's header modifiers.
// Gatewright's modifiers send values as text, so such a modifier of a rule becomes an HTTPFilter with `headerMutation`.
import { createManifest } from "../convert/output.ts";
import { noteClaimHeader, withOurClaimsKey } from "./claim-readers.ts";
import {
  createPolicyFilter,
  type EnvoyGatewayConversion,
  findAdmissionError,
  type PolicyFilter,
} from "./conversion.ts";
import type { SpecField } from "./field.ts";

const directions = ["request", "response"] as const;

const headersWithCommands = (filter: SpecField): readonly SpecField[] =>
  directions
    .map((direction) => filter.at(`${direction}HeaderModifier`))
    .flatMap((modifier) => [...modifier.at("set").items, ...modifier.at("add").items])
    .filter((header) => /%(?:%|[A-Z]\w*(?:\(.*\))?(?::\d+)?%)/.test(header.at("value").text ?? ""));

/** The filter that takes the place of a modifier with commands. Undefined if it has none, or cannot be converted. */
export function headerMutationFilterFor(filter: SpecField): PolicyFilter | undefined {
  const direction = directions.find((each) => filter.at(`${each}HeaderModifier`).isSet);
  // The filters of a backendRef run at another point than its modifiers do.
  if (direction === undefined || filter.path.includes("backendRefs") || headersWithCommands(filter).length === 0)
    return undefined;
  const changes: unknown = JSON.parse(JSON.stringify(filter.at(`${direction}HeaderModifier`).value), (key, value) =>
    key === "value" && typeof value === "string" ? withOurClaimsKey(value) : value,
  );
  const headerMutation = { [direction]: changes };
  const mutation = createPolicyFilter(filter, `${direction}-headers`, { headerMutation });
  return findAdmissionError(createManifest("HTTPFilter", { name: "imported" }, mutation.spec)) === undefined
    ? mutation
    : undefined;
}

/** Asks the user about headers whose command operators become literal text, or may give a different value. */
export function noteHeaderCommands(conversion: EnvoyGatewayConversion, rules: readonly SpecField[]): void {
  const filters = rules
    .flatMap((rule) => [rule, ...rule.at("backendRefs").items])
    .flatMap((holder) => holder.at("filters").items);
  for (const filter of filters)
    for (const header of headersWithCommands(filter))
      if (headerMutationFilterFor(filter)) noteClaimHeader(conversion, header);
      else
        conversion.notes.confirm(
          header.at("value").subject,
          `the header ${header.at("name").text} gets this value as literal text: write a headerMutation if it needs Envoy's command operators`,
        );
}
