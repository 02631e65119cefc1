// Filters whose effect depends on where they stand, with a real Envoy.
import assert from "node:assert/strict";
import { makeSigningKey } from "../../support/key-provider.ts";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { to, useCaseGateway } from "../support/case-gateway.ts";
import { httpFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { service } from "../support/manifests.ts";

describe("filters at their places", function () {
  this.timeout(90_000);
  const closing: (() => Promise<void>)[] = [];
  const guarded = ["blind", "seeing", "allowing", "forged"];
  before(async () => {
    const echo = await startEchoBackend("guarded");
    closing.push(echo.close);
    for (const name of guarded) cases.add(service(name, [echo]));
  });
  after(() => Promise.all(closing.map((close) => close())));
  const allowed = ["rbac", "local_ratelimit", "jwt_authn"];
  const cases = useCaseGateway(allowed, "HTTP/1.1", { clients: { trustedProxies: { hops: 1 } } });
  const { add, ask, filter, object, route } = cases;

  const listener = (name: string, ...filters: readonly string[]) => {
    cases.listener(name, { protocol: "HTTP", tls: undefined, filters: { requests: filters.map(filterRef) } });
  };
  const rule = (backend: string, ...filters: readonly string[]) => [
    { filters: filters.map(filterRef), ...to(backend) },
  ];
  async function accepted(name: string): Promise<string> {
    const [condition] = (await cases.status("HTTPFilter", name)).conditions ?? [];
    // The status may be older than the Envoy.
    return `${condition?.status} ${condition?.reason} ${condition?.message.replace(/(; )?not in effect: .*/, "")}`;
  }

  describe("rbac by claims", () => {
    const key = makeSigningKey("k");
    object("v1", "ConfigMap", "keys", { data: { k: JSON.stringify({ keys: [key.jwk] }) } });
    const keysFrom = { kind: "ConfigMap", name: "keys", key: "k" };
    const claimsToHeaders = [{ claim: "role", header: "x-role" }];
    const jwt = { providers: [{ name: "p", issuer: "i", keysFrom, claimsToHeaders }] };
    filter("token", { jwt });
    const guests = [{ name: "guests", principals: [{ claim: { name: "role", value: "guest" } }] }];
    const noGuests = (name: string, target?: object) =>
      filter(name, { rbac: { action: "DENY", policies: guests }, ...(target && { targetRefs: [target] }) });
    const guestAndStaff = (host: string) =>
      Promise.all(
        ["guest", "staff"].map(async (role) => {
          const headers = { authorization: `Bearer ${key.tokenOf({ iss: "i", role })}` };
          return (await ask(host, "/", { headers })).status;
        }),
      );

    noGuests("of-service", { name: "blind" });
    route("blind", rule("blind", "token"));
    it("closes a Service whose claims only a rule verifies, and both statuses say so", async () => {
      assert.deepEqual(await guestAndStaff("blind"), [500, 500]);
      assert.match(await accepted("of-service"), /^False ClaimsUnknown .* for HTTPRoute team-a\/blind/);
      assert.match(JSON.stringify(await cases.status("HTTPRoute", "blind")), /of-service needs JWT claims/);
    });

    noGuests("of-listener", { kind: "Gateway", name: "gw", sectionName: "closed" });
    listener("closed");
    route("closed", rule("app", "token"));
    it("closes a listener whose claims only a rule verifies", async () => {
      assert.deepEqual(await guestAndStaff("closed"), [500, 500]);
      assert.match(await accepted("of-listener"), /^False ClaimsUnknown/);
      assert.match(JSON.stringify(await cases.status("Gateway", "gw")), /of-listener needs JWT claims/);
    });

    noGuests("listed");
    listener("listed", "token", "listed");
    route("listed", rule("app"));
    it("runs after the login that its listener lists first", async () => {
      assert.deepEqual(await guestAndStaff("listed"), [403, 200]);
      assert.equal(await accepted("listed"), "True Accepted ");
    });

    noGuests("written-first");
    listener("reversed", "written-first", "token");
    route("reversed", rule("app"));
    it("closes a listener that lists it before the login", async () => {
      assert.deepEqual(await guestAndStaff("reversed"), [500, 500]);
      assert.match(JSON.stringify(await cases.status("Gateway", "gw")), /move HTTPFilter token before/);
    });

    noGuests("of-gateway", { kind: "Gateway", name: "gw", sectionName: "targeted" });
    listener("targeted", "token");
    route("targeted", rule("app"));
    it("runs after the login of the listener that it targets", async () =>
      assert.deepEqual(await guestAndStaff("targeted"), [403, 200]));

    noGuests("behind-login", { name: "seeing" });
    listener("seeing", "token");
    route("seeing", rule("seeing"), { parentRefs: [{ name: "gw", sectionName: "seeing" }] });
    it("works on a Service behind the login of a listener", async () => {
      assert.deepEqual(await guestAndStaff("seeing"), [403, 200]);
      assert.equal(await accepted("behind-login"), "True Accepted ");
    });

    const path = [{ key: "claims" }, { key: "role" }];
    const metadataMatcher = {
      filter: "envoy.filters.http.jwt_authn",
      path,
      value: { stringMatch: { exact: "guest" } },
    };
    const others = { permissions: [{ any: true }], principals: [{ notId: { sourcedMetadata: { metadataMatcher } } }] };
    add(
      httpFilter("negated", ["rbac", "RBACPerRoute", { rbac: { rules: { action: "ALLOW", policies: { others } } } }]),
    );
    route("negated", rule("app", "negated"));
    it("closes a rule whose opaque ALLOW negates a claim that nothing verifies", async () =>
      assert.deepEqual(await guestAndStaff("negated"), [500, 500]));

    const localJwks = { inlineString: JSON.stringify({ keys: [key.jwk] }) };
    const rules = [{ match: { prefix: "/" }, requires: { providerName: "p" } }];
    for (const [name, payloadInMetadata, statuses] of [
      ["nowhere", "", [500, 500]],
      ["elsewhere", "mine", [500, 500]],
      ["in-place", "claims", [403, 200]],
    ] as const) {
      const providers = { p: { issuer: "i", localJwks, payloadInMetadata } };
      add(httpFilter(name, ["jwt_authn", "JwtAuthentication", { providers, rules }]));
      noGuests(`after-${name}`);
      route(name, rule("app", name, `after-${name}`));
      it(`lets no guest pass if an opaque jwt_authn leaves the claims ${name}`, async () => {
        assert.deepEqual(await guestAndStaff(name), statuses);
        const status = name === "in-place" ? /^True Accepted $/ : /^False ClaimsUnknown .*payloadInMetadata/;
        assert.match(await accepted(`after-${name}`), status);
      });
    }

    filter("only-guests", { rbac: { policies: guests }, targetRefs: [{ name: "allowing" }] });
    route("allowing", rule("allowing", "token"));
    it("says why an ALLOW refuses everybody", async () => {
      assert.deepEqual(await guestAndStaff("allowing"), [403, 403]);
      assert.match(await accepted("only-guests"), /has no claims to check/);
    });

    const byHeader = [{ name: "guests", permissions: [{ header: { name: "x-role", value: "guest" } }] }];
    filter("by-header", { rbac: { action: "DENY", policies: byHeader }, targetRefs: [{ name: "forged" }] });
    route("forged", rule("forged", "token"));
    it("says that a login sets the header of a claim only later", async () =>
      assert.match(await accepted("by-header"), /this filter sees x-role as the client sent it/));
  });

  describe("limits", () => {
    const twice = { requests: 2, per: "24h" };
    async function statuses(host: string, clients: readonly string[]) {
      const found = [];
      for (const client of clients)
        found.push((await ask(host, "/", { headers: { "x-forwarded-for": client } })).status);
      return found;
    }

    filter("networks", {
      localRateLimit: { ...twice, perClient: { ipv6PrefixLength: 64, exempt: ["2001:db8:9::1"] } },
    });
    route("networks", rule("app", "networks"));
    it("count the addresses of an IPv6 network together, but not the exempt ones", async () => {
      const clients = ["2001:db8:1:2::1", "2001:db8:1:2:ffff:1:2:3", "2001:db8:1:2::", "2001:db8:1:3::1"];
      assert.deepEqual(await statuses("networks", clients), [200, 200, 429, 200]);
      assert.deepEqual(await statuses("networks", Array(3).fill("2001:db8:9::1")), [200, 200, 200]);
      assert.equal(await accepted("networks"), "True Accepted ");
    });

    it("count each IPv4 address by itself, also within an IPv6 one", async () => {
      const clients = ["::ffff:192.0.2.1", "::ffff:192.0.2.2", "::ffff:192.0.2.1", "192.0.2.1", "192.0.2.3"];
      assert.deepEqual(await statuses("networks", clients), [200, 200, 200, 429, 200]);
    });

    it("keep a client's count among more clients than the script keeps digests for", async () => {
      // Each of the two workers keeps 1,000.
      const others = Array.from({ length: 2_001 }, (_, index) => `2001:db8:a:${index}::1`);
      const client = "2001:db8:b::1";
      const expected = [200, ...others.map(() => 200), 200, 429];
      assert.deepEqual(await statuses("networks", [client, ...others, client, client]), expected);
    });

    filter("sites", { localRateLimit: { ...twice, keys: { clientAddress: true, ipv6PrefixLength: 56 } } });
    route("sites", rule("app", "sites"));
    it("take a prefix that ends within a group", async () => {
      const clients = ["2001:db8::1", "2001:db8:0:ff::1", "2001:db8:0:100::1", "2001:db8:0:1::1"];
      assert.deepEqual(await statuses("sites", clients), [200, 200, 200, 429]);
    });

    const tokenBucket = { maxTokens: 2, fillInterval: "3600s" };
    const always = { defaultValue: { numerator: 100 } };
    const opaque = {
      statPrefix: "plans",
      tokenBucket,
      filterEnabled: always,
      filterEnforced: always,
      rateLimits: [{ actions: [{ requestHeaders: { headerName: "x-plan", descriptorKey: "plan" } }] }],
      descriptors: [{ entries: [{ key: "plan", value: "free" }], tokenBucket }],
    };
    add(httpFilter("plans", ["local_ratelimit", "LocalRateLimit", opaque]));
    route("plans", rule("app", "plans"));
    it("say that edits refill descriptors of their own", async () => {
      assert.deepEqual(await statuses("plans", Array(3).fill("192.0.2.1")), [200, 200, 429]);
      assert.match(await accepted("plans"), /^True .*any edit of a route on its port, in any namespace, resets/);
    });
  });

  const response = { set: [{ name: "strict-transport-security", value: "max-age=600" }] };
  filter("hsts", { headerMutation: { response }, targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "http" }] });
  it("runs a Gateway's filter for a host that no route has", async () => {
    const { status, headers } = await ask("unknown");
    assert.deepEqual([status, headers["strict-transport-security"]], [404, "max-age=600"]);
  });
});
