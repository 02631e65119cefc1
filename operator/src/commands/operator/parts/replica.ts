import type { WatchedNamespaces } from "../../../cluster/kubernetes/index.ts";
import { type Candidacy, candidacyOf } from "../election.ts";
import type { Prerequisites } from "../prerequisites.ts";
import { namespacesOf } from "../namespaces.ts";
import type { OperatorOptions } from "../options.ts";
import type { Pipeline } from "./pipeline.ts";

/** What all further parts build on: the cluster, the pipeline, the watched namespaces and the election. */
export type Replica = Prerequisites & Pipeline & Candidacy & { readonly namespaces: WatchedNamespaces };

export function createReplica(options: OperatorOptions, prerequisites: Prerequisites, pipeline: Pipeline): Replica {
  const { api, namespace } = prerequisites;
  const namespaces = namespacesOf(options, api, namespace);
  return { ...prerequisites, ...pipeline, namespaces, ...candidacyOf(options, api, namespace, namespaces) };
}
