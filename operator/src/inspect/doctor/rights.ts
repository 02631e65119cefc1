import { formatList } from "../../gatewayapi/index.ts";
import type { OperatorInstallation } from "./cluster-facts.ts";
import type { Right } from "./reader.ts";

type RbacResource = Omit<Right, "verb" | "namespace">;

/** The rights to use each verb on each resource, in one namespace or else in all. */
export const rightsTo = (
  verbs: readonly string[],
  resources: readonly RbacResource[],
  namespace?: string,
): readonly Right[] =>
  resources.flatMap(({ group, plural, subresource, name }) =>
    verbs.map((verb) => ({
      verb,
      group,
      plural,
      ...(subresource !== undefined && { subresource }),
      ...(name !== undefined && { name }),
      ...(namespace !== undefined && { namespace }),
    })),
  );

/** Writes rights in the form `list, watch secrets in namespace shop; patch gateways/status`. */
export function describeRights(rights: readonly Right[]): string {
  const byResource = Map.groupBy(rights, ({ plural, subresource, namespace }) =>
    [plural, subresource && `/${subresource}`, namespace && ` in namespace ${namespace}`].join(""),
  );
  const descriptions = [...byResource].map(
    ([resource, resourceRights]) => `${[...new Set(resourceRights.map(({ verb }) => verb))].join(", ")} ${resource}`,
  );
  return formatList(descriptions, "; ", 8);
}

export const operatorAccountOf = ({ deployment }: OperatorInstallation): string =>
  deployment.spec?.template.spec?.serviceAccountName ?? "default";

export const operatorSubject = (namespace: string, installation: OperatorInstallation) => ({
  user: `system:serviceaccount:${namespace}:${operatorAccountOf(installation)}`,
  groups: ["system:serviceaccounts", `system:serviceaccounts:${namespace}`, "system:authenticated"],
});
