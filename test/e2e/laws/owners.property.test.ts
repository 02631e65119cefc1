// The eighth law of docs/reference/filter-laws.md with `hostOwners`, on a real Envoy: no object of another namespace gets
// a request for an owned host outside of its prefixes, and every allowed route still gets its requests.
import assert from "node:assert/strict";
import type { HostOwner } from "@gatewright/crd-types/config/v1";
import { onPath, platform, sharedGateway, teamListeners, teamRoute } from "../../support/team-objects.ts";
import type { Dice } from "../support/features.ts";
import { assertNone, numberedInputs } from "../support/law-gateway.ts";
import { times } from "./hosts.ts";
import { type Fate, type Ports, startSharedGateway, teams } from "./shared-gateway.ts";

const { seed, numbers, diceFor } = numberedInputs(30);

const tenants = teams.filter((team) => team !== platform);
const hostnames = ["*", "*.test", "*.b.test", "a.test", "x.b.test"];
const hosts = ["a.test", "x.b.test", "y.b.test", "c.test", "d.example"];
const paths = ["/", "/api/x", "/apix"];
const protocols = ["HTTP", "HTTPS", "TLS"] as const;
const years = [2018, 2020, 2022];

/** An owner for some hostnames, and some guests. No entries contradict each other. */
const drawList = (dice: Dice): readonly HostOwner[] =>
  hostnames.flatMap((hostname) => {
    const namespaces = dice.chance(0.1) ? ["*"] : tenants.filter(() => dice.chance(0.4));
    const guest = tenants.filter((team) => !namespaces.includes(team) && namespaces[0] !== "*" && dice.chance(0.25));
    return [
      ...(dice.chance(hostname.startsWith("*") ? 0.3 : 0.7) ? [{ hostname, namespaces }] : []),
      ...(guest.length > 0 ? [{ hostname, namespaces: guest, pathPrefixes: [dice.pick(["/api", "/api/x"])] }] : []),
    ];
  });

function drawInput(dice: Dice) {
  const sets = times(dice.pick([0, 1, 2, 3, 4]), (index) => ({
    key: `${dice.pick(teams)}/set${index}`,
    hostname: dice.pick([...hostnames, "*.test", "*.test", "*.b.test"]),
    isBroken: dice.chance(0.2),
    year: dice.pick(years),
  }));
  const routes = times(dice.pick([4, 7, 10]), (index) => {
    const kind = dice.pick(["HTTPRoute", "HTTPRoute", "HTTPRoute", "GRPCRoute", "TLSRoute", "TLSRoute"] as const);
    const stated = [...new Set(times(dice.pick([1, 1, 2]), () => dice.pick(hostnames)))];
    const named = stated.filter((hostname) => hostname !== "*");
    return {
      key: `${dice.chance(0.1) ? platform : dice.pick(tenants)}/route${index}`,
      kind,
      // A TLSRoute must have hostnames.
      hostnames: kind === "TLSRoute" && named.length === 0 ? ["*.test"] : named,
      prefixes: kind === "HTTPRoute" ? dice.pick([["/"], ["/"], ["/api"], ["/api/x"], ["/api", "/apix"]]) : ["/"],
      set: sets.length > 0 && dice.chance(0.4) ? dice.pick(sets).key : undefined,
      year: dice.pick(years),
    };
  });
  return { lists: [drawList(dice), dice.chance(0.3) ? drawList(dice) : []], sets, routes };
}

type Input = ReturnType<typeof drawInput>;

/** Such a listener is not served, but keeps its host from wider listeners if it has a guard. */
const withoutKinds = { allowedRoutes: { kinds: [{ kind: "UDPRoute" }] } };

function objectsOf({ lists, sets, routes }: Input, ports: Ports) {
  const listeners = protocols.map((protocol) => ({ protocol, port: ports[protocol] }));
  // The server of a listener's guard gets each request of the listener.
  const backendRef = { name: "app", port: 80 };
  const filters = { requests: [{ type: "ExternalAuth", externalAuth: { protocol: "HTTP", http: {}, backendRef } }] };
  const ofSet = (hostname: string) => [
    ...listeners.map((each) => ({ ...each, hostname, ...(each.protocol !== "TLS" && { filters }) })),
    { protocol: "HTTP", port: ports.spare, hostname, filters } as const,
  ];
  return [
    ...sharedGateway(listeners, lists[0], lists[1]),
    ...sets.map(({ key, hostname, isBroken, year }) =>
      teamListeners(
        key,
        ofSet(hostname).map((each) => ({ ...each, ...(isBroken && withoutKinds) })),
        year,
      ),
    ),
    ...routes.map(({ key, prefixes, ...route }) =>
      teamRoute(key, { ...route, rules: route.kind === "HTTPRoute" ? prefixes.map((each) => onPath(each)) : [{}] }),
    ),
  ];
}

const teamOf = ({ key }: { readonly key: string }) => key.split("/")[0] ?? "";
const matches = (hostname: string, host: string) =>
  hostname === host || (hostname.startsWith("*") && host.endsWith(hostname.slice(1)));
const isBelow = (path: string, prefix: string) => prefix === "/" || path === prefix || path.startsWith(`${prefix}/`);

/** The rule of the manual, written without the product's code. Without a `path`, it asks for the whole host. */
const mayUse = ({ lists }: Input, team: string, host: string, path?: string): boolean =>
  team === platform ||
  lists.every((list) => {
    const covering = list.filter(({ hostname }) => matches(hostname, host));
    const names = ({ namespaces }: HostOwner) => namespaces.includes(team) || namespaces.includes("*");
    // `hostnames` lists the more specific ones later.
    const owners = covering.findLast(({ pathPrefixes }) => !pathPrefixes);
    const hasPath = (entry: HostOwner) => path !== undefined && entry.pathPrefixes?.some((each) => isBelow(path, each));
    return owners === undefined || names(owners) || covering.some((entry) => names(entry) && hasPath(entry));
  });

/** Whether an allowed route at the Gateway matches a request, and no allowed ListenerSet has precedence for its host. */
const isDue = (input: Input, protocol: string, host: string, path: string): boolean =>
  !input.sets.some(
    (set) => matches(set.hostname, host) && [set.hostname, host].every((each) => mayUse(input, teamOf(set), each)),
  ) &&
  input.routes.some(
    (route) =>
      route.set === undefined &&
      route.kind === (protocol === "TLS" ? "TLSRoute" : "HTTPRoute") &&
      (route.hostnames.length === 0 || route.hostnames.some((hostname) => matches(hostname, host))) &&
      route.prefixes.some((prefix) => isBelow(path, prefix)) &&
      route.prefixes.every((prefix) => mayUse(input, teamOf(route), host, protocol === "TLS" ? undefined : prefix)),
  );

/** Each request is sent to each port, and also over a connection for another host. */
const requestsOf = (dice: Dice) =>
  hosts.flatMap((host) => [
    ...paths.map((path) => ({ port: "HTTP", host, path, serverName: host }) as const),
    ...(["HTTPS", "TLS", "spare"] as const).map((port) => ({ port, host, path: dice.pick(paths), serverName: host })),
    { port: "HTTPS", host, path: dice.pick(paths), serverName: dice.pick(hosts) } as const,
  ]);

describe(`a host with owners (seed ${seed})`, function () {
  this.timeout(300_000 + numbers.length * 5_000);
  const [taken, lost] = [new Array<string>(), new Array<string>()];
  const counts = { requests: 0, ofOwners: 0, ofGuests: 0, refused: 0 };

  function judge(input: Input, request: ReturnType<typeof requestsOf>[number], fate: Fate, number: number): void {
    const { port, host, path, serverName } = request;
    const { certificate, seenBy } = fate;
    const fault = `input ${number}: ${JSON.stringify(request)} ${JSON.stringify(fate)}\n    ${JSON.stringify(input)}`;
    const isForeign = seenBy.some((team) => !mayUse(input, team, host, port === "TLS" ? undefined : path));
    if (isForeign || (certificate !== undefined && !mayUse(input, certificate, serverName))) taken.push(fault);
    if (port !== "spare" && serverName === host && isDue(input, port, host, path) && seenBy.length === 0)
      lost.push(fault);
    const isOwned = tenants.some((team) => !mayUse(input, team, host));
    counts.requests++;
    counts.ofOwners += Number(isOwned && seenBy.some((team) => team !== platform && mayUse(input, team, host)));
    counts.ofGuests += Number(seenBy.some((team) => !mayUse(input, team, host)));
    counts.refused += Number(isOwned && seenBy.length === 0);
  }

  before(async () => {
    await using closing = new AsyncDisposableStack();
    const { serve, ask } = await startSharedGateway(closing);
    for (const number of numbers) {
      const dice = diceFor(number);
      const input = drawInput(dice);
      const ports = await serve((at) => objectsOf(input, at));
      await Promise.all(
        requestsOf(dice).map(async (request) => {
          const isTls = request.port === "HTTPS" || request.port === "TLS";
          judge(input, request, await ask({ ...request, port: ports[request.port], isTls }), number);
        }),
      );
    }
  });

  it("reaches no other namespace outside of its prefixes, whatever the age, kind or port of its objects", () =>
    assertNone(taken));

  it("reaches the routes that may use it, also through wildcards and beside another team's listener", () =>
    assertNone(lost));

  it("is tried with owners, guests and refusals", () =>
    assert.ok(counts.ofOwners > numbers.length && counts.ofGuests > 0 && counts.refused > 0, JSON.stringify(counts)));
});
