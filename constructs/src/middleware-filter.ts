import type { Container, PodSpec } from "@gatewright/crd-types/core/v1";
import { middlewareDefaults, processorFieldsFor } from "@gatewright/crd-types/internal";
import { ApiObject, Lazy, Names } from "cdk8s";
import type { Construct } from "constructs";
import { envoyLabelsOf } from "./envoy-pods.ts";
import { FilterConfig } from "./filter-config.ts";
import { Deployment } from "./generated/deployment.ts";
import { placementFields } from "./generated/filter-forms.ts";
import { PodDisruptionBudget } from "./generated/pod-disruption-budget.ts";
import { Service } from "./generated/service.ts";
import { HttpFilter, type HttpFilterOptions } from "./http-filter.ts";
import { knownOptions, listOf, requireList } from "./options.ts";
import { requireKind } from "./references.ts";
import type { Referable } from "./shapes.ts";
import { pathOf } from "./spec.ts";

export type MiddlewareFilterOptions = Omit<HttpFilterOptions, "filter"> & {
  /** The object that the server passes to `serve` of `@gatewright/middleware`. Its handler does not run here. */
  readonly middleware: {
    readonly handle?: unknown;
    readonly requestBody?: boolean;
    readonly responseBody?: boolean;
    readonly timeoutMs?: number;
  };
  /** The server's image. It must listen on port 9002. */
  readonly image: string;
  /**
   * Who may connect to the server: the Envoys of these Gateways, and these ranges of addresses. Envoys in the network of
   * their node, such as those of the mesh, need the range of the nodes.
   */
  readonly allowFrom: readonly (Referable<"Gateway"> | { readonly cidr: string })[];
  /** @default 2 */
  readonly replicas?: number;
  /** Fields of the container, such as `env` and `resources`. Each replaces its default. */
  readonly container?: Partial<Omit<Container, "image">>;
  /** Fields of the pod, such as `serviceAccountName` and `volumes`. Each replaces its default. */
  readonly pod?: Partial<Omit<PodSpec, "containers">>;
};

const ofFilter = ["metadata", "targets", ...placementFields.filter((field) => field !== "targetRefs")] as const;
const known = ["middleware", "image", "allowFrom", "replicas", "container", "pod", ...ofFilter] as const;
const { port } = middlewareDefaults;

/** An HttpFilter that runs a handler of `@gatewright/middleware`, with the pods that serve it. */
export class MiddlewareFilter extends HttpFilter {
  readonly deployment: Deployment;
  readonly service: Service;

  constructor(scope: Construct, id: string, options: MiddlewareFilterOptions) {
    const path = pathOf(scope, id);
    const {
      middleware,
      image,
      allowFrom,
      replicas = 2,
      container,
      pod,
      ...filter
    } = knownOptions(path, options, known);
    if (typeof middleware !== "object") throw new TypeError(`${path}: middleware must be the object that serve() gets`);
    if (!image) throw new TypeError(`${path}: image must name the server's image`);
    // A NetworkPolicy with an empty list would admit everybody.
    if (requireList("allowFrom", allowFrom).length === 0) throw new TypeError(`${path}: allowFrom must name a Gateway`);
    const from = listOf("allowFrom", allowFrom, (caller) => peerOf(path, caller));
    const backendRef = Lazy.any({ produce: () => ({ name: this.service, port }) });
    super(scope, id, {
      ...filter,
      filter: FilterConfig.externalProcessor({ backendRef, ...processorFieldsFor(middleware) }),
    });

    const { namespace, labels } = options.metadata ?? {};
    const metadata = { ...(namespace !== undefined && { namespace }), ...(labels && { labels }) };
    const matchLabels = { "gatewright.dev/middleware": Names.toLabelValue(this) };
    const selector = { matchLabels };
    const spread = { maxSkew: 1, topologyKey: "kubernetes.io/hostname", whenUnsatisfiable: "ScheduleAnyway" } as const;
    this.deployment = new Deployment(this, "deployment", {
      metadata,
      spec: {
        replicas,
        selector,
        strategy: { rollingUpdate: { maxUnavailable: 0 } },
        template: {
          metadata: { labels: { ...labels, ...matchLabels } },
          spec: {
            automountServiceAccountToken: pod?.serviceAccountName !== undefined,
            securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: "RuntimeDefault" } },
            topologySpreadConstraints: [{ ...spread, labelSelector: selector }],
            ...pod,
            containers: [{ ...defaultContainer, ...container, image }],
          },
        },
      },
    });
    this.service = new Service(this, "service", {
      metadata,
      spec: { selector: matchLabels, ports: [{ name: "grpc", port, appProtocol: "kubernetes.io/h2c" }] },
    });
    new PodDisruptionBudget(this, "budget", { metadata, spec: { selector, maxUnavailable: 1 } });
    new ApiObject(this, "policy", {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata,
      spec: { podSelector: selector, policyTypes: ["Ingress"], ingress: [{ from, ports: [{ port }] }] },
    });
  }
}

const defaultContainer = {
  name: "middleware",
  ports: [{ name: "grpc", containerPort: port }],
  resources: { requests: { cpu: "100m", memory: "128Mi" } },
  securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } },
  startupProbe: { grpc: { port }, periodSeconds: 1, failureThreshold: 120 },
  readinessProbe: { grpc: { port }, periodSeconds: 5, timeoutSeconds: 5 },
  // It restarts a server whose handler blocks the event loop for a minute.
  livenessProbe: { grpc: { port }, periodSeconds: 10, timeoutSeconds: 10, failureThreshold: 6 },
} satisfies Container;

function peerOf(path: string, caller: MiddlewareFilterOptions["allowFrom"][number]): object {
  if ("cidr" in caller) return { ipBlock: { cidr: caller.cidr } };
  const { name, namespace } = requireKind(`${path}: allowFrom`, caller, ["Gateway"]);
  return {
    podSelector: { matchLabels: envoyLabelsOf(path, name) },
    ...(namespace !== undefined && {
      namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
    }),
  };
}
