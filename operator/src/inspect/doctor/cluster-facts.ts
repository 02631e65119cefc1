import { kinds } from "@gatewright/crd-types";
import type { Deployment } from "@gatewright/crd-types/apps/v1";
import type { Pod } from "@gatewright/crd-types/core/v1";
import type { Gateway, GatewayClass } from "@gatewright/crd-types/gateway/v1";
import { meshPodOf, meshPodSelector, type NodeState, nodeStates } from "../../cluster/discovery/index.ts";
import { type ClusterReader, resourcePathOf } from "./reader.ts";
import type { DoctorResult } from "./result.ts";

export type DoctorOptions = {
  /** Where the operator is, or will be. */
  readonly namespace: string;
  /** Whether the user plans to install the mesh. */
  readonly mesh: boolean;
  readonly kubernetesVersion: string;
  /** The controller name to assume if the operator has no flag for it. */
  readonly controllerName: string;
  /** Of Gatewright. Default: one that no cluster runs. */
  readonly version?: string;
  readonly nowMs: number;
  /** Set if no request may go to the identity providers of OIDC filters. */
  readonly skipsProviders?: boolean;
  /** Set if the cluster should follow the checklist for production. */
  readonly isProduction?: boolean;
};

export type OperatorInstallation = {
  readonly deployment: Deployment;
  /** The values of one of the operator's flags. */
  readonly flag: (name: string) => readonly string[];
};

export type CrdMetadata = {
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly managedFields?: readonly { readonly manager?: string; readonly subresource?: string }[];
};

export type InstalledMesh = {
  readonly namespace: string;
  readonly pods: readonly Pod[];
  readonly nodes: readonly NodeState[];
};

export type ServedGateways = {
  readonly controller: string;
  readonly classes: readonly GatewayClass[];
  readonly gateways: readonly Gateway[];
};

/** What the checks know of the cluster. Facts that several of them need are read only once. */
export type ClusterFacts = DoctorOptions & {
  readonly reader: ClusterReader;
  /** The operator's installation. Undefined if there is none yet. */
  readonly installation: () => Promise<OperatorInstallation | undefined>;
  /** The classes of the operator, and their Gateways. Undefined before the installation. */
  readonly served: () => Promise<ServedGateways | undefined>;
  readonly crds: () => Promise<readonly CrdMetadata[]>;
  /** The mesh's installation. Undefined if there is none. */
  readonly installedMesh: () => Promise<InstalledMesh | undefined>;
};

/** One check of `doctor`. It returns no results if it does not apply. */
export type DoctorCheck = (cluster: ClusterFacts) => Promise<readonly DoctorResult[]>;

export const crdKind = { group: "apiextensions.k8s.io", version: "v1", plural: "customresourcedefinitions" };
export const crdNameOf = ({ plural, group }: { readonly plural: string; readonly group: string }): string =>
  `${plural}.${group}`;
export const isOfGatewayApi = ({ name }: CrdMetadata): boolean => /\.gateway\.networking\.(x-)?k8s\.io$/.test(name);

function once<T>(read: () => Promise<T>): () => Promise<T> {
  let result: Promise<T> | undefined;
  return () => (result ??= read());
}

export async function readServedGateways(reader: ClusterReader, controller: string): Promise<ServedGateways> {
  const all = await reader.list<GatewayClass>(resourcePathOf(kinds.GatewayClass));
  const classes = all.filter(({ spec }) => spec.controllerName === controller);
  const names = new Set(classes.map(({ metadata }) => metadata.name));
  const gateways = names.size === 0 ? [] : await reader.list<Gateway>(resourcePathOf(kinds.Gateway));
  // A Gateway that names a missing class keeps its previous class.
  const existing = new Set(all.map(({ metadata }) => metadata.name));
  const isServed = ({ spec: { gatewayClassName: name }, status }: Gateway) =>
    names.has(name) ||
    (!existing.has(name) && status?.conditions?.some(({ reason }) => reason === "GatewayClassNotFound"));
  return { controller, classes, gateways: gateways.filter(isServed) };
}

export function createClusterFacts(reader: ClusterReader, options: DoctorOptions): ClusterFacts {
  const installation = once(async () => {
    const deployment = await reader.get<Deployment>(resourcePathOf(kinds.Deployment, options.namespace, "gatewright"));
    const args = deployment?.spec?.template.spec?.containers.find(({ name }) => name === "operator")?.args ?? [];
    const words = args.flatMap((each) => /^(--[\w-]+)=(.*)$/.exec(each)?.slice(1) ?? each);
    return deployment && { deployment, flag: (name: string) => words.filter((_, at) => words[at - 1] === name) };
  });
  const served = once(async () => {
    const installed = await installation();
    if (installed === undefined) return undefined;
    const [controller = options.controllerName] = installed.flag("--controller-name");
    return readServedGateways(reader, controller);
  });
  const crds = once(async () => {
    const accept = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";
    return (await reader.list<{ metadata: CrdMetadata }>(crdKind, { accept })).map(({ metadata }) => metadata);
  });
  const installedMesh = once(async () => {
    const [namespace] = (await installation())?.flag("--mesh-namespace") ?? [];
    if (namespace === undefined) return undefined;
    const pods = await reader.list<Pod>(resourcePathOf(kinds.Pod, namespace), {
      query: { labelSelector: meshPodSelector },
    });
    return { namespace, pods, nodes: nodeStates(pods.map(meshPodOf), options.nowMs) };
  });
  return { ...options, reader, installation, served, crds, installedMesh };
}
