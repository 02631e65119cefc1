import assert from "node:assert/strict";
import { readObjects } from "./read-object.ts";

const metadata = { name: "a", namespace: "shop" };
const service = { apiVersion: "v1", kind: "Service", metadata, spec: { ports: [{ port: 80 }] } };
const slice = { apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", metadata, addressType: "IPv4" };
const route = { apiVersion: "gateway.networking.k8s.io/v1", kind: "HTTPRoute", metadata, spec: {} };
const core = (kind: string, fields: object = {}) => ({ apiVersion: "v1", kind, metadata, ...fields });

function assertReadAs(manifest: object, expected: object): void {
  const result = readObjects(expected);
  assert.equal(result.objects.length, 1);
  assert.deepEqual(readObjects(manifest), result);
}

describe("a key without a value", () => {
  const all = [route, service, slice, core("Secret"), core("ConfigMap"), core("Namespace")];

  it("is absent in metadata", () => {
    const fields = ["annotations", "labels", "uid", "generation", "creationTimestamp", "deletionTimestamp"];
    for (const object of all)
      for (const field of [...fields, "resourceVersion", "finalizers", "ownerReferences"])
        assertReadAs({ ...object, metadata: { ...metadata, [field]: null } }, object);
  });

  it("is an empty label or annotation", () => {
    for (const object of all) {
      const having = (a: unknown) => ({ ...object, metadata: { ...metadata, labels: { a }, annotations: { a } } });
      assertReadAs(having(null), having(""));
    }
  });

  it("is an absent field of a built-in kind", () => {
    assertReadAs(core("Secret", { data: null, stringData: null, type: null }), core("Secret"));
    assertReadAs(core("Namespace", { spec: null }), core("Namespace"));
    assertReadAs({ ...slice, endpoints: null, ports: null }, slice);
    assertReadAs({ ...service, spec: { selector: null, ports: [{ port: 80, targetPort: null }] } }, service);
  });

  it("is an empty entry in a map or list of a built-in kind", () => {
    const selecting = (app: unknown) => ({ ...service, spec: { ...service.spec, selector: { app } } });
    assertReadAs(selecting(null), selecting(""));
    assertReadAs({ ...slice, ports: [null] }, { ...slice, ports: [{}] });
    for (const field of ["data", "binaryData"])
      assertReadAs(core("ConfigMap", { [field]: { a: null } }), core("ConfigMap", { [field]: { a: "" } }));
    for (const field of ["data", "stringData"])
      assertReadAs(core("Secret", { [field]: { a: null } }), core("Secret", { [field]: { a: "" } }));
  });
});
