// Reports a NACK of routes or ECDS resources in the status of their listeners, if no single object is its cause.
import { ownerQuarantineKey, type RejectedConfig, routesRejectionKey } from "../../gatewayapi/index.ts";
import { type Ir, routeTableKeyOf, virtualHostKeyOf } from "../../core/ir/index.ts";
import { deepEqual, type SourceTable } from "../../core/lib/index.ts";
import type { SentResource } from "./suspects.ts";

export const noCulpritMessage = (error: string): string => `${error}; no single object was found to be the cause`;

export type UnexplainedRejections = {
  readonly add: (sent: SentResource, error: string) => void;
  /** Call it when an Envoy has accepted a resource. */
  readonly accepted: (sent: SentResource) => void;
  /** Brings the table up to date, and returns whether it has changed. */
  readonly sync: () => boolean;
};

type UnexplainedOptions = {
  /** The rejections of listeners. */
  readonly rejected: SourceTable<RejectedConfig>;
  readonly isCurrent: (sent: SentResource) => boolean;
  readonly contentOf: (object: string) => string | undefined;
};

export function createUnexplainedRejections(
  ir: Ir,
  { rejected, isCurrent, contentOf }: UnexplainedOptions,
): UnexplainedRejections {
  const resources = new Map<string, { readonly sent: SentResource; readonly error: string }>();
  let reported = new Map<string, RejectedConfig>();
  const resourceKey = ({ proxy, type, name, version }: SentResource) => `${proxy} ${type} ${name} ${version}`;

  function routeTablesUsing({ proxy, type, name }: SentResource): readonly string[] {
    if (type === "route") return [routeTableKeyOf(name)];
    if (type === "virtualHost") return [ir.virtualHosts.get(virtualHostKeyOf(name))?.routeTable ?? []].flat();
    const proxyListeners = [...ir.listeners.keys()]
      .flatMap((key) => ir.listeners.get(key) ?? [])
      .filter((each) => each.proxy === proxy);
    // An extension's name has that of its listener, unless all listeners share it.
    const namedListeners = proxyListeners.filter((listener) => new RegExp(`\\b${listener.name}\\b`).test(name));
    return (namedListeners.length > 0 ? namedListeners : proxyListeners).flatMap(({ filterChains }) =>
      filterChains.flatMap(({ http }) => http?.routeTable ?? []),
    );
  }

  return {
    add: (sent, error) => resources.set(resourceKey(sent), { sent, error }),
    accepted: (sent) => resources.size > 0 && resources.delete(resourceKey(sent)),
    sync: () => {
      const before = reported;
      reported = new Map();
      for (const [key, { sent, error }] of resources) {
        if (!isCurrent(sent)) resources.delete(key);
        else {
          const rejection = {
            message: noCulpritMessage(error),
            content: contentOf(ownerQuarantineKey(sent.proxy)) ?? "",
          };
          for (const table of routeTablesUsing(sent)) reported.set(routesRejectionKey(table), rejection);
        }
      }
      const changed = [...before.keys(), ...reported.keys()].filter(
        (key) => !deepEqual(before.get(key), reported.get(key)),
      );
      for (const key of changed) rejected.set(key, reported.get(key));
      return changed.length > 0;
    },
  };
}
