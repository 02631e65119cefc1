import assert from "node:assert/strict";
import { validateChange } from "../../operator/src/serve/admission/validators.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../e2e/support/manifests.ts";
import { parseManifests, toChange } from "../support/translation.ts";
import { run } from "./support/command.ts";
import { manifest } from "./support/tables.ts";

const base = joinDocuments(
  gatewayClass,
  httpGateway(80),
  service("app", [{ port: 3000 }]),
  service("gatewright-ratelimit", [{ port: 3001 }], "gatewright-system").replace("port: 80}", "port: 8081}"),
  httpRoute("app", undefined, "  rules: [{backendRefs: [{name: app, port: 80}]}]"),
);
const limit = (more: object) =>
  manifest("HTTPFilter", "team-a/fair", {
    targetRefs: [{ kind: "Gateway", name: "gw" }],
    globalRateLimit: { requests: 5, keys: { headers: ["x-tenant"] }, ...more },
  });
const explain = async (more: object) => (await run(["http://a.io/", "-"], base + limit(more))).text;

describe("a globalRateLimit", () => {
  it("is explained with its service, and the answers that it can give", async () => {
    const open = await explain({});
    assert.match(open, /HTTPFilter team-a\/fair, asks .*gatewright-ratelimit.*429, if the limit is reached/);
    assert.doesNotMatch(open, /503, if/);
    assert.match(await explain({ failureMode: "Closed" }), /503, if the service does not respond/);
    assert.match(await explain({ mode: "AUDIT" }), /never refuses/);
  });

  it("is admitted by the webhook, unless its timeout is 0", () => {
    const problemsOf = (more: object) =>
      parseManifests(limit(more))
        .flatMap(
          (object) =>
            validateChange(toChange(object), { rootNamespace: "", otherRoots: [], chainFilters: [] }).problems,
        )
        .map(({ message }) => message);
    assert.deepEqual(problemsOf({}), []);
    assert.deepEqual(problemsOf({ timeout: "0s" }), ["must be from 1ms to 1m"]);
  });
});
