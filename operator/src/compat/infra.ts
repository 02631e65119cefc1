// Keeps the released import path `infra` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ addressRequestsByService as addressServices,
  /** @deprecated */ agentSocket,
  /** @deprecated */ bootstrapRequirementsOf as bootstrapNeeds,
  /** @deprecated */ type BootstrapRequirements as BootstrapNeeds,
  /** @deprecated */ containerMemory,
  /** @deprecated */ defaultImage,
  /** @deprecated */ type DesiredObject,
  /** @deprecated */ imageUser,
  /** @deprecated */ infraKinds,
  /** @deprecated */ infraName,
  /** @deprecated */ type InfraSettings,
  /** @deprecated */ matchesDeployedPodSpec as isAsDeployed,
  /** @deprecated */ preserveInternalAddresses as keepInternal,
  /** @deprecated */ toLabelValue as labelValue,
  /** @deprecated */ loadDesiredInfra,
  /** @deprecated */ managementPort,
  /** @deprecated */ proxyFolders,
  /** @deprecated */ reservedPorts,
  /** @deprecated */ type ServiceContext as ServiceSurroundings,
  /** @deprecated */ moduleTestFiles as trialFiles,
  /** @deprecated */ type ModuleTestPodOptions as TrialPod,
  /** @deprecated */ moduleTestPodSpec as trialPodSpec,
  /** @deprecated */ withServableHttp3Ports as withSafeHttp3,
} from "../cluster/infra/index.ts";
export {
  /** @deprecated */ desiredInfra,
} from "../cluster/infra/desired-infra.ts";
