// Converts the requests and outcomes that `diff` and `exposure` have analyzed to the form of their reports. A share is
// a weighted part of the traffic.
import { listenersOfGateway } from "../../gatewayapi/index.ts";
import type { ObjectFieldRef } from "../overview/index.ts";
import {
  type AppliedFilter,
  describeDestinations,
  describeRequests,
  guardAssumptions,
  type RequestClass,
  type RequestOutcome,
  shareAccess,
  type TrafficShare,
  type UndecidedClass,
} from "../request-classes/index.ts";
import { kindAndKey } from "./assumptions.ts";
import type { AccessLevel, ObjectLocation, ReportedOutcome, ReportedRequests } from "./results.ts";
import type { ReviewSource } from "./versions.ts";

export const distinct = <T>(items: readonly T[]): readonly T[] => [...new Set(items)];

export const formatFirstFew = (items: readonly string[], maxItems = 5): string =>
  items.slice(0, maxItems).join(", ") + (items.length > maxItems ? ` and ${items.length - maxItems} more` : "");

export function toReportedRequests(requests: RequestClass | UndecidedClass): ReportedRequests {
  const { gateway, port } = requests.listenerHost;
  if (gateway === undefined) return describeRequests(requests);
  const { isAssumed, listenerGroups } = requests.selected[1].configuration;
  const listeners = isAssumed?.({ kind: "Gateway", key: gateway }) ? listenersOfGateway(listenerGroups, gateway) : [];
  const listener = listeners.find((each) => each.port === port)?.name.replace(/^[a-z]+-any$/, "any");
  return { ...describeRequests(requests), gateway, ...(listener && { listener }) };
}

export function accessOfShare(share: TrafficShare): AccessLevel {
  const access = shareAccess(share);
  return share.backend === undefined ? "no-backend" : access === "unknown" ? "cannot-say" : access;
}

const accessLevelsWeakestFirst: readonly AccessLevel[] = ["open", "cannot-say", "guarded"];

const reasonsByEffect: Readonly<Record<string, string>> = {
  rbac: "the policies admit unauthenticated clients",
  jwt: "the token is optional",
};

/** These texts name no object. A rate limit needs no reason, since nobody mistakes it for authentication. */
function openAccessReasons({ effect, assumptions = [], type }: AppliedFilter): readonly string[] {
  if (effect !== "restricts") return [];
  const failed = assumptions.flatMap(({ isFalse, warning }) => (isFalse && warning ? warning.message : []));
  return failed.length > 0 ? failed : [reasonsByEffect[type] ?? []].flat();
}

/** Describes some shares of an outcome. If they differ in their guards, the weakest counts. */
export function toReportedOutcome({ rule, shares: all }: RequestOutcome, shares = all): ReportedOutcome {
  const access =
    accessLevelsWeakestFirst.find((each) => shares.some((share) => accessOfShare(share) === each)) ?? "no-backend";
  const filters = shares.filter((share) => accessOfShare(share) === access).flatMap((share) => share.filters);
  const namesOf = (effects: readonly string[]) =>
    distinct(filters.filter(({ effect }) => effects.includes(effect)).map(({ name }) => name));
  const conditions = access === "guarded" ? distinct(shares.flatMap(guardAssumptions)) : [];
  const reasons = access === "open" ? distinct(filters.flatMap(openAccessReasons)) : [];
  const errorPages = distinct(filters.flatMap(({ pages }) => pages?.name ?? []));
  return {
    rule: rule?.label ?? "",
    backends: distinct(
      shares.flatMap(({ backend }) => (backend ? [backend, ...backend.standbys] : [])).map(({ name }) => name),
    ),
    answer: describeDestinations(shares, shares.length === all.length).text,
    access,
    guards: namesOf(["guards"]),
    otherGuards: namesOf(["restricts", "unknown"]),
    ...(conditions.length > 0 && { conditions }),
    ...(reasons.length > 0 && { reasons }),
    ...(errorPages.length > 0 && { errorPages }),
  };
}

export function locateObject({ manifests }: Pick<ReviewSource, "manifests">, ref: ObjectFieldRef): ObjectLocation {
  const place = manifests?.place(ref.kind, ref.key, ref.field);
  return { object: kindAndKey(ref), ...(ref.field && { field: ref.field }), ...(place && { place }) };
}
