// Keeps the released import path `infra` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ addressServices,
  /** @deprecated */ agentSocket,
  /** @deprecated */ bootstrapNeeds,
  /** @deprecated */ type BootstrapNeeds,
  /** @deprecated */ containerMemory,
  /** @deprecated */ defaultImage,
  /** @deprecated */ type DesiredObject,
  /** @deprecated */ imageUser,
  /** @deprecated */ infraKinds,
  /** @deprecated */ infraName,
  /** @deprecated */ type InfraSettings,
  /** @deprecated */ isAsDeployed,
  /** @deprecated */ keepInternal,
  /** @deprecated */ toLabelValue as labelValue,
  /** @deprecated */ loadDesiredInfra,
  /** @deprecated */ managementPort,
  /** @deprecated */ proxyFolders,
  /** @deprecated */ reservedPorts,
  /** @deprecated */ type ServiceContext as ServiceSurroundings,
  /** @deprecated */ trialFiles,
  /** @deprecated */ type TrialPod,
  /** @deprecated */ trialPodSpec,
  /** @deprecated */ withSafeHttp3,
} from "../cluster/infra/index.ts";
export {
  /** @deprecated */ desiredInfra,
} from "../cluster/infra/desired-infra.ts";
