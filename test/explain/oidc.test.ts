import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { validateChange } from "../../operator/src/serve/admission/validators.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../e2e/support/manifests.ts";
import { envoyBinary } from "../support/envoy.ts";
import { parseManifests, toChange } from "../support/translation.ts";
import { captureIo } from "../support/capture-io.ts";
import { run } from "./support/command.ts";
import { manifest } from "./support/tables.ts";

const oidc = { issuer: "https://id.example.com", clientID: "app", clientSecretFrom: { name: "client" } };
const login = (more: object = {}) =>
  manifest("HTTPFilter", "team-a/sso", { targetRefs: [{ kind: "Service", name: "app" }], oidc: { ...oidc, ...more } });
const base = joinDocuments(
  gatewayClass,
  httpGateway(80),
  service("app", [{ port: 3000 }]),
  httpRoute("app", undefined, "  rules: [{matches: [{path: {value: /app}}], backendRefs: [{name: app, port: 80}]}]"),
  "{apiVersion: v1, kind: Secret, metadata: {name: client, namespace: team-a}, stringData: {client-secret: hunter2}}\n",
);
const explain = async (question: readonly string[], more: object = {}) =>
  (await run([...question, "-"], base + login(more))).text;

async function printed(command: readonly string[], more: object = {}): Promise<string> {
  const io = captureIo(base + login(more), {});
  await runCli([...command, "-"], io);
  return (io.written() + io.complaints()).replaceAll(/\s+/g, " ");
}

describe("an HTTPFilter with oidc", () => {
  it("has an answer in explain for each kind of request", async () => {
    const page = ["http://a.io/app", "-H", "Accept: text/html"];
    assert.match(await explain(page), /HTTPFilter team-a\/sso, asks id.example.com.*no session: 302.* answer 302/);
    assert.match(await explain(["http://a.io/app"]), /no session: 401.* answer 401/);
    assert.match(await explain(["http://a.io/oauth2/sso/logout"]), /ends the session.* answer 302/);
    assert.match(await explain(["http://a.io/oauth2/sso/callback"]), /completes a login/);
    const known = await explain(["http://a.io/app", "-H", "Cookie: oidc-session=1"]);
    assert.match(known, /requires a session.*Service team-a\/app/);
    assert.doesNotMatch(known, /has no token/);
  });

  it("says in explain which requests need no session", async () => {
    const more = { publicPaths: [{ value: "/app/open" }], bearerTokens: { audiences: ["api"] } };
    assert.match(await explain(["http://a.io/app/open/a"], more), /sso is skipped/);
    assert.match(await explain(["http://a.io/app/open;a"], more), /no session: 401/);
    assert.match(await explain(["http://a.io/app", "-H", "Authorization: Bearer a"], more), /accepts the bearer token/);
  });

  it("is followed by explain to the Secret with its client ID", async () => {
    const from = (key: string) => ({ clientID: undefined, clientIDFrom: { name: "client", key } });
    assert.match(await explain(["http://a.io/app"], from("client-secret")), /no session: 401/);
    assert.match(await explain(["http://a.io/app"], from("missing")), /answer 500/);
    assert.match(await explain(["HTTPFilter/team-a/sso"], from("missing")), /spec.oidc.clientIDFrom.*missing/);
  });

  it("is invalid without a client ID, even where no schema has checked that", () => {
    const change = toChange({ ...parseManifests(login())[0]!, spec: { oidc: { issuer: oidc.issuer } } });
    const { problems } = validateChange(change, { rootNamespace: "", otherRoots: [], chainFilters: [] });
    assert.deepEqual(
      problems.map(({ field }) => field),
      ["spec.oidc.clientID"],
    );
  });

  it("may have a provider on loopback in files, as in standalone mode", async () =>
    assert.match(await explain(["http://a.io/app"], { issuer: "http://127.0.0.1:9400" }), /no session: 401/));

  it("takes no path outside of /oauth2/ from a host, if it is a Service's", async () => {
    assert.match(await explain(["http://a.io/login"], { logoutPath: "/login" }), /^404/);
    const verdict = (logoutPath: string) => printed(["check"], { logoutPath });
    assert.match(await verdict("/login"), /\/login of host \* does not reach the filter/);
    assert.doesNotMatch(await verdict("/app/logout"), /does not reach/);
  });

  for (const [tokenEndpoint, why] of [
    ["http://id.example.com/token", /it does not use TLS/],
    ["https://192.0.2.1/token", /not a DNS name outside the cluster/],
    ["https://id.team-b.svc/token", /not a DNS name outside the cluster/],
  ] as const)
    it(`is closed if its token endpoint is ${tokenEndpoint}`, async () => {
      assert.match(await explain(["http://a.io/app"], { tokenEndpoint }), /answer 500/);
      assert.match(await explain(["HTTPFilter/team-a/sso"], { tokenEndpoint }), why);
    });

  it("has its secrets redacted in the resources that translate prints", async () => {
    const secrets = await printed(["translate", "--kind", "secret"]);
    assert.equal(secrets.match(/\[redacted\]/g)?.length, 2, secrets);
    assert.doesNotMatch(secrets + (await printed(["translate", "--kind", "virtualHost"])), /hunter2/);
  });

  it("is printed by translate as a configuration that Envoy accepts, with and without its secrets", async function () {
    this.timeout(60_000);
    for (const flags of [[], ["--show-secrets"]]) {
      const io = captureIo(base + login({ clientAuthentication: "Basic", cookieDomain: "a.io" }), {});
      await runCli(["translate", "-o", "json", ...flags, "-"], io);
      assert.match(io.complaints(), /^warning: .* browsers keep its cookies only over HTTPS[^\n]*\n$/);
      const whole = io.written().replaceAll(/\s+/g, " ");
      assert.deepEqual([whole.includes("hmac_secret"), whole.includes("hunter2")], [true, flags.length > 0]);
      await promisify(execFile)(await envoyBinary(), ["--mode", "validate", "--config-yaml", whole]);
    }
  });

  it("is validated by the webhook", () => {
    const fieldsWrongIn = (more: object) =>
      parseManifests(login(more)).flatMap((object) =>
        validateChange(toChange(object), { rootNamespace: "", otherRoots: [], chainFilters: [] }).problems.map(
          ({ field }) => field,
        ),
      );
    assert.deepEqual(
      [
        {},
        { issuer: "name" },
        { callbackPath: "/a", logoutPath: "/a" },
        { authorizationEndpoint: "https://id.example.com/#login" },
        { claimsToHeaders: [{ claim: "sub", header: "X_ID_Token" }] },
        ...["/", "/oauth2", "/oauth2/sso/", "/a/../b", "/oauth2/sso/other"].map((value) => ({
          publicPaths: [{ value }],
        })),
      ].map(fieldsWrongIn),
      [
        [],
        ["spec.oidc.issuer"],
        ["spec.oidc.logoutPath"],
        ["spec.oidc.authorizationEndpoint"],
        ["spec.oidc.claimsToHeaders[0].header"],
        ...Array.from({ length: 4 }, () => ["spec.oidc.publicPaths[0].value"]),
        [],
      ],
    );
  });
});
