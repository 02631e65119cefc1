import assert from "node:assert/strict";
import { gatewayClass } from "../../../../test/e2e/support/manifests.ts";
import { manifest } from "../../../../test/explain/support/tables.ts";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import { manifestText } from "../../../../test/support/manifest.ts";
import { createWorld } from "../../../../test/support/translation.ts";
import { createTranslation } from "../translate.ts";

const parent = { name: "gw", namespace: "infra" };
const rules = [{ backendRefs: [{ name: "app", port: 80 }] }];
const route = (name: string, host: string) =>
  manifest("HTTPRoute", `infra/${name}`, { parentRefs: [parent], hostnames: [`${host}.shop.io`], rules });
const tlsRoute = (name: string, host: string) =>
  manifest("TLSRoute", `infra/${name}`, { parentRefs: [parent], hostnames: [`${host}.shop.io`], rules });
const set = (name: string, host: string) =>
  manifest("ListenerSet", `apps/${name}`, {
    parentRef: parent,
    listeners: [{ name: "web", port: 80, protocol: "HTTP", hostname: `${host}.shop.io` }],
  });

/** A Gateway on which `size` routes of each kind have lost a match, a hostname or their connections. */
function openWorld(size: number) {
  const world = createWorld(createTranslation);
  const listeners = [
    { name: "web", port: 80, protocol: "HTTP", hostname: "*.shop.io" },
    { name: "tls", port: 443, protocol: "TLS", tls: { mode: "Passthrough" } },
  ];
  const losers = Array.from({ length: size }, (_, index) => [
    ...["a", "b"].flatMap((name) => [route(`${name}${index}`, `h${index}`), tlsRoute(`${name}${index}`, `h${index}`)]),
    route(`c${index}`, `s${index}`),
    set(`s${index}`, `s${index}`),
  ]);
  world.apply(
    gatewayClass +
      manifest("Gateway", "infra/gw", {
        gatewayClassName: "gatewright",
        listeners,
        allowedListeners: { namespaces: { from: "All" } },
      }) +
      manifest("Service", "infra/app", { ports: [{ port: 80 }] }) +
      losers.flat().join(""),
  );
  world.place("infra/gw");
  return world;
}

const warningsOf = (world: ReturnType<typeof openWorld>, object: string) =>
  (world.statuses.get(object)?.problems ?? []).map(({ reason }) => reason);

describe("the warnings about lost requests", () => {
  it("follow the winner, without an edit of the loser", () => {
    const world = openWorld(1);
    const losers = () =>
      ["HTTPRoute infra/b0", "TLSRoute infra/b0", "HTTPRoute infra/c0"].map((each) => warningsOf(world, each));
    assert.deepEqual(losers(), [["duplicate-match"], ["duplicate-match"], ["owned-hostname"]]);
    world.apply(route("a0", "other") + tlsRoute("a0", "other") + set("s0", "another"));
    assert.deepEqual(losers(), [[], [], []]);
  });

  it("name the new owner of a hostname that stays lost", () => {
    const world = openWorld(1);
    world.apply(set("s0", "another") + set("next", "s0"));
    assert.match(JSON.stringify(world.statuses.get("HTTPRoute infra/c0")?.status), /ListenerSet apps\/next has/);
  });

  it("follow a listener's certificate, without an edit of the route", () => {
    const world = openWorld(0);
    const tls = { certificateRefs: [{ name: "late" }] };
    const listeners = [{ name: "web", port: 8443, protocol: "HTTPS", tls }];
    const parentRefs = [{ kind: "ListenerSet", name: "secure" }];
    world.apply(
      manifest("ListenerSet", "infra/secure", { parentRef: parent, listeners }) +
        manifest("HTTPRoute", "infra/app", { parentRefs, rules }),
    );
    assert.deepEqual(warningsOf(world, "HTTPRoute infra/app"), ["unserved-listener"]);
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["shop.io"] });
    world.apply(
      manifestText(
        "Secret",
        { name: "late", namespace: "infra" },
        { type: "kubernetes.io/tls", stringData: { "tls.crt": certificate, "tls.key": privateKey } },
      ),
    );
    assert.deepEqual(warningsOf(world, "HTTPRoute infra/app"), []);
  });

  it("cost an edit of a route the same, however many other routes have lost requests", () => {
    function costs(size: number): readonly number[] {
      const world = openWorld(size);
      const edits = [
        route("a0", "other"),
        route("a0", "h0"),
        route("c0", "own"),
        route("c0", "s0"),
        tlsRoute("a0", "other"),
      ];
      return edits.map((edit) => {
        const before = world.graph.computations();
        world.apply(edit);
        return world.graph.computations() - before;
      });
    }
    const few = costs(60);
    assert.deepEqual(costs(150), few);
    assert.ok(Math.max(...few) <= 30, few.join());
  });
});
