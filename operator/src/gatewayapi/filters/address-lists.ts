// What HTTPFilters do to TCP, TLS and UDP.
//
// Another guard on a whole Gateway leaves these listeners open and says so, because Gateways with a login and a TCP
// port are common. We do not apply only the address policies of a mixed `rbac`, since an `ALLOW` by claims would then
// close these ports. The mesh chooses its chains by namespace and not by ranges, so it closes a route that has a list.
import type { HTTPFilterSpec, RBAC } from "@gatewright/crd-types/config/v1";
import { type AddressList, type FilterException, originAt, parseRanges } from "../../core/ir/index.ts";
import { fieldOf } from "../../core/lib/index.ts";
import { type Problem, unusableFilter } from "../problem.ts";
import type { ConnectionRole, FilterView } from "../views.ts";
import { filterNameOf } from "./form.ts";
import { isMeantToGuard } from "./guard.ts";

const itemsOf = (value: unknown, field: string): readonly unknown[] => [fieldOf(value, field) ?? []].flat();

const needsRequest = (policy: unknown): boolean =>
  itemsOf(policy, "permissions").length > 0 ||
  itemsOf(policy, "principals").some((principal) =>
    ["spiffeId", "namespace", "countries", "asns", "claim"].some((field) => fieldOf(principal, field) !== undefined),
  );

/** The role of an HTTPFilter, valid or not. An `rbac` is a `list` unless it is known to need more than an address. */
export function connectionRoleOf(spec: HTTPFilterSpec): ConnectionRole {
  const { rbac } = spec;
  if (!isMeantToGuard(spec) || rbac?.mode === "AUDIT" || rbac?.mode === "MODE_AUDIT") return "none";
  // A form that we cannot read may be a misspelled `rbac`.
  if (rbac === undefined) return filterNameOf(spec) === undefined ? "list" : "guard";
  return itemsOf(rbac, "policies").some(needsRequest) ? "guard" : "list";
}

/** Why a route with an address list is closed in the mesh. */
export const notInMesh = "the mesh does not enforce IP allowlists or denylists";

/** The start of each message about a filter that is no `list`. */
export const onlyLists = "TCP, TLS and UDP support only an enforcing rbac whose policies use only principals with cidr";

const everybody = ["0.0.0.0/0", "::/0"];

/** Translates a valid `rbac` with the role `list`. An exception that names a host, path or method matches no connection. */
export const translateAddressList = (
  { action = "ALLOW", policies }: RBAC,
  exceptions: readonly FilterException[],
): Omit<AddressList, "origin"> => ({
  action: action.endsWith("DENY") ? "deny" : "allow",
  ranges: parseRanges(
    policies.flatMap(({ principals = [] }) =>
      principals.length === 0 ? everybody : principals.flatMap(({ cidr }) => cidr ?? []),
    ),
  ),
  except: exceptions.flatMap(({ clients = [], ...others }) => (Object.keys(others).length === 0 ? clients : [])),
});

export type ConnectionGuard = { readonly list: AddressList; readonly problem?: Problem };

/** The list by which a guard decides about connections. If it has none, the result admits nobody, and says why. */
export function guardConnections(key: string, view: FilterView | undefined): ConnectionGuard {
  const origin = originAt("HTTPFilter", key);
  if (view?.kind === "valid" && view.addressList) return { list: { origin, ...view.addressList } };
  // The filter's own status has the details, which the owner of a ListenerSet must not see.
  const cause = view?.kind === "invalid" ? "it is invalid" : onlyLists;
  return {
    list: { origin, action: "allow", ranges: [], except: [] },
    problem: unusableFilter(
      key,
      `all clients are refused, because the guard HTTPFilter ${key} cannot be used: ${cause}`,
    ),
  };
}
