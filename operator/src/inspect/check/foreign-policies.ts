// Reports the policies of other implementations, such as Envoy Gateway and Traefik, which Gatewright ignores.
import { fieldOf, fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import { describePolicyLoss, withoutOverriddenTargets } from "../overview/index.ts";
import type { Finding } from "./finding.ts";
import type { ReadObjects } from "./read.ts";
import type { Translated } from "./translate.ts";

const envoyGatewayGroup = "gateway.envoyproxy.io";
const importHint = "gatewright import converts it";

/** The Middlewares that an Ingress or an IngressRoute uses, as Traefik names them: `namespace-name`. */
function middlewaresOf(ingress: unknown): readonly string[] {
  const { namespace, annotations } = fieldsOf(fieldOf(ingress, "metadata"));
  const annotated = textOf(fieldOf(annotations, "traefik.ingress.kubernetes.io/router.middlewares")).split(",");
  const listed = listOf(fieldOf(fieldOf(ingress, "spec"), "routes"))
    .flatMap((route) => listOf(fieldOf(route, "middlewares")))
    .map((ref) => {
      const name = textOf(fieldOf(ref, "name"));
      return name.includes("@") ? name : `${textOf(fieldOf(ref, "namespace") ?? namespace) || "default"}-${name}`;
    });
  return [...annotated, ...listed].map((name) => name.trim().replace(/@kubernetescrd$/, ""));
}

/**
 * A guard (such as authentication) without a substitute is an error if the files have a Gateway of ours. `assumed` has
 * the objects that the files lack, each as `kind key`.
 */
export function checkForeignPolicies(
  { foreign, objects }: Pick<ReadObjects, "foreign" | "objects">,
  translated: Translated,
  assumed: ReadonlySet<string>,
): readonly Finding[] {
  const { gateways, store } = translated;
  // A GatewayClass that is only assumed may belong to the other implementation.
  const isOurs = (key: string) =>
    gateways.get(key) !== undefined &&
    !assumed.has(`GatewayClass ${store.objects.Gateway.get(key)?.spec.gatewayClassName}`);
  const hasOwnGateway = [...gateways.keys()].some((key) => isOurs(key) && !assumed.has(`Gateway ${key}`));
  const usedMiddlewares = new Set(
    objects.flatMap(({ kind, value }) => (kind.startsWith("Ingress") ? middlewaresOf(value) : [])),
  );
  const envoyGatewayPolicies = foreign.flatMap(({ finding, policy }) =>
    finding.group === envoyGatewayGroup ? policy : [],
  );
  return foreign.flatMap(({ finding, policy }): readonly Finding[] => {
    // All patches apply, whatever their age.
    const isConverted = finding.group === envoyGatewayGroup && policy.kind !== "EnvoyPatchPolicy";
    const effectivePolicy = isConverted ? withoutOverriddenTargets(policy, envoyGatewayPolicies, store) : policy;
    const { message, isGuardLost } = describePolicyLoss(finding.message, effectivePolicy, translated, isOurs);
    // Traefik goes on serving its Ingresses and IngressRoutes. A rule that names a Middleware has an error of its own.
    const isStillServedByTraefik =
      policy.isNamedByRules === true && usedMiddlewares.has(policy.key?.replace("/", "-") ?? "");
    const isError = isGuardLost && hasOwnGateway && !isStillServedByTraefik;
    if (policy.isForAllPods && !isError) return [];
    const canImport = isConverted && message !== finding.message;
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
