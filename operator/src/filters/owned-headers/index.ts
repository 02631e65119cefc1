// Saves and restores request headers around other teams' filters, so that those cannot change the headers that an
// authentication filter or a Service has set: gatewayapi/routes/guards/README.md.
import { HeaderValueOption_HeaderAppendAction as Action } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { Header, HeaderChange, RequestFilter } from "../../core/ir/index.ts";
import { fieldsOf, textOf } from "../../core/lib/index.ts";
import type { FilterReplay, HeaderLines, ReplayRequest } from "../../core/replay/index.ts";
import {
  buildRequestHeaderMutation,
  buildRequestHeaderRemoval,
  buildScript,
  canonicalHeaderName,
  type FilterDefinition,
  luaFiles,
  luaFilterContextOf,
  removeHeader,
  removeHeaderVariants,
  writeHeader,
} from "../kit/index.ts";

/** The prefix of the keys, in filter state or metadata, under which saved headers are kept. */
export const savedHeadersKeyPrefix = "gatewright.route.fixed";

export type KeptHeadersConfig = {
  /** Names this pair of saving and restoring filters, so that nested pairs keep separate copies. */
  readonly place: "listener" | "early" | "extensions" | "service" | "route" | "authorization" | `server${number}`;
  /** The names of the headers, each as `canonicalHeaderName` spells it. */
  readonly names: readonly string[];
  /** The headers among `names` that the filters in between do not get. */
  readonly hidden?: readonly string[];
  /**
   * The headers among `names` that are not restored if the request has all the skip flags in filter state that are
   * listed for them.
   */
  readonly yields?: Readonly<Record<string, readonly string[]>>;
  readonly restores?: true;
};

const source = luaFiles("kit/is-fixed.lua", "owned-headers/keep.lua");

const toLuaSet = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, true]));

const matchingNames = (headers: Iterable<string>, names: unknown): readonly string[] =>
  [...headers].filter((name) => Object.hasOwn(fieldsOf(names), canonicalHeaderName(name)));

type SavedHeaders = { readonly headers: [string, (string | null)[]][]; readonly unsettled: readonly string[] };

function restore({ headers, unsettled }: ReplayRequest, names: unknown, saved: SavedHeaders): void {
  for (const name of matchingNames(headers.keys(), names)) headers.delete(name);
  for (const name of matchingNames(unsettled, names)) unsettled.delete(name);
  for (const name of saved.unsettled) unsettled.add(name);
  for (const [name, lines] of saved.headers)
    headers.set(
      name,
      lines.map((line) => line ?? undefined),
    );
}

const headerEntriesNamed = (headers: HeaderLines, names: unknown) =>
  matchingNames(headers.keys(), names).map((name) => [name, headers.get(name)]);

const replay: FilterReplay = (config, request) => {
  const { key, names: all, yields, hidden, restores } = luaFilterContextOf(config);
  const { headers, unsettled, filterState } = request;
  const hasAllSkipFlags = (skipFlags: unknown) =>
    Array.isArray(skipFlags) && skipFlags.every((mark) => filterState.get(textOf(mark)) === "true");
  const names = toLuaSet(Object.keys(fieldsOf(all)).filter((name) => !hasAllSkipFlags(fieldsOf(yields)[name])));
  if (Object.keys(names).length === 0) return {};
  const joinNames = (set: unknown) => Object.keys(fieldsOf(set)).join(", ");
  if (restores) {
    restore(request, names, JSON.parse(filterState.get(textOf(key)) ?? '{"headers":[],"unsettled":[]}'));
    return { text: `restores ${joinNames(names)}` };
  }
  filterState.set(
    textOf(key),
    JSON.stringify({ headers: headerEntriesNamed(headers, names), unsettled: matchingNames(unsettled, names) }),
  );
  for (const name of matchingNames(headers.keys(), hidden)) headers.delete(name);
  for (const name of matchingNames(unsettled, hidden)) unsettled.delete(name);
  return {
    text: `notes ${joinNames(names)}${joinNames(hidden) && `; the route's filters do not get ${joinNames(hidden)}`}`,
  };
};

/**
 * Used in pairs: the first filter saves some headers, under each variant of their names, and a later one restores them.
 */
export const keptHeaders: FilterDefinition<KeptHeadersConfig> = {
  name: "keptHeaders",
  traits: { isInstant: true },
  build: ({ config: { place, names, hidden = [], yields, restores } }) => {
    const context = {
      key: `${savedHeadersKeyPrefix}.${place}`,
      names: toLuaSet(names),
      ...(yields && {
        yields: Object.fromEntries(Object.entries(yields).map(([name, skipFlags]) => [name, [...skipFlags]])),
      }),
    };
    return {
      filters: [
        restores
          ? buildScript("put_back_headers", source, { ...context, restores })
          : buildScript("keep_headers", source, { ...context, hidden: toLuaSet(hidden) }),
      ],
    };
  },
  replays: { keep_headers: replay, put_back_headers: replay },
};

/** The pair of filters that goes before and after those that must not change the headers. */
export const saveAndRestoreHeaderFilters = (
  kept: Omit<KeptHeadersConfig, "restores">,
): readonly [RequestFilter<KeptHeadersConfig>, RequestFilter<KeptHeadersConfig>] => [
  { filter: keptHeaders.name, config: kept },
  {
    filter: keptHeaders.name,
    config: { place: kept.place, names: kept.names, ...(kept.yields && { yields: kept.yields }), restores: true },
  },
];

const append = ({ name, value }: Header, appendAction: Action) =>
  writeHeader(name, value.replaceAll("%", "%%"), appendAction);

/** A RequestHeaderModifier that must run before other filters. Envoy's router would apply it after all of them. */
export const headerModifier: FilterDefinition<HeaderChange> = {
  name: "RequestHeaderModifier",
  traits: { isInstant: true, changesMessages: true },
  build: ({ config: { set, add, remove } }) => {
    const requestMutations = [
      ...remove.map(removeHeader),
      ...set.map(({ name }) => removeHeaderVariants(name)),
      ...set.map((header) => append(header, Action.OVERWRITE_IF_EXISTS_OR_ADD)),
      ...add.map((header) => append(header, Action.APPEND_IF_EXISTS_OR_ADD)),
    ];
    return { filters: [buildRequestHeaderMutation(requestMutations)] };
  },
  headersOf: ({ set, add, remove }) => ({
    writes: [...[...set, ...add].map(({ name }) => name), ...remove],
    reads: () => false,
  }),
  replays: {},
};

/** Removes a client's own copies of the headers that its backend trusts, under each variant of their names. */
export const identityRemoval: FilterDefinition<readonly string[]> = {
  name: "identityRemoval",
  traits: { isInstant: true },
  build: ({ config }) => ({ filters: [buildRequestHeaderRemoval(config)] }),
  replays: {},
};
