import assert from "node:assert/strict";
import { CsrfPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/csrf/v3/csrf_pb";
import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import { JwtAuthenticationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import { RBACPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { Lazy } from "cdk8s";
import { Findings } from "./assertions.ts";
import * as gw from "./index.ts";
import { chartIn, strictApp } from "./testing/apps.ts";

const unset = undefined as never;
const lazy = <Value>(value: Value): Value => Lazy.any({ produce: () => value });

function attached(filter: gw.FilterConfig, settings: gw.ClusterSettings = {}) {
  const app = strictApp(settings);
  const chart = chartIn(app, "shop");
  const targets = [new gw.Gateway(chart, "web", { listeners: { http: gw.Listener.http() } })];
  const construct = new gw.HttpFilter(chart, "filter", { targets, filter });
  const findings = Findings.of(app);
  const errors = findings.filter(({ severity }) => severity === "error");
  const gaps = findings.filter(({ rule }) => rule === "undefined-condition");
  return {
    spec: construct.toJson().spec,
    errors: errors.map(({ field, rule }) => `${field} ${rule}`),
    gaps: gaps.map(({ field, severity }) => `${severity} ${field.replace("spec.typedConfig.", "")}`),
  };
}

const csrf = (numerator: number) =>
  gw.FilterConfig.of(CsrfPolicySchema, { filter_enabled: { default_value: { numerator } } });
const policy = (principal: object, action: "ALLOW" | "DENY" = "ALLOW") => ({
  action,
  policies: { key: { permissions: [{ any: true }], principals: [principal] } },
});
const rbac = (fields: object) => gw.FilterConfig.of(RBACPerRouteSchema, { rbac: fields });
const name = "x-key";

describe("an unset variable in an opaque filter", () => {
  const principal = "rbac.rules.policies.key.principals[0]";
  const opening: readonly (readonly [string, gw.FilterConfig])[] = [
    ["filterEnabled.defaultValue.numerator", csrf(unset)],
    ["rbac.rules", rbac({ rules: unset })],
    ["rbac", gw.FilterConfig.of(RBACPerRouteSchema, { rbac: unset })],
    [`${principal}.header.exactMatch`, rbac({ rules: policy({ header: { name, exact_match: unset } }) })],
    [`${principal}.header.prefixMatch`, rbac({ rules: policy({ header: { name, prefix_match: lazy(unset) } }) })],
    [`${principal}.header.stringMatch`, rbac({ rules: policy({ header: { name, stringMatch: null } }) })],
    [`${principal}.authenticated.principalName`, rbac({ rules: policy({ authenticated: { principal_name: unset } }) })],
    [
      `${principal}.notId.header.exactMatch`,
      rbac({ rules: policy({ not_id: { header: { name, exact_match: unset } } }, "DENY") }),
    ],
    [
      `${principal}.header.suffixMatch`,
      rbac({ rules: policy({ header: { name, suffix_match: unset, invert_match: true } }, "DENY") }),
    ],
    [
      `${principal}.header.headerMatchSpecifier`,
      gw.FilterConfig.of(RBACPerRouteSchema, {
        rbac: {
          rules: {
            policies: {
              key: {
                permissions: [{ rule: { case: "any", value: true } }],
                principals: [{ identifier: { case: "header", value: { name, headerMatchSpecifier: unset } } }],
              },
            },
          },
        },
      }),
    ],
    [
      "rules.policies.key.principals[0].header.exact_match",
      {
        filter: "envoy.filters.http.rbac",
        typedConfig: {
          "@type": "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC",
          rules: policy({ header: { name, exact_match: unset } }),
        },
      },
    ],
  ];
  for (const [field, filter] of opening)
    it(`is an error in ${field}`, () => {
      assert.ok(attached(filter).errors.includes(`spec.typedConfig.${field} undefined-condition`));
    });

  const jwt = (provider: object, ...rules: readonly object[]) =>
    gw.FilterConfig.of(JwtAuthenticationSchema, { providers: { main: provider }, rules });
  const match = { prefix: "/" };
  const requires = { provider_name: "main" };
  const plain = (filter: string, type: string, fields: object) => ({
    filter: `envoy.filters.http.${filter}`,
    typedConfig: { "@type": `type.googleapis.com/envoy.extensions.filters.http.${filter}.v3.${type}`, ...fields },
  });
  const wrapped = ({ filter, typedConfig: { "@type": type_url, ...value } }: ReturnType<typeof plain>) => ({
    filter,
    typedConfig: { "@type": "type.googleapis.com/xds.type.v3.TypedStruct", type_url, value },
  });
  const gaps: Readonly<Record<string, gw.FilterConfig>> = {
    "error providers.main.issuer": jwt({ issuer: unset }, { match, requires }),
    "warning providers.main.audiences": jwt({ audiences: unset }, { match, requires }),
    "error rules[0].requires": jwt({}, { match, requires: unset }),
    "error rules[0].requires.providerName": jwt({}, { match, requires: { provider_name: unset } }),
    "error rules[0].requires.requiresAny.requirements[1].providerName": jwt(
      {},
      { match, requires: { requires_any: { requirements: [requires, { provider_name: unset }] } } },
    ),
    "error rules[0].match.headers[0].stringMatch": jwt(
      {},
      { match: { ...match, headers: [{ name, string_match: unset }] } },
    ),
    "warning rules[0].match.headers": jwt({}, { match: { ...match, headers: unset } }),
    [`error ${principal}.remoteIp.prefixLen`]: rbac({
      rules: policy({ remote_ip: { address_prefix: "192.0.2.0", prefix_len: unset } }),
    }),
    "warning rbac.rules.action": rbac({ rules: { ...policy({ any: true }), action: unset } }),
    "warning rbac.rules.policies": rbac({ rules: { action: "DENY", policies: { bots: unset } } }),
    "warning rbac.rules.policies.bots": rbac({
      rules: { action: "DENY", policies: { ...policy({ any: true }).policies, bots: unset } },
    }),
    "error value.rules": wrapped(plain("rbac", "RBAC", { rules: unset })),
    "warning allowed_clients": plain("api_key_auth", "ApiKeyAuthPerRoute", { allowed_clients: unset }),
    "warning httpService.pathPrefix": plain("ext_authz", "ExtAuthz", { httpService: { pathPrefix: unset } }),
    "warning filterEnforced": plain("local_ratelimit", "LocalRateLimit", { filterEnforced: unset }),
  };
  for (const [gap, filter] of Object.entries(gaps))
    it(`gives the ${gap.replace(" ", " for ")}`, () => assert.deepEqual(attached(filter).gaps, [gap]));

  it("is not reported where a token is still required", () => {
    const rule = { match: { ...match, headers: unset }, requires: { ...requires, allow_missing: unset } };
    assert.deepEqual(attached(jwt({ forward: unset }, { ...rule, requirement_name: unset })).gaps, []);
  });

  it("is no error where it lets no more requests pass", () => {
    const header = { name, exact_match: unset };
    for (const fields of [
      { rules: policy({ header }, "DENY") },
      { rules: policy({ not_id: { header } }) },
      { rules: policy({ header: { ...header, prefix_match: "a", invert_match: unset } }) },
      { rules: policy({ header: { name, string_match: { exact: "a", ignore_case: unset } }, any: unset }) },
      { rules: { policies: { ...policy({ any: true }).policies, header: unset } } },
      { rules: unset, shadow_rules: policy({ header }) },
    ]) {
      const { errors, gaps: found } = attached(rbac(fields));
      assert.deepEqual([...errors, ...found], [], JSON.stringify(fields));
    }
  });

  it("is an error as NaN, in both forms of a message", () => {
    assert.throws(() => csrf(NaN), /filter_enabled\.default_value\.numerator is NaN/);
    assert.throws(() => attached(csrf(lazy(Infinity))), /shop\/filter.*numerator is Infinity/);
    const abort = { errorType: { case: "httpStatus", value: NaN } } as const;
    assert.throws(() => gw.FilterConfig.of(HTTPFaultSchema, { abort }), /abort\.errorType\.value is NaN/);
  });
});

describe("a Lazy in an opaque filter", () => {
  it("can stand for the filter, its YAML, its configuration or its options", () => {
    const config = { filterEnabled: { defaultValue: { numerator: 100 } } };
    const expected = attached(csrf(100));
    for (const filter of [
      lazy(csrf(100)),
      gw.FilterConfig.of(lazy(JSON.stringify(expected.spec.typedConfig))),
      gw.FilterConfig.of(CsrfPolicySchema, lazy(config)),
      gw.FilterConfig.of(CsrfPolicySchema, lazy(JSON.stringify(config))),
      gw.FilterConfig.of(CsrfPolicySchema, config, lazy({})),
    ])
      assert.deepEqual(attached(filter), expected);
  });

  it("can give a placeholder for a number", () => {
    const filter = csrf(lazy("${PERCENT}" as never));
    const { spec, errors } = attached(filter, { values: { PERCENT: 50 } });
    assert.deepEqual([spec.typedConfig.filter_enabled.default_value.numerator, errors], ["${PERCENT}", []]);
    assert.deepEqual(attached(filter).errors, []);
    assert.notDeepEqual(attached(filter, { values: { PERCENT: "half" } }).errors, []);
  });
});
