// As in JavaScript, where no compiler checks the options.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { RBACPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { Chart, Testing } from "cdk8s";
import * as gw from "./index.ts";

type Fields = Readonly<Record<string, unknown>>;
/** The options of constructs, by their names. */
type Objects = Readonly<Record<string, Fields>>;

const call = (action: (...args: never[]) => unknown, ...args: readonly unknown[]): unknown =>
  Reflect.apply(action, undefined, args);

function synth(objects: Objects, settings?: Fields): void {
  const app = Testing.app();
  if (settings) app.node.setContext("gatewright.dev/check", settings);
  const chart = new Chart(app, "shop", { namespace: "shop" });
  for (const [name, options] of Object.entries(objects))
    Reflect.construct(Reflect.get(gw, name), [chart, name, options]);
  app.synthYaml();
}

const service = { apiGroup: "core", kind: "Service", name: "app", ports: [{ port: 80 }] };
const target = { apiGroup: "core", kind: "Service", name: "app" };
const parents = [{ name: "web" }];
const backends = [{ name: "app", port: 80 }];
const http = { port: 80, protocol: "HTTP" };

const valid: Objects = {
  Gateway: { listeners: { http } },
  GatewayClass: { description: "ours" },
  ListenerSet: { gateway: { name: "shared" }, listeners: { http } },
  HttpsRedirect: { parents },
  HttpRoute: { parents, rules: [{ backends }] },
  GrpcRoute: { parents, rules: [{ backends }] },
  TcpRoute: { parents, backends },
  TlsRoute: { parents, backends, hostnames: ["a.example"] },
  HttpFilter: { filter: { idleTimeout: "1s" } },
  BackendTlsPolicy: { targets: [target], hostname: "app" },
  ServicePolicy: { targets: [target], connectTimeout: "1s" },
  ReferenceGrant: { from: [target], to: [target] },
  TrafficExtension: { lua: { inlineCode: "function envoy_on_request(handle) end" } },
  MeshConfig: { proxy: { replicas: 2 } },
  XBackend: { podLabels: { app: "app" }, port: 80 },
  XBackendTrafficPolicy: { targets: [target], retryConstraint: {} },
  XTelemetryPolicy: { targets: [gw.Gateway.fromName("web")], tracing: { mode: "Disabled" } },
};

const stray = { stray: "value" };
const withRule = (rule: Fields): Objects => ({ HttpRoute: { parents, rules: [{ backends, ...rule }] } });
const withFilter = (filter: unknown) => withRule({ filters: [filter] });
const withListener = (listener: unknown): Objects => ({ Gateway: { listeners: { listener } } });
const certificates = [{ name: "tls" }];
const policy = (principal: Fields) => ({ rbac: { rules: { policies: { a: { principals: [principal] } } } } });

/** Each has the option `stray` somewhere. */
const helpers: Readonly<Record<string, () => Objects>> = {
  "a rule": () => withRule(stray),
  "a parent": () => ({ HttpRoute: { parents: [call(gw.Gateway.fromGatewayName.bind(undefined), "web", stray)] } }),
  "Backend.fromService": () => withRule({ backends: [call(gw.Backend.fromService, service, stray)] }),
  "Backend.fromServiceName": () =>
    withRule({ backends: [call(gw.Backend.fromServiceName, "a", { port: 1, ...stray })] }),
  ...Object.fromEntries(
    Object.entries(gw.Match).map(([name, match]) => [
      `Match.${name}`,
      () => withRule({ matches: [name === "request" ? call(match, stray) : call(match, "/", stray)] }),
    ]),
  ),
  "GrpcMatch.service": () => ({
    GrpcRoute: { parents, rules: [{ matches: [call(gw.GrpcMatch.service, "a.B", stray)] }] },
  }),
  ...Object.fromEntries(
    (["requestHeaders", "responseHeaders", "redirect", "cors"] as const).map((name) => [
      `Filter.${name}`,
      () => withFilter(call(gw.Filter[name], stray)),
    ]),
  ),
  "Filter.mirror": () => withFilter(call(gw.Filter.mirror, backends[0], stray)),
  "the backend of Filter.mirror": () => withFilter(call(gw.Filter.mirror, { ...backends[0], ...stray })),
  ...Object.fromEntries(
    Object.entries(gw.Listener).map(([name, listener]) => [
      `Listener.${name}`,
      () =>
        withListener(call(listener, { port: 1, ...(["https", "tls"].includes(name) && { certificates }), ...stray })),
    ]),
  ),
  tlsOptions: () => withListener(call(gw.Listener.https, { certificates, tlsOptions: stray })),
  "a certificate": () => withListener(call(gw.Listener.https, { certificates: [{ name: "tls", ...stray }] })),
  "a typed form": () => ({ HttpFilter: { filter: call(gw.FilterConfig.bodyLimit, { maxSize: "1Mi", ...stray }) } }),
  ...Object.fromEntries(
    Object.entries({
      "its options": [{}, stray],
      "the message": [stray],
      "a message in a list in a map": [policy(stray)],
      "the case of a oneof": [policy({ identifier: { case: "stray", value: true } })],
      "the value of a oneof": [policy({ identifier: { case: "notId", value: stray } })],
    }).map(([where, args]) => [
      `FilterConfig.of: ${where}`,
      () => ({ HttpFilter: { filter: call(gw.FilterConfig.of, RBACPerRouteSchema, ...args) } }),
    ]),
  ),
};

/** Fields of the API where a construct has an option of its own, or reads the field from elsewhere. */
const mixed: readonly (readonly [field: string, () => Objects])[] = [
  ["gatewayClassName", () => ({ Gateway: { ...valid["Gateway"], gatewayClassName: "internal" } })],
  ["backendRefs", () => withRule({ backendRefs: backends })],
  ["targetRefs", () => ({ ServicePolicy: { ...valid["ServicePolicy"], targetRefs: [{ name: "b" }] } })],
  ["targetRefs", () => ({ TrafficExtension: { ...valid["TrafficExtension"], targets: [target], targetRefs: [] } })],
  ["sectionName", () => ({ BackendTlsPolicy: { hostname: "a", targets: [{ ...target, sectionName: "web" }] } })],
  ["namespace", () => withRule({ backends: [{ ...service, namespace: "other" }] })],
  [
    "key",
    () => ({
      BackendTlsPolicy: { ...valid["BackendTlsPolicy"], trust: [call(gw.Trust.configMap, { name: "a", key: "b" })] },
    }),
  ],
  ["hostnames", () => ({ HttpRoute: { spec: { parentRefs: parents }, hostnames: ["a.example"] } })],
];

describe("options that nobody has checked", () => {
  let warnings: string[];
  beforeEach(() => {
    warnings = [];
    mock.method(process.stderr, "write", (line: string) => warnings.push(line));
  });
  afterEach(() => mock.restoreAll());

  it("are tried for every construct that has options", () =>
    assert.deepEqual(
      [...Object.keys(gw.api), "HttpsRedirect"]
        .filter((name) => Reflect.get(gw, name) !== Reflect.get(gw.api, name))
        .toSorted(),
      Object.keys(valid).toSorted(),
    ));

  for (const [name, options] of Object.entries(valid))
    it(`fail the synthesis of ${name}`, () => {
      synth({ [name]: { ...options, absent: undefined } });
      assert.throws(() => synth({ [name]: { ...options, ...stray } }), /stray/);
      assert.throws(() => synth({ [name]: { ...options, metadata: stray } }), /stray/);
    });

  for (const [name, objects] of Object.entries(helpers))
    it(`fail the synthesis with ${name}`, () => assert.throws(() => synth(objects()), /stray/));

  for (const [index, [field, objects]] of mixed.entries())
    it(`fail the synthesis with the misplaced field ${field} (${index + 1})`, () =>
      assert.throws(() => synth(objects()), new RegExp(`unknown (?:option |field "?)${field}`)));

  it("fail the synthesis in the settings of the checks", () =>
    assert.throws(() => synth(withRule({}), { complete: true }), /unknown option complete; it takes .*isComplete/));

  it("are named with their construct, also in the place of a required one", () =>
    assert.throws(() => synth({ HttpRoute: { parent: parents, hostname: "a.example" } }), {
      message:
        "shop/HttpRoute: unknown options parent, hostname; it takes parents, useDefaultGateways, isPublic, hostnames, rules, metadata",
    }));

  it("cause warnings at synthesis, once each", () => {
    synth({ HttpFilter: { filter: { idleTimeout: "1s" } } });
    assert.deepEqual(warnings, ["warning: [shop/HttpFilter] no route or listener refers to it [no-effect]\n"]);
  });

  it("cause warnings of a login that cannot work", () => {
    const oidc = { issuer: "https://id.example/.well-known/openid-configuration", clientID: "app" };
    const targets = [{ apiGroup: "gateway.networking.k8s.io", kind: "Gateway", name: "web" }];
    synth({
      Gateway: { metadata: { name: "web" }, listeners: { http } },
      HttpRoute: { parents, hostnames: ["shop.example"], rules: [{ backends }] },
      HttpFilter: { targets, filter: gw.FilterConfig.oidc(oidc) },
    });
    for (const expected of [/issuer: is the URL of the discovery/, /only over HTTPS/])
      assert.match(warnings.join(""), expected);
  });
});
