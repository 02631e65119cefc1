// One object of each kind that we translate, all in effect, read as the operator reads them from a cluster.
import assert from "node:assert/strict";
import { readClusterObject } from "../../operator/src/cluster/source/kubernetes/index.ts";
import { type Change, isStoredKind, storeKeyOf } from "../../operator/src/core/store/index.ts";
import { createTranslation } from "../../operator/src/gatewayapi/index.ts";
import { explain, parseQuestion, type TranslationTables } from "../../operator/src/inspect/explain/index.ts";
import { checkExtension, createXdsTables } from "../../operator/src/xds/index.ts";
import { makeCertificate } from "./certificates.ts";
import { parseDocuments } from "./golden.ts";
import { createWorld, type World } from "./translation.ts";
import { type Manifest } from "./manifest.ts";

const { certificate, privateKey } = makeCertificate({ dnsNames: ["secure.test"], authority: true });
const base64 = (text: string) => Buffer.from(text).toString("base64");

const service = (name: string, namespace = "shop") => `
---
{apiVersion: v1, kind: Service, metadata: {name: ${name}, namespace: ${namespace}}, spec: {clusterIP: 10.96.0.1, ports: [{name: http, port: 80}, {name: udp, port: 53, protocol: UDP}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: ${name}, namespace: ${namespace}, labels: {kubernetes.io/service-name: ${name}}}
addressType: IPv4
ports: [{name: http, port: 8080}, {name: udp, port: 5353, protocol: UDP}]
endpoints: [{addresses: [192.0.2.7]}]`;

const gatewayApi = "gateway.networking.k8s.io/v1";
const to = (name: string) => `backendRefs: [{name: ${name}, port: 80}]`;
const at = (path: string) => `matches: [{path: {type: PathPrefix, value: ${path}}}]`;

export const healthyObjects = parseDocuments(`
apiVersion: ${gatewayApi}
kind: GatewayClass
metadata: {name: gatewright}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: class, namespace: gatewright-system}
---
{apiVersion: config.aether.io/v1, kind: MeshConfig, metadata: {name: class, namespace: gatewright-system}, spec: {proxy: {autoscaling: {maxReplicas: 9}}, defaultGateways: {namespaces: [shop]}}}
---
{apiVersion: config.aether.io/v1, kind: MeshConfig, metadata: {name: own, namespace: shop}, spec: {proxy: {}}}
---
apiVersion: ${gatewayApi}
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: gatewright
  infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: own}}
  allowedListeners: {namespaces: {from: Same}}
  listeners:
  - {name: secure, port: 443, protocol: HTTPS, hostname: secure.test, tls: {certificateRefs: [{name: cert}]}}
  - {name: any-secure, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: cert}]}}
  - {name: http, port: 80, protocol: HTTP}
  - {name: tls, port: 8443, protocol: TLS, tls: {mode: Passthrough}}
  - {name: tcp, port: 5432, protocol: TCP}
  - {name: udp, port: 53, protocol: UDP}
---
apiVersion: ${gatewayApi}
kind: ListenerSet
metadata: {name: more, namespace: shop}
spec: {parentRef: {name: web}, listeners: [{name: set, port: 443, protocol: HTTPS, hostname: set.test, tls: {certificateRefs: [{name: cert}]}}]}
---
apiVersion: ${gatewayApi}
kind: Gateway
metadata: {name: default, namespace: shop}
spec: {gatewayClassName: gatewright, defaultScope: All, listeners: [{name: http, port: 8080, protocol: HTTP}, {name: tcp, port: 9000, protocol: TCP}]}
---
apiVersion: ${gatewayApi}
kind: HTTPRoute
metadata: {name: all, namespace: shop}
spec: {parentRefs: [{name: web}, {kind: ListenerSet, name: more}], rules: [{${to("app")}}]}
---
apiVersion: ${gatewayApi}
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules:
  - {${at("/admin")}, ${to("app")}, timeouts: {request: 5s}}
  - {${at("/filtered")}, ${to("app")}, filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: of-rule}}]}
  - {${at("/guarded")}, ${to("guarded")}}
  - {${at("/pay")}, ${to("pay")}}
  - {${at("/tuned")}, ${to("tuned")}}
  - {${at("/far")}, backendRefs: [{name: far, namespace: other, port: 80}]}
  - {${at("/pods")}, backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: pods}]}
---
apiVersion: ${gatewayApi}
kind: GRPCRoute
metadata: {name: grpc, namespace: shop}
spec: {parentRefs: [{name: web}], hostnames: [grpc.test], rules: [{matches: [{method: {service: a.B, method: C}}], ${to("app")}}]}
---
{apiVersion: ${gatewayApi}, kind: TLSRoute, metadata: {name: tls, namespace: shop}, spec: {parentRefs: [{name: web}], hostnames: [db.test], rules: [{${to("app")}}]}}
---
{apiVersion: ${gatewayApi}, kind: TCPRoute, metadata: {name: tcp, namespace: shop}, spec: {parentRefs: [{name: web}], rules: [{${to("app")}}]}}
---
{apiVersion: ${gatewayApi}, kind: UDPRoute, metadata: {name: udp, namespace: shop}, spec: {parentRefs: [{name: web}], rules: [{backendRefs: [{name: app, port: 53}]}]}}
---
{apiVersion: config.aether.io/v1, kind: HTTPFilter, metadata: {name: of-rule, namespace: shop}, spec: {bodyLimit: {maxSize: 1000}}}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: of-service, namespace: shop}
spec: {targetRefs: [{name: guarded}], rbac: {action: DENY, policies: [{name: p, permissions: [{pathPrefix: /guarded/no}]}]}}
---
apiVersion: ${gatewayApi}
kind: BackendTLSPolicy
metadata: {name: pay, namespace: shop}
spec: {targetRefs: [{group: "", kind: Service, name: pay}], validation: {hostname: pay.test, wellKnownCACertificates: System}}
---
{apiVersion: config.aether.io/v1, kind: ServicePolicy, metadata: {name: tuned, namespace: shop}, spec: {targetRefs: [{name: tuned}], protocol: HTTP2}}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: pods, namespace: shop}
spec: {type: EndpointSelector, endpointSelector: {matchLabels: {app: pods}}, port: {number: 8080}}
---
{apiVersion: v1, kind: Pod, metadata: {name: one, namespace: shop, labels: {app: pods}}, status: {podIP: 192.0.2.8}}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackendTrafficPolicy
metadata: {name: budget, namespace: shop}
spec: {targetRefs: [{group: "", kind: Service, name: tuned}], retryConstraint: {}}
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: {name: traces, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: default}]
  tracing: {mode: Enabled, provider: {backendRef: {name: app, port: 80}}, samplingRate: {numerator: 1}}
---
apiVersion: ${gatewayApi}
kind: ReferenceGrant
metadata: {name: far, namespace: other}
spec: {from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: shop}], to: [{group: "", kind: Service}]}
---
apiVersion: ${gatewayApi}
kind: Gateway
metadata: {name: scripted, namespace: gatewright-system}
spec: {gatewayClassName: gatewright, listeners: [{name: http, port: 8081, protocol: HTTP}]}
---
{apiVersion: ${gatewayApi}, kind: HTTPRoute, metadata: {name: scripted, namespace: gatewright-system}, spec: {parentRefs: [{name: scripted}], rules: [{${to("app")}}]}}
---
apiVersion: extensions.istio.io/v1alpha1
kind: TrafficExtension
metadata: {name: script, namespace: gatewright-system}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: scripted}]
  phase: AUTHN
  lua: {inlineCode: "function envoy_on_request(handle) end"}
---
{apiVersion: v1, kind: Secret, metadata: {name: cert, namespace: shop}, type: kubernetes.io/tls, data: {tls.crt: ${base64(certificate)}, tls.key: ${base64(privateKey)}}}
${["app", "guarded", "pay", "tuned"].map((name) => service(name)).join("")}${service("far", "other")}${service("app", "gatewright-system")}
`) as readonly Manifest[];

export const nameOf = (object: Manifest): string => `${object.kind} ${storeKeyOf(object)}`;

export function healthy(name: string): Manifest {
  const object = healthyObjects.find((each) => nameOf(each) === name);
  assert.ok(object !== undefined, name);
  return object;
}

/** What the operator makes of an object that a cluster has stored. */
function fromCluster(object: Manifest): Change {
  const metadata = { ...object.metadata, resourceVersion: "1", generation: 1 };
  assert.ok(isStoredKind(object.kind), `the operator does not read ${object.kind}`);
  const reading = readClusterObject(object.kind, { ...object, metadata });
  assert.ok(reading.kind === "change", `${nameOf(object)} is dropped: ${JSON.stringify(reading)}`);
  return reading.change;
}

export type HealthyCluster = World<TranslationTables> & {
  /** Creates or replaces objects. */
  readonly write: (...objects: readonly Manifest[]) => void;
  /** Whether a request or connection reaches any backend. */
  readonly reaches: (url: string) => boolean;
};

export function openHealthyCluster(): HealthyCluster {
  const world = createWorld((graph, inputs) => {
    const translation = createTranslation(graph, { ...inputs, checkExtension });
    return { ...translation, store: inputs.store, xds: createXdsTables(graph, translation.ir) };
  });

  function store(...objects: readonly Manifest[]): void {
    world.store.apply(objects.map(fromCluster));
    world.graph.settle();
  }

  store(...healthyObjects);
  for (const key of world.gateways.keys()) world.place(key);
  return {
    ...world,
    write: store,
    reaches: (url: string): boolean => {
      const question = parseQuestion(url, url.includes("grpc") ? { grpc: "a.B/C" } : {});
      assert.ok(question.kind === "request", url);
      const answer = explain(world, question);
      return (
        answer.kind === "request" &&
        answer.backends.some(({ status, cluster }) => status === undefined && cluster !== undefined)
      );
    },
  };
}
