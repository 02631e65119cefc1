// Simulates (replays) a request against the resources that Envoy is sent. Knows nothing of the Gateway API, whose
// objects lack the routes that we add for preflights, sessions and invalid rules. Envoy's own router check tool would
// miss listeners, path normalization and filters. `test/explain/differential.property.test.ts` compares this model with
// a real Envoy. It never verifies credentials, or viewers of the dashboard could use it to try out passwords.
export { ambiguityIn, filterTypeName } from "./chain.ts";
export {
  acceptConnection,
  type AcceptedConnection,
  terminalFilterOf,
  type WeightedClusterName,
} from "./connection.ts";
export {
  addHeader,
  CannotSay,
  compareHeaders,
  formatPercent,
  fractionOf,
  type HeaderLines,
  isGrpc,
  mayHeaderHaveChanged,
  type ReplayEvent,
  type ReplayRequest,
  withoutPort,
} from "../../../core/replay/index.ts";
export {
  type ClusterOutcome,
  followRoute,
  type HostSelection,
  type RouteSelection,
  selectRoute,
  selectVirtualHost,
} from "./http.ts";
export { findMismatch } from "./route-match.ts";
export { readEndpoints, readListener, readRouteTable, readVirtualHost, type SentResources } from "./sent.ts";
