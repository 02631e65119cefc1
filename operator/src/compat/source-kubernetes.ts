// Keeps the released import path `source/kubernetes` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ type ClusterReadResult as ClusterReading,
  /** @deprecated */ createKubernetesSource,
  /** @deprecated */ type KindState,
  /** @deprecated */ type KubernetesSource,
  /** @deprecated */ type KubernetesSourceOptions,
  /** @deprecated */ readClusterObject,
  /** @deprecated */ withTypesOf,
} from "../cluster/source/kubernetes/index.ts";
