// Defines XBackend (GEP-4894), which leads to an external hostname or to selected pods, as a kind of backend.
import { BackendConditionAccepted, type XBackend } from "@gatewright/crd-types/gateway-x/v1alpha1";
import type { Table } from "../../../../core/lib/index.ts";
import { falseCondition } from "../../../conditions.ts";
import type { DesiredCondition } from "../../../views.ts";
import { implicitPort } from "../../backend-id.ts";
import type { BackendDefinition, BackendStatusSource } from "../definition.ts";
import { translateXBackendUse } from "./cluster.ts";
import { createXBackends, xbackendAuthorityRefs, type XBackendView } from "./view.ts";

export const xbackend: BackendDefinition<XBackend> = {
  asService: ({ metadata, spec }) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata,
    spec: { ports: [{ port: spec.port.number ?? 0 }] },
  }),
  portOf: (stated = implicitPort) => stated,
  refusalOf: ({ from, namespace }) =>
    namespace === from.namespace
      ? undefined
      : { reason: "RefNotPermitted", message: "an XBackend can be used only in its own namespace" },
  sliceLabel: undefined,
  needsSlices: () => false,
  refusedPolicies: { BackendTLSPolicy: "an XBackend sets TLS in its own spec.tls" },
  tlsRefsOf: (object) => ({
    authorities: xbackendAuthorityRefs(object),
    certificates: [object.spec.tls?.clientCertificateRef ?? []].flat(),
  }),
  serversOf: undefined,
  statusList: "ancestors",
  features: [],
  standIn: ({ stated = 80 }) => ({
    type: "EndpointSelector",
    endpointSelector: { matchLabels: { "gatewright.dev/stand-in": "true" } },
    port: { number: stated },
  }),
  translate: (context) => {
    const views = createXBackends(context.graph, context.store, context);
    return {
      read: (backend) => translateXBackendUse(backend, views.get(backend.key), context.settingsFor),
      report: xbackendStatusSource(views),
    };
  },
};

const xbackendStatusSource = (views: Table<XBackendView>): BackendStatusSource => ({
  keys: views,
  conditionsOf: (key, externalNameDenialReason) => {
    const view = views.get(key);
    return view === undefined ? [] : [acceptedAtGateway(view, externalNameDenialReason), view.resolvedRefs];
  },
});

function acceptedAtGateway(
  { accepted, endpoints }: XBackendView,
  externalNameDenialReason: () => string | undefined,
): DesiredCondition {
  const message = accepted.status === "True" && endpoints.kind === "dns" ? externalNameDenialReason() : undefined;
  if (message === undefined) return accepted;
  return falseCondition(BackendConditionAccepted, { reason: "NotAllowed", field: "spec.externalHostname", message });
}
