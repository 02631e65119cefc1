// InferencePool as a kind of backend: https://gateway-api-inference-extension.sigs.k8s.io/api-types/inferencepool/, and
// filters/external-processor/picker.ts.
import type { Service } from "@gatewright/crd-types/core/v1";
import type { InferencePool } from "@gatewright/crd-types/inference/v1";
import { implicitPort } from "../../backend-id.ts";
import { type BackendView, invalidBackend, missingBackend } from "../../backend.ts";
import { podSelectorOf } from "../../selectors.ts";
import { type BackendDefinition, type BackendKindContext, noTlsRefs, type UsedBackend } from "../definition.ts";
import { pickerRefOf } from "./picker.ts";
import { createInferencePools, type PoolView } from "./view.ts";

/** Presents a pool as a Service with a single port, since a reference cannot choose among the pool's target ports. */
const asService = ({ metadata, spec: { appProtocol = "http" } }: InferencePool): Service => ({
  apiVersion: "v1",
  kind: "Service",
  metadata,
  spec: { ports: [{ port: implicitPort, appProtocol }] },
});

export const inferencePool: BackendDefinition<InferencePool> = {
  asService,
  portOf: () => implicitPort,
  // Only the backendRefs of an HTTPRoute may name a pool. Other uses would reach its pods without the picker.
  refusalOf: ({ purpose, from }) =>
    purpose === "requests" && from.kind === "HTTPRoute"
      ? undefined
      : { reason: "InvalidKind", message: "an InferencePool can be used only in the backendRefs of an HTTPRoute" },
  sliceLabel: undefined,
  needsSlices: () => false,
  refusedPolicies: { XBackendTrafficPolicy: "an InferencePool is not supported as a target" },
  tlsRefsOf: () => noTlsRefs,
  serversOf: (pool) => [pickerRefOf(pool) ?? []].flat().map((ref) => ({ ref, transport: "grpc" })),
  statusList: "parents",
  features: ["SupportInferencePool"],
  standIn: () => ({
    selector: { matchLabels: { "gatewright.dev/stand-in": "true" } },
    targetPorts: [{ number: 8000 }],
    endpointPickerRef: { name: "gatewright-stand-in", port: { number: 9002 } },
  }),
  translate: (context) => {
    const views = createInferencePools(context);
    return {
      read: (backend) => translatePoolUse(backend, views.get(backend.key), context),
      report: {
        keys: views,
        conditionsOf: (key) => {
          const view = views.get(key);
          return view === undefined ? [] : [view.accepted, view.resolvedRefs];
        },
      },
    };
  },
};

function translatePoolUse(
  backend: UsedBackend,
  view: PoolView | undefined,
  { store, readPort }: BackendKindContext,
): BackendView {
  const { kind, key } = backend;
  const pool = store.objects.InferencePool.get(key);
  const selector = pool && podSelectorOf(pool);
  if (pool === undefined || view === undefined || selector === undefined) return missingBackend(backend);
  const failed = [view.accepted, view.resolvedRefs].find(({ status }) => status !== "True");
  if (failed !== undefined || view.picker === undefined)
    return invalidBackend("InvalidBackend", `InferencePool ${key} cannot be used: ${failed?.message}`, {
      kind,
      key,
      trouble: "invalid",
    });
  const port = readPort(backend, asService(pool));
  if (port.kind === "invalid") return port;
  return {
    ...port,
    cluster: { ...port.cluster, followsPicker: true },
    endpoints: { ...port.endpoints, selector, podPorts: pool.spec.targetPorts.map(({ number }) => number) },
    picker: view.picker,
  };
}
