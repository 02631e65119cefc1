import assert from "node:assert/strict";
import { mock } from "node:test";
import { type Certificate, makeCertificate, makeRevocationList, withWrongVersion } from "../support/certificates.ts";
import {
  checkExtension,
  controllerName,
  parseManifests,
  placed,
  rootNamespace,
  toChange,
} from "../support/translation.ts";
import { silentLogger, tickMs } from "../../operator/src/core/lib/index.ts";
import { createManualClock } from "../../operator/src/serve/ads/testing/manual-clock.ts";
import { createReconciler, type Reconciler } from "../../operator/src/serve/reconcile/index.ts";

const day = (number: number) => new Date(Date.UTC(2030, 0, 1 + number));

const lasting = (days: number, name: string, options = {}) =>
  makeCertificate({ dnsNames: [name], notBefore: day(-300), notAfter: day(days), ...options });

const object = (apiVersion: string, kind: string, name: string, fields: object) =>
  JSON.stringify({ apiVersion, kind, metadata: { name, namespace: "infra" }, ...fields });

const secret = (name: string, ...chain: readonly [Certificate, ...Certificate[]]) =>
  object("v1", "Secret", name, {
    type: "kubernetes.io/tls",
    stringData: { "tls.crt": chain.map(({ certificate }) => certificate).join(""), "tls.key": chain[0].privateKey },
  });

const gateway = (names: readonly string[], tls?: object) =>
  object("gateway.networking.k8s.io/v1", "Gateway", "gw", {
    spec: {
      gatewayClassName: "ours",
      tls,
      listeners: [
        { name: "web", port: 443, protocol: "HTTPS", tls: { certificateRefs: names.map((name) => ({ name })) } },
      ],
    },
  });

const ofClass = `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: ours}
spec: {controllerName: ${controllerName}}`;

describe("a reconciler whose wall clock moves, while nothing is edited", () => {
  const clock = createManualClock();
  let reconciler: Reconciler;
  let nowMs: number;

  function start(...objects: readonly string[]): void {
    nowMs = day(0).getTime();
    mock.method(Date, "now", () => nowMs);
    const machine = { proxyOf: () => ({ kind: "direct" }) as const, authorities: () => "", hasUsualAuthorities: true };
    const settings = { controllerName, rootNamespace, outbound: machine };
    reconciler = createReconciler({ logger: silentLogger, settings, checkExtension, clock });
    reconciler.place("infra/gw", placed("127.0.0.1"));
    reconciler.apply(objects.flatMap(parseManifests).map(toChange));
    reconciler.synced();
  }

  afterEach(async () => {
    mock.restoreAll();
    await reconciler.close();
  });

  /** Sets the wall clock as a sleep or a correction does, and returns the status after one tick. */
  async function statusOn(number: number, name = "Gateway infra/gw"): Promise<string> {
    await reconciler.settled();
    nowMs = day(number).getTime();
    clock.advance(tickMs);
    await reconciler.settled();
    return JSON.stringify(reconciler.statuses.get(name)?.status);
  }

  it("announces the end of a certificate, reports it, and forgets it when the clock is set back", async () => {
    start(ofClass, gateway(["cert"]), secret("cert", lasting(30, "a.test")));
    assert.doesNotMatch(await statusOn(15), /expire/);
    assert.match(await statusOn(17), /Secret infra\/cert: the certificate expires at 2030-01-31T00:00:00Z/);
    assert.match(await statusOn(400), /Secret infra\/cert: the certificate expired at 2030-01-31T00:00:00Z/);
    assert.doesNotMatch(await statusOn(1), /expire/);
  });

  it("announces the end of an intermediate CA, but not of a root, a renewed copy or a stray certificate", async () => {
    const root = lasting(1, "root", { authority: true });
    const middle = lasting(30, "middle", { authority: true, issuer: root });
    const older = lasting(1, "middle", { authority: true, issuer: root, keys: middle.keys });
    const stray = lasting(1, "stray", { issuer: root });
    start(
      ofClass,
      gateway(["cert"]),
      secret("cert", lasting(365, "a.test", { issuer: middle }), middle, older, root, stray),
    );
    assert.doesNotMatch(await statusOn(2), /expire/);
    assert.match(await statusOn(17), /the intermediate CA CN=middle in its chain expires at 2030-01-31/);
  });

  it("announces the end of the client certificates of a Gateway and of an XBackend", async () => {
    const clientCertificateRef = { name: "client" };
    const validation = { hostname: "a.example.com", wellKnownCACertificates: "System" };
    const rules = [{ backendRefs: [{ group: "gateway.networking.x-k8s.io", kind: "XBackend", name: "far" }] }];
    start(
      ofClass,
      gateway(["cert"], { backend: { clientCertificateRef } }),
      object("gateway.networking.k8s.io/v1", "HTTPRoute", "app", { spec: { parentRefs: [{ name: "gw" }], rules } }),
      object("gateway.networking.x-k8s.io/v1alpha1", "XBackend", "far", {
        spec: {
          type: "ExternalHostname",
          externalHostname: { hostname: "a.example.com" },
          port: { number: 443 },
          tls: { mode: "ClientAndServer", validation, clientCertificateRef },
        },
      }),
      secret("cert", lasting(365, "a.test")),
      secret("client", lasting(30, "client")),
    );
    for (const name of ["Gateway infra/gw", "XBackend infra/far"])
      assert.match(await statusOn(17, name), /clientCertificateRef: Secret infra\/client: the certificate expires at/);
  });

  it("puts a listener's valid certificates first, and leaves out those that a valid one replaces", async () => {
    const early = lasting(90, "a.test", { notBefore: day(20) });
    start(
      ofClass,
      gateway(["other", "early", "old", "new"]),
      secret("other", lasting(10, "b.test")),
      secret("early", early),
      secret("old", lasting(10, "a.test")),
      secret("new", lasting(90, "a.test")),
    );
    async function orderOn(number: number) {
      await statusOn(number);
      const { listeners } = reconciler.ir;
      return JSON.stringify([...listeners.keys()].map((key) => listeners.get(key))).match(
        /(?<=infra\/)(other|early|old|new)/g,
      );
    }
    assert.deepEqual(await orderOn(0), ["other", "old", "new"]);
    assert.deepEqual(await orderOn(11), ["new", "other"]);
    assert.deepEqual(await orderOn(21), ["early", "new", "other"]);
  });

  it("tells when the newest revocation list of a CA is overdue, and when it expires", async () => {
    const root = lasting(365, "root", { authority: true });
    const lists = [2, 8].map((days) => makeRevocationList(root, [], { thisUpdate: day(0), nextUpdate: day(days) }));
    const validation = { caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] };
    const data = { "ca.crt": root.certificate, "ca.crl": lists.join("") };
    start(
      ofClass,
      gateway(["cert"], { frontend: { default: { validation } } }),
      secret("cert", lasting(365, "a.test")),
      object("v1", "ConfigMap", "ca", { data }),
    );
    assert.match(await statusOn(6), /list 2 of ca.crl expires at/);
    assert.deepEqual(reconciler.translation.listDates.get("ConfigMap infra/ca"), {
      warningMs: day(6).getTime(),
      expiryMs: day(8).getTime(),
    });
  });

  it("gives Envoy only the valid copy of a CA for a call by URL, and names a CA that Envoy cannot load", async () => {
    const old = lasting(30, "company", { authority: true });
    const renewed = lasting(90, "company", { authority: true, keys: old.keys, notBefore: day(20) });
    const odd = withWrongVersion(lasting(90, "odd", { authority: true }));
    const caCertificates = old.certificate + odd + renewed.certificate;
    const oauth2 = {
      tokenEndpoint: "https://login.corp.test/token",
      clientID: "app",
      clientSecretFrom: { name: "client" },
    };
    start(
      ofClass.replace(
        /}$/,
        `, parametersRef: {group: config.aether.io, kind: MeshConfig, name: mesh, namespace: ${rootNamespace}}}`,
      ),
      object("config.aether.io/v1", "MeshConfig", "mesh", { spec: { modules: { fetch: { caCertificates } } } }).replace(
        "infra",
        rootNamespace,
      ),
      object("v1", "Secret", "client", { stringData: { "client-secret": "s" } }),
      object("config.aether.io/v1", "HTTPFilter", "token", {
        spec: { targetRefs: [{ name: "app" }], backendCredential: { oauth2 } },
      }),
    );
    async function trustOn(number: number) {
      await statusOn(number);
      const view = reconciler.translation.filters.get("infra/token");
      return view?.kind === "valid" ? view.urlCluster?.tls?.authorities : view;
    }
    assert.deepEqual(await trustOn(0), { kind: "bundle", pem: old.certificate });
    assert.deepEqual(await trustOn(31), { kind: "bundle", pem: renewed.certificate });
    assert.match(
      await statusOn(31, `MeshConfig ${rootNamespace}/mesh`),
      /fetch\.caCertificates: certificate 2 .* so it is not sent to Envoy/,
    );
  });
});
