// Translates an `rbac` HTTPFilter to an IP allowlist or denylist (an address list) for TCP, TLS and UDP.
//
// Only address lists can be enforced there. Any other guard on a whole Gateway leaves these listeners unprotected and
// reports that, because Gateways with both authentication and a TCP port are common. We do not apply only the address
// policies of a mixed `rbac`, since an `ALLOW` by claims would then block these ports. The mesh selects filter chains
// by namespace and not by address range, so a mesh route with an address list fails closed.
import type { HTTPFilterSpec, RBAC } from "@gatewright/crd-types/config/v1";
import { type AddressList, type FilterException, originAt, parseRanges } from "../../core/ir/index.ts";
import { fieldOf } from "../../core/lib/index.ts";
import { type Problem, unusableFilterProblem } from "../problem.ts";
import type { ConnectionRole, FilterView } from "../views.ts";
import { filterNameOf } from "./form.ts";
import { isMeantToGuard } from "./guard.ts";

const itemsOf = (value: unknown, field: string): readonly unknown[] => [fieldOf(value, field) ?? []].flat();

const needsMoreThanAddress = (policy: unknown): boolean =>
  itemsOf(policy, "permissions").length > 0 ||
  itemsOf(policy, "principals").some((principal) =>
    ["spiffeId", "namespace", "countries", "asns", "claim"].some((field) => fieldOf(principal, field) !== undefined),
  );

/**
 * What an HTTPFilter, valid or not, means for L4 connections: `none` if it refuses nothing, `guard` if it needs HTTP,
 * or `list`. An `rbac` is a `list` (an IP allowlist or denylist) unless it is known to need more than an address.
 */
export function connectionRoleOf(spec: HTTPFilterSpec): ConnectionRole {
  const { rbac } = spec;
  if (!isMeantToGuard(spec) || rbac?.mode === "AUDIT" || rbac?.mode === "MODE_AUDIT") return "none";
  // A spec that names no filter may have a misspelled `rbac`, so it counts as a list.
  if (rbac === undefined) return filterNameOf(spec) === undefined ? "list" : "guard";
  return itemsOf(rbac, "policies").some(needsMoreThanAddress) ? "guard" : "list";
}

/** Why a route with an address list fails closed in the mesh. */
export const noAddressListsInMesh = "the mesh does not enforce IP allowlists or denylists";

/** The start of each message about a filter that is not a `list`. */
export const onlyAddressListsMessage =
  "TCP, TLS and UDP support only an enforcing rbac whose policies use only principals with cidr";

const allAddressRanges = ["0.0.0.0/0", "::/0"];

/** Translates a valid `rbac` with the role `list`. An exception that names a host, path or method matches no connection. */
export const translateAddressList = (
  { action = "ALLOW", policies }: RBAC,
  exceptions: readonly FilterException[],
): Omit<AddressList, "origin"> => ({
  action: action.endsWith("DENY") ? "deny" : "allow",
  ranges: parseRanges(
    policies.flatMap(({ principals = [] }) =>
      principals.length === 0 ? allAddressRanges : principals.flatMap(({ cidr }) => cidr ?? []),
    ),
  ),
  except: exceptions.flatMap(({ clients = [], ...others }) => (Object.keys(others).length === 0 ? clients : [])),
});

export type ConnectionGuard = { readonly list: AddressList; readonly problem?: Problem };

/**
 * The address list that a guard applies to connections. If the guard has none, the result admits nobody, and says why.
 */
export function connectionGuardOf(key: string, view: FilterView | undefined): ConnectionGuard {
  const origin = originAt("HTTPFilter", key);
  if (view?.kind === "valid" && view.addressList) return { list: { origin, ...view.addressList } };
  // The filter's own status has the details, which the owner of a ListenerSet must not see.
  const cause = view?.kind === "invalid" ? "it is invalid" : onlyAddressListsMessage;
  return {
    list: { origin, action: "allow", ranges: [], except: [] },
    problem: unusableFilterProblem(
      key,
      `all clients are refused, because the guard HTTPFilter ${key} cannot be used: ${cause}`,
    ),
  };
}
