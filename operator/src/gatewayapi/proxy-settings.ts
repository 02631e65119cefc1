// Finds settings of `spec.proxy` that the CRD admits, but that Kubernetes would reject in the objects that we create
// for a Gateway, or that we overwrite.
import { type MeshConfig, MeshConfigReasonInvalid, type Proxy } from "@gatewright/crd-types/config/v1";
import { labelValueViolations, qualifiedNameViolations } from "@gatewright/crd-types/schema";
import { reservedProxyFolders } from "../core/ir/index.ts";
import { ownLabels } from "../core/kubernetes-facts/index.ts";
import type { Problem } from "./problem.ts";
import { patchProblems } from "./proxy-patches.ts";

export const proxyProblems = ({ spec: { proxy = {} } = {} }: MeshConfig): readonly Problem[] => [
  ...metadataProblems(proxy),
  ...mountProblems(proxy),
  ...rollingUpdateProblems(proxy),
  ...patchProblems(proxy.patches),
];

export const overwrittenLabelWarnings = ({ spec: { proxy = {} } = {} }: MeshConfig): readonly Problem[] =>
  labelsOf(proxy)
    .filter(({ key }) => Object.values<string>(ownLabels).includes(key))
    .map(({ field }) => ({ reason: "no-effect", field, message: "has no effect: the operator sets this label" }));

/** Whether a path is that folder, or below it. */
export const isInFolder = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`);

const invalid = (field: string, message: string): Problem => ({ reason: MeshConfigReasonInvalid, field, message });

const entriesOf = (maps: Readonly<Record<string, Readonly<Record<string, string>> | undefined>>) =>
  Object.entries(maps).flatMap(([path, map = {}]) =>
    Object.entries(map).map(([key, value]) => ({ field: `spec.proxy.${path}[${JSON.stringify(key)}]`, key, value })),
  );

const labelsOf = ({ podLabels, service, serviceAccount }: Proxy) =>
  entriesOf({ podLabels, "service.labels": service?.labels, "serviceAccount.labels": serviceAccount?.labels });

const annotationsOf = ({ podAnnotations, service, serviceAccount }: Proxy) =>
  entriesOf({
    podAnnotations,
    "service.annotations": service?.annotations,
    "service.udp.annotations": service?.udp?.annotations,
    "serviceAccount.annotations": serviceAccount?.annotations,
  });

// Kubernetes' rule for the names in labels, for messages:
// https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#syntax-and-character-set
const nameRule = "at most 63 letters, digits, -, _ and ., with a letter or digit at both ends";

function metadataProblems(proxy: Proxy): readonly Problem[] {
  const labels = labelsOf(proxy);
  // Kubernetes ignores the case of an annotation's key.
  const annotations = annotationsOf(proxy).map(({ field, key }) => ({ field, key: key.toLowerCase() }));
  return [
    ...[...labels, ...annotations]
      .filter(({ key }) => qualifiedNameViolations(key).length > 0)
      .map(({ field }) => invalid(field, `the key must have ${nameRule}; a DNS name and / may come before them`)),
    ...labels
      .filter(({ value }) => labelValueViolations(value).length > 0)
      .map(({ field }) => invalid(field, `the value must have ${nameRule}`)),
  ];
}

/**
 * Reports mounts that collide with Envoy's own folders. A mount below the folder for temporary files is fine. The other
 * folders are read-only, so nothing can be mounted below them.
 */
const mountProblems = ({ volumeMounts = [] }: Proxy): readonly Problem[] =>
  volumeMounts.flatMap(({ mountPath }, index) =>
    Object.values(reservedProxyFolders)
      .filter((folder) => (folder === reservedProxyFolders.work ? mountPath === folder : isInFolder(mountPath, folder)))
      .map((folder) => invalid(`spec.proxy.volumeMounts[${index}].mountPath`, `Envoy needs ${folder} for itself`)),
  );

const rollingUpdateProblems = ({ kind, rollingUpdate }: Proxy): readonly Problem[] =>
  kind === "DaemonSet" && rollingUpdate && Object.values(rollingUpdate).every((count) => count !== 0 && count !== "0%")
    ? [invalid("spec.proxy.rollingUpdate", "for a DaemonSet, maxSurge or maxUnavailable must be 0")]
    : [];
