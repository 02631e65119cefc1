// The map as a list of paths from a Gateway to a rule. The tree and the table show the same list.
import type { Attachment, RouteItem, Rule } from "../src/inspect/dashboard/items.ts";
import type { Tables } from "./live.ts";
import { count, keyOf, sortedBy } from "./words.ts";

export type Path = {
  readonly id: string;
  /** The id of a Gateway, `mesh`, or empty for one that the viewer may not see. */
  readonly gateway: string;
  readonly listener: string;
  readonly host: string;
  readonly namespace: string;
  readonly end:
    | RuleEnd
    | { readonly kind: "folded"; readonly routes: readonly RouteItem[] }
    | { readonly kind: "no route" };
};

export type RuleEnd = {
  readonly kind: "rule";
  readonly route: RouteItem;
  readonly attachment: Attachment;
  readonly rule: Rule;
  readonly index: number;
};

export const mesh = "mesh";

/** A map with this many nodes is folded by namespace. */
const foldFrom = 200;

export function pathsOf({ listener: listeners, route: routes }: Tables): readonly Path[] {
  const paths: Path[] = [];
  const unused = new Map(listeners);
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
      host,
      namespace: object.namespace,
      end: { kind: "no route" },
    });
  return paths;
}

/** Exact hosts come before wildcards, as in matching. */
export const inOrder = (paths: readonly Path[]): readonly Path[] =>
  sortedBy(paths, ({ gateway, listener, host, id, end }) => {
    const hostRank = host === "*" ? 2 : host.startsWith("*") ? 1 : 0;
    return `${gateway} ${listener} ${end.kind === "folded" ? "" : `${hostRank} ${host}`} ${id}`;
  });

/** Whether the text contains each word of the search. */
export const isFound = (search: string, text: string): boolean =>
  search
    .toLowerCase()
    .split(" ")
    .every((word) => text.toLowerCase().includes(word));

export function textOf({ listener, host, end }: Path): string {
  const own =
    end.kind === "rule"
      ? [ruleId(end.route, end.rule), ...end.rule.matches, ...end.rule.backends.map(({ id }) => id)]
      : [];
  return [listener, host, ...own].join(" ");
}

/** The id of its traffic. */
export const ruleId = ({ object }: RouteItem, { name }: Rule): string => `${keyOf(object)}/${name}`;

export function isLarge(paths: readonly Path[]): boolean {
  if (paths.length >= foldFrom) return true;
  const branches = new Set(paths.flatMap(({ gateway, listener, host }) => [gateway, listener, `${listener} ${host}`]));
  return (
    paths.reduce((sum, { end }) => sum + 1 + (end.kind === "rule" ? end.rule.backends.length : 0), branches.size) >=
    foldFrom
  );
}

/** One path for each listener and namespace. Its host says how many there are, unless it is only one. */
export function fold(paths: readonly Path[]): readonly Path[] {
  return [...Map.groupBy(paths, ({ listener, namespace }) => `${listener} ${namespace}`)].flatMap(([id, group]) => {
    const [first] = group;
    if (first?.end.kind !== "rule") return group;
    const routes = [...new Set(group.flatMap(({ end }) => (end.kind === "rule" ? [end.route] : [])))];
    const hosts = new Set(group.map(({ host }) => host)).size;
    return [{ ...first, id, host: hosts === 1 ? first.host : count(hosts, "host"), end: { kind: "folded", routes } }];
  });
}
