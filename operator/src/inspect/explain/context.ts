// What `gatewright explain` works on: the tables of a finished translation, and which objects the user may see.
import type { Translation } from "../../gatewayapi/index.ts";
import { type Origin, resourceUseKey } from "../../core/ir/index.ts";
import type { Store } from "../../core/store/index.ts";
import type { XdsTables } from "../../xds/index.ts";
import { namespaceOf, type ObjectFieldRef } from "../overview/index.ts";
import type { StepSource } from "./explanation.ts";
import type { SentResources } from "./replay/index.ts";

export type TranslationTables = Translation & { readonly store: Store; readonly xds: XdsTables };

export type ExplainOptions = {
  /** `file:line` of an object or one of its fields. */
  readonly place?: (kind: string, key: string, field?: string) => string | undefined;
  /** Whether the user may see such objects; others appear nameless. Cluster-scoped kinds have the namespace "". */
  readonly mayRead?: (kind: string, namespace: string) => boolean;
  /** Whether the tables lack the objects of this kind and namespace because they could not be read. */
  readonly isUnread?: (kind: string, namespace: string) => boolean;
  /** How many routes that do not get the request are listed. Default: 50. With 0 none are compared. */
  readonly maxLost?: number;
};

export type ExplainContext = TranslationTables & ExplainOptions;

export { namespaceOf, type ObjectFieldRef };

export const originToRef = ({ kind, namespace, name, field }: Origin): ObjectFieldRef => ({
  kind,
  key: `${namespace}/${name}`,
  field,
});

/** Parses a text such as `Gateway demo/web`. */
export function parseRef(text: string): ObjectFieldRef {
  const [kind = "", key = ""] = text.split(" ");
  return { kind, key };
}

export const isSameRef = (left: ObjectFieldRef, right: ObjectFieldRef): boolean =>
  left.kind === right.kind && left.key === right.key;

export const isVisible = ({ mayRead }: ExplainContext, { kind, key }: ObjectFieldRef): boolean =>
  mayRead?.(kind, namespaceOf(key)) ?? true;

export const isUnread = (context: ExplainContext, { kind, key }: ObjectFieldRef): boolean =>
  context.isUnread?.(kind, namespaceOf(key)) ?? false;

export const displayName = (context: ExplainContext, ref: ObjectFieldRef): string =>
  isVisible(context, ref) ? `${ref.kind} ${ref.key}` : `${ref.kind} of another namespace`;

export function stepSourceOf(context: ExplainContext, ref: ObjectFieldRef | undefined): StepSource {
  if (ref === undefined || !isVisible(context, ref)) return {};
  const place = context.place?.(ref.kind, ref.key, ref.field);
  return { object: `${ref.kind} ${ref.key}`, ...(place !== undefined && { place }) };
}

export const resourcesSentTo =
  ({ xds }: ExplainContext, proxy: string): SentResources =>
  (type, name) =>
    xds[type].get(resourceUseKey(proxy, name))?.body;
