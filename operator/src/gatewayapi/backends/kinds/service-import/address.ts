// Some implementations of the Multi-Cluster Services API, such as Cilium's, write no EndpointSlices. They balance the
// connections to the import's IPs instead.
import type { ServiceImport } from "@gatewright/crd-types/multicluster/v1beta1";
import { createAddressGuard } from "../../../../core/lib/index.ts";
import { describeBackend, formatBackendName } from "../../../backend-objects.ts";
import { type BackendView, invalid } from "../../backend.ts";
import type { BackendId } from "../../backend-id.ts";

/**
 * Checks that refuse addresses such as link-local ones. The API server rejects such addresses in EndpointSlices, but
 * not in `spec.ips`.
 */
const guards = { ofCluster: createAddressGuard(), ofFiles: createAddressGuard({ allowsLoopback: true }) };

/** Adds the address of the import to its resolved port. */
export function withImportedAddress(
  view: BackendView,
  backend: BackendId,
  { spec, status }: ServiceImport,
  isFromFiles: boolean,
): BackendView {
  const slices = status?.endpointSliceObjects;
  if (view.kind === "invalid" || slices === "Present") return view;
  // A second IP leads to the same pods in another family.
  const [address] = spec?.ips ?? [];
  const refusal = address === undefined ? undefined : guards[isFromFiles ? "ofFiles" : "ofCluster"](address);
  const isOnly = slices === "Absent";
  if (address !== undefined && refusal === undefined)
    return { ...view, endpoints: { ...view.endpoints, imported: { address, port: backend.port, isOnly } } };
  if (!isOnly) return view;
  const title = describeBackend(formatBackendName(backend));
  return refusal === undefined
    ? invalid("BackendNotFound", `${title} has neither EndpointSlices nor spec.ips`)
    : invalid("RefNotPermitted", `spec.ips[0] of ${title}, ${JSON.stringify(address)}, is ${refusal}`);
}
