import { lossOf } from "../overview/index.ts";
import type { Finding } from "./finding.ts";
import type { ReadObjects } from "./read.ts";
import type { Translated } from "./translate.ts";

const importHint = "gatewright import converts it";

/**
 * The findings for the policies of other implementations. A guard without a substitute is an error if the files have a
 * Gateway of ours. `assumed` has the objects that the files lack, each as `kind key`.
 */
export function lostPolicies(
  { foreign, objects }: Pick<ReadObjects, "foreign" | "objects">,
  translated: Translated,
  assumed: ReadonlySet<string>,
): readonly Finding[] {
  const { gateways, store } = translated;
  // A class that is only assumed may be the other implementation's.
  const isOurs = (key: string) =>
    gateways.get(key) !== undefined &&
    !assumed.has(`GatewayClass ${store.objects.Gateway.get(key)?.spec.gatewayClassName}`);
  const hasOurs = [...gateways.keys()].some((key) => isOurs(key) && !assumed.has(`Gateway ${key}`));
  const ingresses = objects.filter(({ kind }) => kind.startsWith("Ingress"));
  return foreign.flatMap(({ finding, policy }): readonly Finding[] => {
    const { message, isGuardLost } = lossOf(finding.message, policy, translated, isOurs);
    // Traefik goes on serving its Ingresses and IngressRoutes. A rule that names a Middleware has an error of its own.
    const isKept =
      policy.isNamedByRules === true && ingresses.some(({ value }) => JSON.stringify(value).includes(finding.name));
    const isError = isGuardLost && hasOurs && !isKept;
    if (policy.isForAllPods && !isError) return [];
    const canImport =
      finding.group === "gateway.envoyproxy.io" && policy.kind !== "EnvoyPatchPolicy" && message !== finding.message;
    return [
      {
        ...finding,
        message,
        ...(canImport && { hint: importHint }),
        ...(isError && { severity: "error", rule: "lost-guard" }),
      },
    ];
  });
}
