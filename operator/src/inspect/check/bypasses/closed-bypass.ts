import { keyOfOrigin, type Origin, type VirtualHost } from "../../../core/ir/index.ts";
import type { Translated } from "../translate.ts";

type WaiverName =
  | "forged-identity"
  | "guarded-rewrite"
  | "hidden-rule"
  | "literal-path"
  | "literal-star"
  | "open-at-listener"
  | "open-over-http"
  | "plain-password"
  | "proxy-address"
  | "raw-path"
  | "rewritten-path"
  | "unseen-rewrite"
  | "unverified-header";

/** What a protection does to an object's requests. `waiver` is the object that can undo it, by acknowledging `name`. */
export type ClosedBypass = {
  readonly kind: string;
  readonly key: string;
  readonly what: string;
  readonly waiver?: { readonly kind: string; readonly key: string; readonly name: WaiverName };
};

export const objectOf = (origin: Origin) => ({ kind: origin.kind, key: keyOfOrigin(origin) });

/** A change that the object itself can undo. */
export const waivable = (origin: Origin, name: WaiverName, what: string): ClosedBypass => ({
  ...objectOf(origin),
  what,
  waiver: { ...objectOf(origin), name },
});

export const hostsOf = ({ ir: { virtualHosts } }: Translated): readonly VirtualHost[] =>
  [...virtualHosts.keys()].flatMap((key) => virtualHosts.get(key) ?? []);
