// Valid names that look like the parts which we add to keys and to Envoy's names. `odd-names` tries each kind of reference.
import assert from "node:assert/strict";
import { fromBinary } from "@bufbuild/protobuf";
import { JwtAuthenticationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import { catchUpScopesFor } from "../../operator/src/cluster/source/kubernetes/protection.ts";
import { parseExtensionName } from "../../operator/src/core/ir/index.ts";
import { packAny } from "../../operator/src/core/proto/index.ts";
import { jwtAuthn } from "../../operator/src/filters/jwt-authn/index.ts";
import {
  exceptionGateName,
  hostWideResponseGateKind,
  skipFlagOfExtension,
  skipFlagOfFilter,
} from "../../operator/src/filters/kit/exceptions.ts";
import { isPodCluster, parseClusterVariant } from "../../operator/src/gatewayapi/backends/cluster-name.ts";
import { check } from "../../operator/src/inspect/check/index.ts";
import { healthyObjects, openHealthyCluster } from "../support/healthy-cluster.ts";
import { manifest } from "../support/manifest.ts";
import { controllerName, rootNamespace, toChange } from "../support/translation.ts";

const route = (rules: readonly object[], kind = "HTTPRoute") =>
  manifest(
    kind,
    { name: "cart", namespace: "shop" },
    { spec: { parentRefs: [{ name: "web" }], hostnames: [`${kind.toLowerCase()}.test`], rules } },
  );

const to = (name: string, weight = 1) => ({ name, port: 80, weight });

describe("Names that look alike", () => {
  it("do not lead past the guard of a Service", () => {
    const cluster = openHealthyCluster();
    const reachedBy = (name: string) => {
      cluster.write(route([{ backendRefs: [to(name)] }]));
      return ["/", "/guarded/no"].filter((path) => cluster.reaches(`http://httproute.test${path}`));
    };
    assert.deepEqual(reachedBy("guarded"), ["/"]);
    assert.deepEqual(reachedBy("guarded|80"), []);
    assert.match(JSON.stringify(cluster.statuses.get("HTTPRoute shop/cart")), /BackendNotFound/);
  });

  it("keep a rule named 1 apart from the second rule", () => {
    const cluster = openHealthyCluster();
    const rule = (path: string) => ({ matches: [{ path: { value: path } }], backendRefs: [to("app")] });
    cluster.write(route([{ name: "1", ...rule("/a") }, rule("/b"), rule("/c")]));
    const names = cluster.rules.get("shop/cart")?.rules.map(({ routes }) => routes[0]?.route.name);
    assert.deepEqual(names, ["shop/cart/1/0", "shop/cart/_1/0", "shop/cart/2/0"]);
  });

  it("keep the weights of an HTTPRoute apart from those of a GRPCRoute of the same name", () => {
    const cluster = openHealthyCluster();
    const ports = [{ name: "http", port: 80, appProtocol: "kubernetes.io/h2c" }];
    const rules = (weight: number) => [{ sessionPersistence: {}, backendRefs: [to("a", weight), to("b")] }];
    cluster.write(
      ...["a", "b"].map((name) => manifest("Service", { name, namespace: "shop" }, { spec: { ports } })),
      route(rules(1)),
      route(rules(9), "GRPCRoute"),
    );
    const names = ["shop/cart", "GRPCRoute shop/cart"].map(
      (key) => cluster.rules.get(key)?.weighted?.[0]?.cluster.name,
    );
    assert.ok(names.every(Boolean));
    assert.notEqual(names[0], names[1]);
  });

  it("do not take the host of a URL for a variant of its cluster", () => {
    for (const host of ["pod-1.example.com", "for-shop.example.com", "buffer-1-shop.example.com"]) {
      const base = `shop/login|url|${host}`;
      assert.equal(isPodCluster(base), false);
      assert.deepEqual(parseClusterVariant(`${base}+tokens`), { ...parseClusterVariant("a/b|80|tokens"), base });
    }
    assert.ok(isPodCluster("shop/app|80|pod-8080"));
    assert.equal(parseClusterVariant("shop/app|80|for-other").namespace, "other");
  });

  it("keep a JWT provider named a/new beside the copy of a that asks for new keys", () => {
    const config = packAny(JwtAuthenticationSchema, { providers: { a: { issuer: "a" }, "a/new": { issuer: "b" } } });
    const { filters } = jwtAuthn.build({ filter: jwtAuthn.name, config, keySources: [{ id: "a", name: "a" }] });
    const built = filters.find(({ name }) => name === jwtAuthn.name)?.typedConfig?.value;
    const { providers } = fromBinary(JwtAuthenticationSchema, built ?? assert.fail());
    assert.deepEqual(
      [providers["a"]?.issuer, providers["a/new"]?.issuer, Object.keys(providers).length],
      ["a", "b", 3],
    );
  });

  it("do not let a filter of the namespace extension mark requests as skipping an extension", () => {
    const origin = { kind: "HTTPFilter", namespace: "extension", name: "shop" };
    const flag = skipFlagOfFilter({ filter: exceptionGateName, config: hostWideResponseGateKind, origin });
    assert.notEqual(flag, skipFlagOfExtension("shop/host-wide"));
  });

  it("find an extension only by NAMESPACE.NAME", () => {
    const keyOf = (name: string) => parseExtensionName(`extensions.istio.io/trafficextension/${name}`);
    assert.equal(keyOf("shop.auth.v2"), "shop/auth.v2");
    assert.notEqual(keyOf("shop/auth"), "shop/auth");
  });

  it("never put an odd name into a field selector of the API server", () => {
    const change = toChange(route([{ backendRefs: [to("app"), to("app,a"), to("a=b")] }]));
    const names = catchUpScopesFor("Service", change)?.map(({ name }) => name);
    assert.deepEqual(names, ["app"]);
  });

  it("are an error of check if no object can have them, even if the files are not complete", () => {
    const values = [...healthyObjects, route([{ backendRefs: [to("app|80"), to("elsewhere"), to("$(APP)")] }])];
    const { findings } = check([{ name: "cluster", values }], {
      channel: "experimental",
      isComplete: false,
      controllerName,
      gatewayClass: "gatewright",
      rootNamespace,
      nowMs: Date.now(),
    });
    assert.deepEqual(
      findings
        .filter(({ name }) => name === "cart")
        .map(({ severity, rule }) => `${severity} ${rule}`)
        .toSorted(),
      ["error BackendNotFound", "warning not-among-files", "warning not-among-files"],
    );
  });
});
