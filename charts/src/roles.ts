// Helpers that build RBAC Roles, ClusterRoles and bindings with cdk8s-plus.
import { type KindName, kinds } from "@gatewright/crd-types";
import type { ApiObjectMetadata } from "cdk8s";
import {
  ClusterRole,
  ClusterRoleBinding,
  type IApiEndpoint,
  type IApiResource,
  type IRole,
  type ISubject,
  Role,
} from "cdk8s-plus-28";
import type { Construct } from "constructs";

type Resource = IApiResource & IApiEndpoint;

export type Rule = { readonly verbs: readonly string[]; readonly resources: readonly Resource[] };

export const readVerbs = ["get", "list", "watch"];

/** A resource for a role's rule. Unlike `ApiResource.custom`, it can name one object. */
export function rbacResource(apiGroup: string, resourceType: string, resourceName?: string): Resource {
  const api = { apiGroup, resourceType, ...(resourceName !== undefined && { resourceName }) };
  return { ...api, asApiResource: () => api, asNonApiResource: () => undefined };
}

export const rbacResourcesOf = (names: readonly KindName[], subresource = ""): readonly Resource[] =>
  names.map((name) => rbacResource(kinds[name].group, `${kinds[name].plural}${subresource}`));

export function createRole(scope: Construct, id: string, metadata: ApiObjectMetadata, rules: readonly Rule[]): Role {
  const created = new Role(scope, id, { metadata });
  for (const { verbs, resources } of rules) created.allow([...verbs], ...resources);
  return created;
}

/** A ClusterRole, and a binding of the same name. */
export function grantClusterRole(
  scope: Construct,
  id: string,
  { metadata, subject }: { readonly metadata: ApiObjectMetadata; readonly subject: ISubject },
  rules: readonly Rule[],
): void {
  const granted = new ClusterRole(scope, id, { metadata });
  for (const { verbs, resources } of rules) granted.allow([...verbs], ...resources);
  new ClusterRoleBinding(scope, `${id}-binding`, { metadata, role: asBindableRole(granted) }).addSubjects(subject);
}

/** With `exactOptionalPropertyTypes`, the roles of cdk8s-plus do not fit its own bindings. */
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only optional properties differ
export const asBindableRole = (bound: Role | ClusterRole) => bound as IRole;
