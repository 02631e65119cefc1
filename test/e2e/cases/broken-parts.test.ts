// What was guarded stays closed when one of its parts breaks, on a real Envoy.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { makeCertificate } from "../../support/certificates.ts";
import { send } from "../../support/http-client.ts";
import { to, useCaseGateway } from "../support/case-gateway.ts";
import { atPath, httpFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";

const rbac = { policies: [{ name: "office", principals: [{ cidr: "192.0.2.0/24" }] }] };
const guarded = { filters: [filterRef("office")], ...to("app") };
const regex = (value: string) => ({ type: "RegularExpression", value });
const at = (sectionName: string) => ({ parentRefs: [{ name: "gw", sectionName }] });
const ofRoute = (name: string) => ({ targetRefs: [{ kind: "HTTPRoute", name }] });
const ofListener = (sectionName: string) => ({ targetRefs: [{ kind: "Gateway", name: "gw", sectionName }] });
const opaque = (...config: Parameters<typeof httpFilter>[1]) =>
  (JSON.parse(httpFilter("", config)) as { spec: object }).spec;
const plain = { protocol: "HTTP", tls: undefined };

describe("a broken part", function () {
  this.timeout(120_000);
  const cases = useCaseGateway();
  const { ask, filter, route, listener } = cases;
  const statuses = (host: string, ...paths: readonly string[]) =>
    Promise.all(paths.map(async (path) => (await ask(host, path)).status));
  const echo = (name: string) =>
    cases.backend(
      name,
      createServer(({ headers }, response) => response.end(JSON.stringify(headers))),
    );
  filter("office", { rbac });

  const wildcard = makeCertificate({ dnsNames: ["*.tls.example"] });
  cases.secret("wide", wildcard);
  listener("wide", { hostname: "*.tls.example" });
  route("wide", [to("app")], { ...at("wide"), hostnames: [] });
  for (const name of ["listed", "targeted", "backed", "open"]) {
    listener(name, { hostname: `${name}.tls.example` });
    route(name, [name === "listed" ? guarded : to(name === "backed" ? name : "app")], { ...at(name), hostnames: [] });
  }
  listener("both", { hostname: "both.tls.example" });
  route("both", [{ ...atPath("/admin"), ...guarded }, to("app")], { hostnames: ["both.tls.example"] });
  echo("backed");
  filter("of-backend", { rbac, targetRefs: [{ kind: "Service", name: "backed" }] });
  filter("targeting", { rbac, ...ofRoute("targeted") });
  it("keeps the host of a listener without its Secret from the wildcard, if a route there has a guard", async () => {
    const over = (name: string, host = name, path = "/") =>
      send(
        {
          port: cases.ports.tls,
          host: `${host}.tls.example`,
          tls: { ca: wildcard.certificate, serverName: `${name}.tls.example` },
        },
        path,
      );
    assert.equal((await over("open")).status, 200);
    // The wildcard listener has this route too, with its guard.
    assert.deepEqual([(await over("both")).status, (await over("both", "both", "/admin")).status], [200, 403]);
    for (const name of ["listed", "targeted", "backed"]) {
      await assert.rejects(over(name));
      assert.equal((await over("open", name)).status, 421);
    }
    assert.match(JSON.stringify(await cases.status("Gateway", "gw")), /no other listener serves listed.tls.example/);
  });

  const strip = { type: "URLRewrite", urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/" } } };
  for (const [name, except] of Object.entries({
    "by-route": { routes: [{ name: "by-route-open" }] },
    "by-path": { path: { value: "/open" } },
  })) {
    route(name, [{ matches: [{ path: regex("/admin(?!/help).*") }], ...to("app") }]);
    route(`${name}-open`, [{ matches: [{ path: { value: "/open" } }], filters: [strip], ...to("app") }], {
      hostnames: [`${name}.example`],
    });
    filter(name, {
      rbac,
      except: [except],
      targetRefs: [name, `${name}-open`].flatMap((each) => ofRoute(each).targetRefs),
    });
    it(`lets no exception ${name} rewrite to the paths of an invalid match`, async () =>
      assert.deepEqual(await statuses(name, "/admin/users", "/open/admin/users"), [500, 403]));
  }

  route("match", [
    { matches: [{ path: regex("/admin(?!/help).*") }, { path: regex("(?i)/staff/(") }], ...guarded },
    { matches: [{ path: { value: "/team" }, method: "GET", headers: [{ name: "x", ...regex("(") }] }], ...guarded },
    { matches: [{ path: regex("/free(") }], ...to("app") },
    { matches: [{ path: { value: "/team" }, method: "GET" }, { path: { value: "/team/open" } }], ...to("app") },
    { ...atPath("/"), ...to("app") },
  ]);
  it("refuses what the invalid match of a guarded rule may be meant for", async () => {
    assert.deepEqual(await statuses("match", "/admin/users", "/STAFF/a", "/staff;x/a", "/team"), [500, 500, 500, 500]);
    assert.deepEqual(await statuses("match", "/", "/free", "/team/open"), [200, 200, 200]);
    assert.equal((await ask("match", "/team", { method: "POST" })).status, 200);
    assert.match(JSON.stringify(await cases.status("HTTPRoute", "match")), /rule 0 has a guard, so it refuses/);
  });

  const guardedBy = (name: string) => ({ filters: [filterRef(name)] });
  echo("sealed");
  filter("seal", { basicAuth: { usersFrom: { name: "gone" } }, targetRefs: [{ name: "sealed" }] });
  filter("fixed", { directResponse: { status: 403 } });
  const unusableBackends = {
    "a missing filter": [500, { name: "app", ...guardedBy("gone") }],
    "a filter that no backend can have": [500, { name: "app", ...guardedBy("fixed") }],
    "a broken guard of its Service": [500, { name: "sealed" }],
    "a guard and no Service": [500, { name: "gone", filters: guarded.filters }],
    "a missing filter, beside an open one": [500, { name: "app", ...guardedBy("gone") }, { name: "app" }],
    "neither a guard nor a Service": [200, { name: "gone" }],
  } as const;
  for (const [index, [fault, [status, ...refs]]] of Object.entries(unusableBackends).entries()) {
    const backendRefs = refs.map((ref) => ({ ...ref, port: 80 }));
    route(`backend-${index}`, [{ matches: [{ path: regex("/admin(") }], backendRefs }, to("app")]);
    it(`returns ${status} for an invalid match whose backendRef has ${fault}`, async () =>
      assert.deepEqual(await statuses(`backend-${index}`, "/admin", "/"), [status, 200]));
  }

  const http = { allowedResponseHeaders: ["host"] };
  const externalAuth = { protocol: "HTTP", backendRef: { name: "app", port: 80 }, http };
  route("auth", [
    { matches: [{ path: regex("/admin(") }], filters: [{ type: "ExternalAuth", externalAuth }], ...to("app") },
    to("app"),
  ]);
  it("returns 500 for an invalid match whose ExternalAuth is invalid too", async () => {
    assert.deepEqual(await statuses("auth", "/admin", "/"), [500, 200]);
    assert.match(JSON.stringify(await cases.status("HTTPRoute", "auth")), /allowedResponseHeaders/);
  });

  listener("excepted", plain);
  filter("excepting", { rbac, ...ofListener("excepted"), except: [{ routes: [{ name: "excepted" }] }] });
  route("excepted", [to("app")]);
  route("inner", [{ matches: [{ path: regex("/admin(") }], ...to("app") }], { hostnames: ["excepted.example"] });
  it("does not hand an invalid match to a route that the listener's guard excepts", async () =>
    assert.deepEqual(await statuses("excepted", "/", "/admin"), [200, 403]));

  const overwrite = { append: { header: { key: "x-set", value: "1" }, append_action: "OVERWRITE_IF_EXISTS_OR_ADD" } };
  const mutation = (...list: readonly object[]) =>
    opaque("header_mutation", "HeaderMutationPerRoute", { mutations: { request_mutations: list } });
  const changing = {
    disallowed: mutation({ remove: "x-gone" }, overwrite),
    invalid: { headerMutation: { request: { remove: ["x-gone"], set: [{ name: "x-set", value: "%WRONG%" }] } } },
  };
  const targets = { route: ofRoute, listener: ofListener, service: (name: string) => ({ targetRefs: [{ name }] }) };
  for (const [fault, spec] of Object.entries(changing))
    for (const [place, target] of Object.entries(targets)) {
      const name = `${fault}-${place}`;
      echo(name);
      listener(name, plain);
      route(name, [to(name)]);
      filter(name, { ...spec, ...target(name) });
      it(`still removes the headers of a ${place}'s filter that is ${fault}`, async () => {
        const { body } = await ask(name, "/", { headers: { "x-gone": "a", "x-set": "a", x_set: "a", "x-kept": "a" } });
        assert.deepEqual(body.match(/x.(gone|set|kept)/g), ["x-kept"]);
      });
    }

  const ipTags = [{ ipTagName: "office", ipList: [{ addressPrefix: "192.0.2.0", prefixLen: 24 }] }];
  const closing = {
    tagging: opaque("ip_tagging", "IPTagging", { ipTagHeader: { header: "x-network" }, ipTags }),
    pattern: mutation({ removeOnMatch: { keyMatcher: { prefix: "x-internal-" } } }),
    refusal: { directResponse: { status: 403, bodyFrom: { name: "missing", key: "page" } } },
  };
  for (const [name, spec] of Object.entries(closing)) {
    listener(name, plain);
    route(name, [to("app")]);
    filter(name, { ...spec, ...(name === "tagging" ? ofListener : ofRoute)(name) });
    it(`closes the target of an unusable ${name}`, async () => assert.deepEqual(await statuses(name, "/"), [500]));
  }

  for (const name of ["authn", "stats"]) {
    echo(name);
    route(name, [to(name)]);
    const lua = { inlineCode: 'function envoy_on_request(h) h:respond({[":status"] = "401"}, "") end' };
    cases.object("extensions.istio.io/v1alpha1", "TrafficExtension", name, {
      spec: { targetRefs: [{ group: "", kind: "Service", name }], phase: name.toUpperCase(), lua },
    });
  }
  it("closes the target of an extension that is not allowed, if it is a guard", async () => {
    assert.deepEqual([...(await statuses("authn", "/")), ...(await statuses("stats", "/"))], [500, 200]);
    assert.match(JSON.stringify(await cases.status("TrafficExtension", "authn")), /NotAllowed.*get 500/);
  });
});

describe("a broken part under requireGuards", function () {
  this.timeout(120_000);
  const cases = useCaseGateway([], "HTTP/1.1", { requireGuards: true });
  const { ask, route, listener } = cases;
  const open = ["app", "wide"];
  const targetRefs = open.flatMap((name) => ofRoute(name).targetRefs);
  cases.filter("office", { rbac, targetRefs, except: [{ routes: open.map((name) => ({ name })) }] });

  route("match", [{ matches: [{ path: regex("/admin(?!/help).*") }], ...to("app") }], { hostnames: ["app.example"] });
  it("hands no request of an invalid match to an open rule", async () => {
    assert.equal((await ask("app", "/admin/users")).status, 500);
    assert.match(JSON.stringify(await cases.status("HTTPRoute", "match")), /requireGuards, so its requests get 500/);
  });

  listener("lost");
  route("lost", [to("app")], at("lost"));
  route("wide", [to("app")], { ...at("https"), hostnames: [] });
  it("keeps the host of a listener without its Secret from the wildcard", async () =>
    assert.match(JSON.stringify(await cases.status("Gateway", "gw")), /no other listener serves lost.example/));
});
