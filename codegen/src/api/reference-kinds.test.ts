import assert from "node:assert/strict";
import { kindNamedByField, referencedKindsOf } from "./reference-kinds.ts";

describe("the kinds of a new field", () => {
  const known = ["Secret", "Service", "ServiceAccount", "ConfigMap"];
  const kindsOf = (name: string, type: string, members: readonly string[], listedKinds?: readonly string[]) =>
    referencedKindsOf({ owner: "NewSpec", name, type, members, listedKinds }, known);

  it("come from the enum of its kind, or from its name or type", () => {
    assert.deepEqual(kindsOf("source", "Source", ["kind", "name"], ["Secret", "ConfigMap"]), ["Secret", "ConfigMap"]);
    assert.equal(kindsOf("source", "Source", ["kind", "name"]), "any");
    assert.deepEqual(kindsOf("serviceAccount", "Account", ["name"]), ["ServiceAccount"]);
    assert.deepEqual(kindsOf("tokenSecretRef", "Local", ["name"]), ["Secret"]);
    assert.deepEqual(kindsOf("pageFrom", "ConfigMapKeyReference", ["name", "key"]), ["ConfigMap"]);
    assert.deepEqual(kindsOf("backendRef", "Callout", ["name", "port"]), ["Service"]);
    assert.deepEqual(["pullSecrets", "luaNamespaces", "metadataNamespace"].map(kindNamedByField), [
      "Secret",
      "Namespace",
      undefined,
    ]);
  });

  it("are none for a struct that merely has a name", () =>
    assert.equal(kindsOf("headers", "Header", ["name", "value"]), undefined));

  it("fail the generation if nothing names them", () =>
    assert.throws(() => kindsOf("thingRef", "Thing", ["name"]), /NewSpec.thingRef looks like a reference/));
});
