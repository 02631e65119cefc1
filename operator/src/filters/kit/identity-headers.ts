// Guards tell the backend in headers who the client is. A client must not be able to send these itself.
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import { framingHeaders } from "../../core/lib/index.ts";
import { packAny } from "../../core/proto/index.ts";
import type { NamedFilter } from "./filter.ts";
import type { IdentityHeaders } from "./prepared.ts";
import { removeSpellings, spellingsOf } from "./spellings.ts";

/**
 * Removes the client's values of the headers that a guard sets, except of those that are needed to handle the request.
 * It runs before the guard.
 */
export function removeForgedHeaders({ sets, reads }: IdentityHeaders): readonly NamedFilter[] {
  const kept = new Set(["", "authorization", "host", ...framingHeaders, ...reads].map(spellingsOf));
  const requestMutations = sets.filter((name) => !kept.has(spellingsOf(name))).map(removeSpellings);
  if (requestMutations.length === 0) return [];
  const typedConfig = packAny(HeaderMutationSchema, { mutations: { requestMutations } });
  return [{ name: "envoy.filters.http.header_mutation", typedConfig }];
}
