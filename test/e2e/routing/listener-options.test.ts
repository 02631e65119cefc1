// `tls.options` of listeners, and the settings of a MeshConfig for TLS and headers, on a real Envoy.
import assert from "node:assert/strict";
import { tlsCiphers } from "../../../operator/src/core/ir/index.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { manifestText } from "../../support/manifest.ts";
import { askByTls, type TlsTarget } from "../../support/tls-client.ts";
import { allowingClass, rules } from "../support/filters.ts";
import { httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { hasCondition, type Standalone, startStandalone } from "../support/standalone.ts";

function authority(name: string) {
  const issuer = makeCertificate({ dnsNames: [name], authority: true });
  return {
    configMap: manifestText("ConfigMap", name, { data: { "ca.crt": issuer.certificate } }),
    client: makeCertificate({ dnsNames: ["client"], issuer }),
  };
}

const options = {
  staff: { "client-ca": "ConfigMap/staff" },
  optional: { "client-ca": "ConfigMap/staff", "client-certificate": "Optional" },
  lost: { "client-ca": "Secret/lost" },
  typo: { "client-cas": "ConfigMap/staff" },
  modern: { "min-version": "1.3" },
  legacy: { "min-version": "1.0", ciphers: tlsCiphers.join(", ") },
};

const aes128 = "ECDHE-ECDSA-AES128-GCM-SHA256";
const aes256 = "ECDHE-ECDSA-AES256-GCM-SHA384";
const clients = {
  headersWithUnderscores: "Drop",
  requestID: "Preserve",
  maxRequestHeadersKiB: 8,
  tls: { maxVersion: "1.2", ciphers: [aes256] },
};

describe("settings of listeners", function () {
  this.timeout(120_000);
  const [staff, partners] = [authority("staff"), authority("partners")];
  let gateway: Standalone;
  let port: number;
  let plain: { port: number; host: string };
  let echo: EchoBackend;

  const ask = async (name: string, more: Partial<TlsTarget> = {}) =>
    (await askByTls({ port, host: `${name}.example`, ...more })).answer.replace(/^error.*/, "rejected");

  const listener = (name: string, own: Readonly<Record<string, string>>, protocol = "HTTPS") => ({
    name,
    port,
    protocol,
    hostname: name === "any" ? "*.example" : `${name}.example`,
    tls: {
      certificateRefs: [{ name: "server" }],
      options: Object.fromEntries(Object.entries(own).map(([key, value]) => [`gatewright.dev/${key}`, value])),
    },
  });

  before(async () => {
    [echo, port] = await Promise.all([startEchoBackend("app"), freePort()]);
    plain = { port: await freePort(), host: "a.example" };
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["*.example"] });
    const listeners = [
      { name: "http", port: plain.port, protocol: "HTTP" },
      listener("any", {}),
      listener("stream", { ...options.staff, ...options.modern }, "TLS"),
      ...Object.entries(options).map(([name, own]) => listener(name, own)),
    ];
    const rule = { backendRefs: [{ name: "app", port: 80 }] };
    const objects = [
      manifestText("Secret", "server", {
        type: "kubernetes.io/tls",
        stringData: { "tls.crt": certificate, "tls.key": privateKey },
      }),
      manifestText("Gateway", "gw", {
        spec: { gatewayClassName: "gatewright", listeners, allowedListeners: { namespaces: { from: "Same" } } },
      }),
      manifestText("ListenerSet", "set", {
        spec: {
          parentRef: { name: "gw" },
          listeners: [listener("partners", { "client-ca": "ConfigMap/team-a/partners" })],
        },
      }),
      manifestText("HTTPRoute", "set", {
        spec: { parentRefs: [{ kind: "ListenerSet", name: "set" }], rules: [rule] },
      }),
      httpRoute("app", undefined, rules(rule)),
      httpRoute("stream", "stream.example", rules(rule)).replace("HTTPRoute", "TLSRoute"),
      service("app", [echo]),
      staff.configMap,
      partners.configMap,
    ];
    gateway = await startStandalone({
      files: { "class.yaml": allowingClass([], { clients }), "all.yaml": joinDocuments(...objects) },
    });
    await eventually(plain, "/", ({ status }) => status === 200, { withinMs: 30_000 });
  });

  after(async () => {
    await gateway?.close();
    await echo.close();
  });

  for (const [host, ...expected] of [
    ["public", "200", "200", "200"],
    ["staff", "rejected", "200", "rejected"],
    ["stream", "rejected", "200", "rejected"],
    ["partners", "rejected", "rejected", "200"],
    ["optional", "200", "200", "rejected"],
  ] as const)
    it(`checks client certificates for the host ${host} by its own options`, async () => {
      assert.deepEqual(
        await Promise.all([{}, { shows: staff.client }, { shows: partners.client }].map((client) => ask(host, client))),
        expected,
      );
    });

  it("does not serve such a host on the connection or session of another", async () => {
    assert.equal(await ask("staff", { serverName: "public.example" }), "421");
    assert.equal(await ask("staff", { serverName: "partners.example", shows: partners.client }), "421");
    const [session] = (await askByTls({ port, host: "public.example" })).sessions;
    assert.ok(session);
    assert.equal(await ask("staff", { session }), "rejected");
  });

  for (const [name, reason] of [
    ["lost", "NoValidCACertificate"],
    ["typo", "UnsupportedValue"],
  ] as const)
    it(`returns 500 for a listener with ${reason}, though a wider one has the route`, async () => {
      assert.deepEqual([await ask(name), await ask(name, { serverName: "public.example" })], ["500", "421"]);
      await gateway.statusWhen("Gateway", "team-a", "gw", ({ status }) =>
        hasCondition(status.listeners?.find((each) => each.name === name)?.conditions, "Accepted", "False", reason),
      );
    });

  it("uses the versions and ciphers of the listener, or else of the MeshConfig", async () => {
    const old = { maxVersion: "TLSv1", ciphers: "ECDHE-ECDSA-AES128-SHA:@SECLEVEL=0" } as const;
    const offers = [
      old,
      { maxVersion: "TLSv1.2", ciphers: aes128 },
      { maxVersion: "TLSv1.2", ciphers: aes256 },
      { ciphers: "TLS_AES_128_GCM_SHA256" },
    ] as const;
    const answers = (host: string) => Promise.all(offers.map((offer) => ask(host, offer)));
    assert.deepEqual(await answers("public"), ["rejected", "rejected", "200", "rejected"]);
    assert.deepEqual(await answers("modern"), ["rejected", "rejected", "rejected", "200"]);
    assert.deepEqual(await answers("legacy"), ["200", "200", "200", "rejected"]);
    assert.equal(await ask("stream", { shows: staff.client, maxVersion: "TLSv1.2" }), "rejected");
  });

  it("drops headers with underscores, keeps request IDs and limits headers", async () => {
    const { echo: seen } = await send(plain, "/", { headers: { x_user: "1", "x-request-id": "mine" } });
    assert.deepEqual([seen?.headers["x_user"], seen?.headers["x-request-id"]], [undefined, "mine"]);
    assert.equal((await send(plain, "/", { headers: { large: "x".repeat(9000) } })).status, 431);
  });

  it("rejects headers with underscores, and replaces request IDs by default", async () => {
    await gateway.write("class.yaml", allowingClass([], { clients: { headersWithUnderscores: "Reject" } }));
    await eventually(plain, "/", ({ status }) => status === 400, { headers: { x_user: "1" } });
    await eventually(plain, "/", ({ echo: seen }) => seen?.headers["x-request-id"]?.length === 36, {
      headers: { "x-request-id": "mine" },
    });
  });
});
