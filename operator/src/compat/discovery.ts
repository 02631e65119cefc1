// Keeps the released import path `discovery` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ meshCertificateKind as certificateOf,
  /** @deprecated */ createDiscovery,
  /** @deprecated */ type Discovery,
  /** @deprecated */ type DiscoveryOptions,
  /** @deprecated */ type DiscoveryState,
  /** @deprecated */ isMeshProxy,
  /** @deprecated */ type MeshPod,
  /** @deprecated */ meshPodOf,
  /** @deprecated */ meshPodSelector,
  /** @deprecated */ type NodeState,
  /** @deprecated */ nodeStates,
} from "../cluster/discovery/index.ts";
