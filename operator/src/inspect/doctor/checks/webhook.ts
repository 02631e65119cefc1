import { kinds } from "@gatewright/crd-types";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf, UnreadableError } from "../reader.ts";
import { error, ok, warning } from "../result.ts";

const webhookConfigurationKind = {
  group: "admissionregistration.k8s.io",
  version: "v1",
  plural: "validatingwebhookconfigurations",
};
const webhookMention = 'webhook "admission.gatewright.dev"';

/** An HTTPFilter that its schema accepts, and that the webhook rejects. */
const invalidFilter = {
  apiVersion: kinds.HTTPFilter.apiVersion,
  kind: kinds.HTTPFilter.kind,
  metadata: { generateName: "doctor-" },
  spec: { filter: "none", typedConfig: { "@type": "none" } },
};

/** Checks that the API server reaches the webhook, by a dry run of an HTTPFilter that only the webhook rejects. */
export const checkWebhook: DoctorCheck = async ({ reader, namespace, installation }) => {
  const name = `gatewright-operator-${namespace}`;
  const isRegistered = (await reader.get(resourcePathOf(webhookConfigurationKind, undefined, name))) !== undefined;
  if ((await installation()) === undefined)
    return isRegistered
      ? [
          warning(
            "the webhook is still registered, but its operator is not installed",
            `kubectl delete validatingwebhookconfiguration ${name}`,
          ),
        ]
      : [];
  if (!isRegistered) return [ok("it is not installed, so only statuses report invalid objects")];
  const rejection = await reader.dryRun("POST", resourcePathOf(kinds.HTTPFilter, namespace), invalidFilter);
  if (rejection === undefined)
    return [
      warning(
        "the API server does not call the webhook, and stores invalid objects",
        "see whether the operator is ready, and read its log",
      ),
    ];
  if (rejection.includes(`admission ${webhookMention} denied`)) return [ok("the API server reaches the webhook")];
  if (!rejection.includes(`failed calling ${webhookMention}`)) throw new UnreadableError(rejection);
  return [
    error(
      `no HTTPFilter or MeshConfig can be stored: ${rejection.slice(rejection.indexOf("failed calling"))}`,
      rejection.includes("x509:")
        ? "see the result of the check named authorities, and compare the clocks of the operator and the API server"
        : "if the operator is ready, let API servers reach port 9443 of its pods in firewalls and NetworkPolicies, or install with webhook=false",
    ),
  ];
};
