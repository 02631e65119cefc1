import assert from "node:assert/strict";
import { allowingClass, rules, typedFilter } from "../../../../test/e2e/support/filters.ts";
import { filterRef } from "../../../../test/support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../../../../test/e2e/support/manifests.ts";
import { extensionFilterNames } from "../../filters/index.ts";
import { validateFilter } from "../../gatewayapi/index.ts";
import { checkExtension } from "../../xds/index.ts";
import { check } from "./check.ts";

function findingsOf(spec: object, luaNamespaces = ["team-a"]): readonly string[] {
  const text = joinDocuments(
    allowingClass(extensionFilterNames, { trafficExtensions: { luaNamespaces } }),
    httpGateway(80),
    service("app", [{ port: 8000 }]),
    typedFilter("f", spec),
    httpRoute("app", "app.example", rules({ filters: [filterRef("f")], backendRefs: [{ name: "app", port: 80 }] })),
  );
  return check([{ name: "a.yaml", bytes: Buffer.from(text) }], {
    channel: "experimental",
    isComplete: true,
    controllerName: "gatewright.dev/gateway-controller",
    gatewayClass: "gatewright",
    rootNamespace: "gatewright-system",
    nowMs: 0,
  }).findings.map(({ severity, field, message }) => `${severity} ${field}: ${message}`);
}

const opaque = (filter: string, message: string) => (config: object) => ({
  filter: `envoy.filters.http.${filter}`,
  backendRef: { name: "app", port: 80 },
  typedConfig: { "@type": `type.googleapis.com/envoy.extensions.filters.http.${filter}.v3.${message}`, ...config },
});
const authz = opaque("ext_authz", "ExtAuthz");
const proc = opaque("ext_proc", "ExternalProcessor");
const limit = (more: object) =>
  opaque("ratelimit", "RateLimit")({ domain: "a", rateLimits: [{ actions: [{ remoteAddress: {} }] }], ...more });
const lua = (body: string) => ({ lua: { inlineCode: `function envoy_on_request(h) ${body} end` } });

const grpcService = { envoyGrpc: { clusterName: "gatewright-ads" } };
const copying = (pattern: object) => ({
  httpService: { authorizationResponse: { allowedUpstreamHeaders: { patterns: [pattern] } } },
});
const copied = "httpService.authorizationResponse.allowedUpstreamHeaders.patterns[0]";
const duplex = { requestBodyMode: "FULL_DUPLEX_STREAMED", requestTrailerMode: "SEND" };

/** Each with its field of `typedConfig`. */
const rejected = [
  [authz({ grpcService }), "grpcService.envoyGrpc.clusterName"],
  [proc({ grpcService }), "grpcService.envoyGrpc.clusterName"],
  [limit({ rateLimitService: { grpcService } }), "rateLimitService.grpcService.envoyGrpc.clusterName"],
  [proc({ grpcService: { googleGrpc: { targetUri: "a:1", statPrefix: "a" } } }), "grpcService.googleGrpc"],
  [authz({ httpService: { serverUri: { cluster: "admin" } } }), "httpService.serverUri.cluster"],
  [proc({ httpService: {} }), "httpService"],
  [proc({ grpcService: { initialMetadata: [{ key: ":path", value: "/" }] } }), "grpcService.initialMetadata[0].key"],
  [
    proc({ grpcService: { initialMetadata: [{ key: "a", value: "%ENVIRONMENT(A)%" }] } }),
    "grpcService.initialMetadata[0].value",
  ],
  [authz({ clearRouteCache: true }), "clearRouteCache"],
  [authz({ decoderHeaderMutationRules: { allowAllRouting: true } }), "decoderHeaderMutationRules.allowAllRouting"],
  [authz(copying({ prefix: "x-" })), copied],
  [authz(copying({ exact: "host" })), `${copied}.exact`],
  [proc({ routeCacheAction: "CLEAR" }), "routeCacheAction"],
  [proc({ mutationRules: { allowExpression: { regex: ".*" } } }), "mutationRules.allowExpression"],
  [proc({ allowModeOverride: true }), "allowModeOverride"],
  [
    proc({
      processingMode: { responseBodyMode: "BUFFERED" },
      allowModeOverride: true,
      allowedOverrideModes: [{ responseBodyMode: "STREAMED" }, { requestBodyMode: "BUFFERED" }],
    }),
    "allowedOverrideModes[1]",
  ],
  [proc({ allowContentLengthHeader: true }), "allowContentLengthHeader"],
  [proc({ processingMode: duplex, failureModeAllow: true }), "failureModeAllow"],
  [proc({ processingMode: { ...duplex, requestTrailerMode: "SKIP" } }), "processingMode.requestTrailerMode"],
  [proc({ requestAttributes: ["xds.node"] }), "requestAttributes[0]"],
  [
    proc({ metadataOptions: { receivingNamespaces: { untyped: ["envoy.filters.http.jwt_authn"] } } }),
    "metadataOptions.receivingNamespaces.untyped[0]",
  ],
  [limit({ domain: "gatewright_filter_other/limit" }), "domain"],
  [limit({ metadataNamespace: "envoy.filters.http.jwt_authn" }), "metadataNamespace"],
  [limit({ rateLimits: [] }), "rateLimits"],
] as const;

const inWebhook = (spec: object) => validateFilter(JSON.parse(typedFilter("f", spec)), checkExtension, []);

function assertFinds(findings: readonly string[], start: string): void {
  assert.ok(
    findings.some((finding) => finding.startsWith(start)),
    findings.join("\n"),
  );
}

describe("check and the webhook, with servers and scripts", () => {
  it("accept each", () => {
    for (const spec of [authz({}), authz({ httpService: {} }), proc({}), limit({}), lua("require('json')")]) {
      assert.deepEqual(findingsOf(spec), []);
      assert.deepEqual([inWebhook(spec).problems, inWebhook(spec).warnings], [[], []]);
    }
  });

  for (const [spec, field] of rejected)
    it(`reject ${field} of ${spec.filter}`, () => {
      assertFinds(findingsOf(spec), `error spec.typedConfig.${field}: `);
      assert.deepEqual(
        inWebhook(spec).problems.map((problem) => problem.field),
        [`spec.typedConfig.${field}`],
      );
    });

  it("ask for a backendRef exactly where a server is called, and for its grant", () => {
    assertFinds(findingsOf({ ...proc({}), backendRef: undefined }), "error spec.backendRef: must name the server");
    assertFinds(
      findingsOf(opaque("rbac", "RBACPerRoute")({})),
      "error spec.backendRef: envoy.filters.http.rbac calls no",
    );
    const backendRef = { name: "app", namespace: "other", port: 80 };
    assertFinds(findingsOf({ ...proc({}), backendRef }), "error spec.backendRef: no ReferenceGrant");
  });

  it("find the mistakes of a script", () => {
    assertFinds(findingsOf(lua("(")), "error spec.lua.inlineCode: syntax error in line 1");
    const calling = lua("h:httpCall('auth')");
    assertFinds(
      findingsOf(calling),
      "warning spec.lua.inlineCode: line 1: cluster auth is not in spec.lua.backendRefs",
    );
    assert.equal(inWebhook(calling).warnings.length, 1);
    assert.match(findingsOf(lua(""), []).join(), /does not allow Lua in namespace team-a/);
  });
});
