// What statuses, `check` and `explain` say of XBackends, ServiceImports and retry budgets, and what their changes cost.
import assert from "node:assert/strict";
import { createTranslation } from "../../operator/src/gatewayapi/index.ts";
import { check } from "../../operator/src/inspect/check/index.ts";
import { checkExtension, createXdsTables } from "../../operator/src/xds/index.ts";
import { gatewayClass, httpGateway, joinDocuments } from "../e2e/support/manifests.ts";
import { run } from "../explain/support/command.ts";
import {
  asYaml,
  guard,
  hostBackend,
  httpFilter,
  pod,
  podBackend,
  routeTo,
  serviceImport,
  toImport,
  toService,
  toXBackend,
  trafficPolicy,
} from "../support/backend-objects.ts";
import { manifest, type Manifest } from "../support/manifest.ts";
import { admit, controllerName, createWorld, parseManifests, rootNamespace } from "../support/translation.ts";

const base = joinDocuments(gatewayClass, httpGateway(80));

function open(objects: readonly Manifest[]) {
  const world = createWorld(
    (graph, inputs) => {
      const translation = createTranslation(graph, { ...inputs, checkExtension });
      return { ...translation, xds: createXdsTables(graph, translation.ir) };
    },
    { clusterDomain: "corp.internal" },
  );
  world.apply([...parseManifests(base), ...objects.map(admit)]);
  world.place("team-a/gw");
  return {
    ...world,
    statusOf: (kind: string, name = "x") => JSON.stringify(world.statuses.get(`${kind} team-a/${name}`)?.status),
  };
}

const findingsFor = (objects: readonly Manifest[], isComplete = true) =>
  check([{ name: "all.yaml", values: [...parseManifests(base), ...objects] }], {
    channel: "experimental",
    isComplete,
    controllerName,
    gatewayClass: "gatewright",
    rootNamespace,
    nowMs: 0,
  }).findings.map(({ severity, kind, field, message }) => `${severity} ${kind} ${field}: ${message}`);

const route = routeTo("x", toXBackend("x"));
const service = (selector: object, targetPort: number | string = 8080) =>
  manifest("Service", "db", {
    spec: {
      selector,
      ports: [
        { name: "http", port: 80, targetPort },
        { name: "metrics", port: 90 },
      ],
    },
  });
const guardOfService = guard("staff", [toService("db")]);
const system = { mode: "ServerOnly", validation: { hostname: "x.example.net", wellKnownCACertificates: "System" } };

describe("an XBackend that cannot be served", () => {
  const cases: readonly (readonly [string, readonly Manifest[], string, RegExp])[] = [
    ...[
      "db.team-a.svc",
      "db.team-a",
      "localhost",
      "a.localhost",
      "10.0.0.1",
      "metadata.google.internal",
      "a.b.svc.clusterset.local",
    ].map(
      (name) =>
        [name, [hostBackend("x", name, 80), service({})], "externalHostname.hostname", new RegExp(name)] as const,
    ),
    ["the port of the drain", [hostBackend("x", "a.example.net", 19_001)], "externalHostname.hostname", /port 19001/],
    [
      "an unsupported session",
      [podBackend("x", 80, { sessionPersistence: { cookie: {}, absoluteTimeout: "1h" } })],
      "sessionPersistence.absoluteTimeout",
      /permanent cookies only/,
    ],
    [
      "unknown CAs",
      [
        podBackend("x", 80, {
          tls: { ...system, validation: { ...system.validation, wellKnownCACertificates: "example.com/own" } },
        }),
      ],
      "tls.validation.wellKnownCACertificates",
      /is not supported/,
    ],
    [
      "a certificate of another namespace",
      [
        podBackend("x", 80, {
          tls: { ...system, mode: "ClientAndServer", clientCertificateRef: { name: "s", namespace: "other" } },
        }),
      ],
      "tls.clientCertificateRef",
      /no ReferenceGrant/,
    ],
    [
      "the labels of a guarded Service",
      [podBackend("x", 8080), service({ app: "x" }), guardOfService],
      "endpointSelector",
      /bypass HTTPFilter team-a\/staff/,
    ],
  ];

  for (const [title, objects, field, words] of cases)
    it(`has no cluster, and says why in its status and in check: ${title}`, () => {
      const world = open([...objects, route]);
      assert.deepEqual([...world.ir.clusters.keys()], []);
      assert.match(world.statusOf("XBackend"), /"name":"gw".*"Accepted","status":"False"/);
      assert.match(world.statusOf("XBackend"), words);
      assert.match(world.statusOf("HTTPRoute"), /"ResolvedRefs","status":"False","reason":"InvalidBackend"/);
      assert.match(findingsFor(objects).find((each) => each.startsWith(`error XBackend spec.${field}:`)) ?? "", words);
    });

  it("includes one with a name in the cluster's own domain", () => {
    assert.match(
      open([hostBackend("x", "db.a.svc.corp.internal", 80), route]).statusOf("XBackend"),
      /is an in-cluster name/,
    );
  });
});

describe("the guard of a Service", () => {
  const isServed = (...objects: readonly Manifest[]) =>
    [...open([podBackend("x", 8080), route, ...objects]).ir.clusters.keys()].length > 0;
  const shared = pod("p", { app: "x", db: "yes" }, "10.0.0.1");
  const named = (containerPort: number) => ({
    ...shared,
    spec: { containers: [{ name: "main", ports: [{ name: "web", containerPort }] }] },
  });

  it("closes only an XBackend with the same port of one of its pods", () => {
    assert.equal(isServed(service({ db: "yes" }), guardOfService, shared), false);
    assert.equal(isServed(service({ db: "yes" }, "web"), guardOfService, named(8080)), false);
    assert.equal(isServed(service({ db: "yes" }, "web"), guardOfService, named(8081)), true);
    assert.equal(isServed(service({ db: "yes" }, 8081), guardOfService, shared), true);
    assert.equal(isServed(service({ db: "no" }), guardOfService, shared), true);
    assert.equal(
      isServed(service({ db: "yes" }), guard("staff", [{ ...toService("db"), sectionName: "metrics" }]), shared),
      true,
    );
    assert.equal(
      isServed(
        service({ db: "yes" }),
        httpFilter("zip", { targetRefs: [toService("db")], compression: { algorithm: "Gzip" } }),
        shared,
      ),
      true,
    );
  });

  it("is not replaced by another guard, nor by a target without effect", () => {
    const others = [service({ db: "yes" }), shared];
    assert.equal(isServed(...others, guardOfService, guard("own", [toXBackend("x")])), false);
    assert.equal(
      isServed(...others, guard("staff", [toService("db"), { ...toXBackend("x"), sectionName: "http" }])),
      false,
    );
    assert.equal(isServed(...others, guard("staff", [toService("db"), toXBackend("x")])), true);
  });
});

describe("a reference to an XBackend", () => {
  const cases = [
    [routeTo("x", { ...toXBackend("x"), port: 81 }), /has the port 80, not 81/],
    [routeTo("x", { ...toXBackend("x"), namespace: "other" }), /only in its own namespace/],
    [routeTo("x", toXBackend("x"), {}, "GRPCRoute"), /protocol HTTP11, which cannot carry gRPC/],
    [routeTo("x", toXBackend("y")), /XBackend team-a\/y does not exist/],
  ] as const;
  for (const [user, words] of cases)
    it(`is unresolved: ${words.source}`, () => {
      assert.match(open([podBackend("x", 80, { protocol: "HTTP11" }), user]).statusOf(user.kind), words);
    });

  it("gives it a status, which an unused one does not get", () => {
    assert.equal(open([podBackend("x", 80)]).statusOf("XBackend"), undefined);
    assert.match(open([podBackend("x", 80), route]).statusOf("XBackend"), /"Accepted","status":"True"/);
  });

  it("is only a warning in check if the files may be incomplete", () => {
    const findings = findingsFor([route, routeTo("y", { ...toImport("y"), port: 80 })], false);
    assert.deepEqual(
      findings.map((each) => each.split(" ")[0]),
      ["warning", "warning"],
      findings.join("\n"),
    );
  });
});

describe("policies of an XBackend", () => {
  const served = [podBackend("x", 80), route];

  it("do not include a BackendTLSPolicy", () => {
    const policy = manifest("BackendTLSPolicy", "x", {
      spec: { targetRefs: [toXBackend("x")], validation: system.validation },
    });
    assert.match(open([...served, policy]).statusOf("BackendTLSPolicy"), /"False".*sets TLS in its own spec.tls/);
  });

  it("say which is older, and what is not supported", () => {
    const budget = (name: string) => trafficPolicy(name, toXBackend("x"), { retryConstraint: {} });
    assert.match(open([...served, budget("a"), budget("b")]).statusOf("XBackendTrafficPolicy", "b"), /Conflicted/);
    const slow = trafficPolicy("x", toXBackend("x"), { retryConstraint: { budget: { interval: "1m" } } });
    assert.match(open([...served, slow]).statusOf("XBackendTrafficPolicy"), /"True".*budget.interval: has no effect/);
    const timed = trafficPolicy("x", toXBackend("x"), { sessionPersistence: { cookie: {}, absoluteTimeout: "1h" } });
    assert.match(open([...served, timed]).statusOf("XBackendTrafficPolicy"), /"False".*absoluteTimeout/);
    assert.match(
      findingsFor([trafficPolicy("x", toImport("y"), {})]).join(),
      /error XBackendTrafficPolicy spec.targetRefs\[0\]: ServiceImport team-a\/y/,
    );
  });
});

describe("explain", () => {
  const objects = [
    podBackend("x", 8443, { tls: system, sessionPersistence: { cookie: {} } }),
    route,
    trafficPolicy("budget", toXBackend("x"), { retryConstraint: {} }),
    ...serviceImport("far", "10.1.0.1", 8080),
    guard("staff", [toImport("far")]),
    routeTo("far", { ...toImport("far"), port: 80 }),
  ];
  const explain = async (question: string, ...more: readonly Manifest[]) =>
    (
      await run(
        [question, "-", ...(question.includes(":") ? [] : ["--namespace", "team-a"])],
        joinDocuments(base, asYaml([...objects, ...more])),
      )
    ).text;
  const ready = pod("p", { app: "x" }, "10.0.0.1");

  it("follows requests to an XBackend and to a ServiceImport", async () => {
    assert.match(
      await explain("http://x.example.com/"),
      /503.*XBackend team-a\/x has no ready endpoints: its selector matches no ready pod/,
    );
    const text = await explain("http://x.example.com/", ready);
    assert.match(text, /XBackend team-a\/x at 10.0.0.1:8443, with TLS for x.example.net/);
    assert.match(text, /keeps a session/);
    assert.match(text, /retry budget of 20% of its requests, or 10 at once/);
    assert.match(
      await explain("http://far.example.com/"),
      /HTTPFilter team-a\/staff[^]*ServiceImport team-a\/far:80 at 10.1.0.1:8080/,
    );
  });

  it("says whether each is in effect", async () => {
    for (const name of ["XBackend/x", "ServiceImport/far", "XBackendTrafficPolicy/budget"])
      assert.match(await explain(name, ready), /is in effect/);
    assert.match(await explain("XBackend/idle", podBackend("idle", 80)), /not in effect: no served route/);
  });
});

describe("the cost of a change", function () {
  this.timeout(120_000);
  // All share a label with a guarded Service, half of them have a name of a label to themselves, and routes use a tenth.
  const labelsOf = (index: number) => ({ all: "yes", [index % 2 ? "app" : `app-${index}`]: `b${index}` });
  const backend = (index: number, port = 80) =>
    podBackend(`b${index}`, port, { endpointSelector: { matchLabels: labelsOf(index) } });
  const podOf = (index: number, name = `p${index}`, address = "10.0.0.1") => pod(name, labelsOf(index), address);

  function costsAmong(count: number): readonly number[] {
    const indexes = Array.from({ length: count }, (_, index) => index);
    const world = open([
      ...indexes.flatMap((index) => [backend(index), podOf(index)]),
      ...indexes.slice(0, count / 10).map((index) => routeTo(`b${index}`, toXBackend(`b${index}`))),
      service({ all: "yes" }),
      guardOfService,
    ]);
    const changes = [
      [podOf(1, "more", "10.0.0.2")],
      [podOf(2, "p2", "10.0.0.3")],
      [backend(1, 81)],
      [backend(count + 1), podOf(count + 1), routeTo("new", toXBackend(`b${count + 1}`))],
      [backend(count + 2)],
      [trafficPolicy("budget", toXBackend("b1"), { retryConstraint: {} })],
    ];
    return changes.map((objects) => {
      const before = world.graph.computations();
      world.apply(objects.map(admit));
      return world.graph.computations() - before;
    });
  }

  // With their routes, both have a split table.
  it("is the same among 1,000 and 10,000 XBackends", () => {
    const few = costsAmong(1_000);
    assert.ok(few.every((cost) => cost > 0));
    assert.deepEqual(costsAmong(10_000), few);
  });
});
