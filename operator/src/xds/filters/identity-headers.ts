// Guards tell the backend in headers who the client is. A client must not be able to send these itself.
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import { framingHeaders } from "../../core/lib/index.ts";
import type { IdentityHeaders } from "../extension/index.ts";
import { packAny } from "../proto/index.ts";
import { escapeRegex } from "../route/regex.ts";
import type { NamedFilter } from "./chain.ts";

/** Runs before the guard. It removes each spelling, because many backends read `_` in a name as `-`. */
export function removeForgedHeaders({ sets, reads }: IdentityHeaders): readonly NamedFilter[] {
  const kept = new Set(["", "authorization", "host", ...framingHeaders, ...reads].map(spellingsOf));
  const requestMutations = sets
    .filter((name) => !kept.has(spellingsOf(name)))
    .map((name) => ({ action: { case: "removeOnMatch", value: { keyMatcher: matcherOf(name) } } }) as const);
  if (requestMutations.length === 0) return [];
  const typedConfig = packAny(HeaderMutationSchema, { mutations: { requestMutations } });
  return [{ name: "envoy.filters.http.header_mutation", typedConfig }];
}

const spellingsOf = (name: string): string => escapeRegex(name.toLowerCase()).replaceAll(/[-_]/g, "[-_]");

/** The Gateway API's limit for header names. Envoy would reject the pattern of a far longer one. */
const maxNameLength = 256;

const matcherOf = (name: string) =>
  name.length > maxNameLength
    ? ({ matchPattern: { case: "exact", value: name.toLowerCase() } } as const)
    : ({ matchPattern: { case: "safeRegex", value: { regex: spellingsOf(name) } } } as const);
