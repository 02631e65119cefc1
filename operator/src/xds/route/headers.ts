import {
  HeaderValueOption_HeaderAppendAction,
  type HeaderValueOptionSchema,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { Header, HeaderChange } from "../../core/ir/index.ts";
import { isFramingHeader } from "../../core/envoy-facts/index.ts";
import type { Init } from "../../core/proto/index.ts";

export type HeaderOptionInit = Init<typeof HeaderValueOptionSchema>;

export type HeaderEdit = { readonly add: readonly HeaderOptionInit[]; readonly remove: readonly string[] };

const { OVERWRITE_IF_EXISTS_OR_ADD, APPEND_IF_EXISTS_OR_ADD } = HeaderValueOption_HeaderAppendAction;

export function headerEdit(change: HeaderChange | undefined): HeaderEdit {
  if (change === undefined) return { add: [], remove: [] };
  return {
    add: [
      ...change.set.map((header) => headerOption(header, OVERWRITE_IF_EXISTS_OR_ADD)),
      ...change.add.map((header) => headerOption(header, APPEND_IF_EXISTS_OR_ADD)),
    ],
    remove: change.remove,
  };
}

/**
 * Builds the changes of request headers. Setting a header also removes the client's other spellings of it, since many
 * backends read `_` in a name as `-`.
 */
export function requestEdit(change: HeaderChange | undefined): HeaderEdit {
  const { add, remove } = headerEdit(change);
  return { add, remove: [...new Set([...remove, ...(change?.set ?? []).flatMap(({ name }) => otherSpellings(name))])] };
}

/**
 * A route can remove headers only by name. A name with more words than this has too many spellings, so only those with
 * `-` or `_` throughout are removed.
 */
const maxWords = 6;

export function otherSpellings(name: string, separators = ["-", "_"]): readonly string[] {
  const lowerCaseName = name.toLowerCase();
  const words = lowerCaseName.split(/[-_]/);
  const spellings =
    words.length > maxWords
      ? [words.join("-"), words.join("_")]
      : words
          .slice(1)
          .reduce(
            (starts, word) => starts.flatMap((start) => separators.map((separator) => start + separator + word)),
            words.slice(0, 1),
          );
  return spellings.filter((spelling) => spelling !== lowerCaseName && !isFramingHeader(spelling));
}

/** Merges a rule's header changes with those of one backend, which apply second. */
export function composeChanges(rule: HeaderChange, backend: HeaderChange): HeaderEdit {
  const replaced = new Set([...backend.set.map(({ name }) => name), ...backend.remove]);
  const isKept = ({ name }: Header) => !replaced.has(name);
  const first = requestEdit({ ...rule, set: rule.set.filter(isKept), add: rule.add.filter(isKept) });
  const second = requestEdit(backend);
  // Envoy removes before it adds: what the rule adds and the backend removes must not be added at all.
  return { add: [...first.add, ...second.add], remove: [...new Set([...first.remove, ...second.remove])] };
}

/** Escapes a header's value. Envoy reads it as a format string, but in the Gateway API it is literal. */
export const escapePercent = (value: string): string => value.replaceAll("%", "%%");

const headerOption = (
  { name, value }: Header,
  appendAction: HeaderValueOption_HeaderAppendAction,
): HeaderOptionInit => ({
  header: { key: name, value: escapePercent(value) },
  appendAction,
  ...(value === "" && { keepEmptyValue: true }),
});

const isHost = ({ name }: Header) => name.toLowerCase() === "host";

/** Separates a change of `Host`, which Envoy can make only by a host rewrite, from the other changes of headers. */
export function separateHostChange(change: HeaderChange | undefined): {
  readonly host: string | undefined;
  readonly rest: HeaderChange | undefined;
} {
  const host = change?.set.findLast(isHost)?.value;
  if (change === undefined || host === undefined) return { host: undefined, rest: change };
  return { host, rest: { ...change, set: change.set.filter((header) => !isHost(header)) } };
}

/** Finds a header that Envoy's code, rather than its field rules, forbids changing. Undefined if there is none. */
export function findImmutableHeader(change: HeaderChange | undefined): string | undefined {
  const names = [...(change?.set ?? []), ...(change?.add ?? [])].map(({ name }) => name);
  return [...names, ...(change?.remove ?? [])].find((name) => name.startsWith(":") || name.toLowerCase() === "host");
}
