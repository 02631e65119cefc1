import assert from "node:assert/strict";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { kinds } from "@gatewright/crd-types";
import { type HttpServer, startHttpServer, statusOf } from "../../operator/src/cluster/kubernetes/testing/index.ts";
import { loadText } from "../../operator/src/cluster/source/index.ts";
import { storedKinds } from "../../operator/src/core/store/index.ts";
import { filterRef } from "../support/manifest.ts";
import { gatewayClass, joinDocuments, service } from "../e2e/support/manifests.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { run, runJson } from "./support/command.ts";
import { manifest } from "./support/tables.ts";

const backendRefs = [{ name: "app", port: 80 }];
const objects = joinDocuments(
  gatewayClass,
  service("app", [{ port: 3000 }]),
  manifest("Gateway", "team-a/gw", {
    gatewayClassName: "gatewright",
    listeners: [
      { name: "web", port: 80, protocol: "HTTP" },
      { name: "tls", port: 443, protocol: "HTTPS", tls: { certificateRefs: [{ name: "tls" }] } },
    ],
  }),
  manifest("HTTPRoute", "team-a/r", {
    parentRefs: [{ name: "gw" }],
    rules: [{ backendRefs }, { matches: [{ path: { value: "/admin" } }], filters: [filterRef("login")], backendRefs }],
  }),
  manifest("HTTPFilter", "team-a/login", { basicAuth: { usersFrom: { name: "users" } } }),
);

describe("explain --context", () => {
  let server: HttpServer;
  let folder: string;
  const asking = (url: string) => [url, "--context", "test", "--kubeconfig", join(folder, "config")];
  const answerWith = (status: number, pattern: RegExp) =>
    server.intercept(({ path }) =>
      pattern.test(path) ? { status, body: statusOf(status, "Failure", "no") } : undefined,
    );

  beforeEach(async () => {
    server = await startHttpServer();
    const { changes } = loadText("objects", Buffer.from(objects));
    for (const kind of new Set([...changes.map((change) => change.kind), "Secret" as const]))
      server.serve({ ...storedKinds[kind], kind, plural: kinds[kind].plural, versions: [kinds[kind].version] });
    for (const { kind, object } of changes) server.put(kinds[kind].plural, JSON.parse(JSON.stringify(object)));
    folder = temporaryFolder("explain");
    const config = {
      clusters: [{ name: "test", cluster: { server: server.url } }],
      users: [{ name: "test", user: {} }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test", namespace: "team-a" } }],
    };
    await writeFile(join(folder, "config"), JSON.stringify(config));
  });
  afterEach(() => Promise.all([server.close(), rm(folder, { recursive: true })]));

  it("only reads, and asks for no Secrets but those that are referred to", async () => {
    const { certainty, backends, notes } = await runJson(asking("http://a.io"));
    assert.deepEqual([certainty, backends[0]?.endpoints], ["certain", ["127.0.0.1:3000"]]);
    assert.match(notes.join(), /translated here/);
    assert.ok(server.requests.every(({ method, path }) => method === "GET" && !path.endsWith("/secrets")));
    assert.match((await run(asking("https://a.io"))).text, /Connection refused.*team-a\/tls/);
  });

  it("assumes a certificate that the user may not read, but not a filter's data", async () => {
    answerWith(403, /secrets/);
    const { route, on, notes } = await runJson(asking("https://a.io"));
    assert.deepEqual([route, on], ["team-a/r/0/0", ["assumption"]]);
    assert.match(notes.join(), /Assumed to exist and be valid: Secret team-a\/tls/);
    const { code, text } = await run(asking("https://a.io/admin"));
    assert.match(text, /Secret team-a\/users, which you may not read/);
    assert.equal(code, 3);
  });

  it("does not take unreadable Services and endpoints for missing ones", async () => {
    answerWith(403, /services|endpointslices|gatewayclasses/);
    assert.match((await run(asking("http://a.io"))).text, /Service team-a\/app:80, assumed to have ready endpoints/);
  });

  it("fails if a list fails, or no Gateway may be read", async () => {
    for (const [status, message] of [
      [500, /cannot read gateways: 500/],
      [403, /you lack the right to list gateways\S+ in namespace team-a/],
    ] as const) {
      const stop = answerWith(status, /\/gateways$/);
      const { code, err } = await run(asking("http://a.io"));
      assert.match(err, message);
      assert.equal(code, 2);
      stop();
    }
  });
});
