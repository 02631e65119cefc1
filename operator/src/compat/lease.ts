export {
  /** @deprecated */ createLeaderElection,
  /** @deprecated */ createOtherOperators,
  /** @deprecated */ type LeaderElection,
  /** @deprecated */ type LeaderElectionOptions,
  /** @deprecated */ type LeaderElectionStats,
  /** @deprecated */ leaseIdentity,
  /** @deprecated */ type OtherOperators,
} from "../cluster/lease/index.ts";
