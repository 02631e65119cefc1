// What Envoy rejects of one team's TLS ends at that team's object, and the other teams of the port are served.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { rm } from "node:fs/promises";
import { connect } from "node:tls";
import type { ResourceType, XdsResource } from "../../../operator/src/core/envoy-facts/index.ts";
import { Sensitive } from "../../../operator/src/core/lib/index.ts";
import { buildDryRunListener } from "../../../operator/src/xds/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { patienceMs, poll } from "../../support/wait.ts";
import { type Certificate, makeCertificate } from "../../support/certificates.ts";
import { freePort } from "../../support/free-port.ts";
import { send } from "../../support/http-client.ts";
import { acceptedKinds, knownKinds, oddKinds, unknownKinds } from "../../support/odd-certificates.ts";
import { askByTls } from "../../support/tls-client.ts";
import { type ControlPlane, type DataPlane, startControlPlane, startDataPlane } from "../support/control-plane.ts";
import { gatewayClass, joinDocuments, service } from "../support/manifests.ts";

const object = (kind: string, name: string, rest: object, apiVersion = "gateway.networking.k8s.io/v1") =>
  JSON.stringify({ apiVersion, kind, metadata: { name, namespace: "team-a" }, ...rest });

const secret = (name: string, { certificate, privateKey }: Certificate) =>
  object(
    "Secret",
    name,
    { type: "kubernetes.io/tls", data: { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) } },
    "v1",
  );

const authority = (name: string, { certificate }: Certificate) =>
  object("ConfigMap", name, { data: { "ca.crt": certificate } }, "v1");

const hostOf = (team: string) => `${team}.example`;
const valid = (team: string) => makeCertificate({ dnsNames: [hostOf(team)] });
const hybrid = unknownKinds["hybrid-point"];

/** Simulates faults that no check of ours knows: Envoy gets each first text as the second, which has the same length. */
const spoiling = (type: ResourceType, spoiled: ReadonlyMap<string, string>) => ({
  type,
  apply: (shared: XdsResource): XdsResource => {
    let text = Buffer.from(shared.body).toString("latin1");
    if (type === "route" && shared.name.includes("/garbled/")) text += spoiled.get("garbled table") ?? "";
    for (const [good, bad] of spoiled) text = text.replaceAll(good, bad);
    return { ...shared, body: Buffer.from(text, "latin1") };
  },
});

describe("TLS that Envoy rejects", function () {
  this.timeout(4 * patienceMs);
  const spoiled = new Map<string, string>();
  const neighbour = valid("neighbour");
  let folder: string;
  let port: number;
  let plane: ControlPlane;
  let envoy: DataPlane;
  let generation = 0;
  let applied: string[] = [];

  async function apply(...documents: readonly string[]): Promise<void> {
    applied.push(...documents);
    await plane.apply(joinDocuments(...documents), ++generation);
  }

  const gateway = (more: object = {}) =>
    object("Gateway", "gw", {
      spec: {
        gatewayClassName: "gatewright",
        allowedListeners: { namespaces: { from: "All" } },
        listeners: [listener("neighbour")],
        ...more,
      },
    });
  const listener = (team: string, options: object = {}, secrets = [team]) => ({
    name: "https",
    port,
    protocol: "HTTPS",
    hostname: hostOf(team),
    tls: { certificateRefs: secrets.map((name) => ({ name })), options },
  });
  const site = (...[team, ...rest]: Parameters<typeof listener>) =>
    object("ListenerSet", team, { spec: { parentRef: { name: "gw" }, listeners: [listener(team, ...rest)] } });

  const startPlane = async () => {
    const adaptations = (["listener", "cluster", "endpoint", "secret", "route"] as const).map((type) =>
      spoiling(type, spoiled),
    );
    plane = await startControlPlane(folder);
    plane.ads.adapt("envoy-1", "test", adaptations);
  };
  async function restartEnvoy(): Promise<void> {
    await envoy.kill();
    envoy = await startDataPlane(folder);
  }

  const presented = (team: string) =>
    new Promise<string | undefined>((resolve) => {
      const socket = connect({ host: "127.0.0.1", port, servername: hostOf(team), rejectUnauthorized: false }, () => {
        resolve(socket.getPeerX509Certificate()?.fingerprint256);
        socket.destroy();
      });
      socket.on("error", () => resolve(undefined));
    });
  const presents = (team: string, { certificate }: Certificate) =>
    poll(
      `${team} is served`,
      async () => (await presented(team)) === new X509Certificate(certificate).fingerprint256 || undefined,
      patienceMs,
    );
  const statusOf = (what: string) =>
    JSON.stringify(plane.reconciler.statuses.get(what.replace(" ", " team-a/"))?.status ?? {});
  const says = (what: string, pattern: RegExp) =>
    poll(
      `the status of ${what}`,
      () => {
        assert.match(statusOf(what), pattern);
        return Promise.resolve(true);
      },
      patienceMs,
    );
  const isWell = (what: string) => says(what, /^(?!.*(Envoy rej|Secret team-a)).*Programmed/);
  const leftOut = () => [...plane.reconciler.quarantined.keys()].map((key) => key.replace(/ [\da-f]{32}$/, "")).sort();

  /** Another team can still join the port, and the first has noticed nothing. */
  async function othersAreServed(team: string): Promise<void> {
    const certificate = valid(team);
    await apply(secret(team, certificate), site(team));
    await presents(team, certificate);
    await presents("neighbour", neighbour);
    await isWell("Gateway gw");
  }

  beforeEach(async () => {
    [folder, port, applied] = [temporaryFolder("rejected"), await freePort(), []];
    spoiled.clear();
    await startPlane();
    await apply(gatewayClass, secret("neighbour", neighbour), gateway());
    envoy = await startDataPlane(folder);
    await presents("neighbour", neighbour);
  });
  afterEach(async () => {
    await envoy?.kill();
    await plane?.close();
    await rm(folder, { recursive: true });
  });

  it("tells each kind of certificate to its own listener, serves the near misses, and applies repairs", async () => {
    const accepted = Object.entries(acceptedKinds).map(([team, make]) => [team, make(hostOf(team))] as const);
    await apply(
      ...oddKinds.flatMap(([team, { make }]) => [secret(team, make(hostOf(team))), site(team)]),
      ...accepted.flatMap(([team, certificate]) => [secret(team, certificate), site(team)]),
    );
    for (const [team, kind] of oddKinds)
      await says(`ListenerSet ${team}`, new RegExp(`Secret team-a/${team}: [^"]*${kind.says.source}`));
    assert.equal(leftOut().length, Object.keys(unknownKinds).length);
    await apply(...oddKinds.map(([team]) => site(team, { "gatewright.dev/min-version": "1.3" })));
    await othersAreServed("second");
    await restartEnvoy();
    await othersAreServed("third");
    for (const [team, certificate] of accepted) await presents(team, certificate);
    for (const [team] of oddKinds) {
      const repaired = valid(team);
      await apply(secret(team, repaired));
      await presents(team, repaired);
      await isWell(`ListenerSet ${team}`);
    }
    assert.deepEqual(leftOut(), []);
  });

  it("keeps the last accepted certificate through bad renewals, also for a new Envoy", async () => {
    const first = valid("odd");
    await apply(secret("odd", first), site("odd"));
    await presents("odd", first);
    for (const [, { make, says: words }] of oddKinds) {
      await apply(secret("odd", first));
      await isWell("ListenerSet odd");
      await apply(secret("odd", make(hostOf("odd"))));
      await says("ListenerSet odd", new RegExp(`${words.source}[^"]*its last usable certificate stays in effect`));
    }
    await apply(site("odd", { "gatewright.dev/min-version": "1.3" }));
    await othersAreServed("second");
    await presents("odd", first);
    // Nobody judges these before the next has replaced them.
    await envoy.kill();
    for (let count = 0; count < 8; count++) await apply(secret("odd", hybrid.make(hostOf("odd"))));
    envoy = await startDataPlane(folder);
    await presents("odd", first);
    await says("ListenerSet odd", hybrid.says);
    await othersAreServed("third");
  });

  it("blames neither the client CA nor another certificate of the same listener, at any start", async () => {
    const [ca, shared] = [makeCertificate({ dnsNames: ["ca"], authority: true }), valid("both")];
    const validation = { caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] };
    await apply(
      authority("ca", ca),
      gateway({ tls: { frontend: { default: { validation } } } }),
      secret("odd", unknownKinds["names-twice"].make(hostOf("odd"))),
      secret("shared", shared),
      site("odd"),
      site("both", {}, ["odd", "shared"]),
    );
    const shows = makeCertificate({ dnsNames: ["client"], issuer: ca });
    const answerOf = async (team: string, more = {}) => (await askByTls({ port, host: hostOf(team), ...more })).answer;
    for (const start of ["running", "new operator", "all new"]) {
      if (start !== "running") {
        await plane.close();
        if (start === "all new") await restartEnvoy();
        await startPlane();
        await apply(...applied.splice(0));
      }
      await says("ListenerSet odd", /Secret team-a\/odd: Envoy rejects/);
      for (const team of ["neighbour", "both"])
        await poll(team, async () => (await answerOf(team, { shows })) === "404" || undefined, patienceMs);
      assert.notEqual(await answerOf("neighbour"), "404");
      assert.deepEqual(leftOut(), ["Secret team-a/odd as listener certificate"], start);
    }
  });

  it("finds the one object of a bundle whose CA is rejected, for clients and for backends", async () => {
    const [good, bad] = ["good", "bad"].map((name) => makeCertificate({ dnsNames: [name], authority: true }));
    assert.ok(good && bad);
    const line = bad.certificate.split("\n")[1] ?? "";
    spoiled.set(line, "A".repeat(line.length));
    const own = valid("odd");
    await apply(
      authority("good", good),
      authority("bad", bad),
      secret("odd", own),
      site("odd", { "gatewright.dev/client-ca": "ConfigMap/good,ConfigMap/bad" }),
      ...backend({
        validation: { hostname: "a.test", caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "bad" }] },
      }),
    );
    for (const what of ["ListenerSet odd", "XBackend outside"])
      await says(what, /ConfigMap team-a\/bad: Envoy rejects its content: Failed to load trusted CA/);
    assert.deepEqual(leftOut(), ["ConfigMap team-a/bad as CA of team-a", "ConfigMap team-a/bad in team-a/gw"]);
    const shows = makeCertificate({ dnsNames: ["client"], issuer: good });
    const admits = async () => (await askByTls({ port, host: hostOf("odd"), shows })).answer === "404" || undefined;
    await poll("the other CA admits its clients", admits, patienceMs);
    await othersAreServed("second");
    await apply(authority("bad", good));
    await says("ListenerSet odd", /^(?!.*Envoy rej)/);
    assert.deepEqual(leftOut(), []);
  });

  function backend(tls: object): readonly string[] {
    const spec = {
      type: "EndpointSelector",
      endpointSelector: { matchLabels: { app: "none" } },
      port: { number: 443 },
    };
    const backendRefs = [{ group: "gateway.networking.x-k8s.io", kind: "XBackend", name: "outside" }];
    return [
      object(
        "XBackend",
        "outside",
        { spec: { ...spec, tls: { mode: "ServerOnly", ...tls } } },
        "gateway.networking.x-k8s.io/v1alpha1",
      ),
      object("HTTPRoute", "outside", { spec: { parentRefs: [{ name: "gw" }], rules: [{ backendRefs }] } }),
    ];
  }

  it("rejects a certificate for backends only if Envoy does so there, also if a listener shares it", async () => {
    const validation = { hostname: "a.test", wellKnownCACertificates: "System" };
    await apply(...backend({ mode: "ClientAndServer", validation, clientCertificateRef: { name: "odd" } }));
    const given = () => {
      const { clusters, secrets } = plane.reconciler.ir;
      const names = [...clusters.keys()].flatMap((name) => clusters.get(name)?.tls?.clientCertificate ?? []);
      return secrets.get(names[0] ?? "")?.certificateChain;
    };
    for (const isShared of [false, true]) {
      if (isShared) await apply(site("odd"));
      for (const [, { make, says: words, suitsBackends }] of oddKinds) {
        const [first, odd] = [valid("odd"), make(hostOf("odd"))];
        await apply(secret("odd", first));
        if (isShared) await presents("odd", first);
        await apply(secret("odd", odd));
        if (isShared) await says("ListenerSet odd", words);
        if (isShared) await presents("odd", first);
        await says("XBackend outside", suitsBackends ? /^(?!.*Secret team-a)/ : words);
        assert.equal(given(), (suitsBackends ? odd : first).certificate);
      }
    }
  });

  it("tries the certificates of a port with HTTP/3 for QUIC too", async () => {
    const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "own" };
    const settings = object(
      "MeshConfig",
      "own",
      { spec: { clients: { http3: { enabled: true } } } },
      "config.aether.io/v1",
    );
    await apply(settings, gateway({ infrastructure: { parametersRef } }));
    await says("Gateway gw", /HTTP3","status":"True/);
    const good = valid("good");
    await apply(secret("odd", hybrid.make(hostOf("odd"))), secret("good", good), site("odd", {}, ["odd", "good"]));
    await says("ListenerSet odd", hybrid.says);
    await presents("odd", good);
    await says("ListenerSet odd", /HTTP3","status":"True/);
    assert.deepEqual(leftOut(), ["Secret team-a/odd as any certificate"]);
  });

  it("tells a route that the endpoints of its backend are rejected, until they change", async () => {
    const backendRefs = [{ name: "app", port: 80 }];
    const route = object("HTTPRoute", "app", { spec: { parentRefs: [{ name: "gw" }], rules: [{ backendRefs }] } });
    spoiled.set("127.0.0.1", "127.0.0.x");
    await apply(service("app", [{ port: 1 }]), route);
    await says("HTTPRoute app", /RefusedByEnvoy[^}]*malformed IP address/);
    spoiled.clear();
    await apply(service("app", [{ port: 2 }]));
    await says("HTTPRoute app", /^(?!.*RefusedByEnvoy)/);
  });

  it("leaves out the HTTPFilter whose password is rejected, until its Secret changes", async () => {
    const password = (text: string) => object("Secret", "token", { data: { token: btoa(text) } }, "v1");
    const spec = {
      targetRefs: [{ name: "app" }],
      backendCredential: { header: { name: "x-key", valueFrom: { name: "token", key: "token" } } },
    };
    const rules = [{ backendRefs: [{ name: "app", port: 80 }] }];
    // Protobuf rejects a string that is not UTF-8.
    spoiled.set("spoiled", "spoile\xff");
    await apply(
      service("app", [{ port: 1 }]),
      password("spoiled"),
      object("HTTPFilter", "token", { spec }, "config.aether.io/v1"),
      object("HTTPRoute", "app", { spec: { parentRefs: [{ name: "gw" }], rules } }),
    );
    await says("HTTPFilter token", /Envoy rej/);
    await apply(password("fresh"));
    await says("HTTPFilter token", /^(?!.*Envoy rej)/);
  });

  const cipher = "ECDHE-ECDSA-AES128-SHA";

  it("leaves out only the listener whose filter chain is rejected, until it is edited", async () => {
    spoiled.set(cipher, cipher.replace("SHA", "BAD"));
    const own = valid("odd");
    await apply(secret("odd", own));
    // Envoy rejects the secret if the chain waits for it, and otherwise the listener.
    for (const _ of ["new", "edited"]) {
      await apply(site("odd", { "gatewright.dev/ciphers": cipher }));
      await says("ListenerSet odd", /Envoy rejects the listener: Failed to initialize cipher suites/);
      await isWell("Gateway gw");
      await apply(site("odd"));
      await presents("odd", own);
    }
    await apply(site("odd", { "gatewright.dev/ciphers": cipher }));
    await othersAreServed("second");
    await restartEnvoy();
    await othersAreServed("third");
    assert.deepEqual(leftOut(), ["ListenerSet team-a/odd as listener https"]);
    await apply(site("odd"));
    await presents("odd", own);
    await isWell("ListenerSet odd");
  });

  it("says that no single object is the cause if all chains fail, and lets a new Envoy try the listener", async () => {
    spoiled.set("HttpConnectionManager", "HttpConnectionMangler");
    const own = valid("odd");
    await apply(secret("odd", own), site("odd"));
    for (const what of ["Gateway gw", "ListenerSet odd"])
      await says(what, /Envoy rejected the configuration: [^"]*; no single object was found to be the cause/);
    assert.deepEqual(leftOut(), []);
    assert.equal(
      (await send({ port, host: hostOf("neighbour"), tls: { ca: neighbour.certificate } }, "/")).status,
      404,
    );
    spoiled.clear();
    await restartEnvoy();
    await presents("odd", own);
    await isWell("Gateway gw");
  });

  it("says so too if the chains fail only when their secrets arrive", async () => {
    spoiled.set(cipher, cipher.replace("SHA", "BAD"));
    await envoy.kill();
    await apply(gateway({ listeners: [listener("neighbour", { "gatewright.dev/ciphers": cipher })] }));
    envoy = await startDataPlane(folder);
    await says("Gateway gw", /Failed to initialize cipher suites[^"]*; no single object/);
    await apply(gateway());
    await presents("neighbour", neighbour);
    await isWell("Gateway gw");
  });

  it("leaves out only the TLSRoute whose host is rejected", async () => {
    spoiled.set("wrong.tls.example", "wr*ng.tls.example");
    const tls = { name: "tls", port, protocol: "TLS", hostname: "*.tls.example", tls: { mode: "Passthrough" } };
    const route = (name: string) =>
      object("TLSRoute", name, {
        spec: {
          parentRefs: [{ name: "gw" }],
          hostnames: [`${name}.tls.example`],
          rules: [{ backendRefs: [{ name: "none", port: 443 }] }],
        },
      });
    await apply(gateway({ listeners: [listener("neighbour"), tls] }), route("right"), route("wrong"));
    await says("TLSRoute wrong", /Envoy rej[^"]*partial wildcards/);
    await othersAreServed("second");
    assert.deepEqual(leftOut(), ["Gateway team-a/gw as chain tls/wrong.tls.example", "TLSRoute team-a/wrong"]);
  });

  it("tells only its own listener of a rejected route table that has no culprit, until the table goes", async () => {
    spoiled.set("garbled table", "\xff");
    await apply(secret("garbled", valid("garbled")), site("garbled"));
    await says("ListenerSet garbled", /Envoy rejected the configuration: [^}]*; no single object/);
    await othersAreServed("second");
    await apply(site("garbled", {}, ["missing"]));
    await poll("the rejection ends", () => Promise.resolve(plane.reconciler.refusals().length === 0 || undefined));
  });

  it("ends the rejection of a listener when the edit is undone", async () => {
    await apply(secret("odd", valid("odd")), site("odd"));
    await othersAreServed("second");
    spoiled.set("HttpConnectionManager", "HttpConnectionMangler");
    await apply(site("odd", { "gatewright.dev/min-version": "1.3" }));
    await says("Gateway gw", /no single object/);
    await apply(site("odd"));
    await isWell("Gateway gw");
  });

  it("knows only kinds that Envoy rejects too", async () => {
    for (const [team, { make }] of Object.entries(knownKinds)) {
      const odd = make(hostOf(team));
      const resource = {
        ...buildDryRunListener(
          [
            {
              certificate: { name: team, certificateChain: odd.certificate, privateKey: new Sensitive(odd.privateKey) },
              isForQuic: false,
            },
          ],
          "mark.invalid",
        ),
        name: "dry-run",
      };
      const answer = new Promise<string>((resolve) =>
        plane.ads.onVerdict(({ resources, message }) => resources[0]?.version === resource.version && resolve(message)),
      );
      plane.ads.publish("team-a/gw", [{ type: "listener", name: resource.name, resource }]);
      assert.match(await answer, /subject CN|must-staple|Failed to load certificate chain/, team);
    }
  });
});
