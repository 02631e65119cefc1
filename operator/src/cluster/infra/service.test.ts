import assert from "node:assert/strict";
import { type Proxy, type RequestedAddress, requestedAddressKey } from "../../core/ir/index.ts";
import { preserveInternalAddresses } from "./keep-internal.ts";
import { proxyLabels, selectorLabels } from "./metadata.ts";
import { addressRequestsByService, proxyServices } from "./service.ts";

const proxyOf = (addresses: Proxy["addresses"], more: Partial<Proxy> = {}): Proxy => ({
  namespace: "shop",
  name: "web",
  uid: "u1",
  generation: 1,
  className: "gatewright",
  ports: [{ port: 80, protocol: "TCP" }],
  labels: {},
  annotations: {},
  deployment: {},
  ...more,
  ...(addresses && { addresses }),
});

const usual: RequestedAddress = { type: "IPAddress", value: "", routability: "" };
const inner: RequestedAddress = { ...usual, routability: "Cluster" };
const requests: readonly RequestedAddress[] = [
  usual,
  { ...usual, value: "192.0.2.7" },
  { ...usual, type: "Hostname" },
  inner,
  { ...inner, value: "198.51.100.9" },
  { ...inner, value: "fd00::9" },
];

/** All lists of two and three requests, duplicates included. */
const lists = requests.flatMap((first) =>
  requests.flatMap((second) => [[first, second], ...requests.map((third) => [first, second, third])]),
);
const types = [undefined, "LoadBalancer", "NodePort", "ClusterIP"] as const;
const shown = (proxy: Proxy) => proxyServices(proxy).map(({ name, spec }) => JSON.stringify([name, spec]));

describe("proxyServices()", () => {
  it("always creates the main Service", () => {
    for (const addresses of [undefined, [], ...lists])
      assert.equal(proxyServices(proxyOf(addresses))[0]?.name, "web-gatewright");
  });

  it("selects the same pods by another selector for each of ten addresses", () => {
    const proxy = proxyOf(Array.from({ length: 10 }, (_, at) => ({ ...usual, value: `192.0.2.${at + 1}` })));
    const selectors = proxyServices(proxy).map(({ spec }) => spec.selector ?? {});
    const selects = (other: Proxy) =>
      selectors.map((each) => Object.entries(each).every(([name, value]) => proxyLabels(other)[name] === value));
    assert.deepEqual(selectors[0], selectorLabels(proxy));
    assert.equal(new Set(selectors.map((each) => Object.keys(each).toSorted().join())).size, 10);
    assert.ok(selects(proxy).every(Boolean) && !selects({ ...proxy, name: "other" }).includes(true));
  });

  describe("with a load balancer for UDP", () => {
    const ports = [
      { port: 443, protocol: "TCP" },
      { port: 443, protocol: "UDP" },
    ] as const;
    const service = {
      annotations: { kind: "classic" },
      udp: { annotations: { kind: "network" } },
      loadBalancerSourceRanges: ["203.0.113.0/24"],
      nodePorts: [
        { port: 443, nodePort: 30_443 },
        { port: 443, protocol: "UDP", nodePort: 31_443 },
      ],
    };
    const servicesOf = (addresses: Proxy["addresses"]) =>
      proxyServices(proxyOf(addresses, { ports, deployment: { service } }));

    it("gives each protocol its node port and annotations, and both the static address", () => {
      assert.deepEqual(
        servicesOf([{ ...usual, value: "192.0.2.7" }]).map(({ name, annotations, spec }) => [
          name,
          annotations?.["kind"],
          spec.loadBalancerIP,
          spec.ports?.map((port) => `${port.name} ${port.nodePort}`),
        ]),
        [
          ["web-gatewright", "classic", "192.0.2.7", ["tcp-443 30443"]],
          ["web-gatewright-udp", "network", "192.0.2.7", ["udp-443 31443"]],
        ],
      );
    });

    it("restricts every load balancer to one protocol and the source ranges, and requests a node port once", () => {
      for (const addresses of lists) {
        const specs = servicesOf(addresses).map(({ spec }) => spec);
        for (const { type, ports: own, loadBalancerSourceRanges } of specs)
          assert.deepEqual(
            [own?.length, loadBalancerSourceRanges],
            type === "LoadBalancer" ? [1, service.loadBalancerSourceRanges] : [2, undefined],
          );
        const fixed = specs.flatMap((spec) => spec.ports?.flatMap(({ nodePort }) => nodePort ?? []));
        assert.equal(new Set(fixed).size, fixed.length);
        assert.ok(!addresses.includes(inner) || specs.some(({ type }) => type === "ClusterIP"));
      }
    });
  });

  it("creates the same Services in any order of requests", () => {
    for (const addresses of lists)
      assert.deepEqual(
        shown(proxyOf(addresses.toReversed())).toSorted(),
        shown(proxyOf(addresses)).toSorted(),
        JSON.stringify(addresses),
      );
  });

  it("exposes nothing if only internal or unsupported addresses are requested", () => {
    for (const type of types)
      for (const addresses of [[], ...lists.filter((list) => list.every(({ routability }) => routability !== ""))])
        for (const { spec } of proxyServices(proxyOf(addresses, { deployment: { service: type ? { type } : {} } })))
          assert.equal(spec.type, "ClusterIP");
  });

  it("keeps the main Service independent of static internal addresses", () => {
    for (const type of types)
      for (const addresses of lists) {
        const [own, ...further] = proxyServices(proxyOf(addresses, { deployment: { service: type ? { type } : {} } }));
        assert.equal(own?.spec.clusterIP, undefined);
        for (const { value } of addresses.filter(
          (request) => request.routability === "Cluster" && request.value !== "",
        ))
          assert.equal(further.filter(({ spec }) => spec.clusterIP === value).length, 1);
      }
  });

  it("never changes the first IP family of an existing Service, and follows MeshConfig for the others", () => {
    const deployment = { service: { ipFamilies: ["IPv4", "IPv6"] } } as const;
    for (const [first, second] of [
      ["IPv4", "IPv6"],
      ["IPv6", "IPv4"],
    ] as const) {
      const around = { standing: (name: string) => (name === "web-gatewright" ? { ipFamilies: [first] } : undefined) };
      const families = (addresses: Proxy["addresses"]) =>
        proxyServices(proxyOf(addresses, { deployment }), around)[0]?.spec.ipFamilies;
      assert.deepEqual(families(undefined), [first, second]);
      for (const value of ["192.0.2.7", "2001:db8::7"])
        assert.equal(families([{ ...usual, value }])?.[0], first, `${value} with ${first}`);
    }
  });

  it("keeps a static IPv6 address at the Service that has it", () => {
    const own = { type: "LoadBalancer", ipFamilies: ["IPv6"], loadBalancerIP: "2001:db8::7" } as const;
    const standing = (name: string) => (name === "web-gatewright" ? own : undefined);
    const services = proxyServices(proxyOf([usual, { ...usual, value: "2001:db8::7" }]), { standing });
    assert.deepEqual(
      services.map(({ name, spec }) => [name, spec.loadBalancerIP]),
      [
        ["web-gatewright", "2001:db8::7"],
        ["web-gatewright-balancer-1", undefined],
      ],
    );
  });

  it("creates valid names that are unique among Gateways", () => {
    const owners = [
      { name: "web", className: "gatewright" },
      { name: "a".repeat(63), className: "gatewright" },
      { name: `${"a".repeat(62)}b`, className: "gatewright" },
      { name: "web.example.com", className: "a-class-with-dashes" },
      { name: "web", className: "gatewright-cluster-2" },
    ];
    const names = owners.flatMap((owner) =>
      proxyServices(proxyOf([...requests, inner], owner)).map(({ name }) => name),
    );
    assert.equal(new Set(names).size, names.length);
    for (const name of names) assert.match(name, /^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/);
  });

  it("maps each Service to the address that it requests", () => {
    const services = addressRequestsByService(proxyOf([usual, inner, { ...inner, value: "fd00::9" }]));
    assert.deepEqual(
      [...services],
      [["web-gatewright-cluster-fd00--9", requestedAddressKey({ ...inner, value: "fd00::9" })]],
    );
  });
});

describe("an internal Gateway whose addresses lose their routability", () => {
  type Step = Partial<Proxy> & { crd?: "standard" };

  /** The type of the main Service after the steps. Each step sees the Service of the one before. */
  async function typeAfter(...steps: Step[]) {
    let proxy = proxyOf(undefined);
    for (const { crd, ...change } of [{ addresses: [inner] }, ...steps] as Step[]) {
      const service = { metadata: { annotations: { ...proxy.deployment.service?.annotations } } };
      proxy = await preserveInternalAddresses(proxyOf(undefined, change), service, () =>
        Promise.resolve(crd !== "standard"),
      );
    }
    return proxyServices(proxy)[0]?.spec.type;
  }
  const dropped = { addresses: [usual] };
  const edited = { addresses: [usual], generation: 2 };

  it("keeps all its Services, with their static addresses", async () => {
    const hasField = () => Promise.resolve(true);
    const internal = await preserveInternalAddresses(
      proxyOf([inner, { ...inner, value: "198.51.100.9" }]),
      undefined,
      hasField,
    );
    const annotations = { ...internal.deployment.service?.annotations };
    const pruned = proxyOf([usual, { ...usual, value: "198.51.100.9" }]);
    assert.deepEqual(await preserveInternalAddresses(pruned, { metadata: { annotations } }, hasField), {
      ...internal,
      deployment: { service: { annotations: { ...annotations, "gatewright.dev/routability-dropped": "true" } } },
    });
  });

  for (const [when, steps] of Object.entries<Step[]>({
    "nobody has edited it": [dropped],
    "it was edited before the operator saw the CRD": [{ ...edited, crd: "standard" }],
    "it is edited after the CRD got the field back": [dropped, edited, { ...edited, generation: 3 }],
  }))
    it(`stays internal if ${when}`, async () => assert.equal(await typeAfter(...steps), "ClusterIP"));

  for (const [when, steps] of Object.entries<Step[]>({
    "a user removed the field": [edited],
    "a user removes the addresses": [dropped, { generation: 2, crd: "standard" }],
    "it is created again": [dropped, { ...dropped, uid: "u2", crd: "standard" }],
    "it asks for both kinds of address": [dropped, { addresses: [usual, inner], generation: 2 }],
    "it got the field back, and a user removes it": [
      dropped,
      { addresses: [inner], generation: 2 },
      { ...edited, generation: 3 },
    ],
  }))
    it(`is exposed if ${when}`, async () => assert.equal(await typeAfter(...steps), "LoadBalancer"));
});
