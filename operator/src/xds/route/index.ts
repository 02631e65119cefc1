export {
  CompactForm,
  type EncodedHost,
  keyOfOffer,
  type ListCandidate,
  listCandidateOf,
  withoutConfigs,
} from "./compact.ts";
export { encodeHostConfigs } from "./host-bytes.ts";
export { buildRouteTable, type TableHead, withModuleFacts, withSharedListVariant } from "./table.ts";
export { buildVirtualHost, type HostBuild } from "./virtual-host.ts";
export { buildMatch } from "./match.ts";
export { buildPlannedRoute } from "./step.ts";
export { ambiguousPathRouteName } from "./dot-segments.ts";
export { needsPin } from "./pin.ts";
export { allTableNeeds, tableNeedsOf } from "./retries.ts";
export { isUploadRouteMatch } from "./uploads.ts";
