// Defines ServiceImport, of the Multi-Cluster Services API, as a kind of backend.
import type { Service } from "@gatewright/crd-types/core/v1";
import { LabelServiceName, type ServiceImport } from "@gatewright/crd-types/multicluster/v1beta1";
import { createAddressGuard } from "../../../../core/lib/index.ts";
import { describeBackend, formatBackendName } from "../../../backend-objects.ts";
import type { BackendId } from "../../backend-id.ts";
import { type BackendView, invalidBackend, missingBackend } from "../../backend.ts";
import { type BackendDefinition, noTlsRefs } from "../definition.ts";

// Some implementations, such as Cilium's, write no EndpointSlices, but balance connections to the import's IPs.

/** Made on first use, since each takes milliseconds. */
const guards = new Map<boolean, ReturnType<typeof createAddressGuard>>();

/** The API server rejects addresses such as link-local ones in EndpointSlices, but not in `spec.ips`. */
function refusalOf(address: string, allowsLoopback: boolean): string | undefined {
  const guard = guards.get(allowsLoopback) ?? createAddressGuard({ allowsLoopback });
  guards.set(allowsLoopback, guard);
  return guard(address);
}

/** Adds the address of the import to its resolved port. */
function withImportedAddress(
  view: BackendView,
  backend: BackendId,
  { spec, status }: ServiceImport,
  isFromFiles: boolean,
): BackendView {
  const slices = status?.endpointSliceObjects;
  if (view.kind === "invalid" || slices === "Present") return view;
  // A second IP leads to the same pods in another family.
  const [address] = spec?.ips ?? [];
  const refusal = address === undefined ? undefined : refusalOf(address, isFromFiles);
  const isOnly = slices === "Absent";
  if (address !== undefined && refusal === undefined)
    return { ...view, endpoints: { ...view.endpoints, imported: { address, port: backend.port, isOnly } } };
  if (!isOnly) return view;
  const title = describeBackend(formatBackendName(backend));
  return refusal === undefined
    ? invalidBackend("BackendNotFound", `${title} has neither EndpointSlices nor spec.ips`)
    : invalidBackend("RefNotPermitted", `spec.ips[0] of ${title}, ${JSON.stringify(address)}, is ${refusal}`);
}

function asService(imported: ServiceImport): Service {
  const { type: _, ips: __, ...spec } = imported.spec ?? {};
  return { apiVersion: "v1", kind: "Service", metadata: imported.metadata, spec };
}

export const serviceImport: BackendDefinition<ServiceImport> = {
  asService,
  portOf: (stated) => stated,
  refusalOf: () => undefined,
  sliceLabel: LabelServiceName,
  needsSlices: ({ spec, status }) =>
    (status?.endpointSliceObjects ?? (spec?.ips?.length ? "Absent" : "Present")) === "Present",
  refusedPolicies: {},
  tlsRefsOf: () => noTlsRefs,
  serversOf: undefined,
  statusList: undefined,
  features: [],
  standIn: ({ all }) => ({ type: "Headless", ports: all }),
  translate: ({ store, readPort, bypasses, isFromFiles }) => ({
    read: (backend) => {
      const imported = store.objects.ServiceImport.get(backend.key);
      if (imported === undefined) return missingBackend(backend);
      const view = readPort(backend, asService(imported), (portName) => bypasses.ofImport(backend.key, portName));
      return withImportedAddress(view, backend, imported, isFromFiles);
    },
  }),
};
