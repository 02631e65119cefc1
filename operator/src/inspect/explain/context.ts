import type { Inspected } from "../../gatewayapi/index.ts";
import { type Origin, useKey } from "../../core/ir/index.ts";
import type { Store } from "../../core/store/index.ts";
import type { XdsTables } from "../../xds/index.ts";
import { namespaceOf, type Ref } from "../overview/index.ts";
import type { Source } from "./explanation.ts";
import type { Sent } from "./replay/index.ts";

export type Tables = Inspected & { readonly store: Store; readonly xds: XdsTables };

export type ExplainOptions = {
  /** `file:line` of an object or one of its fields. */
  readonly place?: (kind: string, key: string, field?: string) => string | undefined;
  /**
   * Whether the viewer may see such objects. Others appear without names or settings. The namespace is empty for
   * cluster-scoped kinds.
   */
  readonly mayRead?: (kind: string, namespace: string) => boolean;
  /** Whether the tables lack the objects of this kind and namespace because they could not be read. */
  readonly isUnread?: (kind: string, namespace: string) => boolean;
  /** How many losing routes are listed. Default: 50. With 0 none are compared. */
  readonly maxLost?: number;
};

export type Context = Tables & ExplainOptions;

export { namespaceOf, type Ref };

export const refOf = ({ kind, namespace, name, field }: Origin): Ref => ({ kind, key: `${namespace}/${name}`, field });

/** Parses a text such as `Gateway demo/web`. */
export function parseRef(text: string): Ref {
  const [kind = "", key = ""] = text.split(" ");
  return { kind, key };
}

export const isSame = (left: Ref, right: Ref): boolean => left.kind === right.kind && left.key === right.key;

export const isVisible = ({ mayRead }: Context, { kind, key }: Ref): boolean =>
  mayRead?.(kind, namespaceOf(key)) ?? true;

export const isUnread = (context: Context, { kind, key }: Ref): boolean =>
  context.isUnread?.(kind, namespaceOf(key)) ?? false;

export const nameOf = (context: Context, ref: Ref): string =>
  isVisible(context, ref) ? `${ref.kind} ${ref.key}` : `${ref.kind} of another namespace`;

export function sourceOf(context: Context, ref: Ref | undefined): Source {
  if (ref === undefined || !isVisible(context, ref)) return {};
  const place = context.place?.(ref.kind, ref.key, ref.field);
  return { object: `${ref.kind} ${ref.key}`, ...(place !== undefined && { place }) };
}

export const sentTo =
  ({ xds }: Context, proxy: string): Sent =>
  (type, name) =>
    xds[type].get(useKey(proxy, name))?.body;
