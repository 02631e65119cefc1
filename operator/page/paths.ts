// The map as a list of paths from a Gateway to a rule. The tree and the table show the same list.
import type { FilterUse, RouteAttachment, RouteItem, RuleItem } from "../src/inspect/dashboard/items.ts";
import type { Tables } from "./live.ts";
import { isFound, mayServe } from "./search.tsx";
import { count, keyOf, sortedBy, titleOf } from "./words.ts";

export type Path = {
  readonly id: string;
  /** The id of a Gateway, `mesh`, or empty for one that the viewer may not see. */
  readonly gateway: string;
  readonly listener: string;
  /** The node in the column of listeners. */
  readonly branch: Branch;
  readonly host: string;
  readonly namespace: string;
  readonly end: RuleEnd | FoldedEnd | { readonly kind: "no route" };
};

/** One listener, or several that differ only by their host and certificate. */
type Branch = { readonly id: string; readonly size: number };

export type RuleEnd = {
  readonly kind: "rule";
  readonly route: RouteItem;
  readonly attachment: RouteAttachment;
  readonly rule: RuleItem;
  readonly index: number;
};

/** The rules of a listener that redirect alike, or that are in one namespace. */
export type FoldedEnd = {
  readonly kind: "folded";
  readonly by: "redirect" | "namespace";
  readonly ends: readonly RuleEnd[];
};

export const mesh = "mesh";

/** A map with this many paths is folded by namespace. */
export const foldFrom = 200;

/** An import writes a listener for each host. */
function branchesOf(listeners: Tables["listener"]): ReadonlyMap<string, Branch> {
  const groups = Map.groupBy(listeners.values(), ({ id, object, protocol, port, hostname, filters = [], failure }) =>
    hostname === undefined || filters.length > 0 || failure !== undefined
      ? id
      : `${titleOf(object)} ${protocol} ${port}`,
  );
  return new Map(
    [...groups].flatMap(([id, group]) =>
      group.length < 4 ? [] : group.map((each) => [each.id, { id, size: group.length }]),
    ),
  );
}

export function pathsOf({ listener: listeners, route: routes }: Tables): readonly Path[] {
  const paths: Path[] = [];
  const unused = new Map(listeners);
  const branches = branchesOf(listeners);
  const branchOf = (id: string) => branches.get(id) ?? { id, size: 1 };
  const gatewayOf = (listener: string) =>
    listener.startsWith("Service ") ? mesh : (listeners.get(listener)?.gateway ?? "");
  for (const route of routes.values())
    for (const [at, attachment] of route.attachments.entries()) {
      const { listener, hosts } = attachment;
      unused.delete(listener);
      for (const host of hosts)
        for (const [index, rule] of route.rules.entries())
          paths.push({
            id: `${route.id} ${at} ${host} ${index}`,
            gateway: gatewayOf(listener),
            listener,
            branch: branchOf(listener),
            host,
            namespace: route.object.namespace,
            end: { kind: "rule", route, attachment, rule, index },
          });
    }
  for (const { id, hostname: host = "*", object } of unused.values())
    paths.push({
      id,
      gateway: gatewayOf(id),
      listener: id,
      branch: branchOf(id),
      host,
      namespace: object.namespace,
      end: { kind: "no route" },
    });
  return paths;
}

/** Exact hosts come before wildcards, as in matching. */
export const inOrder = (paths: readonly Path[]): readonly Path[] =>
  sortedBy(paths, ({ gateway, branch, host, id, end }) => {
    const hostRank = host === "*" ? 2 : host.startsWith("*") ? 1 : 0;
    return `${gateway} ${branch.id} ${end.kind === "folded" ? `-${end.by === "redirect" ? 0 : 1}` : `${hostRank} ${host}`} ${id}`;
  });

export function isPathFound(search: string, path: Path): boolean {
  const matches = path.end.kind === "rule" ? path.end.rule.matches : [];
  return isFound(search, textOf(path), (target) => mayServe(path.host, matches.map(prefixOf), target));
}

/** The path in a match such as `GET = /api x-canary: true`. A regular expression may match any path. */
const prefixOf = (match: string): string => /^(?:[A-Z]+ )?(?:= )?(\/\S*)/.exec(match)?.[1] ?? "/";

function textOf({ listener, host, end }: Path): string {
  const own =
    end.kind === "rule"
      ? [
          ruleId(end.route, end.rule),
          ...end.rule.matches,
          end.rule.redirect,
          ...filtersOf(end).map(({ name }) => name),
          ...end.rule.backends.map(({ id }) => id),
        ]
      : [];
  return [listener, host, ...own].join(" ");
}

/** The id of its traffic. */
export const ruleId = ({ object }: RouteItem, { name }: RuleItem): string => `${keyOf(object)}/${name}`;

/** Those of its listener, and then its own. */
export const filtersOf = ({ attachment, rule }: RuleEnd): readonly FilterUse[] => [
  ...(attachment.filters ?? []),
  ...(rule.filters ?? []),
];

const foldKeys = {
  redirect: ({ rule }: RuleEnd) => rule.redirect,
  namespace: ({ route }: RuleEnd) => route.object.namespace,
};

/** Joins the paths of a listener that have the same key. The host says how many there are, unless it is only one. */
export function fold(paths: readonly Path[], by: FoldedEnd["by"], unfolded: readonly string[] = []): readonly Path[] {
  const groups = Map.groupBy(paths, ({ id, branch, end }) => {
    const key = end.kind === "rule" ? foldKeys[by](end) : undefined;
    return key === undefined ? id : `${branch.id} ${key}`;
  });
  return [...groups].flatMap(([id, group]) => {
    const [first, second] = group;
    if (first === undefined || second === undefined || unfolded.includes(id)) return group;
    const ends = group.flatMap(({ end }) => (end.kind === "rule" ? [end] : []));
    const hosts = new Set(group.map(({ host }) => host)).size;
    return [{ ...first, id, host: hosts === 1 ? first.host : count(hosts, "host"), end: { kind: "folded", by, ends } }];
  });
}
