// Wrong values in the settings of docs/reference/filters: each is an error at its field.
import assert from "node:assert/strict";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import { filterRef } from "../../../../test/support/manifest.ts";
import { check } from "./check.ts";

const object = (apiVersion: string, kind: string, name: string, rest: object) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "shop" },
  ...rest,
});
const api = "gateway.networking.k8s.io/v1";
const ours = (kind: string, spec: object, name = "a") => object("config.aether.io/v1", kind, name, { spec });
const backendRef = { name: "app", port: 80 };
const ref = filterRef("a");
const { certificate, privateKey } = makeCertificate({ dnsNames: ["shop.example"], authority: true });

const gateway = (listener: object = {}, spec = {}) =>
  object(api, "Gateway", "gw", {
    spec: { gatewayClassName: "ours", listeners: [{ name: "web", port: 443, protocol: "HTTP", ...listener }], ...spec },
  });
const route = (rule: object) =>
  object(api, "HTTPRoute", "r", {
    spec: { parentRefs: [{ name: "gw" }], rules: [{ backendRefs: [backendRef], ...rule }] },
  });
const policy = (spec: object, name?: string) => ours("ServicePolicy", { targetRefs: [{ name: "app" }], ...spec }, name);

function assertError(objects: readonly object[], expected: string): void {
  const stringData = { "tls.crt": certificate, "tls.key": privateKey, "ca.crt": certificate };
  const all = [
    object("v1", "Service", "app", {
      spec: {
        ports: [
          { name: "http", port: 80 },
          { name: "tls", port: 443, appProtocol: "https" },
        ],
      },
    }),
    object("v1", "Secret", "tls", { type: "kubernetes.io/tls", stringData }),
    ...objects,
  ];
  const { findings } = check(
    [{ name: "a.yaml", bytes: Buffer.from(all.map((each) => `---\n${JSON.stringify(each)}\n`).join("")) }],
    {
      channel: "experimental",
      isComplete: true,
      controllerName: "gatewright.dev/gateway-controller",
      gatewayClass: "ours",
      rootNamespace: "gatewright-system",
      nowMs: Date.now(),
    },
  );
  const errors = findings
    .filter(({ severity }) => severity === "error")
    .map(({ field, message }) => `${field}: ${message}`);
  assert.ok(
    errors.some((error) => error.includes(expected)),
    errors.join("\n"),
  );
}

function rejects<T>(
  title: string,
  objectsOf: (value: T) => readonly object[],
  cases: readonly (readonly [T, string])[],
): void {
  describe(`check of ${title}`, () => {
    for (const [value, expected] of cases) it(`reports ${expected}`, () => assertError(objectsOf(value), expected));
  });
}

const rewrite = (pattern: string, replacement: string) => ({ pathRewrite: { pattern, replacement } });
const auth = (more: object) => ({ forwardAuth: { backendRef, ...more } });
const processor = (more: object) => ({ externalProcessor: { backendRef, ...more } });
const answer = (more: object) => ({ directResponse: { status: 200, ...more } });
const pages = (more: object) => ({ errorPages: { backendRef, statuses: [404], ...more } });

rejects("typed forms", (spec: object) => [ours("HTTPFilter", spec)], [
  [rewrite("/(?!a)", "/"), "pathRewrite.pattern: RE2 rejects it"],
  [rewrite("a)(b", "/"), "pathRewrite.pattern: RE2"],
  [rewrite("/(a)", "/$2"), "replacement: the pattern has no capture group $2"],
  [rewrite("/", "/$uri"), "replacement: $u is not a capture group"],
  [rewrite("/", "/?a"), 'replacement: "/?a" is not an absolute path'],
  [answer({ status: 101 }), "directResponse.status: "],
  [answer({ status: 204, body: "a" }), "body: a response of 204 cannot have a body"],
  [answer({ body: "é".repeat(40_000) }), "body: has 80000 bytes, and a body can have at most 65536"],
  [answer({ body: "a", bodyFrom: { name: "a", key: "a" } }), "at most one of body and bodyFrom"],
  [answer({ bodyFrom: { name: "tls", key: "tls.key" } }), "bodyFrom: ConfigMap shop/tls does not exist"],
  [answer({ bodyFrom: { kind: "Secret", name: "tls", key: "tls.key" } }), "bodyFrom.kind: "],
  [answer({ headers: [{ name: "Content-Length", value: "1" }] }), "headers[0].name: content-length cannot be set"],
  [answer({ headers: [{ name: "Content-Type", value: "a/b" }] }), "use contentType"],
  [{ ...answer({}), targetRefs: [{ name: "app" }] }, "directResponse can target only routes"],
  [{ idleTimeout: "60" }, "spec.idleTimeout: "],
  [{ bodyLimit: { maxSize: "8m" } }, "maxSize: 8m is not a whole number of bytes"],
  [{ bodyLimit: { maxSize: 0 } }, "maxSize: 0 is not"],
  [{ compression: { algorithm: "Deflate" } }, "compression.algorithm: "],
  [{ localRateLimit: { requests: 1, status: 498 } }, "localRateLimit.status: "],
  [{ localRateLimit: { requests: 1, per: "1ms", perClient: {} } }, "localRateLimit.per: must be at least"],
  [{ localRateLimit: { requests: 1, perClient: { exempt: ["10.0.0"] } } }, "exempt[0]: "],
  [auth({ signInURL: "/start?rd={uri}" }), "signInURL: {uri} is not a variable"],
  [auth({ path: "/auth{path}" }), "path: {path} is only supported in the query"],
  [auth({ responseHeaders: ["Host"] }), "responseHeaders[0]: the header Host cannot be set"],
  [auth({ timeout: "0s" }), "timeout: must be from 1ms to 1h"],
  [auth({ backendRef: { name: "lost", port: 80 } }), "backendRef: Service shop/lost"],
  [auth({ backendRef: { name: "app", port: 81 } }), "backendRef: Service shop/app has no port 81"],
  [auth({ backendRef: { ...backendRef, namespace: "other" } }), "backendRef: no ReferenceGrant"],
  [{ ...pages({}), targetRefs: [{ name: "app" }] }, "targetRefs: Services do not support errorPages"],
  [processor({ timeout: "0s" }), "externalProcessor.timeout: must be from 1ms to 1h"],
  [processor({ request: { headers: "Skip" }, response: { headers: "Skip" } }), "the server would get nothing"],
  [processor({ response: { body: "FullDuplex" }, failureMode: "Open" }), "failureMode: Open cannot be combined"],
  [processor({ request: { headers: "Skip" }, allowPathChange: true }), "allowPathChange: needs request.headers"],
  [processor({ backendRef: { ...backendRef, namespace: "other" } }), "externalProcessor.backendRef: no ReferenceGrant"],
  [pages({ statuses: [200] }), "statuses[0]: "],
  [pages({ setHeaders: [{ name: "Content-Length", value: "1" }] }), "setHeaders[0].name: "],
]);

const mounting = { name: "a", image: "b", volumeMounts: [{ name: "identity", mountPath: "/keys" }] };

rejects("pods of proxies", (proxy: object) => [ours("MeshConfig", { proxy })], [
  [{ sidecars: [mounting] }, "volumeMounts of sidecars can only name volumes"],
  [{ initContainers: [mounting] }, "volumeMounts of initContainers can only name volumes"],
  [{ volumeMounts: mounting.volumeMounts }, "volumeMounts can only name volumes"],
  [{ volumes: [{ name: "identity", emptyDir: {} }] }, "are reserved"],
  [{ volumes: [{ name: "a" }] }, "exactly one of configMap"],
  [{ rollingUpdate: { maxSurge: 0, maxUnavailable: "0%" } }, "cannot both be 0"],
  [{ rollingUpdate: { maxSurge: -1, maxUnavailable: 1 } }, "cannot be negative"],
  [{ rollingUpdate: { maxSurge: "1", maxUnavailable: 1 } }, "rollingUpdate.maxSurge: "],
  [{ kind: "DaemonSet", rollingUpdate: { maxSurge: 1, maxUnavailable: "5%" } }, "rollingUpdate: for a DaemonSet"],
  [{ podLabels: { team: "a b" } }, 'spec.proxy.podLabels["team"]: the value must'],
  [{ podLabels: { team: "a".repeat(64) } }, 'spec.proxy.podLabels["team"]: the value must'],
  [{ podAnnotations: { "a/b/c": "" } }, 'spec.proxy.podAnnotations["a/b/c"]: the key must'],
  [{ service: { labels: { "Example.com/a": "" } } }, 'spec.proxy.service.labels["Example.com/a"]: the key must'],
  [{ service: { udp: { annotations: { "a-": "" } } } }, 'spec.proxy.service.udp.annotations["a-"]: the key must'],
]);

const path = { type: "ReplaceFullPath", replaceFullPath: "/" };
const guard = ours("HTTPFilter", { targetRefs: [{ name: "app" }], rbac: { policies: [{ name: "all" }] } }, "guard");

rejects(
  "misplaced forms",
  ([spec, ...others]: readonly [object, ...object[]]) => [ours("HTTPFilter", spec), ...others],
  [
    [
      [rewrite("/", "/"), gateway(), route({ filters: [ref, { type: "URLRewrite", urlRewrite: { path } }] })],
      "urlRewrite.path: the path is changed twice",
    ],
    [
      [
        rewrite("/", "/"),
        gateway(),
        route({ backendRefs: [], filters: [ref, { type: "RequestRedirect", requestRedirect: { path } }] }),
      ],
      "filters: the path is changed twice",
    ],
    [[answer({}), gateway(), route({ filters: [ref, ref] })], "directResponse cannot be repeated"],
    [
      [
        answer({}),
        gateway(),
        route({ backendRefs: [], filters: [ref, { type: "RequestRedirect", requestRedirect: {} }] }),
      ],
      "RequestRedirect and directResponse cannot be combined",
    ],
    [[{ idleTimeout: "1s" }, gateway(), route({ filters: [ref, ref] })], "idleTimeout cannot be repeated"],
    [
      [{ idleTimeout: "1s" }, gateway({ filters: { requests: [ref] } })],
      "idleTimeout is supported on rules, not on listeners",
    ],
    [
      [pages({}), gateway(), route({ backendRefs: [{ ...backendRef, filters: [ref] }] })],
      "errorPages is supported on rules, not on backends",
    ],
    [
      [processor({ allowPathChange: true }), gateway({ filters: { requests: [ref] } })],
      "a filter that may change the path is supported on rules, not on listeners",
    ],
    [
      [
        processor({ allowPathChange: true }),
        guard,
        gateway(),
        route({ backendRefs: [{ ...backendRef, filters: [ref] }] }),
      ],
      "backendRefs[0]: HTTPFilter a may change the path after HTTPFilter shop/guard",
    ],
    [[pages({}), guard], "HTTPFilter shop/guard guards Service shop/app"],
  ],
);

rejects("a ServicePolicy", (spec: object) => [gateway(), route({}), policy(spec)], [
  [
    { targetRefs: [{ kind: "Gateway", name: "gw" }] },
    "only Services, ServiceImports and XBackends are supported as targets",
  ],
  [{ targetRefs: [{ name: "app", sectionName: "web" }] }, "targetRefs[0]: Service shop/app has no port named web"],
  [{ loadBalancing: { algorithm: "RingHash" } }, "hashBy and the algorithm Maglev or RingHash go together"],
  [{ loadBalancing: { algorithm: "RingHash", hashBy: [{ type: "Cookie" }] } }, "hashBy[0]: "],
  [{ loadBalancing: { algorithm: "Random", slowStart: { window: "1s" } } }, "slowStart needs the algorithm"],
  [{ loadBalancing: { slowStart: { window: "0s" } } }, "slowStart.window: "],
  [{ healthCheck: { interval: "10ms" } }, "must be at least 100ms"],
  [{ healthCheck: { timeout: "1m" } }, "must be at most 5s"],
  [{ healthCheck: { timeout: "0s" } }, "must be from 1ms to 24h"],
  [{ healthCheck: { http: { path: "/" }, grpc: {} } }, "http and grpc cannot be combined"],
  [{ outlierDetection: { maxEjectionPercent: 101 } }, "maxEjectionPercent: "],
  [{ circuitBreaker: { maxRequests: 0 } }, "maxRequests: "],
  [{ unverifiedTLS: {} }, "spec.unverifiedTLS: the MeshConfig of GatewayClass ours does not"],
]);

rejects("ServicePolicies beside other objects", (objects: readonly object[]) => objects, [
  [[policy({}), policy({}, "b")], "the older policy shop/a has the same target"],
  [
    [policy({ protocol: "HTTP2" }), gateway(), route({ backendRefs: [{ name: "app", port: 443 }] })],
    "has the appProtocol https",
  ],
]);

rejects("settings for clients", (clients: object) => [ours("MeshConfig", { clients })], [
  [{ tls: { maxVersion: "1.1" } }, "minVersion must not be above maxVersion"],
  [{ tls: { ciphers: ["RC4-MD5"] } }, "ciphers[0]: "],
  [{ headersWithUnderscores: "Keep" }, "headersWithUnderscores: "],
  [{ requestID: "Keep" }, "requestID: "],
  [{ maxRequestHeadersKiB: 0 }, "maxRequestHeadersKiB: "],
]);

function listenerWith(own: object, mode = "Terminate") {
  const options = Object.fromEntries(Object.entries(own).map(([name, value]) => [`gatewright.dev/${name}`, value]));
  return {
    protocol: mode === "Terminate" ? "HTTPS" : "TLS",
    tls: { mode, certificateRefs: [{ name: "tls" }], options },
  };
}

rejects("tls.options", (options: object) => [gateway(listenerWith(options))], [
  [
    { "min-version": "TLSv1.3" },
    'spec.listeners[0].tls.options["gatewright.dev/min-version"]: "TLSv1.3" is not one of',
  ],
  [{ "min-version": "1.3", "max-version": "1.2" }, "must not be above max-version"],
  [{ ciphers: "AES128-SHA,RC4-MD5" }, '"RC4-MD5" is not one of'],
  [{ "client-ca": "tls" }, '"tls" is not a reference'],
  [{ "client-ca": "Secret/other/ca" }, "ReferenceGrant"],
  [{ "client-certificate": "Required" }, "needs gatewright.dev/client-ca"],
  [{ clientca: "Secret/tls" }, "is not a known option"],
]);

const frontend = { default: { validation: { caCertificateRefs: [{ group: "", kind: "Secret", name: "tls" }] } } };

rejects("misplaced tls.options", (stated: object) => [stated], [
  [
    gateway(listenerWith({ "client-ca": "Secret/tls" }), { tls: { frontend } }),
    "cannot be combined with spec.tls.frontend",
  ],
  [gateway(listenerWith({ "client-ca": "Secret/tls" }, "Passthrough")), "is not supported with mode Passthrough"],
]);
