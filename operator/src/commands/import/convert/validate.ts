// Annotations can have values that the Gateway API does not allow. An API server would then reject the whole route, and
// its requests would reach other routes of the host, and bypass this route's guards.
import { readObjects } from "../../../cluster/source/index.ts";
import { manifest } from "./output.ts";
import type { PathRules } from "./rules.ts";

const maxPathLength = 1024;
const maxWeight = 1_000_000;

/** Caches the results of `problemOf`, since most rules have the same filters. */
const known = new Map<string, string | undefined>();

function problemOf(kind: string, spec: object): string | undefined {
  const key = JSON.stringify(spec);
  if (!known.has(key))
    known.set(key, readObjects(manifest(kind, { name: "imported" }, structuredClone(spec))).problems[0]?.message);
  return known.get(key);
}

export const isTooLong = ({ match }: PathRules): boolean => match.value.length > maxPathLength;

/** Why an API server would reject the rules. */
export function findProblem(rules: PathRules): string | undefined {
  if (isTooLong(rules)) return `its path needs more than ${maxPathLength} characters`;
  return rules.actions
    .flatMap(({ filters, header, backendRefs = [], ...rest }) => [
      backendRefs.some(({ weight = 0, port = 0 }) => weight > maxWeight || port > 65_535)
        ? "a weight or a port is too large"
        : undefined,
      problemOf("HTTPRoute", { rules: [{ ...rest, ...(header && { matches: [{ headers: [header] }] }) }] }),
      ...filters.map((filter) =>
        "spec" in filter
          ? problemOf("HTTPFilter", filter.spec)
          : problemOf("HTTPRoute", { rules: [{ filters: [filter] }] }),
      ),
    ])
    .find((problem) => problem !== undefined);
}
