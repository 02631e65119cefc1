// Single ways in which another team could pass a guard, read a Secret or forge a header. isolation.property.test.ts tries random ones.
import assert from "node:assert/strict";
import { isIP } from "node:net";
import { runCli } from "../../../operator/src/commands/cli/program.ts";
import { captureIo } from "../../support/capture-io.ts";
import { send } from "../../support/http-client.ts";
import { filterRef, type Manifest, opaque } from "../../support/manifest.ts";
import {
  filterOf,
  gatewayHeader,
  gatewayLogin,
  grantTo,
  jwtSetting,
  object,
  routeOf,
  secretMark,
  startTwoTeams,
  type TwoTeams,
} from "../support/two-teams.ts";

const api = "gateway.networking.k8s.io";
const ofA = (name: string) => ({ name, namespace: "team-a", port: 80 });
const own = { name: "own", port: 80 };
const route = (backend: object, filters: readonly object[], more = {}) =>
  routeOf("team-b/r", { hostnames: ["b.test"], rules: [{ filters, backendRefs: [backend] }], ...more });
const asking = (backendRef: object) => ({
  type: "ExternalAuth",
  externalAuth: { protocol: "HTTP", backendRef, http: {} },
});
const mirror = { type: "RequestMirror", requestMirror: { backendRef: own } };
const modifier = (requestHeaderModifier: object) => ({ type: "RequestHeaderModifier", requestHeaderModifier });
const setting = (side: string, name: string, value: string) => ({
  headerMutation: { [side]: { set: [{ name, value }] } },
});
const set = { kind: "ListenerSet", name: "set" };

describe("two teams on one Gateway", function () {
  this.timeout(180_000);
  let teams: TwoTeams;
  before(async () => {
    teams = await startTwoTeams();
  });
  after(() => teams?.close());

  const reached = (service: string) => teams.arrivals.filter((each) => each.service === service);
  const headersAt = (service: string) =>
    reached(service).at(-1)?.headers ?? assert.fail(`no request reached ${service}`);
  const statusOfRoute = () => teams.status("HTTPRoute team-b/r");
  const withFilter = (backend: object, spec: object) => [filterOf("team-b/f", spec), route(backend, [filterRef("f")])];
  const onListener = (backend: object, spec: object) => [
    object(`${api}/v1`, "ListenerSet", "team-b/set", {
      spec: {
        parentRef: { name: "gw", namespace: "team-a" },
        listeners: [{ name: "own", port: teams.port, protocol: "HTTP", hostname: "b.test" }],
      },
    }),
    filterOf("team-b/f", { targetRefs: [{ group: api, ...set }], ...spec }),
    route(backend, [], { parentRefs: [set] }),
  ];

  async function run(command: string, objects: readonly Manifest[], ...args: readonly string[]): Promise<string> {
    const io = captureIo([...teams.lasting, ...objects].map((each) => JSON.stringify(each)).join("\n---\n"));
    await runCli([command, "-", ...args], io);
    return io.written();
  }

  describe("a use that skips the guards of a Service", () => {
    it("is refused for ExternalAuth with a grant to routes, and check finds it", async () => {
      const objects = [route(own, [asking(ofA("locked"))])];
      await teams.write(objects);
      assert.equal((await teams.ask("b.test", "/users/1", { method: "DELETE" })).status, 500);
      assert.deepEqual(reached("locked"), []);
      const why =
        /HTTPFilter team-a\/password guards Service team-a\/locked, and authorization requests would bypass that guard/;
      assert.match(await statusOfRoute(), why);
      assert.match(await run("check", objects), why);
    });

    it("is served for ExternalAuth if the Service has no guard", async () => {
      await teams.write([route(own, [asking(ofA("paid"))])]);
      assert.equal((await teams.ask("b.test")).body, "b");
    });

    it("is served with a grant for exactly that use, and the guard's status names it", async () => {
      const raw = routeOf("team-b/raw", { rules: [{ backendRefs: [ofA("locked")] }] }, "TCPRoute");
      const calling = withFilter(own, { forwardAuth: { backendRef: ofA("locked") } });
      await teams.write([raw, grantTo("TCPRoute"), ...calling, grantTo("HTTPFilter", "config.aether.io")]);
      assert.equal((await teams.ask("b.test")).body, "b");
      const users = "HTTPFilter team-b/f, TCPRoute team-b/raw";
      assert.match(
        await teams.status("HTTPFilter team-a/password"),
        new RegExp(`reached without this guard by ${users}`),
      );
      assert.doesNotMatch(await teams.status("HTTPFilter team-a/token"), /without this guard/);
      assert.equal((await send({ port: teams.tcpPort, host: "b.test" }, "/")).body, "locked");
    });

    it("is named in the guard's status and by check if the Service's own namespace has it", async () => {
      const rules = [{ backendRefs: [ofA("locked")] }];
      const objects = [
        routeOf("team-a/raw", { rules }, "TCPRoute"),
        routeOf("team-a/asks", { rules: [{ filters: [asking(ofA("locked"))], backendRefs: [ofA("paid")] }] }),
      ];
      await teams.write(objects);
      const gap =
        /Service team-a\/locked is reached without this guard by HTTPRoute team-a\/asks, TCPRoute team-a\/raw/;
      assert.match(await teams.status("HTTPFilter team-a/password"), gap);
      assert.match(await run("check", objects), gap);
    });
  });

  describe("what a Service's filter adds", () => {
    for (const [service, header] of [
      ["paid", "x-api-key"],
      ["session", "x-session"],
    ] as const) {
      it(`reaches the Service as ${header}, and no mirror`, async () => {
        await teams.write([route(ofA(service), [mirror])]);
        assert.equal((await teams.ask("b.test")).body, service);
        while (reached("b").length === 0) await teams.ask("b.test", "/");
        assert.match(String(headersAt(service)[header]), new RegExp(secretMark));
        assert.doesNotMatch(JSON.stringify(reached("b")), new RegExp(secretMark));
      });

      it(`is in no response that reads ${header}, which keeps its other headers`, async () => {
        const response = {
          set: [
            { name: "x-leak", value: `%REQ(${header})%` },
            { name: "x-verb", value: "%REQ(:method)%" },
          ],
        };
        await teams.write(withFilter(ofA(service), { headerMutation: { response } }));
        const { body, headers } = await teams.ask("b.test");
        assert.deepEqual([body, headers["x-leak"], headers["x-verb"]], [service, undefined, "GET"]);
        assert.match(await statusOfRoute(), /HTTPFilter team-b\/f cannot copy to the response a request header/);
      });
    }

    it("does not reach the route's servers, nor another header", async () => {
      await teams.write([
        filterOf("team-b/ask", { forwardAuth: { backendRef: own } }),
        filterOf("team-b/copy", setting("request", "x-copy", "got %REQ(x-session)%")),
        route(ofA("session"), [filterRef("ask"), filterRef("copy")]),
      ]);
      assert.equal((await teams.ask("b.test")).body, "session");
      assert.equal(headersAt("b")["x-session"], undefined);
      assert.doesNotMatch(String(headersAt("session")["x-copy"]), new RegExp(secretMark));
      assert.equal(headersAt("session")["x-session"], `${secretMark}-session`);
      assert.match(await statusOfRoute(), /HTTPFilter team-b\/copy cannot read x-session/);
    });

    it("is in no response of another namespace's listener", async () => {
      await teams.write(onListener(ofA("paid"), setting("response", "x-leak", "%REQ(x-api-key)%")));
      const { body, headers } = await teams.ask("b.test");
      assert.deepEqual([body, headers["x-leak"]], ["paid", undefined]);
    });

    it("leaves out a mirror of another namespace if it is not only headers with names", async () => {
      await teams.write([route(ofA("query"), [mirror])]);
      assert.equal((await teams.ask("b.test")).body, "query");
      assert.match(await statusOfRoute(), /the mirror to Service team-b\/own has no effect/);
    });

    const filterState = { key: "gatewright.route.fixed.route", stringMatch: { contains: "5" } };
    const guess = { permissions: [{ any: true }], principals: [{ filterState }] };
    const script = { lua: { inlineCode: "function envoy_on_request(h) end" } };
    for (const [title, objects] of [
      ["a script", () => withFilter(ofA("paid"), script)],
      ["a listener's script", () => onListener(ofA("paid"), script)],
      [
        "a filter that names the notes",
        () => withFilter(ofA("session"), opaque("rbac", "RBACPerRoute", { rbac: { rules: { policies: { guess } } } })),
      ],
    ] as const)
      it(`closes a rule with ${title}, and check finds it`, async () => {
        await teams.write(objects());
        assert.equal((await teams.ask("b.test")).status, 500);
        const why = /HTTPFilter team-b\/f could read what HTTPFilter team-a\/\w+ adds/;
        assert.match(await statusOfRoute(), why);
        assert.match(await run("check", objects()), why);
      });

    it("is printed by translate only with --show-secrets", async () => {
      for (const args of [[], ["--kind", "virtualHost"]]) {
        assert.doesNotMatch(await run("translate", [], ...args), new RegExp(secretMark));
        assert.match(await run("translate", [], ...args, "--show-secrets"), new RegExp(secretMark));
      }
    });
  });

  it("keeps a route from setting what a Service removes by a pattern", async () => {
    const requestMutations = [{ removeOnMatch: { keyMatcher: { prefix: "x-internal-" } } }];
    const removal = opaque("header_mutation", "HeaderMutationPerRoute", { mutations: { requestMutations } });
    const headers = ["x-internal-admin", "x-other"].map((name) => ({ name, value: "1" }));
    await teams.write([
      filterOf("team-a/removal", { targetRefs: [{ name: "locked" }], ...removal }),
      route(ofA("locked"), [modifier({ set: headers })]),
    ]);
    await teams.ask("b.test", "/", { headers: { authorization: teams.basicAuth } });
    assert.deepEqual([headersAt("locked")["x-internal-admin"], headersAt("locked")["x-other"]], [undefined, "1"]);
  });

  const forged = "198.51.100.77";
  for (const name of ["x-envoy-external-address", "x-forwarded-for"])
    for (const [way, objects] of [
      ["RequestHeaderModifier", () => [route(ofA("locked"), [modifier({ set: [{ name, value: forged }] })])]],
      ["headerMutation", () => withFilter(ofA("locked"), setting("request", name, forged))],
    ] as const)
      it(`keeps ${way} from choosing the ${name} that a Service's script sees`, async () => {
        const inlineCode = `function envoy_on_request(h) h:respond({[":status"] = "403"}, h:headers():get("${name}")) end`;
        await teams.write([
          filterOf("team-a/by-address", { targetRefs: [{ name: "locked" }], lua: { inlineCode } }),
          ...objects(),
        ]);
        const { status, body } = await teams.ask("b.test", "/", { headers: { authorization: teams.basicAuth } });
        // For a client on loopback, Envoy forwards an address of the machine.
        assert.deepEqual([status, isIP(body) > 0, body === forged], [403, true, false], body);
      });

  describe("the claims by which a Service decides", () => {
    const onlyFor = (value: string) =>
      filterOf("team-a/roles", {
        targetRefs: [{ name: "query" }],
        rbac: { policies: [{ name: "role", principals: [{ claim: { name: "role", value } }] }] },
      });
    const writing = (metadataNamespace: string) =>
      opaque("set_metadata", "Config", {
        metadata: [{ metadataNamespace, allowOverwrite: true, value: { claims: { role: "admin" } } }],
      });

    for (const [way, spec] of [
      ["metadata", writing("envoy.filters.http.jwt_authn")],
      ["login", jwtSetting("x-own")],
    ] as const)
      it(`do not come from the ${way} of another namespace's listener`, async () => {
        const objects = [gatewayLogin, onlyFor("admin"), ...onListener(ofA("query"), spec)];
        await teams.write(objects);
        assert.equal((await teams.ask("b.test")).status, 500);
        const why = /HTTPFilter team-b\/f could overwrite the claims that HTTPFilter team-a\/roles checks/;
        assert.match(await statusOfRoute(), why);
        assert.match(await run("check", objects), why);
      });

    it("are those of the Gateway's login if that listener writes other metadata", async () => {
      await teams.write([gatewayLogin, onlyFor("guest"), ...onListener(ofA("query"), writing("own"))]);
      assert.equal((await teams.ask("b.test")).body, "query");
    });
  });

  describe("a header that a login has set", () => {
    const inlineCode = `function envoy_on_request(h) h:headers():add("x-seen", h:headers():get("${gatewayHeader}")) end`;
    const seeing = object("extensions.istio.io/v1alpha1", "TrafficExtension", "team-a/sees", {
      spec: { phase: "AUTHZ", targetRefs: [{ group: api, kind: "Gateway", name: "gw" }], lua: { inlineCode } },
    });
    const removal = { mutations: { requestMutations: [{ removeOnMatch: { keyMatcher: { prefix: "x" } } }] } };
    const ways: Readonly<Record<string, (name: string) => readonly Manifest[]>> = {
      headerMutation: (name) => withFilter(ofA("login"), setting("request", name, "admin")),
      "another spelling": (name) =>
        withFilter(ofA("login"), setting("request", name.replace("-", "_").toUpperCase(), "admin")),
      "a spelling with a dot": (name) => withFilter(ofA("login"), setting("request", name.replace("-", "."), "admin")),
      "a second login": (name) => withFilter(ofA("login"), jwtSetting(name, "wish")),
      "a server": (name) => withFilter(ofA("login"), { forwardAuth: { backendRef: own, responseHeaders: [name] } }),
      "a removal by pattern": () =>
        withFilter(ofA("login"), opaque("header_mutation", "HeaderMutationPerRoute", removal)),
      RequestHeaderModifier: (name) => [route(ofA("login"), [modifier({ set: [{ name, value: "admin" }] })])],
      "a backendRef": (name) => [route({ ...ofA("login"), filters: [modifier({ remove: [name, "x-api-key"] })] }, [])],
    };
    for (const [way, objectsFor] of Object.entries(ways))
      it(`is not changed by ${way}`, async () => {
        for (const name of ["x-role", gatewayHeader]) {
          await teams.write([gatewayLogin, ...objectsFor(name)]);
          assert.equal((await teams.ask("b.test")).body, "login");
          const headers = headersAt("login");
          const spellings = ["-", "_", "."].map((sign) => headers[name.replace("-", sign)]);
          assert.deepEqual(spellings, ["guest", undefined, undefined]);
          assert.equal(headers["x-api-key"], `${secretMark}-key`);
          if (way !== "a removal by pattern")
            assert.match(await statusOfRoute(), new RegExp(`has no effect on ${name}`));
        }
      });

    it("leaves the other changes of a modifier in effect, and check names the futile one", async () => {
      const headers = [gatewayHeader, "x-other"].map((name) => ({ name, value: "100%" }));
      const objects = [gatewayLogin, route(own, [modifier({ set: headers })])];
      await teams.write(objects);
      await teams.ask("b.test");
      assert.deepEqual([headersAt("b")[gatewayHeader], headersAt("b")["x-other"]], ["guest", "100%"]);
      assert.match(
        await run("check", objects),
        /RequestHeaderModifier has no effect on x-staff, which HTTPFilter team-a\/staff/,
      );
    });

    it("is not changed for the server of ExternalAuth", async () => {
      const externalAuth = { protocol: "HTTP", backendRef: ofA("paid"), http: { allowedHeaders: [gatewayHeader] } };
      await teams.write([
        gatewayLogin,
        filterOf("team-b/f", { forwardAuth: { backendRef: own, responseHeaders: [gatewayHeader] } }),
        route(own, [filterRef("f"), { type: "ExternalAuth", externalAuth }]),
      ]);
      await teams.ask("b.test");
      assert.equal(headersAt("paid")[gatewayHeader], "guest");
    });

    describe("and that a login on the other team's own Service sets again", () => {
      const onOwn = (name: string, spec: object) =>
        filterOf(`team-b/${name}`, { targetRefs: [{ name: "own" }], ...spec });
      const common = [gatewayLogin, grantTo("HTTPFilter", "config.aether.io")];
      const wishing = onOwn("a", jwtSetting(gatewayHeader, "wish"));
      const askingA = { forwardAuth: { backendRef: ofA("paid") } };
      const listed = [wishing, filterOf("team-b/f", askingA)];
      const externalAuth = { protocol: "HTTP", backendRef: ofA("paid"), http: { allowedHeaders: [gatewayHeader] } };
      for (const [way, objects] of Object.entries({
        "a rule asks": [...listed, route(own, [filterRef("f")])],
        "a backendRef asks": [...listed, route({ ...own, filters: [filterRef("f")] }, [])],
        "a rule asks behind an extension": [...listed, seeing, route(own, [filterRef("f")])],
        "ExternalAuth asks": [wishing, route(own, [{ type: "ExternalAuth", externalAuth }])],
        "that Service asks": [
          onOwn("a", { forwardAuth: { backendRef: own, responseHeaders: [gatewayHeader] } }),
          onOwn("b", askingA),
          route(own, []),
        ],
      }))
        it(`is not changed for a server that ${way}`, async () => {
          await teams.write([...common, ...objects]);
          assert.equal((await teams.ask("b.test")).body, "b");
          assert.deepEqual([headersAt("paid")[gatewayHeader], headersAt("b")[gatewayHeader]], ["guest", "admin"]);
        });

      it("is not changed for a standby", async () => {
        const spec = { targetRefs: [{ group: "", kind: "Service", name: "down" }], failover: [ofA("fragile")] };
        await teams.write([
          gatewayLogin,
          grantTo("ServicePolicy", "config.aether.io"),
          object("v1", "Service", "team-b/down", { spec: { ports: [{ name: "http", port: 80 }] } }),
          object("config.aether.io/v1", "ServicePolicy", "team-b/down", { spec }),
          filterOf("team-b/a", { targetRefs: [{ name: "down" }], ...jwtSetting(gatewayHeader, "wish") }),
          route({ name: "down", port: 80 }, []),
        ]);
        await teams.ask("b.test", "/page");
        assert.equal(headersAt("fragile")[gatewayHeader], "guest");
      });

      it("is not changed for an extension of the Gateway", async () => {
        await teams.write([gatewayLogin, seeing, wishing, route(own, [])]);
        do await teams.ask("b.test");
        while (headersAt("b")["x-seen"] === undefined);
        assert.deepEqual([headersAt("b")["x-seen"], headersAt("b")[gatewayHeader]], ["guest", "admin"]);
      });
    });

    it("is not changed by the filters of another namespace's ListenerSet", async () => {
      await teams.write([gatewayLogin, ...onListener(ofA("login"), setting("request", gatewayHeader, "admin"))]);
      await teams.ask("b.test");
      assert.equal(headersAt("login")[gatewayHeader], "guest");
    });

    it("is kept without skipping a rule's login that runs before an extension", async () => {
      await teams.write([gatewayLogin, seeing, ...withFilter(own, { apiKeyAuth: { keysFrom: { name: "values" } } })]);
      assert.equal((await teams.ask("b.test")).status, 401);
      assert.equal((await teams.ask("b.test", "/", { headers: { "x-api-key": "b" } })).body, "b");
    });

    it("is not changed by a rule's login that runs before an extension", async () => {
      await teams.write([gatewayLogin, seeing, ...withFilter(own, jwtSetting(gatewayHeader, "wish"))]);
      do await teams.ask("b.test");
      while (headersAt("b")["x-seen"] === undefined);
      assert.deepEqual([headersAt("b")[gatewayHeader], headersAt("b")["x-seen"]], ["guest", "guest"]);
    });
  });
});
