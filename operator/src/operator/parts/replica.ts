import type { WatchedNamespaces } from "../../cluster/kubernetes/index.ts";
import { createElectionParts, type ElectionParts } from "../election.ts";
import type { Prerequisites } from "../prerequisites.ts";
import { watchNamespacesFor } from "../namespaces.ts";
import type { OperatorOptions } from "../options.ts";
import type { Pipeline } from "./pipeline.ts";

/** One operator process, as its other components see it: API client, reconciler, namespaces and leader election. */
export type Replica = Prerequisites & Pipeline & ElectionParts & { readonly namespaces: WatchedNamespaces };

export function createReplica(options: OperatorOptions, prerequisites: Prerequisites, pipeline: Pipeline): Replica {
  const { api, namespace } = prerequisites;
  const namespaces = watchNamespacesFor(options, api, namespace);
  return { ...prerequisites, ...pipeline, namespaces, ...createElectionParts(options, api, namespace, namespaces) };
}
