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
  httpRoute("app", undefined, "  rules: [{backendRefs: [{name: app, port: 80}]}]"),
);
const guard = (spec: object, sectionName?: string) =>
  manifest("HTTPFilter", "team-a/guard", { targetRefs: [{ kind: "Gateway", name: "gw", sectionName }], ...spec });
const noAdmin = { rbac: { action: "DENY", policies: [{ name: "admin", permissions: [{ pathPrefix: "/admin" }] }] } };
const explain = async (question: string, filter: string) => (await run([question, "-"], base + filter)).text;

describe("an HTTPFilter on a Gateway", () => {
  it("is named by explain where it refuses a request", async () => {
    assert.match(
      await explain("http://a.io/admin", guard(noAdmin)),
      /^403: .*HTTPFilter team-a\/guard, rbac: policy admin denies/,
    );
  });

  it("is named by explain where it closes the listener", async () => {
    assert.match(
      await explain("http://a.io/", guard({ basicAuth: { usersFrom: { name: "absent" } } })),
      /HTTPFilter team-a\/guard, which guards the listener, cannot be used.* 500/,
    );
  });

  it("is in effect for explain unless its sectionName is misspelt", async () => {
    assert.match(await explain("HTTPFilter/team-a/guard", guard(noAdmin)), /is in effect/);
    assert.match(
      await explain("HTTPFilter/team-a/guard", guard(noAdmin, "typo")),
      /not in effect.*no listener named typo/,
    );
  });

  it("is admitted by the webhook, unless its form is only for rules", () => {
    const problemsOf = (spec: object) =>
      parseManifests(guard(spec)).flatMap((object) => {
        const { problems, warnings } = validateChange(toChange(object), {
          rootNamespace: "",
          otherRoots: [],
          chainFilters: [],
        });
        return [...problems, ...warnings].map(({ message }) => message);
      });
    assert.deepEqual(problemsOf(noAdmin), []);
    assert.deepEqual(problemsOf({ forwardAuth: { backendRef: { name: "login", port: 80 } } }), []);
    assert.deepEqual(problemsOf({ idleTimeout: "5s" }), ["idleTimeout can target only routes and their rules"]);
  });
});
