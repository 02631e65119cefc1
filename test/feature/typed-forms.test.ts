// A typed form of an HTTPFilter produces the same bytes as the equivalent opaque form.
import assert from "node:assert/strict";
import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import type { ConfigMap, Secret } from "@gatewright/crd-types/core/v1";
import type { ReferenceGrant } from "@gatewright/crd-types/gateway/v1beta1";
import { isEnvoyFilter } from "../../operator/src/filters/index.ts";
import { describeProblems } from "../../operator/src/gatewayapi/problem.ts";
import { createGraph } from "../../operator/src/core/lib/index.ts";
import { createStore, objectKey } from "../../operator/src/core/store/index.ts";
import { checkExtension } from "../../operator/src/xds/index.ts";
import { manifest } from "../support/manifest.ts";
import { createFilterFixture } from "../support/route-side.ts";

const hash = "{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";
const jwks = JSON.stringify({
  keys: [
    {
      kty: "EC",
      crv: "P-256",
      x: "vOy9FPiyTAtzvcUtpY-UHnpAAZWJC4l62NxyYzmF2M0",
      y: "6W4mxEVOPflJJZfEdPGimuY0sBohtuo6TwS-fubUALU",
    },
  ],
});

const secret = (namespace: string, name: string, entries: Readonly<Record<string, string>>): Secret =>
  manifest(
    "Secret",
    { name, namespace },
    {
      data: Object.fromEntries(
        Object.entries(entries).map(([key, value]) => [key, Buffer.from(value).toString("base64")]),
      ),
    },
  );

/** Translates one HTTPFilter of the namespace `shop`, with Envoy's real rules. */
function translate(spec: HTTPFilterSpec, ...grants: readonly ReferenceGrant[]) {
  const graph = createGraph();
  const store = createStore(graph);
  const { Secret, ConfigMap, HTTPFilter, ReferenceGrant } = store.objects;
  Secret.set("shop/users", secret("shop", "users", { ".htpasswd": `ann:${hash}\n`, other: "ann:plain" }));
  Secret.set("shop/keys", secret("shop", "keys", { bob: "k2\n", ann: "k1" }));
  Secret.set("shop/odd", secret("shop", "odd", { percent: "ab%c5ecre7" }));
  Secret.set("vault/users", secret("vault", "users", { ".htpasswd": `ann:${hash}\n` }));
  const keys: ConfigMap = manifest("ConfigMap", { name: "idp", namespace: "shop" }, { data: { jwks } });
  ConfigMap.set("shop/idp", keys);
  for (const [index, grant] of grants.entries()) ReferenceGrant.set(objectKey("vault", String(index)), grant);
  HTTPFilter.set("shop/f", manifest("HTTPFilter", { name: "f", namespace: "shop" }, { spec }));
  const filters = createFilterFixture(graph, {
    store,
    checkExtension,
    quarantine: graph.source("quarantine"),
    placements: graph.source("placements"),
    proxyStates: graph.source("proxyStates"),
    refusedListeners: graph.source("refusedListeners"),
    settings: { controllerName: "c", rootNamespace: "r" },
  });
  graph.settle();
  const view = filters.get("shop/f");
  assert.ok(view !== undefined);
  return view;
}

function wire(spec: HTTPFilterSpec) {
  const view = translate(spec);
  assert.ok(view.kind === "valid" && isEnvoyFilter(view), JSON.stringify(view));
  return { filter: view.filter, type: view.config.typeUrl, bytes: Buffer.from(view.config.value).toString("base64") };
}

const type = (name: string) => `type.googleapis.com/envoy.extensions.filters.http.${name}`;
const config = (name: string, fields: object) => ({ "@type": type(name), ...fields });
const all = { default_value: { numerator: 100 } };
const exact = (name: string, value: string) => ({ header: { name, string_match: { exact: value } } });
const stringMatch = { exact: "admin" };

const pairs: readonly (readonly [title: string, typed: HTTPFilterSpec, filter: string, config: { "@type": string }])[] =
  [
    [
      "headerToMetadata",
      { headerToMetadata: { rules: [{ header: "x-tenant", metadataKey: "tenant" }] } },
      "header_to_metadata",
      config("header_to_metadata.v3.Config", {
        request_rules: [{ header: "x-tenant", on_header_present: { metadata_namespace: "envoy.lb", key: "tenant" } }],
      }),
    ],
    [
      "headerMutation",
      {
        headerMutation: {
          request: { set: [{ name: "x-a", value: "%REQ(x-b)%" }], remove: ["x-c"] },
          response: { add: [{ name: "x-d", value: "" }] },
          queryParameters: { set: [{ name: "q", value: "1" }], remove: ["r"] },
        },
      },
      "header_mutation",
      config("header_mutation.v3.HeaderMutationPerRoute", {
        mutations: {
          request_mutations: [
            { remove: "x-c" },
            {
              append: { header: { key: "x-a", value: "%REQ(x-b)%" }, append_action: "OVERWRITE_IF_EXISTS_OR_ADD" },
            },
          ],
          response_mutations: [{ append: { header: { key: "x-d" }, keep_empty_value: true } }],
          query_parameter_mutations: [
            { remove: "r" },
            { append: { record: { key: "q", value: "1" }, action: "OVERWRITE_IF_EXISTS_OR_ADD" } },
          ],
        },
      }),
    ],
    [
      "localRateLimit",
      { localRateLimit: { requests: 100, per: "1m", burst: 20 } },
      "local_ratelimit",
      config("local_ratelimit.v3.LocalRateLimit", {
        stat_prefix: "http_filter",
        token_bucket: { max_tokens: 20, tokens_per_fill: 100, fill_interval: "60s" },
        filter_enabled: all,
        filter_enforced: all,
        enable_retry_after_header: true,
        rate_limited_as_resource_exhausted: true,
      }),
    ],
    [
      "rbac",
      {
        rbac: {
          action: "DENY",
          policies: [
            {
              name: "outside",
              principals: [
                { cidr: "192.0.2.0/24", namespace: "guests" },
                { claim: { name: "realm.role", value: "admin" } },
              ],
              permissions: [
                { pathPrefix: "/admin/", method: "POST" },
                { path: "/a", header: { name: "x-a", value: "b" } },
              ],
            },
            { name: "all" },
          ],
        },
      },
      "rbac",
      config("rbac.v3.RBACPerRoute", {
        rbac: {
          rules: {
            action: "DENY",
            policies: {
              all: { principals: [{ any: true }], permissions: [{ any: true }] },
              outside: {
                principals: [
                  {
                    and_ids: {
                      ids: [
                        {
                          authenticated: {
                            principal_name: { safe_regex: { regex: "spiffe://[^/]+/ns/guests/sa/.+" } },
                          },
                        },
                        { remote_ip: { address_prefix: "192.0.2.0", prefix_len: 24 } },
                      ],
                    },
                  },
                  {
                    or_ids: {
                      ids: [["realm", "role"], ["realm.role"]].map((path) => ({
                        sourced_metadata: {
                          metadata_matcher: {
                            filter: "envoy.filters.http.jwt_authn",
                            path: ["claims", ...path].map((key) => ({ key })),
                            value: {
                              or_match: {
                                value_matchers: [
                                  { string_match: stringMatch },
                                  { list_match: { one_of: { string_match: stringMatch } } },
                                ],
                              },
                            },
                          },
                        },
                      })),
                    },
                  },
                ],
                permissions: [
                  {
                    and_rules: {
                      rules: [
                        {
                          or_rules: {
                            rules: [
                              { url_path: { path: { exact: "/admin" } } },
                              { url_path: { path: { prefix: "/admin/" } } },
                            ],
                          },
                        },
                        exact(":method", "POST"),
                      ],
                    },
                  },
                  { and_rules: { rules: [{ url_path: { path: { exact: "/a" } } }, exact("x-a", "b")] } },
                ],
              },
            },
          },
        },
      }),
    ],
    [
      "basicAuth",
      { basicAuth: { usersFrom: { name: "users" }, realm: "staff", forwardUserHeader: "x-user" } },
      "basic_auth",
      config("basic_auth.v3.BasicAuth", {
        users: { inline_string: `ann:${hash}\n` },
        realm: "staff",
        forward_username_header: "x-user",
      }),
    ],
    [
      "apiKeyAuth",
      { apiKeyAuth: { keysFrom: { name: "keys" }, forwardClientHeader: "x-client" } },
      "api_key_auth",
      config("api_key_auth.v3.ApiKeyAuth", {
        credentials: [
          { key: "k1", client: "ann" },
          { key: "k2", client: "bob" },
        ],
        key_sources: [{ header: "x-api-key" }],
        forwarding: { header: "x-client", hide_credentials: true },
      }),
    ],
    [
      "jwt",
      {
        jwt: {
          optional: true,
          providers: [
            {
              name: "main",
              issuer: "https://id.example.com",
              audiences: ["shop"],
              keysFrom: { kind: "ConfigMap", name: "idp", key: "jwks" },
              claimsToHeaders: [{ claim: "sub", header: "x-user" }],
            },
          ],
        },
      },
      "jwt_authn",
      config("jwt_authn.v3.JwtAuthentication", {
        providers: {
          main: {
            issuer: "https://id.example.com",
            audiences: ["shop"],
            local_jwks: { inline_string: jwks },
            payload_in_metadata: "claims",
            claim_to_headers: [{ header_name: "x-user", claim_name: "sub" }],
          },
        },
        rules: [
          {
            match: { prefix: "/" },
            requires: { requires_any: { requirements: [{ provider_name: "main" }, { allow_missing: {} }] } },
          },
        ],
      }),
    ],
  ];

describe("typed forms of an HTTPFilter", () => {
  for (const [title, typed, filter, typedConfig] of pairs)
    it(`${title} comes to what the opaque form comes to`, () =>
      assert.deepEqual(wire(typed), wire({ filter: `envoy.filters.http.${filter}`, typedConfig })));

  const said = (spec: HTTPFilterSpec, ...grants: readonly ReferenceGrant[]) => {
    const view = translate(spec, ...grants);
    return view.kind !== "invalid" ? "valid" : `${view.reason} ${describeProblems(view.problems)}`;
  };
  const provider = { name: "main", issuer: "i", keysFrom: { name: "users", key: "other" } };
  const refused: readonly (readonly [title: string, spec: HTTPFilterSpec, said: RegExp])[] = [
    [
      "a header",
      {
        headerToMetadata: {
          rules: [
            { header: "a", metadataKey: "b" },
            { header: "x y\n", metadataKey: "b" },
          ],
        },
      },
      /^Invalid spec\.headerToMetadata\.rules\[1\]\.header: /,
    ],
    [
      "a time",
      { localRateLimit: { requests: 1, per: "10ms" } },
      /^Invalid spec\.localRateLimit\.per: must be at least 0.05s$/,
    ],
    [
      "a range of addresses",
      { rbac: { policies: [{ name: "a" }, { name: "b", principals: [{ cidr: "1.2.3/8" }] }] } },
      /^Invalid spec\.rbac\.policies\[1\]\.principals\[0\]: must be an IP address$/,
    ],
    [
      "an entry that holds something else",
      { jwt: { providers: [{ ...provider, name: "x" }, provider] } },
      /^Invalid (spec\.jwt\.providers\[[01]\]\.keysFrom: must be a JSON Web Key Set[^;]*(; |$)){2}/,
    ],
    [
      "a password that is not hashed, and does not tell it",
      { basicAuth: { usersFrom: { name: "users", key: "other" } } },
      /^Invalid spec\.basicAuth\.usersFrom: line 1 has no \{SHA\} hash(?!.*plain)/,
    ],
    [
      "a Secret that is not there",
      { basicAuth: { usersFrom: { name: "none" } } },
      /^RefNotFound spec\.basicAuth\.usersFrom: Secret shop\/none does not exist$/,
    ],
    [
      "an entry that is not there",
      { basicAuth: { usersFrom: { name: "keys" } } },
      /^RefNotFound .*: Secret shop\/keys has no entry "\.htpasswd"$/,
    ],
    [
      "a Secret of others",
      { basicAuth: { usersFrom: { name: "users", namespace: "vault" } } },
      /^RefNotPermitted spec\.basicAuth\.usersFrom: no ReferenceGrant in namespace vault permits HTTPFilters in shop to refer to Secret users$/,
    ],
  ];
  for (const [title, spec, message] of refused)
    it(`name the author's field for ${title}`, () => assert.match(said(spec), message));

  it("may use a Secret of another namespace where a ReferenceGrant says so", () => {
    const grant: ReferenceGrant = {
      apiVersion: "gateway.networking.k8s.io/v1beta1",
      kind: "ReferenceGrant",
      metadata: { name: "g", namespace: "vault" },
      spec: {
        from: [{ group: "config.aether.io", kind: "HTTPFilter", namespace: "shop" }],
        to: [{ group: "", kind: "Secret" }],
      },
    };
    assert.equal(said({ basicAuth: { usersFrom: { name: "users", namespace: "vault" } } }, grant), "valid");
  });

  for (const [action, mode, plain] of [
    ["ACTION_DENY", "MODE_AUDIT", { action: "DENY", mode: "AUDIT" }],
    ["ACTION_ALLOW", "MODE_ENFORCE", { action: "ALLOW", mode: "ENFORCE" }],
    ["ACTION_UNSPECIFIED", "MODE_UNSPECIFIED", {}],
  ] as const)
    it(`reads the spellings ${action} and ${mode} of rbac`, () => {
      const policies = [{ name: "all" }];
      const expected = translate({ rbac: { ...plain, policies } });
      assert.equal(expected?.kind, "valid");
      assert.deepEqual(translate({ rbac: { action, mode, policies } }), expected);
    });

  describe("valuesFrom", () => {
    const opaque = (fields: object, ...valuesFrom: NonNullable<HTTPFilterSpec["valuesFrom"]>): HTTPFilterSpec => ({
      filter: "envoy.filters.http.api_key_auth",
      typedConfig: { "@type": type("api_key_auth.v3.ApiKeyAuth"), keySources: [{ header: "x" }], ...fields },
      valuesFrom,
    });
    const key = (field: string) => ({ field, name: "keys", key: "ann" });

    it("fills fields, and creates their parents", () => {
      const credentials = [{ client: "ann", key: "k1" }];
      const expected = wire(opaque({ credentials }));
      assert.deepEqual(wire(opaque({ credentials: [{ client: "ann" }] }, key("credentials[0].key"))), expected);
      const both = [key("credentials[0].key"), { ...key("credentials[0].client") }];
      assert.equal(said(opaque({}, ...both)), "valid");
    });

    for (const [field, message] of [
      ["keySources[0].header", /valuesFrom\[0\]\.field: keySources\[0\]\.header has a value in typedConfig, too$/],
      ["credentials[3].key", /leaves a gap in a list$/],
      ["keySources.header", /does not fit typedConfig: keySources has another type$/],
      ["constructor.a", /is not a field$/],
      ["nothing.at", /^Invalid spec\.typedConfig\.nothing: is not a field of /],
    ] as const)
      it(`refuses ${field}`, () => assert.match(said(opaque({}, key(field))), message));

    for (const list of ["requestMutations", "request_mutations"])
      it(`quotes no part of a Secret that is invalid in ${list}`, () => {
        const message = said({
          filter: "envoy.filters.http.header_mutation",
          typedConfig: {
            "@type": type("header_mutation.v3.HeaderMutationPerRoute"),
            mutations: { [list]: [{ append: { header: { key: "x-key" } } }] },
          },
          valuesFrom: [{ field: `mutations.${list}[0].append.header.value`, name: "odd", key: "percent" }],
        });
        assert.match(message, /header\.value: is invalid with entry "percent" of Secret odd/);
        assert.doesNotMatch(message, /5ecre7/);
      });
  });
});
