// The opaque form takes configuration as people find it: in a TypedStruct, or with bytes in a file.
import assert from "node:assert/strict";
import { createServer } from "node:http2";
import { greeterDescriptors } from "../../../operator/src/xds/extension/testing/grpc-cases.ts";
import { to, useCaseGateway } from "../support/case-gateway.ts";
import { filterRef } from "../../support/manifest.ts";
import { service } from "../support/manifests.ts";

const url = (type: string) => `type.googleapis.com/${type}`;
const ofFilter = (type: string) => url(`envoy.extensions.filters.http.${type}`);
const wrapped = (type: string, value: object, api = "udpa.type.v1", key = "type_url") => ({
  "@type": url(`${api}.TypedStruct`),
  [key]: type,
  value,
});

describe("pasted filters", function () {
  this.timeout(120_000);
  const { add, ask, backend, filter, object, route, status } = useCaseGateway([
    "buffer",
    "custom_response",
    "ext_authz",
    "grpc_json_transcoder",
    "local_ratelimit",
    "rbac",
  ]);
  const pasted = (name: string, kind: string, typedConfig: object, more = {}, target = "app") => {
    filter(name, { filter: `envoy.filters.http.${kind}`, typedConfig, ...more });
    route(name, [{ filters: [filterRef(name)], ...to(target) }]);
  };
  const statusOf = async (name: string) => JSON.stringify(await status("HTTPFilter", name));

  const limit = ofFilter("local_ratelimit.v3.LocalRateLimit");
  const always = { default_value: { numerator: 100 } };
  const twice = {
    stat_prefix: "limit",
    token_bucket: { max_tokens: 2, tokens_per_fill: 2, fill_interval: "1h" },
    filter_enabled: always,
    filter_enforced: always,
  };
  for (const [name, api, key] of [
    ["udpa", "udpa.type.v1", "type_url"],
    ["xds", "xds.type.v3", "typeUrl"],
  ] as const) {
    pasted(name, "local_ratelimit", wrapped(limit, twice, api, key));
    it(`work in a TypedStruct of ${api}`, async () => {
      for (const expected of [200, 200, 429]) assert.equal((await ask(name)).status, expected);
    });
  }

  const toAdmin = { permissions: [{ url_path: { path: { prefix: "/admin" } } }], principals: [{ any: true }] };
  pasted("rbac", "rbac", { "@type": ofFilter("rbac.v3.RBAC"), rules: { action: "DENY", policies: { toAdmin } } });
  pasted("buffer", "buffer", { "@type": ofFilter("buffer.v3.Buffer"), max_request_bytes: 5 });
  it("work with the message for a filter chain", async () => {
    const post = (body: string) => ask("buffer", "/", { method: "POST", body });
    const answers = await Promise.all([ask("rbac"), ask("rbac", "/admin"), post("short"), post("too long")]);
    assert.deepEqual(
      answers.map((each) => each.status),
      [200, 403, 200, 413],
    );
  });

  const httpService = { http_service: {} };
  const backendRef = { name: "other", port: 80 };
  pasted("asking", "ext_authz", wrapped(ofFilter("ext_authz.v3.ExtAuthz"), httpService), { backendRef });
  it("call their server by the protocol that the TypedStruct has", async () =>
    assert.equal((await ask("asking")).status, 200, await statusOf("asking")));

  const policy = url("envoy.extensions.http.custom_response.local_response_policy.v3.LocalResponsePolicy");
  const ownErrors = (action: object) => {
    const typedConfig = { "@type": url("envoy.type.matcher.v3.HttpResponseLocalReplyMatchInput") };
    const predicate = { singlePredicate: { input: { name: "local", typedConfig }, valueMatch: { exact: "true" } } };
    const matchers = [{ predicate, onMatch: { action: { name: "json", typedConfig: action } } }];
    return {
      "@type": ofFilter("custom_response.v3.CustomResponse"),
      customResponseMatcher: { matcherList: { matchers } },
    };
  };
  const asJson = ownErrors(wrapped(policy, { bodyFormat: { jsonFormat: { status: "%RESPONSE_CODE%" } } }));
  add(service("down", []));
  pasted("down", "custom_response", asJson, {}, "down");
  pasted("up", "custom_response", asJson);
  it("replace Envoy's own errors, and not those of the backend", async () => {
    const [own, other] = [await ask("down"), await ask("up", "/?status=503")];
    assert.deepEqual([own.status, JSON.parse(own.body)], [503, { status: 503 }]);
    assert.deepEqual([other.status, other.echo?.backend], [503, "app"]);
  });

  const script = wrapped(ofFilter("lua.v3.Lua"), {});
  for (const [name, kind, config, message] of [
    [
      "misspelled",
      "local_ratelimit",
      wrapped(limit, { ...twice, token_buckets: {} }),
      /typedConfig\.value\.token_buckets: is not a field/,
    ],
    ["rule", "local_ratelimit", wrapped(limit, { ...twice, stat_prefix: "" }), /typedConfig\.value\.stat_prefix: /],
    ["other-type", "local_ratelimit", script, /typedConfig\.type_url: .*Lua is not what/],
    ["beside", "local_ratelimit", { ...wrapped(limit, twice), stage: 1 }, /put stage below value/],
    ["nested", "custom_response", ownErrors(script), /typedConfig\.type_url: .*Lua may not be used here/],
    ["of-chain", "buffer", wrapped(ofFilter("buffer.v3.Buffer"), {}), /typedConfig\.value\.maxRequestBytes: /],
    ["forbidden", "fault", wrapped(ofFilter("fault.v3.HTTPFault"), {}), /no GatewayClass allows/],
  ] as const) {
    pasted(name, kind, config);
    it(`are validated inside a TypedStruct: ${name}`, async () => {
      assert.match(await statusOf(name), message);
      assert.equal((await ask(name)).status, 500);
    });
  }

  const greeter = createServer((request, response) => {
    response.setHeader("content-type", "application/grpc");
    response.addTrailers({ "grpc-status": "0" });
    // The question and the answer have one field each, so the question's bytes are an answer too.
    request.pipe(response);
  });
  backend("greeter", greeter, "kubernetes.io/h2c");
  const base64 = greeterDescriptors("/hello/{name}");
  object("v1", "ConfigMap", "descriptors", { binaryData: { binary: base64 }, data: { base64: `${base64}\n` } });
  object("v1", "Secret", "descriptors", { data: { binary: base64 } });
  const transcoder = ofFilter("grpc_json_transcoder.v3.GrpcJsonTranscoder");
  const fields = { services: ["greet.Greeter"], matchIncomingRequestRoute: true };
  for (const [name, kind, key, config, field] of [
    ["binary", "ConfigMap", "binary", { "@type": transcoder, ...fields }, "protoDescriptorBin"],
    ["base64", "ConfigMap", "base64", { "@type": transcoder, ...fields }, "protoDescriptorBin"],
    ["secret", "Secret", "binary", wrapped(transcoder, fields), "value.proto_descriptor_bin"],
  ] as const) {
    pasted(
      name,
      "grpc_json_transcoder",
      config,
      { valuesFrom: [{ field, kind, name: "descriptors", key }] },
      "greeter",
    );
    it(`take a field of bytes from the ${key} entry of a ${kind}`, async () => {
      const { status: code, body } = await ask(name, "/hello/world");
      assert.equal(code, 200, await statusOf(name));
      assert.deepEqual(JSON.parse(body), { text: "world" });
    });
  }
});
