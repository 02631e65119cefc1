import type { Service } from "@gatewright/crd-types/core/v1";
import { LabelServiceName } from "@gatewright/crd-types/discovery/v1";
import { type BackendDefinition, noTlsRefs } from "../definition.ts";

export const serviceBackend: BackendDefinition<Service> = {
  asService: (object) => object,
  portOf: (stated) => stated,
  refusalOf: () => undefined,
  sliceLabel: LabelServiceName,
  needsSlices: ({ spec }) => spec?.type !== "ExternalName",
  refusedPolicies: {},
  tlsRefsOf: () => noTlsRefs,
  serversOf: undefined,
  statusList: undefined,
  features: [],
  // The placeholder has a selector, because a policy with mTLS would be invalid without one.
  standIn: ({ all }) => ({ ports: all, selector: { "gatewright.dev/stand-in": "true" } }),
  translate: ({ store, readPort }) => ({
    read: (backend) => readPort(backend, store.objects.Service.get(backend.key)),
  }),
};
