// Who gets the callback and the logout of a login on a host that teams share.
import assert from "node:assert/strict";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { captureIo } from "../support/capture-io.ts";
import { filterRef } from "../support/manifest.ts";
import { run } from "./support/command.ts";

const api = "gateway.networking.k8s.io/v1";
const object = (apiVersion: string, kind: string, key: string, rest: object, year = 2020) => {
  const [namespace, name] = key.split("/");
  const metadata = { namespace, name, creationTimestamp: `${year}-01-01T00:00:00Z` };
  return JSON.stringify({ apiVersion, kind, metadata, ...rest });
};
const listeners = [{ name: "http", port: 80, protocol: "HTTP", allowedRoutes: { namespaces: { from: "All" } } }];
const base = [
  object(api, "Gateway", "a/edge", { spec: { gatewayClassName: "gatewright", listeners } }),
  ...["a", "b"].flatMap((team) => [
    object("v1", "Service", `${team}/app`, { spec: { ports: [{ port: 80 }] } }),
    object("v1", "Secret", `${team}/client`, { stringData: { "client-secret": "s" } }),
  ]),
];
const login = (team: string, year?: number, more: object = {}) => {
  const oidc = { issuer: "https://id.example.com", clientID: "app", clientSecretFrom: { name: "client" }, ...more };
  return object("config.aether.io/v1", "HTTPFilter", `${team}/sso`, { spec: { oidc } }, year);
};
const filters = [filterRef("sso")];
function route(team: string, rule: object, year?: number, host = "shop.localhost"): string {
  const rules = [{ ...rule, backendRefs: [{ name: "app", port: 80 }] }];
  const spec = { parentRefs: [{ name: "edge", namespace: "a" }], hostnames: [host], rules };
  return object(api, "HTTPRoute", `${team}/r`, { spec }, year);
}
const at = (value: string, type = "PathPrefix") => ({ matches: [{ path: { type, value } }] });
const guarded = (path: string) => ({ ...at(path), filters });
const callback = "/oauth2/sso/callback";

async function outcome(path: string, objects: readonly string[]) {
  const text = [...base, ...objects].join("\n---\n");
  const io = captureIo(text, {});
  await runCli(["check", "-"], io);
  return { explained: (await run([`http://shop.localhost${path}`, "-"], text)).text, checked: io.written() };
}

describe("the paths of a login", () => {
  const rivals: Readonly<Record<string, readonly [winner: string, objects: readonly string[]]>> = {
    "of equal age, by name": ["a", [login("a"), route("a", guarded("/a")), login("b"), route("b", guarded("/bbbb"))]],
    "with the older route": [
      "b",
      [login("a"), route("a", guarded("/aaaa"), 2022), login("b"), route("b", guarded("/b"), 2021)],
    ],
    "that is older than the other's filter": [
      "b",
      [login("a", 2023), route("a", guarded("/aaaa")), login("b"), route("b", guarded("/b"), 2021)],
    ],
    "with the more specific hostname": [
      "b",
      [login("a"), route("a", guarded("/aaaa"), 2020, "*.localhost"), login("b"), route("b", guarded("/b"), 2021)],
    ],
  };
  for (const [what, [winner, objects]] of Object.entries(rivals))
    it(`go to the login ${what}, and the other is an error`, async () => {
      const { explained, checked } = await outcome(callback, objects);
      assert.match(explained, new RegExp(`HTTPFilter ${winner}/sso.*completes a login`));
      assert.match(
        checked,
        new RegExp(
          `error: HTTPFilter ${winner === "a" ? "b" : "a"}/sso .*HTTPFilter ${winner}/sso already handles that path`,
        ),
      );
      assert.doesNotMatch(checked, new RegExp(`(error|warning): HTTPFilter ${winner}/sso`));
    });

  it("go to another namespace's exact match only if that is older", async () => {
    const own = [login("a", 2021), route("a", guarded("/a"))];
    const younger = await outcome(callback, [...own, route("b", at(callback, "Exact"), 2022)]);
    assert.match(younger.explained, /completes a login/);
    const older = await outcome(callback, [...own, route("b", at(callback, "Exact"))]);
    assert.match(older.checked, /error: HTTPFilter a\/sso .*HTTPRoute b\/r matches it exactly/);
  });

  it("take nothing from a more specific hostname", async () => {
    const wide = [login("b", 2020, { logoutPath: "/account/logout" }), route("b", guarded("/b"), 2020, "*.localhost")];
    const { explained, checked } = await outcome("/account/logout", [...wide, route("a", at("/account"), 2021)]);
    assert.doesNotMatch(explained, /ends the session/);
    assert.match(explained, /HTTPRoute a\/r/);
    assert.match(checked, /warning: HTTPFilter b\/sso .*HTTPRoute a\/r matches it with a more specific hostname/);
  });
});
