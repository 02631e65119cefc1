import assert from "node:assert/strict";
import { fieldOf } from "../../../core/lib/index.ts";
import { unreadFieldsOf } from "../../../core/store/index.ts";
import { loadText } from "./load-files.ts";

const load = (text: string) => loadText("a.yaml", Buffer.from(text));
const filter = (spec: string, name = "sso", version = "v1") =>
  `apiVersion: config.aether.io/${version}\nkind: HTTPFilter\nmetadata: {name: ${name}}\nspec: {${spec}}\n`;
const web = "{kind: Gateway, name: web}";
const valid = `targetRefs: [${web}], basicAuth: {usersFrom: {name: users}}`;

describe("an invalid guard in a file", () => {
  const closing = {
    "an unknown field": filter(`targetRefs: [${web}], oidc: {clientId: a}`),
    "a wrong type": filter(`targetRefs: [${web}], oidc: []`),
    "a broken CEL rule": filter(`${valid}, bodyLimit: {maxSize: "1"}`),
    "a version that is not served": filter(valid, "sso", "v2"),
    "an invalid name": filter(valid, "SSO"),
    "a single target": filter(valid.replace(`targetRefs: [${web}]`, `targetRef: ${web}`)),
    "no validation": `apiVersion: gateway.networking.k8s.io/v1\nkind: BackendTLSPolicy\nmetadata: {name: a}\nspec: {targetRefs: [{kind: Service, name: web}]}`,
    "no code": `apiVersion: extensions.istio.io/v1alpha1\nkind: TrafficExtension\nmetadata: {name: a}\nspec: {targetRefs: [${web}], lau: {}}`,
  };
  for (const [what, text] of Object.entries(closing))
    it(`with ${what} is kept as unread, with its targets`, () => {
      const { changes, problems } = load(text);
      const object = changes[0]?.object;
      assert.equal(problems[0]?.severity, "error");
      assert.equal(object && unreadFieldsOf(object).length, 1);
      assert.match(JSON.stringify(fieldOf(fieldOf(object, "spec"), "targetRefs")), /"name":"web"/);
    });

  const selecting = (kind: string) =>
    filter(valid.replace(`targetRefs: [${web}]`, `targetSelectors: [{kind: ${kind}}]`));
  for (const kind of ["HttpRoute", "httproute", "HTTPRoutes", "HTTPRuote"])
    it(`with a selector for ${kind} is kept as unread, and selects HTTPRoutes`, () => {
      const object = load(selecting(kind)).changes[0]?.object;
      assert.equal(object && unreadFieldsOf(object).length, 1);
      assert.match(JSON.stringify(fieldOf(object, "spec")), /"kind":"HTTPRoute"/);
    });

  const open = {
    "a selector for another kind": selecting("ConfigMap"),
    "a syntax error": filter(`${valid}, [`),
    "misspelled targets": filter(valid.replace("targetRefs", "tagets")),
    "a name that is a path": filter(valid, "../a"),
  };
  for (const [what, text] of Object.entries(open))
    it(`with ${what} says that it protects nothing`, () => {
      const { changes, problems } = load(text);
      assert.deepEqual(changes, []);
      assert.match(problems[0]?.message ?? "", /\(it protects no target until this is fixed\)$/);
      assert.equal(problems[0]?.hidesGuard, true);
    });

  it("is distinguished from other documents that cannot be read", () => {
    const hides = (text: string) => load(text).problems.some(({ hidesGuard }) => hidesGuard);
    assert.ok(hides(filter(valid).replace("HTTPFilter", "HTTPFiltre")));
    assert.ok(hides(`{"apiVersion": "config.aether.io/v1", "kind": "HTTPFilter", "spec": {"targetRefs": [}`));
    assert.ok(!hides(filter("basicAuth: [")));
    assert.ok(!hides(filter(`${valid}, [`).replace("HTTPFilter", "ServicePolicy")));
    assert.ok(!Object.values(closing).some(hides));
  });

  it("yields to a valid object of the same name", () => {
    const { changes } = load(`${closing["an unknown field"]}---\n${filter(valid)}`);
    assert.deepEqual(
      changes.map(({ object }) => object && unreadFieldsOf(object)),
      [[]],
    );
  });
});
