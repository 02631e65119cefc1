export { CompactForm, type EncodedHost, keyOfOffer, type ListCandidate, listCandidateOf } from "./compact.ts";
export { buildRouteTable, type TableHead, withListsOfHosts, withModuleFacts } from "./table.ts";
export { buildVirtualHost, type HostBuild } from "./virtual-host.ts";
export { buildMatch } from "./match.ts";
export { buildStep } from "./step.ts";
export { ambiguousPathRoute } from "./dot-segments.ts";
export { needsPin } from "./pin.ts";
export { allTableNeeds, tableNeedsOf } from "./retries.ts";
export { isForUploads } from "./uploads.ts";
