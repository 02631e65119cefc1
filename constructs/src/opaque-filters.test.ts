import assert from "node:assert/strict";
import { CsrfPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/csrf/v3/csrf_pb";
import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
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
  const errors = Findings.of(app).filter(({ severity }) => severity === "error");
  return { spec: construct.toJson().spec, errors: errors.map(({ field, rule }) => `${field} ${rule}`) };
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

  it("is no error where it lets no more requests pass", () => {
    const header = { name, exact_match: unset };
    for (const fields of [
      { rules: policy({ header }, "DENY") },
      { rules: policy({ not_id: { header } }) },
      { rules: policy({ header: { ...header, prefix_match: "a", invert_match: unset } }) },
      { rules: policy({ header: { name, string_match: { exact: "a", ignore_case: unset } }, any: unset }) },
      { rules: { policies: { ...policy({ any: true }).policies, header: unset } } },
      { rules: unset, shadow_rules: policy({ header }) },
    ])
      assert.deepEqual(attached(rbac(fields)).errors, [], JSON.stringify(fields));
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
