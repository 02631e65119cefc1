export { createUnheldLease } from "./announce.ts";
export {
  createLeaderElection,
  type LeaderElection,
} from "./election.ts";
export { leaseIdentity } from "./lease-spec.ts";
export { createOtherOperators, type OtherOperators } from "./other-operators.ts";
export { createReportExchange, type ExchangeReports } from "./replica-reports.ts";
