import assert from "node:assert/strict";
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { manifest } from "../../../../test/support/manifest.ts";
import { createChainFilterTracker } from "./chain-filters.ts";
import { createExtensionRoots } from "./extension-roots.ts";
import { reviewAdmission } from "./review.ts";
import { filterWith, mutation, reviewOf } from "./testing/reviews.ts";

const surroundings = { rootNamespace: "gatewright-system", otherRoots: ["edge"], chainFilters: [] };
const ask = (question: unknown) => reviewAdmission(JSON.stringify(question), surroundings);
const typeUrl = "type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute";
const bad = {
  filter: "envoy.filters.http.header_mutation",
  typedConfig: {
    "@type": typeUrl,
    mutations: { requestMutations: [{ append: { header: { key: "" } } }, { remove: "a b" }] },
  },
};
const allowed = (more: object = {}) => ({
  apiVersion: "admission.k8s.io/v1",
  kind: "AdmissionReview",
  response: { uid: "u-1", allowed: true, ...more },
});

type Answered = { readonly status?: { readonly details: { readonly causes: readonly { readonly field?: string }[] } } };

const meshConfig = (spec: object, namespace = "gatewright-system") =>
  manifest("MeshConfig", { name: "m", namespace }, { spec });

describe("reviewAdmission()", () => {
  const fault = {
    filter: "envoy.filters.http.fault",
    typedConfig: { "@type": "type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault" },
  };

  it("says that the targets of a new filter that it rejects may be open", () => {
    const targeting = filterWith({ ...bad, targetRefs: [{ kind: "HTTPRoute", name: "admin" }] });
    const reviews = [
      reviewOf(targeting),
      reviewOf(targeting, filterWith(mutation(["x-a"]))),
      reviewOf(filterWith(bad)),
    ];
    assert.deepEqual(
      reviews.map((each) => JSON.stringify(ask(each)).includes("may be open")),
      [true, false, false],
    );
  });

  it("leaves out an acknowledged warning, and warns of an unknown name even if the spec stays", () => {
    const spec = { lua: { inlineCode: "function envoy_on_request() io.open() end" } };
    const naming = (rules: string) => filterWith(spec, { annotations: { "gatewright.dev/acknowledge": rules } });
    assert.match(JSON.stringify(ask(reviewOf(naming("no-effect")))?.answer), /io is not available/);
    assert.deepEqual(ask(reviewOf(naming("script")))?.answer, allowed());
    assert.match(
      JSON.stringify(ask(reviewOf(naming("scripts"), filterWith(spec)))?.answer),
      /"allowed":true.*no warning has the name/,
    );
  });

  it("warns of each setting that an update of a MeshConfig removes, and of none that it changes", () => {
    const service = { type: "LoadBalancer", annotations: { a: "1", b: "2" } };
    const oldObject = meshConfig({
      requireGuards: true,
      telemetry: { accessLog: {} },
      proxy: { replicas: 2, service },
    });
    const object = meshConfig({ proxy: { replicas: 3, service: { type: "NodePort" } } });
    const warnings = ["requireGuards", "telemetry.accessLog", "proxy.service.annotations"].map(
      (field) =>
        `spec.${field}: this update removes the setting; if you only meant to add other settings, include this one too`,
    );
    assert.deepEqual(ask(reviewOf(object, oldObject))?.answer, allowed({ warnings }));
  });

  it("stores a MeshConfig with a retired value, with a warning", () => {
    const warning = "spec.clients.fastPath: false has no effect: the fast path is always on; remove it";
    assert.deepEqual(
      ask(reviewOf(meshConfig({ clients: { fastPath: false } })))?.answer,
      allowed({ warnings: [warning] }),
    );
  });

  it("stores a filter that no class allows, with a warning that names the setting", () => {
    const answerWith = (allowedFilters: readonly string[] | undefined, spec: object = fault) =>
      reviewAdmission(JSON.stringify(reviewOf(filterWith(spec))), { ...surroundings, allowedFilters })?.answer;
    const warning =
      "spec.filter: no GatewayClass allows envoy.filters.http.fault; add it to spec.extensionFilters.alsoAllowed in the MeshConfig of a class";
    assert.deepEqual(answerWith([]), allowed({ warnings: [warning] }));
    assert.deepEqual(answerWith([fault.filter]), allowed());
    assert.deepEqual(answerWith(undefined), allowed());
    assert.deepEqual(answerWith([], { bodyLimit: { maxSize: "1Mi" } }), allowed(), "a typed form needs no entry");
  });

  for (const [filter, hint] of [
    ["envoy.filters.http.falut", "did you mean envoy.filters.http.fault?"],
    ["envoy.filter.http.rbac", "did you mean envoy.filters.http.rbac?"],
    ["local_rate_limit", "did you mean envoy.filters.http.local_ratelimit?"],
    ["envoy.filters.http.nothing_like_it", "docs/reference/filters lists those that can"],
  ])
    it(`rejects the unknown filter ${filter} in one line`, () => {
      const message = `spec.filter: "${filter}" cannot be used by an HTTPFilter; ${hint}`;
      assert.partialDeepStrictEqual(ask(reviewOf(filterWith({ ...fault, filter })))?.answer, {
        response: { allowed: false, status: { message } },
      });
    });

  it("warns of a field from a newer CRD", () => {
    const answer = ask(reviewOf(filterWith({ ...mutation(["a"]), newer: true })))?.answer;
    assert.match(JSON.stringify(answer), /"allowed":true,"warnings":\["spec.newer: Gatewright does not know/);
  });

  it("allows a dynamic module only in a configured root namespace", () => {
    const roots = createExtensionRoots();
    const spec = { dynamicModule: { url: "example.com/a", sha256: "a".repeat(64), filterName: "f" } };
    const object = { ...filterWith(spec), apiVersion: "extensions.istio.io/v1alpha1", kind: "TrafficExtension" };
    const answerWith = (key: string) => {
      roots.observe([
        {
          kind: "MeshConfig",
          key,
          object: manifest("MeshConfig", {}, { spec: { rootNamespace: "team-a" } }),
        },
      ]);
      return reviewAdmission(JSON.stringify(reviewOf(object)), {
        ...surroundings,
        extensionRoots: roots.list(["gatewright-system"]),
      })?.answer;
    };
    assert.match(
      JSON.stringify(answerWith("team-a/m")),
      /"allowed":false.*must be created in root namespace ..gatewright-system/,
    );
    assert.deepEqual(answerWith("gatewright-system/m"), allowed());
  });

  it("allows objects that translation accepts", () => {
    assert.deepEqual(ask(reviewOf(filterWith(mutation(["x-a"])))), {
      kind: "HTTPFilter",
      outcome: "allowed",
      answer: allowed(),
    });
  });

  it("reports each problem with its field, as the API server does", () => {
    const answer = ask(reviewOf(filterWith(bad)))?.answer;
    const where = "spec.typedConfig.mutations.requestMutations";
    const causes = [
      {
        reason: "FieldValueInvalid",
        field: `${where}[0].append.header.key`,
        message: "must be at least 1 characters (string.min_len)",
      },
      {
        reason: "FieldValueInvalid",
        field: `${where}[1].remove`,
        message: '"a b" is not a valid header name',
      },
    ];
    assert.deepEqual(answer, {
      apiVersion: "admission.k8s.io/v1",
      kind: "AdmissionReview",
      response: {
        uid: "u-1",
        allowed: false,
        status: {
          status: "Failure",
          code: 422,
          reason: "Invalid",
          message: causes.map(({ field, message }) => `${field}: ${message}`).join("; "),
          details: { group: "config.aether.io", kind: "HTTPFilter", name: "f", causes },
        },
      },
    });
  });

  it("rejects violations of this release's schema, with their fields", () => {
    const answer = JSON.stringify(ask(reviewOf(filterWith({ ...mutation(["x-a"]), scope: "listener" })))?.answer);
    assert.match(answer, /"field":"spec\.scope"/);
  });

  it("refuses targets that no filter can have, and warns of them beside others", () => {
    const target = (kind: string) => ({ group: "", kind, name: "a" });
    const ask_ = (more: object) => ask(reviewOf(filterWith({ ...mutation(["x-a"]), ...more })));
    assert.match(JSON.stringify(ask_({ scope: "chain" })?.answer), /"field":"spec\.targetRefs"/);
    assert.match(JSON.stringify(ask_({ targetRefs: [target("Pod")] })?.answer), /"field":"spec\.targetRefs\[0\]"/);
    const answer = ask_({ targetRefs: [target("Pod"), target("Service")] })?.answer;
    assert.match(JSON.stringify(answer), /"allowed":true,"warnings":\["spec\.targetRefs\[0\]: /);
  });

  it("refuses a second filter of scope chain for a port of a Service", () => {
    const chain = (name: string, port?: string, creationTimestamp = "2026-01-02T00:00:00Z") => {
      const target = { group: "", kind: "Service", name: "shop", ...(port !== undefined && { sectionName: port }) };
      const spec = { ...mutation(["x-a"]), scope: "chain", targetRefs: [target] };
      return filterWith(spec, { name, creationTimestamp }) as HTTPFilter;
    };
    const chains = createChainFilterTracker();
    const change = (object: HTTPFilter | undefined) =>
      chains.observe([{ kind: "HTTPFilter", key: "team-a/m", object }]);
    const outcomeOf = (object: HTTPFilter, old?: HTTPFilter) =>
      reviewAdmission(JSON.stringify(reviewOf(object, old)), { ...surroundings, chainFilters: chains.list() })?.outcome;
    const [web, grpc, whole] = [chain("b", "web"), chain("b", "grpc"), chain("b")];
    change(chain("m", "web"));
    assert.deepEqual(
      [web, grpc, whole].map((each) => outcomeOf(each)),
      ["refused", "allowed", "refused"],
    );
    // The API server has given it the time of now.
    assert.equal(outcomeOf(chain("b", "web", "2025-01-01T00:00:00Z")), "refused");
    assert.equal(outcomeOf(chain("m", "web"), chain("m", "grpc")), "allowed");
    assert.equal(outcomeOf(chain("older", "web", "2026-01-01T00:00:00Z"), chain("older", "grpc")), "allowed");
    change({ ...chain("m"), spec: mutation(["x-a"]) });
    assert.equal(outcomeOf(web), "allowed");
    change(chain("m"));
    assert.equal(outcomeOf(web), "refused");
    change(undefined);
    assert.equal(outcomeOf(web), "allowed");
  });

  it("validates everything but the data of Secrets and ConfigMaps", () => {
    const url = (type: string) => `type.googleapis.com/envoy.extensions.filters.http.${type}`;
    const from = { name: "elsewhere" };
    const provider = { name: "us", issuer: "https://issuer.example", keysFrom: { ...from, key: "keys" } };
    const jwt = {
      filter: "envoy.filters.http.jwt_authn",
      typedConfig: {
        "@type": url("jwt_authn.v3.JwtAuthentication"),
        providers: { us: { issuer: "https://issuer.example" } },
        rules: [{ match: { prefix: "/" }, requires: { providerName: "us" } }],
      },
      valuesFrom: [{ ...from, key: "keys", field: "providers.us.localJwks.inlineString" }],
    };
    const basic = {
      filter: "envoy.filters.http.basic_auth",
      typedConfig: { "@type": url("basic_auth.v3.BasicAuth") },
      valuesFrom: [{ ...from, key: "users", field: "users.inline_string" }],
    };
    const problemsOf = (spec: object) => {
      const { response } = (ask(reviewOf(filterWith(spec)))?.answer ?? {}) as { response?: Answered };
      return response?.status?.details.causes.map(({ field }) => field) ?? [];
    };
    for (const spec of [
      { basicAuth: { usersFrom: from } },
      { apiKeyAuth: { keysFrom: from } },
      { jwt: { providers: [provider] } },
      jwt,
      basic,
    ])
      assert.deepEqual(problemsOf(spec), [], JSON.stringify(spec));
    assert.deepEqual(problemsOf({ apiKeyAuth: { keysFrom: from, forwardClientHeader: "host" } }), [
      "spec.apiKeyAuth.forwardClientHeader",
    ]);
    const hostile = { us: { issuer: "https://issuer.example", forwardPayloadHeader: "host" } };
    assert.deepEqual(problemsOf({ ...jwt, typedConfig: { ...jwt.typedConfig, providers: hostile } }), [
      'spec.typedConfig.providers["us"].forwardPayloadHeader',
    ]);
    const twice = { ...basic, typedConfig: { ...basic.typedConfig, users: { inline_string: "a" } } };
    assert.deepEqual(problemsOf(twice), ["spec.valuesFrom[0].field"]);
  });

  it("allows every update that leaves the spec unchanged", () => {
    const stored = filterWith(bad, { finalizers: ["example.com/keep"] });
    assert.equal(ask(reviewOf(filterWith(bad), stored))?.outcome, "allowed");
    assert.equal(ask(reviewOf(filterWith(bad), filterWith(mutation(["x-a"]))))?.outcome, "refused");
  });

  it("allows other operations and unknown kinds", () => {
    for (const more of [{ operation: "DELETE" }, { subResource: "status" }, { kind: { group: "", kind: "Secret" } }])
      assert.equal(ask(reviewOf(filterWith(bad), undefined, more))?.outcome, "allowed", JSON.stringify(more));
    assert.equal(ask(reviewOf(filterWith(bad), undefined, { subResource: "" }))?.outcome, "refused");
  });

  it("warns of fields that Envoy's API has marked as deprecated", () => {
    const spec = mutation(["x-a"]);
    const [first] = spec.typedConfig.mutations.requestMutations;
    Object.assign(first?.append ?? {}, { append: true });
    assert.deepEqual(
      ask(reviewOf(filterWith(spec)))?.answer,
      allowed({
        warnings: [
          "spec.typedConfig.mutations.requestMutations[0].append.append: is deprecated in Envoy's API: a later version of Envoy may refuse it",
        ],
      }),
    );
  });

  it("rejects an unusable MeshConfig, and warns of settings without effect", () => {
    const log = { telemetry: { accessLog: { format: "%NO_SUCH_COMMAND%" } } };
    assert.match(
      JSON.stringify(ask(reviewOf(meshConfig(log)))?.answer),
      /"field":"spec\.telemetry\.accessLog\.format"/,
    );
    const order = { extensionFilters: { order: ["envoy.filters.http.rbac"] } };
    const warningsIn = (namespace: string) =>
      JSON.stringify(ask(reviewOf(meshConfig(order, namespace)))?.answer).includes("warnings");
    assert.deepEqual(["gatewright-system", "edge", "team-a"].map(warningsIn), [false, false, true]);
  });

  it("handles objects as deep as the API server allows", () => {
    const nested = `${"[".repeat(9_000)}${"]".repeat(9_000)}`;
    const spec = `{"filter":"envoy.filters.http.header_mutation","typedConfig":{"@type":"${typeUrl}","mutations":${nested}}}`;
    const object = `{"metadata":{"name":"f","namespace":"a"},"spec":${spec}}`;
    const request = `{"uid":"u-1","operation":"UPDATE","kind":{"group":"config.aether.io","kind":"HTTPFilter"},"object":${object},"oldObject":${object}}`;
    const text = `{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":${request}}`;
    const answer = reviewAdmission(text, surroundings);
    assert.match(JSON.stringify(answer?.answer), /nested more than/);
  });

  it("returns undefined for text that is not an AdmissionReview", () => {
    for (const text of ["", "{}", "[]", '{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview"}', "null"])
      assert.equal(reviewAdmission(text, surroundings), undefined, text);
  });
});
