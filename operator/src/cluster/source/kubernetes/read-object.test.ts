import assert from "node:assert/strict";
import type { RawObject } from "../../kubernetes/index.ts";
import { type StoredKind, unreadFieldsOf } from "../../../core/store/index.ts";
import { readClusterObject } from "./read-object.ts";

const metadata = { name: "one", namespace: "a", resourceVersion: "7", generation: 3, uid: "u" };

function read(kind: StoredKind, raw: RawObject) {
  const reading = readClusterObject(kind, raw);
  assert.ok(reading.kind === "change", JSON.stringify(reading));
  return reading.change;
}

describe("readClusterObject()", () => {
  it("adds the apiVersion and kind that list items lack", () => {
    const { key, object } = read("ReferenceGrant", {
      metadata,
      apiVersion: "gateway.networking.k8s.io/v1beta1",
      spec: { from: [{ group: "", kind: "Service", namespace: "b" }], to: [{ group: "", kind: "Secret" }] },
    });
    assert.equal(key, "a/one");
    assert.equal(object?.apiVersion, "gateway.networking.k8s.io/v1");
    assert.equal(object?.kind, "ReferenceGrant");
    assert.equal(read("Namespace", { metadata: { name: "a", resourceVersion: "1" } }).key, "a");
  });

  it("keeps generation, resourceVersion and status, and drops unused metadata", () => {
    const annotations = { "kubectl.kubernetes.io/last-applied-configuration": "{}", mine: "yes" };
    const status = { conditions: [{ type: "Odd", whatever: 1 }], whatever: true };
    const { object } = read("GatewayClass", {
      metadata: { ...metadata, namespace: undefined as never, managedFields: [{ manager: "kubectl" }], annotations },
      spec: { controllerName: "example.com/x" },
      status,
    });
    const { managedFields, ...kept } = object?.metadata ?? {};
    assert.equal(managedFields, undefined);
    assert.deepEqual(
      { ...kept, namespace: undefined },
      { ...metadata, namespace: undefined, annotations: { mine: "yes" } },
    );
    assert.deepEqual((object as { status?: unknown }).status, status);
  });

  it("does not invent a status", () => {
    const { object } = read("GatewayClass", {
      metadata: { name: "one", resourceVersion: "1" },
      spec: { controllerName: "example.com/x" },
    });
    assert.ok(object !== undefined && !("status" in object));
  });

  it("fills in defaults and treats null as missing", () => {
    const { object } = read("HTTPRoute", { metadata, spec: { rules: [{ backendRefs: [{ name: "s", port: 80 }] }] } });
    assert.ok(object?.kind === "HTTPRoute");
    assert.equal(object.spec.rules?.[0]?.backendRefs?.[0]?.weight, 1);
    assert.deepEqual(object.spec.rules?.[0]?.matches, [{ path: { type: "PathPrefix", value: "/" } }]);
    const slice = read("EndpointSlice", { metadata, addressType: "IPv4", endpoints: null, ports: null }).object;
    assert.ok(slice?.kind === "EndpointSlice");
    assert.equal(slice.endpoints, undefined);
  });

  it("keeps a custom resource that violates our schema, with notes of its fields and with the types of the schema", () => {
    const rules = [{ filters: [{ type: "Newer" }], newer: true }, { backendRefs: [{ port: "80" }] }];
    const { object } = read("HTTPRoute", { metadata, spec: { rules } });
    assert.ok(object?.kind === "HTTPRoute");
    assert.deepEqual(
      unreadFieldsOf(object)
        .map(({ field, reason }) => `${field} ${reason}`)
        .toSorted(),
      [
        "spec.rules[0].filters[0].type UnsupportedValue",
        "spec.rules[0].newer UnknownField",
        "spec.rules[1].backendRefs[0].name UnsupportedValue",
        "spec.rules[1].backendRefs[0].port UnsupportedValue",
      ],
    );
    assert.partialDeepStrictEqual(object.spec.rules?.[1]?.backendRefs, [{ name: "", port: 0 }]);
  });

  it("closes all rules if one has more unknown fields than are listed", () => {
    const crowded = Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`field${index}`, 1]));
    const { object } = read("HTTPRoute", { metadata, spec: { rules: [crowded, { newer: true }] } });
    assert.ok(object !== undefined && unreadFieldsOf(object, ["rules", 1]).length > 0);
  });

  it("ignores new fields of built-in kinds", () => {
    const { object } = read("Service", { metadata, spec: { newer: true } });
    assert.ok(object !== undefined && unreadFieldsOf(object).length === 0);
  });

  it("reads built-in objects that the API server stores although their schema forbids them", () => {
    const twice = [{ addresses: ["10.0.0.1", "10.0.0.1"] }];
    for (const [kind, fields] of [
      ["Secret", { data: { ".htpasswd": "eA==", note: "" } }],
      ["Secret", { type: "kubernetes.io/tls", data: { "tls.crt": "eA==", "tls.key": "eA==", "ca.crt": "" } }],
      ["ConfigMap", { binaryData: { "ca.crt": "" } }],
      ["EndpointSlice", { addressType: "IPv4", endpoints: twice }],
      ["EndpointSlice", { addressType: "Newer", endpoints: [] }],
      ["Service", { spec: { sessionAffinity: "Newer", ports: [{ port: 80, targetPort: "http" }] } }],
    ] as const) {
      const reading = readClusterObject(kind, { metadata, ...fields }, true);
      assert.partialDeepStrictEqual(reading, { change: { object: fields } });
      assert.doesNotMatch(JSON.stringify(reading), /unread/);
    }
  });

  it("reads a Secret with a value of the wrong type as one without data, and does not quote it", () => {
    const { object } = read("Secret", { metadata, data: { "tls.crt": "eA==", "tls.key": 12_345 } });
    assert.partialDeepStrictEqual(object, { unread: [{ field: "data.tls.key" }] });
    assert.doesNotMatch(JSON.stringify(object), /eA==|12345/);
  });

  it("keeps only a small CA of a ConfigMap", () => {
    const { object } = read("ConfigMap", { metadata, data: { "ca.crt": "x", small: "y" }, binaryData: { a: "eA==" } });
    assert.ok(object?.kind === "ConfigMap");
    assert.deepEqual([object.data, object.binaryData], [{ "ca.crt": "x" }, {}]);
    const { object: authority } = read("ConfigMap", { metadata, binaryData: { big: "eA==", "ca.crt": "eA==" } });
    assert.partialDeepStrictEqual(authority, { binaryData: { "ca.crt": "eA==" } });
    const withLists = { "ca.crt": "x", "ca.crl": "y".repeat(20_000) };
    assert.partialDeepStrictEqual(read("ConfigMap", { metadata, data: withLists }).object, { data: withLists });
  });

  it("keeps a large bundle only if something refers to it, and says when it has dropped one", () => {
    const entries = { "ca.crt": "AAAA".repeat(55_000) };
    for (const [kind, field] of [
      ["ConfigMap", "data"],
      ["ConfigMap", "binaryData"],
      ["Secret", "data"],
    ] as const) {
      const raw = { metadata, [field]: entries };
      const dropped = readClusterObject(kind, raw);
      assert.ok(dropped.kind === "change" && dropped.isPartial && JSON.stringify(dropped).length < 1_000, kind);
      assert.partialDeepStrictEqual(readClusterObject(kind, raw, true), { change: { object: { [field]: entries } } });
    }
  });

  it("keeps values of Secrets that may be certificates or keys", () => {
    const data = { "tls.crt": "eA==", "tls.key": "eA==", "ca.crt": "eA==", password: "eA==", "config.json": 7 };
    const { object } = read("Secret", { metadata, type: "Opaque", data });
    assert.ok(object?.kind === "Secret");
    assert.deepEqual(object.data, { "tls.crt": "eA==", "tls.key": "eA==", "ca.crt": "eA==" });
    assert.equal(object.type, "Opaque");
  });

  it("does not modify its input", () => {
    const raw = { metadata: { ...metadata, managedFields: [] }, spec: { rules: [{}] } };
    const before = structuredClone(raw);
    read("HTTPRoute", raw);
    assert.deepEqual(raw, before);
  });
});
