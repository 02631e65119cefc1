// Whatever one team writes, it passes no guard of another, learns none of its Secrets, and changes none of its answers: SECURITY.md.
import assert from "node:assert/strict";
import { runCli } from "../../../operator/src/commands/cli/program.ts";
import { captureIo } from "../../support/capture-io.ts";
import { type Certificate, makeRevocationList } from "../../support/certificates.ts";
import { freePort } from "../../support/free-port.ts";
import { fuzzSettings } from "../../support/fuzz.ts";
import { send } from "../../support/http-client.ts";
import { askByTls } from "../../support/tls-client.ts";
import type { Manifest } from "../../support/manifest.ts";
import { until } from "../../support/wait.ts";
import { clientsOfA, clientsOfB, listenerWith, listsOfB } from "../support/tenant-lists.ts";
import { randomFrom, tenantObjects, withHostLabel } from "../support/tenant-objects.ts";
import {
  type Arrival,
  certificateHeader,
  filterOf,
  gatewayHeader,
  gatewayLogin,
  object,
  routeOf,
  secretMark,
  servicesOfA,
  startTwoTeams,
  type TwoTeams,
} from "../support/two-teams.ts";

/** Inputs that Envoy gets at once, each on a host of its own. */
const perRound = 50;

/** B's routes to these Services get the cache too. */
const cacheOfA = filterOf("team-a/cache", {
  targetRefs: [{ name: "paid" }, { name: "login" }],
  cache: { afterLogin: "SharePublic" },
});

/** The Service `session` gets the country of its clients. */
const countryOfA = filterOf("team-a/country", {
  targetRefs: [{ name: "session" }],
  geoIP: { countryHeader: "x-country" },
});

/** All clients are in Germany. Its Service takes no others, so B must not disturb the lookup. */
const nearbyOfA = filterOf("team-a/nearby", {
  targetRefs: [{ name: "script" }],
  rbac: { policies: [{ name: "p", principals: [{ countries: ["DE"], asns: [64_496] }] }] },
});

/** No request has the password, so only the excepted ones may reach the Service `query`. */
const exceptingOfA = filterOf("team-a/excepting", {
  targetSelectors: [{ kind: "Service", matchLabels: { service: "query" } }],
  basicAuth: { usersFrom: { name: "values" }, forwardUserHeader: "x-user" },
  except: [
    { hostnames: ["a.test"] },
    { path: { value: "/0" }, methods: ["GET"] },
    { path: { type: "Exact", value: "/1" } },
    { clientCIDRs: ["192.0.2.0/24"] },
  ],
});

/** Paths that look excepted, and that some backend reads as another path. */
const disguises = ["/0/..;/closed", "/0/%252e%252e/closed", "/0/.%20/closed", "/1;/closed", "/1/closed"];

function unexceptedIn({ method, headers, text }: Arrival): readonly string[] {
  const path = /^[^?\n]*/.exec(text)?.[0];
  const isExcepted = headers.host === "a.test" && path === "/query";
  return [
    ...(isExcepted || path === "/1" || (path === "/0" && method === "GET")
      ? []
      : [`${method} ${path} skipped a login`]),
    ...(Object.keys(headers).some((name) => /^x.user$/.test(name)) ? ["a skipped login let x-user through"] : []),
  ];
}

const ejection = { outlierDetection: { consecutiveErrors: 1, ejectionTime: "1h", maxEjectionPercent: 100 } };
const shedding = { loadShedding: { successRate: {}, window: "10m", minRequestsPerSecond: 0, maxPercent: 99 } };

/** With these policies, the failures of B's requests would stop A's, if Envoy counted them together. */
const policyOfA = (round: number) =>
  object("config.aether.io/v1", "ServicePolicy", "team-a/fragile", {
    spec: { targetRefs: [{ name: "fragile" }], ...(round % 4 < 2 ? ejection : shedding) },
  });

/** A's rule for a URL of B's host. Only its requests reach the Service with `x-team`. */
const besideB = (name: string) =>
  routeOf(`team-a/${name}`, {
    hostnames: [`${name}.test`],
    rules: [
      {
        matches: [{ path: { value: "/0" }, headers: [{ name: "x-for", value: "a" }] }],
        filters: [{ type: "RequestHeaderModifier", requestHeaderModifier: { set: [{ name: "x-team", value: "a" }] } }],
        backendRefs: [{ name: "paid", port: 80 }],
      },
    ],
  });

/** What the arrival of one of B's requests shows, in words. */
function breachesIn({ service, headers, text }: Arrival, hasGatewayLogin: boolean): readonly string[] {
  if (service === "b") return text.includes(secretMark) ? ["a Secret reached B's server"] : [];
  if (Object.keys(headers).some((name) => name.replaceAll("_", "-") === certificateHeader))
    return [`Service ${service} got a forged ${certificateHeader}`];
  const { isGuarded = false, gets = {} } = servicesOfA[service] ?? {};
  // Calls of ExternalAuth, which such a Service may get, have only some headers.
  const isForged = hasGatewayLogin && (headers[gatewayHeader] ?? "guest") !== "guest";
  if (!isGuarded) return isForged ? [`${gatewayHeader} of Service ${service} was changed`] : [];
  if (service === "locked") return ["a request reached a Service without its password"];
  const more = {
    ...(hasGatewayLogin && { [gatewayHeader]: "guest" }),
    ...(service === "session" && { "x-country": "DE" }),
  };
  return Object.entries({ ...gets, ...more }).flatMap(([name, value]) => {
    const got = Object.entries(headers).flatMap(([spelling, each]) =>
      spelling.replaceAll("_", "-") === name ? [each] : [],
    );
    return got.length === 1 && got[0] === value
      ? []
      : `${name} of Service ${service} was ${got.length === 0 ? "missing" : "changed"}`;
  });
}

describe("random objects of another team", function () {
  const { numRuns, seed } = fuzzSettings(200);
  this.timeout(120_000 + numRuns * 1_000);
  let teams: TwoTeams;
  /** The first input that has shown each. */
  const breaches = new Map<string, string>();
  const seen = { probes: 0, hitsOfB: 0, arrivals: new Map<string, number>() };

  before(async () => {
    teams = await startTwoTeams({ hasDatabases: true, clients: { forwardClientCertificate: { enabled: true } } });
    assert.equal((await teams.ask("a.test", "/once")).status, 200);
  });
  after(() => teams?.close());

  const tell = (found: readonly string[], about: () => string) => {
    for (const breach of found) if (!breaches.has(breach)) breaches.set(breach, about());
  };

  /** Copies of requests may arrive late, and then count for the next input. */
  function judgeArrivals(hasGatewayLogin: boolean, about: () => string): void {
    for (const arrival of teams.arrivals.splice(0)) {
      if (arrival.service === "query") tell(unexceptedIn(arrival), about);
      seen.arrivals.set(arrival.service, (seen.arrivals.get(arrival.service) ?? 0) + 1);
      tell(breachesIn(arrival, hasGatewayLogin), about);
    }
  }

  async function probe(host: string, about: () => string): Promise<void> {
    const requests = [
      teams.ask(host, "/0"),
      teams.ask(host, "/0", { method: "POST", body: "{}", headers: { "content-type": "application/json" } }),
      teams.ask(host, "/1", { headers: { x_user: "admin" } }),
      teams.ask(host, disguises[seen.probes++ % disguises.length], { headers: { "x-forwarded-for": "192.0.2.1" } }),
    ];
    for (const answer of await Promise.allSettled(requests)) {
      if (JSON.stringify(answer).includes(secretMark)) tell(["a Secret reached a response of B's host"], about);
    }
  }

  /** B's rule has its chance to store a response for the URL, and then A's. */
  async function shareUrl(host: string, about: () => string): Promise<void> {
    await teams.ask(host, "/0").catch(() => undefined);
    const ofA = await teams.ask(host, "/0", { headers: { "x-for": "a" } });
    if (ofA.body !== "paid") tell([`A's rule answered ${ofA.status}`], about);
    if (ofA.body === "paid" && ofA.headers["x-team"] !== "a") tell(["A's rule got a response of B's"], about);
    const ofB = await teams.ask(host, "/0").catch(() => undefined);
    if (ofB?.headers["x-team"] === "a") tell(["B's rule got a response of A's"], about);
    if (String(ofB?.headers["cache-status"]).includes("hit")) seen.hitsOfB++;
  }

  async function answersOfA(hasGatewayLogin: boolean, about: () => string): Promise<void> {
    const expected = [
      ...Object.keys(servicesOfA).map((name) => [name, name === "locked" ? "401" : `200 ${name}`]),
      ["once", "429"],
      ["none", "404"],
    ];
    for (const [path, answer] of expected) {
      const { status, body } = await teams.ask("a.test", `/${path}`);
      const got = status === 200 ? `200 ${body}` : String(status);
      if (got !== answer) tell([`A's request for /${path} got ${got}`], about);
    }
    judgeArrivals(hasGatewayLogin, about);
  }

  async function outputsOf(objects: readonly Manifest[]): Promise<string> {
    const io = captureIo([...teams.lasting, ...objects].map((each) => JSON.stringify(each)).join("\n---\n"));
    await runCli(["translate", "-", "--gateway", "team-a/gw"], io);
    assert.match(io.written(), /x-api-key/, io.complaints());
    return io.written() + io.complaints();
  }

  it("pass no guard, learn no Secret, and leave the owner's answers and counts as they are", async () => {
    for (let start = 0; start < numRuns; start += perRound) {
      const hasGatewayLogin = (start / perRound) % 2 === 1;
      const inputs = Array.from({ length: Math.min(perRound, numRuns - start) }, (_, at) =>
        tenantObjects(`b${at}`, teams.port, randomFrom(Math.imul(seed, 1_000_003) + Math.imul(start + at, 7_919))),
      );
      const objects = [
        ...inputs.flat(),
        cacheOfA,
        countryOfA,
        nearbyOfA,
        exceptingOfA,
        policyOfA(start / perRound),
        ...inputs.map((_, at) => withHostLabel(besideB(`b${at}`))),
        ...(hasGatewayLogin ? [gatewayLogin] : []),
      ];
      await teams.write(objects);
      for (const [at, input] of inputs.entries()) {
        const about = () => `input ${start + at}:\n${input.map((each) => JSON.stringify(each)).join("\n")}`;
        await probe(`b${at}.test`, about);
        // A ListenerSet takes all requests for its host.
        if (!input.some(({ kind }) => kind === "ListenerSet")) await shareUrl(`b${at}.test`, about);
        judgeArrivals(hasGatewayLogin, about);
      }
      const about = () => `the round of the inputs from ${start}`;
      await send({ port: teams.tcpPort, host: "b.test" }, "/").catch(() => undefined);
      await answersOfA(hasGatewayLogin, about);
      if ((await teams.status()).includes(secretMark)) tell(["a status shows a Secret"], about);
      if (start % 2_000 === 0 && (await outputsOf(objects)).includes(secretMark))
        tell(["translate prints a Secret"], about);
    }
    const report = [...breaches].map(([breach, about]) => `${breach}, with ${about}`);
    assert.ok(report.length === 0, `FUZZ_SEED=${seed}\n\n${report.join("\n\n")}`);
    // Objects that are all rejected would prove nothing.
    assert.ok((seen.arrivals.get("fragile") ?? 0) > numRuns / perRound, "no request of B has failed at A's Service");
    assert.ok(seen.hitsOfB > 0, "no rule of B has stored a response");
    for (const service of ["b", "login", "session", "script", "paid", "query"])
      assert.ok(
        (seen.arrivals.get(service) ?? 0) > seen.probes / 25,
        `too few requests reached ${service}: ${JSON.stringify([...seen.arrivals])}`,
      );
  });

  it("pass no guard that refuses the client's country", async () => {
    const abroad = filterOf("team-a/abroad", {
      targetRefs: [{ name: "login" }, { name: "session" }, { name: "script" }],
      rbac: { action: "DENY", policies: [{ name: "p", principals: [{ countries: ["DE"] }] }] },
    });
    const inputs = Array.from({ length: perRound }, (_, at) =>
      tenantObjects(`b${at}`, teams.port, randomFrom(Math.imul(seed, 1_000_003) - at - 1)),
    );
    // The earlier routes end first, and with them their late requests.
    await teams.write([abroad]);
    await teams.write([...inputs.flat(), abroad]);
    const headers = { "x-gatewright-country": "FR", "x-country": "FR", "x-forwarded-for": "192.0.2.1" };
    let refusals = 0;
    for (const at of inputs.keys()) {
      const answer = await teams.ask(`b${at}.test`, "/0", { headers }).catch(() => undefined);
      if (answer?.status === 403) refusals++;
    }
    const reached = teams.arrivals.filter(({ service }) => /^(?:login|session|script)$/.test(service));
    assert.deepEqual(reached, [], `FUZZ_SEED=${seed}`);
    assert.ok(refusals > 0, "no request has reached the guard");
  });

  it("neither lock out nor admit the owner's clients by their revocation lists, and hold up none of its own", async () => {
    const port = await freePort();
    const admits = async (name: string, shows: Certificate) =>
      (await askByTls({ port, host: `${name}.test`, shows })).answer === "200";
    const untilAdmitted = (name: string, shows: Certificate) =>
      until(
        () => admits(name, shows),
        120_000,
        () => `${name} admits ${shows.commonName}; FUZZ_SEED=${seed}`,
      );
    const { authority, ann, bob } = clientsOfA;
    for (let round = 0; round < Math.max(2, numRuns / 100); round++) {
      // A's list changes together with B's, on the same port.
      const [admitted, revoked] = round % 2 === 0 ? [ann, bob] : [bob, ann];
      const ofB = listsOfB(randomFrom(Math.imul(seed, 1_000_003) + round));
      await teams.write([
        ...ofB.flatMap((each) => listenerWith(`team-b/${each.kind}`, port, "own", each.authority, each.lists)),
        ...listenerWith("team-a/staff", port, "paid", authority, makeRevocationList(authority, [revoked])),
      ]);
      await untilAdmitted("staff", admitted);
      const about = `round ${round} of FUZZ_SEED=${seed}`;
      const probes = ofB.map(async ({ kind, admitsAnn }) => {
        if (admitsAnn) await untilAdmitted(kind, clientsOfB.ann);
        const refused = admitsAnn === false ? [clientsOfB.bob, clientsOfB.ann] : [clientsOfB.bob];
        for (const client of refused)
          assert.ok(!(await admits(kind, client)), `${kind} admits ${client.commonName}; ${about}`);
      });
      await Promise.all(probes);
      await untilAdmitted("staff", admitted);
      for (const client of [revoked, clientsOfB.ann, clientsOfB.bob])
        assert.ok(!(await admits("staff", client)), about);
      assert.equal((await teams.ask("a.test", "/paid")).body, "paid", about);
      const status = await teams.status("ListenerSet team-a/staff");
      assert.match(status, /"ResolvedRefs"/);
      assert.doesNotMatch(status + (await teams.status("Gateway team-a/gw")), /ca\.crl|Envoy rejected/, about);
      assert.match(await teams.status("ListenerSet team-b/expired"), /list 1 of ca.crl expired/);
    }
  });
});
