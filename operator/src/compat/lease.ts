// Keeps the released import path `lease` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ createLeaderElection,
  /** @deprecated */ createOtherOperators,
  /** @deprecated */ type LeaderElection,
  /** @deprecated */ type LeaderElectionOptions,
  /** @deprecated */ type LeaderElectionStats,
  /** @deprecated */ leaseIdentity,
  /** @deprecated */ type OtherOperators,
} from "../cluster/lease/index.ts";
