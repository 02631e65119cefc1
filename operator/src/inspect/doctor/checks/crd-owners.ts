import { kinds, supportedReleases } from "@gatewright/crd-types";
import {
  type ClusterFacts,
  crdKind,
  type CrdMetadata,
  crdNameOf,
  type DoctorCheck,
  isOfGatewayApi,
} from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { type DoctorResult, ok, warning } from "../result.ts";
import { rightsTo } from "../rights.ts";

const gatewayCrdName = crdNameOf(kinds.Gateway);
const istioCrds = new Set([kinds.EnvoyFilter, kinds.TrafficExtension].map(crdNameOf));
const skipCrdsAdvice = "install with the Helm value sharedCrds=false, or without gateway-api-crds.yaml";

/**
 * Checks who owns the CRDs that Gatewright shares with others, since an installation must not replace another owner's.
 */
export const checkCrdOwners: DoctorCheck = async (cluster) => {
  const crds = await cluster.crds();
  const [shared, istio] = [crds.filter(isOfGatewayApi), crds.filter(({ name }) => istioCrds.has(name))];
  const isInstalled = (await cluster.installation()) !== undefined;
  const warnUnlessInstalled = (message: string, advice: string): DoctorResult =>
    isInstalled ? ok(message) : warning(message, advice);
  const platformEvidence = await detectPlatformOwnership(cluster, shared);
  const keepAdvice = (file: string) => `keep them: give Helm 4 --server-side=false, and do not apply ${file}`;
  const reportOwners = (what: string, existingCrds: readonly CrdMetadata[], file: string) =>
    existingCrds.length === 0
      ? []
      : [warnUnlessInstalled(`the CRDs of ${what} were written by ${ownersOf(existingCrds)}`, keepAdvice(file))];
  const results = [
    ...(platformEvidence === undefined
      ? reportOwners("the Gateway API", shared, "gateway-api-crds.yaml")
      : [warnUnlessInstalled(`the platform manages the CRDs of the Gateway API: ${platformEvidence}`, skipCrdsAdvice)]),
    ...reportOwners("EnvoyFilter and TrafficExtension", istio, "extension-crds.yaml"),
  ];
  return results.length > 0
    ? results
    : [ok("the CRDs that Gatewright shares with other projects are not installed yet")];
};

const ownersOf = (crds: readonly CrdMetadata[]): string =>
  [...new Set(crds.flatMap(fieldManagersOf))].join(", ") || "an unknown tool";

function fieldManagersOf({ annotations, managedFields = [] }: CrdMetadata): readonly string[] {
  const release = annotations?.["meta.helm.sh/release-name"];
  if (release !== undefined) return [`the Helm release ${release}`];
  return managedFields.flatMap(({ manager, subresource }) => (subresource === undefined ? (manager ?? []) : []));
}

/**
 * Finds out whether the platform manages the shared CRDs. An add-on manager undoes changes, as on GKE. An admission
 * policy rejects them, as on OpenShift, which a dry run reveals.
 */
async function detectPlatformOwnership(
  { reader }: ClusterFacts,
  shared: readonly CrdMetadata[],
): Promise<string | undefined> {
  if (shared.some(({ labels }) => labels?.["addonmanager.kubernetes.io/mode"] === "Reconcile"))
    return "the platform's add-on manager reverts changes to them";
  // Without these rights the dry run would fail anyway, and the check of the installer's rights reports them.
  if ((await reader.lacking(rightsTo(["create", "patch"], [crdKind]))).length > 0) return undefined;
  const rejection = shared.some(({ name }) => name === gatewayCrdName)
    ? await reader.dryRun("PATCH", resourcePathOf(crdKind, undefined, gatewayCrdName), {
        metadata: { annotations: { "gatewright.dev/doctor": "" } },
      })
    : await reader.dryRun("POST", crdKind, dryRunCrd);
  // A rejection by the Gateway API's own admission policy is no sign of a platform: that policy only forbids some
  // changes of version and channel.
  return rejection?.includes("safe-upgrades.gateway.networking.k8s.io") ? undefined : rejection;
}

const dryRunCrd = {
  metadata: {
    name: gatewayCrdName,
    annotations: {
      "api-approved.kubernetes.io": "unapproved, a dry run",
      "gateway.networking.k8s.io/bundle-version": `${supportedReleases.gatewayApi.newest}.0`,
      "gateway.networking.k8s.io/channel": "standard",
    },
  },
  spec: {
    group: kinds.Gateway.group,
    names: { kind: kinds.Gateway.kind, plural: kinds.Gateway.plural },
    scope: "Namespaced",
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
};
