import assert from "node:assert/strict";
import { validateChange } from "../../operator/src/serve/admission/validators.ts";
import { allowingClass } from "../e2e/support/filters.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../e2e/support/manifests.ts";
import { parseManifests, toChange } from "../support/translation.ts";
import { run } from "./support/command.ts";
import { manifest } from "./support/tables.ts";

const base = joinDocuments(
  gatewayClass,
  httpGateway(80),
  service("app", [{ port: 3000 }]),
  service("scanner", [{ port: 9002 }]),
  httpRoute("app", undefined, "  rules: [{backendRefs: [{name: app, port: 80}]}]"),
);
const filter = (more: object) =>
  manifest("HTTPFilter", "team-a/scan", {
    targetRefs: [{ name: "app" }],
    externalProcessor: { backendRef: { name: "scanner", port: 80 }, ...more },
  });

describe("externalProcessor", () => {
  it("is explained with its server, what that may change, and its failures", async () => {
    const { text } = await run(["http://a.io/", "-"], base + filter({ response: { body: "Buffered" } }));
    assert.match(text, /HTTPFilter team-a\/scan, asks .*scanner.*request headers, response headers, response body/);
    assert.match(text, /503, if the server fails/);
  });

  it("is explained with the lack of its server's endpoints", async () => {
    const explain = async (name: string) =>
      (
        await run(
          ["http://a.io/", "-"],
          joinDocuments(base + filter({ backendRef: { name, port: 80 } }), service("idle", [])),
        )
      ).text;
    assert.match(await explain("idle"), /asks Service team-a\/idle:80, which has no ready endpoints/);
    assert.doesNotMatch(await explain("scanner"), /no ready endpoints/);
  });

  it("is validated by the webhook", () => {
    const fieldsOf = (more: object) =>
      parseManifests(filter(more)).flatMap((object) =>
        validateChange(toChange(object), { rootNamespace: "", otherRoots: [], chainFilters: [] }).problems.map(
          ({ field }) => field,
        ),
      );
    assert.deepEqual(fieldsOf({}), []);
    assert.deepEqual(fieldsOf({ request: { body: "FullDuplex" }, failureMode: "Open" }), [
      "spec.externalProcessor.failureMode",
    ]);
    assert.deepEqual(fieldsOf({ allowPathChange: true }), ["spec.targetRefs"]);
  });
});

describe("the opaque form of a server's filter, and a script", () => {
  const names = ["ext_authz", "ext_proc", "ratelimit"].map((name) => `envoy.filters.http.${name}`);
  const allowing = allowingClass(names, { trafficExtensions: { luaNamespaces: ["*"] } });
  const opaque = (name: string, message: string, config = {}) => ({
    filter: `envoy.filters.http.${name}`,
    backendRef: { name: "scanner", port: 80 },
    typedConfig: { "@type": `type.googleapis.com/envoy.extensions.filters.http.${name}.v3.${message}`, ...config },
  });
  const limit = { domain: "a", rateLimits: [{ actions: [{ remoteAddress: {} }] }], failureModeDeny: true };
  for (const [spec, expected] of [
    [opaque("ext_authz", "ExtAuthz"), /403, if the server does not respond/],
    [opaque("ext_proc", "ExternalProcessor"), /request headers, response headers[^]*500, if the server fails/],
    [opaque("ratelimit", "RateLimit", limit), /429, if the limit[^]*500, if the service does not respond/],
    [{ lua: { inlineCode: "function envoy_on_request() end" } }, /runs a program/],
  ] as const)
    it(`is explained with its HTTPFilter and ${expected.source}`, async () => {
      const stated = manifest("HTTPFilter", "team-a/scan", { targetRefs: [{ name: "app" }], ...spec });
      const { text } = await run(["http://a.io/", "-"], base.replace(gatewayClass, allowing) + stated);
      assert.match(text, expected);
      assert.match(text, /HTTPFilter team-a\/scan/);
    });
});
