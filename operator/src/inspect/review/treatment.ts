import { listenersOfGateway } from "../../gatewayapi/index.ts";
import type { Ref } from "../overview/index.ts";
import {
  accessOf,
  type Applied,
  conditionsOf,
  describeEnds,
  describeRequests,
  type Handling,
  type RequestClass,
  type Share,
  type Undecided,
} from "../request-classes/index.ts";
import { nameOf } from "./assumptions.ts";
import type { Access, Place, Requests, Treatment } from "./results.ts";
import type { Source } from "./versions.ts";

export const distinct = <T>(items: readonly T[]): readonly T[] => [...new Set(items)];

/** The first few of a list, and the number of the others. */
export const listSome = (items: readonly string[], most = 5): string =>
  items.slice(0, most).join(", ") + (items.length > most ? ` and ${items.length - most} more` : "");

export function requestsOf(of: RequestClass | Undecided): Requests {
  const { gateway, port } = of.site;
  if (gateway === undefined) return describeRequests(of);
  const { isAssumed, listenerGroups } = of.entrances[1].configuration;
  const listeners = isAssumed?.({ kind: "Gateway", key: gateway }) ? listenersOfGateway(listenerGroups, gateway) : [];
  const listener = listeners.find((each) => each.port === port)?.name.replace(/^[a-z]+-any$/, "any");
  return { ...describeRequests(of), gateway, ...(listener && { listener }) };
}

export function accessOfShare(share: Share): Access {
  const access = accessOf(share);
  return share.backend === undefined ? "no-backend" : access === "unknown" ? "cannot-say" : access;
}

const weakestFirst: readonly Access[] = ["open", "cannot-say", "guarded"];

const leniencies: Readonly<Record<string, string>> = {
  rbac: "the policies admit unauthenticated clients",
  jwt: "the token is optional",
};

/**
 * Like assumptions, these texts name no object. A rate limit needs no reason, since nobody mistakes it for authentication.
 */
function whyStrangersPass({ effect, premises = [], type }: Applied): readonly string[] {
  if (effect !== "restricts") return [];
  const failed = premises.flatMap(({ isFalse, warning }) => (isFalse && warning ? warning.message : []));
  return failed.length > 0 ? failed : [leniencies[type] ?? []].flat();
}

/** Describes some shares of a handling. If they differ in their guards, the weakest counts. */
export function treatmentOf({ rule, shares: all }: Handling, shares = all): Treatment {
  const access = weakestFirst.find((each) => shares.some((share) => accessOfShare(share) === each)) ?? "no-backend";
  const filters = shares.filter((share) => accessOfShare(share) === access).flatMap((share) => share.filters);
  const namesOf = (effects: readonly string[]) =>
    distinct(filters.filter(({ effect }) => effects.includes(effect)).map(({ name }) => name));
  const conditions = access === "guarded" ? distinct(shares.flatMap(conditionsOf)) : [];
  const reasons = access === "open" ? distinct(filters.flatMap(whyStrangersPass)) : [];
  const errorPages = distinct(filters.flatMap(({ pages }) => pages?.name ?? []));
  return {
    rule: rule?.label ?? "",
    backends: distinct(
      shares.flatMap(({ backend }) => (backend ? [backend, ...backend.standbys] : [])).map(({ name }) => name),
    ),
    answer: describeEnds(shares, shares.length === all.length).text,
    access,
    guards: namesOf(["guards"]),
    otherGuards: namesOf(["restricts", "unknown"]),
    ...(conditions.length > 0 && { conditions }),
    ...(reasons.length > 0 && { reasons }),
    ...(errorPages.length > 0 && { errorPages }),
  };
}

export function placeOf({ manifests }: Pick<Source, "manifests">, ref: Ref): Place {
  const place = manifests?.place(ref.kind, ref.key, ref.field);
  return { object: nameOf(ref), ...(ref.field && { field: ref.field }), ...(place && { place }) };
}
