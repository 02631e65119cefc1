import type { Namespaces } from "../../../cluster/kubernetes/index.ts";
import { type Candidacy, candidacyOf } from "../election.ts";
import type { Ground } from "../ground.ts";
import { namespacesOf } from "../namespaces.ts";
import type { OperatorOptions } from "../options.ts";
import type { Pipeline } from "./pipeline.ts";

/** What all further parts build on: the cluster, the pipeline, the watched namespaces and the election. */
export type Replica = Ground & Pipeline & Candidacy & { readonly namespaces: Namespaces };

export function createReplica(options: OperatorOptions, ground: Ground, pipeline: Pipeline): Replica {
  const { api, namespace } = ground;
  const namespaces = namespacesOf(options, api, namespace);
  return { ...ground, ...pipeline, namespaces, ...candidacyOf(options, api, namespace, namespaces) };
}
