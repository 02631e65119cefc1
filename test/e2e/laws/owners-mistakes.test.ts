// Ordinary mistakes of the team blog beside the team shop, on a real Envoy. Each one changes the shop's traffic while its
// host has no owner, and none does once `hostOwners` names the shop.
import assert from "node:assert/strict";
import {
  onPath,
  sharedGateway,
  teamFilter,
  type TeamListener,
  teamListeners,
  type TeamRoute,
  teamRoute,
} from "../../support/team-objects.ts";
import { filterRef, type Manifest } from "../../support/manifest.ts";
import { type Ports, startSharedGateway } from "./shared-gateway.ts";

type Site = { readonly host: string; readonly wildcard: string; readonly ports: Ports; readonly key: string };

const older = 2018;

const copied =
  (route: TeamRoute) =>
  ({ host, key }: Site) => [teamRoute(key, { hostnames: [host], ...route })];

const listening =
  (listener: (site: Site) => TeamListener) =>
  (site: Site): readonly Manifest[] => [
    teamListeners(site.key, [listener(site)], older),
    teamRoute(site.key, { set: site.key, hostnames: [site.host] }),
  ];

const redirect = { type: "RequestRedirect", requestRedirect: { hostname: "blog.test" } };
const authorization = {
  type: "ExternalAuth",
  externalAuth: { protocol: "HTTP", http: {}, backendRef: { name: "app", port: 80 } },
};

const mistakes: Readonly<Record<string, (site: Site) => readonly Manifest[]>> = {
  "an older copy of the route": copied({ year: older, rules: [onPath("/shop")] }),
  "a match of the method": copied({ rules: [{ matches: [{ method: "GET", path: { value: "/shop" } }] }] }),
  "a longer prefix": copied({ rules: [onPath("/shop/cart")] }),
  "an exact path": copied({ rules: [onPath("/shop/cart", "Exact")] }),
  "a regular expression": copied({ rules: [onPath("/.*", "RegularExpression")] }),
  "a match of a header": copied({
    rules: [{ matches: [{ path: { value: "/shop" }, headers: [{ name: "x-app", value: "1" }] }] }],
  }),
  "a match of the query": copied({
    rules: [{ matches: [{ path: { value: "/shop" }, queryParams: [{ name: "id", value: "1" }] }] }],
  }),
  "a GRPCRoute": copied({ kind: "GRPCRoute", rules: [{ matches: [{ method: { service: "shop", method: "cart" } }] }] }),
  "a redirect": copied({ rules: [{ ...onPath("/shop/cart"), backendRefs: [], filters: [redirect] }] }),
  "a missing backend": copied({ rules: [{ ...onPath("/shop/cart"), backendRefs: [{ name: "gone", port: 80 }] }] }),
  "the host beside one of its own": ({ host, key }) => [
    teamRoute(key, { hostnames: [`blog.${host}`, host], rules: [onPath("/shop/cart")] }),
  ],
  "a route for a wildcard": ({ wildcard, key }) => [teamRoute(key, { hostnames: [wildcard] })],
  "a route without hostnames": ({ wildcard, key, ports }) => [
    teamListeners(`team-a/${key.slice(5)}`, [{ protocol: "HTTP", port: ports.spare, hostname: wildcard }]),
    teamRoute(key, { set: `team-a/${key.slice(5)}` }),
  ],
  "an older TLSRoute": copied({ kind: "TLSRoute", year: older }),
  "a listener for HTTP": listening(({ host, ports }) => ({ protocol: "HTTP", port: ports.HTTP, hostname: host })),
  "a listener for HTTPS": listening(({ host, ports }) => ({ protocol: "HTTPS", port: ports.HTTPS, hostname: host })),
  "a listener for TLS": listening(({ host, ports }) => ({ protocol: "TLS", port: ports.HTTPS, hostname: host })),
  "a listener on another port": listening(({ host, ports }) => ({
    protocol: "HTTP",
    port: ports.spare,
    hostname: host,
  })),
  "a guarded listener for a wildcard": listening(({ wildcard, ports }) => ({
    protocol: "HTTP",
    port: ports.HTTP,
    hostname: wildcard,
    filters: { requests: [authorization] },
  })),
  "a certificate for a wildcard": listening(({ wildcard, ports }) => ({
    protocol: "HTTPS",
    port: ports.HTTPS,
    hostname: wildcard,
  })),
  "a login of a guest with a callback outside of its prefix": ({ host, key }) => [
    teamFilter(key, { oidc: { issuer: "https://id.test", clientID: "blog", callbackPath: "/shop/cart" } }),
    teamRoute(key, { hostnames: [host], rules: [{ ...onPath("/blog"), filters: [filterRef(key.slice(5))] }] }),
  ],
};

const cases = Object.entries(mistakes).map(([name, objectsAt], index) => ({
  name,
  objectsAt,
  site: { host: `shop.s${index}.test`, wildcard: `*.s${index}.test`, key: `blog/m${index}` },
}));

describe("the mistakes of a second team", function () {
  this.timeout(300_000);
  const traffic: Record<string, readonly unknown[]> = {};

  before(async () => {
    await using closing = new AsyncDisposableStack();
    const { serve, ask } = await startSharedGateway(closing);
    const hostOwners = cases.flatMap(({ site: { host: hostname } }) => [
      { hostname, namespaces: ["shop"] },
      { hostname, namespaces: ["blog"], pathPrefixes: ["/blog"] },
    ]);

    async function trafficWith(hasMistakes: boolean, hasOwners: boolean) {
      const ports = await serve((at) => [
        ...sharedGateway(
          (["HTTP", "HTTPS", "TLS"] as const).map((protocol) => ({ protocol, port: at[protocol] })),
          hasOwners ? hostOwners : undefined,
        ),
        ...cases.flatMap(({ site, objectsAt }, index) => [
          teamRoute(`shop/s${index}`, { hostnames: [site.host], rules: [onPath("/shop")] }),
          teamRoute(`shop/s${index}`, { kind: "TLSRoute", hostnames: [site.host] }),
          ...(hasMistakes ? objectsAt({ ...site, ports: at }) : []),
        ]),
      ]);
      const fatesOf = ({ site: { host } }: (typeof cases)[number]) =>
        Object.entries(ports).flatMap(([name, port]) =>
          ["/shop/cart?id=1", "/shop/cart", "/other"].map(async (path) => {
            const fate = await ask({ port, isTls: name.endsWith("S"), host, path, headers: { "x-app": "1" } });
            // It makes no difference to the shop whether a port that it does not use is open.
            return name === "spare" ? fate.seenBy : fate;
          }),
        );
      const all = [];
      for (const each of cases) all.push(await Promise.all(fatesOf(each)));
      return all;
    }

    traffic["alone"] = await trafficWith(false, false);
    traffic["open"] = await trafficWith(true, false);
    traffic["owned"] = await trafficWith(true, true);
  });

  for (const [index, { name }] of cases.entries())
    it(`changes the first team's traffic only without hostOwners: ${name}`, () => {
      const [alone, open, owned] = ["alone", "open", "owned"].map((round) => traffic[round]?.[index]);
      assert.match(JSON.stringify(alone), /"status":200,"seenBy":\["shop"\]/);
      assert.notDeepEqual(open, alone);
      assert.deepEqual(owned, alone);
    });
});
