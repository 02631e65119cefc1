// test/e2e/clients/applications.test.ts and guards/path-parameters.test.ts have Envoy's answers to these requests.
import assert from "node:assert/strict";
import { loadText } from "../../operator/src/cluster/source/index.ts";
import type { QuestionOptions, TranslationTables } from "../../operator/src/inspect/explain/index.ts";
import { filterRef } from "../support/manifest.ts";
import { service } from "../e2e/support/manifests.ts";
import { ask, classWith, manifest, tablesOf } from "./support/tables.ts";

describe("the settings for applications", () => {
  const backendRefs = [{ name: "app", port: 80 }];
  const gateway = (name: string, port: number, more = {}) =>
    manifest("Gateway", `team-a/${name}`, {
      gatewayClassName: "escaping",
      listeners: [{ name: "http", port, protocol: "HTTP" }],
      ...more,
    });
  const guarded = (path: string, filter: string) => ({
    matches: [{ path: { value: path } }],
    filters: [filterRef(filter)],
    backendRefs,
  });
  let tables: TranslationTables;
  before(async () => {
    tables = await tablesOf(
      [
        classWith("escaping", { paths: { escapedSlashes: "KeepUnchanged" } }),
        manifest("MeshConfig", "team-a/own", {
          paths: { repeatedSlashes: "KeepUnchanged" },
          clients: { upgrades: ["DERP"], customMethods: "Allow" },
        }),
        gateway("own", 81, {
          infrastructure: { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "own" } },
        }),
        gateway("plain", 80),
        service("app", [{ port: 3000 }]),
        manifest("HTTPFilter", "team-a/deny", { rbac: { action: "DENY", policies: [{ name: "all" }] } }),
        manifest("HTTPFilter", "team-a/users", { basicAuth: { usersFrom: { name: "users" } } }),
        manifest("Secret", "team-a/users", { stringData: { ".htpasswd": "ann:$apr1$salt$0123456789012345678901" } }),
        manifest("HTTPRoute", "team-a/app", {
          parentRefs: [{ name: "own" }, { name: "plain" }],
          rules: [guarded("/admin", "deny"), guarded("/staff", "users"), { backendRefs }],
        }),
      ].join(""),
    );
  });

  const upgrade = { headers: ["connection: upgrade", "upgrade: DERP"] };
  const cases: readonly (readonly [url: string, pathOrStatus: string | number, QuestionOptions?])[] = [
    [":81/a//b%2Fc", "/a//b%2Fc"],
    [":80/a//b%2Fc", "/a/b%2Fc"],
    [":81//admin", 403],
    [":81/admin%2Fx", 403],
    [":81/a/..%2Fadmin", 400],
    [":81/a", "/a", upgrade],
    [":80/a", 403, upgrade],
    [":81/a", "/a", { method: "LIST" }],
    [":81/admin", 403, { method: "LIST" }],
  ];
  for (const [url, expected, options] of cases)
    it(`are explained for each Gateway: ${url} ${JSON.stringify(options ?? {})}`, () => {
      const { response, path } = ask(tables, `http://a.io${url}`, options);
      assert.equal(response?.status ?? path, expected);
    });

  it("do not include other hashes of passwords, but the message says what to do", () => {
    assert.match(JSON.stringify(ask(tables, "http://a.io/staff")), /`htpasswd -s FILE USER`.* forwardAuth/);
  });

  const rejected = [
    ...["CONNECT", "connect-udp", "h2c", "HTTP/2.0", "TLS/1.2", "a, b"].map((name) => ({ upgrades: [name] })),
    ...["500ms", "10h"].map((tcpKeepalive) => ({ tcpKeepalive })),
    { sessionCookies: { sameSite: "None", secure: "Never" } },
    { defaultHost: "a b" },
  ];
  for (const clients of rejected)
    it(`cannot be ${JSON.stringify(clients)}`, () => {
      const { problems } = loadText("test.yaml", Buffer.from(manifest("MeshConfig", "team-a/own", { clients })));
      assert.match(JSON.stringify(problems), new RegExp(`clients.${Object.keys(clients).join()}`));
    });
});
