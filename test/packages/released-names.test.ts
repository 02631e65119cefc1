import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { fromBinary } from "@bufbuild/protobuf";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { originOfRequestFilter, requestFilterName } from "@gatewright/operator/ir";
import { checkExtension, neutralConfig, offConfig, wholeConfig } from "@gatewright/operator/xds/extension";
import { parse } from "yaml";
import { exportedNames } from "./exported-names.ts";

const operator = path.resolve(import.meta.dirname, "../../operator");
const { exports } = parse(readFileSync(path.join(operator, "package.json"), "utf8"));
const released: Record<string, string[]> = parse(
  readFileSync(path.join(import.meta.dirname, "released-names.yaml"), "utf8"),
);

describe("the released import paths of the operator", () => {
  it("are all that the package exports", () => {
    assert.deepEqual(Object.keys(exports), ["./package.json", ...Object.keys(released).map((name) => `./${name}`)]);
  });

  it("export each name that a release had", () => {
    const missing = Object.entries(released).flatMap(([importPath, names]) => {
      const exported = exportedNames(path.join(operator, exports[`./${importPath}`].source));
      return names.filter((name) => !exported.includes(name)).map((name) => `${importPath}: ${name}`);
    });
    assert.deepEqual(missing, [], "keep these in operator/src/compat");
  });

  it("name the resource of a listener's filter, and find its object", () => {
    const origin = { kind: "HTTPFilter", namespace: "shop", name: "guard" };
    assert.equal(requestFilterName({ filter: "rbac", origin }), "HTTPFilter/shop/guard/rbac");
    assert.deepEqual(originOfRequestFilter("HTTPFilter/shop/guard/rbac"), origin);
  });

  it("convert between the configurations of a filter", () => {
    const filter = "envoy.filters.http.rbac";
    const typeUrl = "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC";
    const checked = checkExtension({
      filter,
      typedConfig: { "@type": `${typeUrl}PerRoute`, rbac: { rules: { action: "LOG" } } },
    });
    assert.equal(checked.kind, "valid");
    const whole = wholeConfig(filter, checked.config);
    assert.equal(whole?.typeUrl, typeUrl);
    assert.equal(fromBinary(RBACSchema, whole.value).rules?.action, 2);
    assert.deepEqual(neutralConfig(filter), { typeUrl, value: new Uint8Array() });
    assert.equal(offConfig(filter), undefined);
    assert.match(offConfig("envoy.filters.http.buffer")?.typeUrl ?? "", /BufferPerRoute$/);
  });
});
