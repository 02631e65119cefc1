import assert from "node:assert/strict";
import { importObjects } from "../../operator/src/migrate/import/import.ts";
import { fieldAt } from "../../operator/src/core/lib/index.ts";
import { goldenCases, parseDocuments } from "../support/golden.ts";
import { importDocuments } from "./support/envoy-gateway.ts";
import { objectsOf, toYaml } from "./support/ingresses.ts";
import { parseObjects, usualOptions } from "./support/workspace.ts";

const ofLogs = (manifests: readonly unknown[], field: string) =>
  manifests.flatMap((each) => fieldAt(each, "spec", "telemetry", "accessLog", field) ?? []);

function selectionFor(settings: readonly object[]) {
  const stated = JSON.stringify(goldenCases("envoy-gateway").find(({ name }) => name === "gateway")?.documents);
  const edited = stated.replace('{"disable":true}', JSON.stringify({ settings }));
  return ofLogs(importDocuments(JSON.parse(edited)).manifests, "only");
}

describe("the imported access log", () => {
  it("leaves out the routes of an Ingress with enable-access-log: false", () => {
    const ingresses = objectsOf({
      ingresses: [
        { name: "quiet", host: "quiet.example", annotations: { "enable-access-log": "false" } },
        { name: "loud", host: "loud.example" },
      ],
    });
    const manifests = [...importObjects(parseObjects(toYaml(ingresses)), usualOptions).files.values()].flatMap(
      parseDocuments,
    );
    const quiet = manifests.find((each) => String(fieldAt(each, "spec", "hostnames")) === "quiet.example");
    assert.deepEqual(ofLogs(manifests, "exceptRoutes"), [
      { namespace: "shop", name: fieldAt(quiet, "metadata", "name") },
    ]);
  });

  it("is switched off if the controller has none", () => {
    const ingresses = objectsOf({ ingresses: [{ host: "a.example" }], config: { "disable-access-log": "true" } });
    const { files } = importObjects(parseObjects(toYaml(ingresses)), usualOptions);
    assert.deepEqual(ofLogs([...files.values()].flatMap(parseDocuments), "enabled"), [false]);
    const { documents = [] } = goldenCases("envoy-gateway").find(({ name }) => name === "gateway") ?? {};
    assert.deepEqual(ofLogs(importDocuments(documents).manifests, "enabled"), [false]);
  });

  it("has only errors if Envoy Gateway logs nothing else", () => {
    const errors = { matches: ["response.code >= 500"] };
    assert.deepEqual(selectionFor([errors]), [{ errors: true }]);
    assert.deepEqual(selectionFor([errors, { matches: ["response.code >= 300"] }]), []);
  });
});
