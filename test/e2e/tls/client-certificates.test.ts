// `x-forwarded-client-cert` and revocation lists on a real Envoy: docs/reference/tls.md.
import assert from "node:assert/strict";
import { hash, X509Certificate } from "node:crypto";
import { ask as explain, tablesOf } from "../../explain/support/tables.ts";
import { type Certificate, extensions, makeCertificate, makeRevocationList } from "../../support/certificates.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { type HttpServer, startHttpServer } from "../../support/http-server.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { askByTls, type TlsTarget } from "../../support/tls-client.ts";
import { until } from "../../support/wait.ts";
import { allowingClass, rules } from "../support/filters.ts";
import { httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const authority = (name: string, issuer?: Certificate) =>
  makeCertificate({ dnsNames: [name], authority: true, ...(issuer && { issuer }) });
const [root, other] = [authority("root"), authority("other")];
const [staff, former] = [authority("staff", root), authority("former", root)];
const point = "http://ca.invalid/list";
const client = (name: string, issuer: Certificate) =>
  makeCertificate({
    dnsNames: [name],
    uris: [`spiffe://example/${name}`],
    issuer,
    extensions: [extensions.listsAt(point)],
  });
const [ann, bob, cat, dan] = [client("ann", staff), client("bob", staff), client("cat", former), client("dan", other)];

const inDays = (days: number) => new Date(Date.now() + days * 86_400_000);
const withoutBob = makeRevocationList(staff, [bob]);
const listWith = (extension: Buffer, issuer = staff, revoked = [bob]) =>
  makeRevocationList(issuer, revoked, { extensions: [extension] });
const ended = makeRevocationList(staff, [], { thisUpdate: inDays(-3), nextUpdate: inDays(-2) });

/** By host: the CAs, and the lists beside them. */
const trust = {
  plain: [[root, staff]],
  chain: [[root, staff, former], makeRevocationList(root, [former]) + withoutBob + makeRevocationList(former)],
  leaf: [[root, staff], withoutBob],
  anchor: [[staff], withoutBob],
  partial: [[staff, other], withoutBob],
  ending: [[staff], makeRevocationList(staff, [bob], { thisUpdate: inDays(-29), nextUpdate: inDays(1) })],
  expired: [[staff], makeRevocationList(staff, [], { thisUpdate: inDays(-2), nextUpdate: inDays(-1) })],
  zoned: [[staff], makeRevocationList(staff, [bob], { zone: "+0100" })],
  broken: [[staff], withoutBob.replace(/\n.{8}/, "\n")],
  inside: [[{ ...staff, certificate: staff.certificate + withoutBob }]],
  renewed: [[staff], ended + withoutBob + makeRevocationList(staff, [], { thisUpdate: inDays(1) })],
  delta: [[staff], makeRevocationList(staff) + listWith(extensions.deltaList())],
  pointed: [[other], listWith(extensions.listAt(point), other)],
  users: [[root, staff], listWith(extensions.listOfUsers(), root) + withoutBob],
  authorities: [[staff], listWith(extensions.listOfAuthorities())],
  rootless: [[staff], makeRevocationList(root, [staff]) + withoutBob],
  edited: [[staff], makeRevocationList(staff)],
} satisfies Record<string, [Certificate[], string?]>;

const configMap = (name: string, authorities: readonly Certificate[], lists?: string) =>
  manifestText("ConfigMap", name, {
    data: { "ca.crt": authorities.map(({ certificate }) => certificate).join(""), "ca.crl": lists },
  });

const clients = { forwardClientCertificate: { enabled: true }, trustedProxies: { addresses: ["127.0.0.1"] } };
const forged = ["x-forwarded-client-cert", "x-forwarded-client_cert", "x_forwarded_client_cert"].map(
  (name) => `${name}: Subject="CN=admin"`,
);

const api = "gateway.networking.k8s.io";
const forging = { set: [{ name: "x-forwarded-client-cert", value: "forged" }] };
const ways = {
  modifier: { type: "RequestHeaderModifier", requestHeaderModifier: forging },
  filter: filterRef("forging"),
};

/** Team B forges the header for the Service of A in each way, and sets it for a Service of its own. */
function objectsOfB(backend: HttpServer, ofSet: object): string {
  const rule = (way: string, filter: object, namespace: string) => ({
    matches: [{ headers: [{ name: "x-way", value: way }] }],
    filters: [filter],
    backendRefs: [{ name: "app", namespace, port: 80 }],
  });
  const all = [...Object.entries(ways).map((way) => rule(...way, "team-a")), rule("own", ways.modifier, "team-b")];
  const unchanged = { ...rule("unchanged", {}, "team-b"), filters: [] };
  const guarded = {
    ...rule("guarded", {}, ""),
    filters: [],
    backendRefs: [{ name: "guarded", namespace: "team-a", port: 80 }],
  };
  const principals = ["ann", "dan"].map((name) => ({ spiffeId: `spiffe://example/${name}` }));
  const ofB = { namespace: "team-b" };
  const from = [{ group: api, kind: "HTTPRoute", namespace: "team-b" }];
  const parentRef = { name: "gw", namespace: "team-a" };
  const parentRefs = [parentRef, { kind: "ListenerSet", name: "tenant" }];
  const { certificate, privateKey } = makeCertificate({ dnsNames: ["tenant.example"] });
  const stringData = { "tls.crt": certificate, "tls.key": privateKey };
  return joinDocuments(
    manifestText("Secret", "server", { type: "kubernetes.io/tls", stringData }, ofB),
    manifestText("ConfigMap", "own", { data: { "ca.crt": other.certificate } }, ofB),
    manifestText("ListenerSet", "tenant", { apiVersion: `${api}/v1`, spec: { parentRef, listeners: [ofSet] } }, ofB),
    manifestText("ReferenceGrant", "b", {
      apiVersion: `${api}/v1beta1`,
      spec: { from, to: [{ group: "", kind: "Service" }] },
    }),
    manifestText("HTTPFilter", "forging", { spec: { headerMutation: { request: forging } } }, ofB),
    manifestText(
      "HTTPRoute",
      "forging",
      { apiVersion: `${api}/v1`, spec: { parentRefs, rules: [...all, unchanged, guarded] } },
      ofB,
    ),
    service("app", [backend], "team-b"),
    service("guarded", [backend]),
    manifestText("HTTPFilter", "names", {
      spec: { targetRefs: [{ name: "guarded" }], rbac: { policies: [{ name: "names", principals }] } },
    }),
  );
}

describe("client certificates", function () {
  this.timeout(300_000);
  let gateway: Standalone;
  let backend: HttpServer;
  let [port, laxPort, httpPort] = [0, 0, 0];
  let objects: string;

  const ask = (name: string, more: Partial<TlsTarget>) => askByTls({ port, host: `${name}.example`, ...more });
  const admitted = async (name: string) => {
    const all = [ann, bob, cat, dan];
    const outcomes = await Promise.all(all.map((shows) => ask(name, { shows })));
    return all.flatMap(({ commonName }, index) => (outcomes[index]?.answer === "200" ? commonName : [])).join(" ");
  };
  const told = async (name: string, more: Partial<TlsTarget>) => {
    const { answer, text } = await ask(name, { headers: forged, ...more });
    assert.equal(answer, "200");
    return JSON.parse(text.slice(text.indexOf("\r\n\r\n"))) as unknown;
  };

  before(async () => {
    [port, laxPort, httpPort] = await Promise.all([freePort(), freePort(), freePort()]);
    backend = await startHttpServer(({ headers }, response) =>
      response.end(JSON.stringify(Object.entries(headers).filter(([name]) => name.includes("client")))),
    );
    const listener = (name: string, options: object, at = port) => ({
      name,
      port: at,
      protocol: "HTTPS",
      hostname: `${name}.example`,
      tls: { certificateRefs: [{ name: "server" }], options },
      ...(name === "optional" && { allowedRoutes: { namespaces: { from: "All" } } }),
    });
    const by = (name: string) => ({ "gatewright.dev/client-ca": `ConfigMap/${name}` });
    const listeners = [
      { name: "http", port: httpPort, protocol: "HTTP" },
      ...Object.keys(trust).map((name) => listener(name, by(name))),
      listener("optional", { ...by("plain"), "gatewright.dev/client-certificate": "Optional" }),
      listener("misnamed", by("misnamed")),
      listener("public", {}),
      listener("lax", {}, laxPort),
    ];
    const caCertificateRefs = [{ group: "", kind: "ConfigMap", name: "plain" }];
    const perPort = [{ port: laxPort, tls: { validation: { caCertificateRefs, mode: "AllowInsecureFallback" } } }];
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["*.example"] });
    const stringData = { "tls.crt": certificate, "tls.key": privateKey };
    const { edited, ...lasting } = trust;
    objects = joinDocuments(
      allowingClass([], { clients }),
      manifestText("Secret", "server", { type: "kubernetes.io/tls", stringData }),
      manifestText("Gateway", "gw", {
        spec: {
          gatewayClassName: "gatewright",
          listeners,
          allowedListeners: { namespaces: { from: "All" } },
          tls: { frontend: { default: {}, perPort } },
        },
      }),
      httpRoute("app", undefined, rules({ backendRefs: [{ name: "app", port: 80 }] })),
      service("app", [backend]),
      objectsOfB(backend, listener("tenant", by("own"))),
      manifestText("ConfigMap", "misnamed", { data: { "ca.crt": staff.certificate, "crl.pem": withoutBob } }),
      ...Object.entries(lasting).map(([name, [authorities, lists]]) => configMap(name, authorities, lists)),
    );
    gateway = await startStandalone({ files: { "all.yaml": objects, "ca.yaml": configMap("edited", ...edited) } });
    await eventually({ port: httpPort, host: "a.example" }, "/", ({ status }) => status === 200, { withinMs: 240_000 });
  });

  after(async () => {
    await gateway?.close();
    backend.close();
  });

  it("tells the backend of a verified certificate, and never what the client claims", async () => {
    const digest = hash("sha256", new X509Certificate(ann.certificate).raw);
    const header = ["x-forwarded-client-cert", `Hash=${digest};Subject="CN=ann";URI=spiffe://example/ann;DNS=ann`];
    for (const name of ["plain", "optional"]) assert.deepEqual(await told(name, { shows: ann }), [header]);
    assert.deepEqual(await told("optional", {}), []);
    assert.deepEqual(await told("public", { shows: ann }), []);
  });

  it("tells only a team's own backends of a certificate from the CA of its ListenerSet", async () => {
    for (const way of Object.keys(ways))
      assert.deepEqual(await told("tenant", { shows: dan, headers: [`x-way: ${way}`] }), []);
    assert.match(JSON.stringify(await told("tenant", { shows: dan, headers: ["x-way: unchanged"] })), /CN=dan/);
  });

  it("lets no certificate from that CA pass the policy of another team's Service, and says so", async () => {
    const headers = ["x-way: guarded"];
    assert.equal((await ask("optional", { shows: ann, headers })).answer, "200");
    assert.equal((await ask("tenant", { shows: dan, headers })).answer, "403");
    const status = await gateway.statusWhen("HTTPFilter", "team-a", "names", () => true);
    assert.match(JSON.stringify(status), /ListenerSet of namespace team-b configures the CA/);
  });

  it("reports all names of a certificate", async () => {
    const shows = makeCertificate({ dnsNames: ["eve", "eva"], uris: ["urn:a", "urn:b"], issuer: staff });
    assert.match(JSON.stringify(await told("plain", { shows })), /;URI=urn:a;URI=urn:b;DNS=eve;DNS=eva"/);
  });

  for (const way of Object.keys(ways))
    it(`lets no ${way} of another namespace's route forge the header`, async () => {
      const headers = [`x-way: ${way}`];
      assert.deepEqual(await told("optional", { headers }), []);
      assert.deepEqual(await told("optional", { headers, shows: ann }), await told("optional", { shows: ann }));
    });

  it("lets a route change the header for its own namespace, and tells it where it cannot", async () => {
    assert.deepEqual(await told("optional", { headers: ["x-way: own"] }), [["x-forwarded-client-cert", "forged"]]);
    const { status } = await gateway.statusWhen("HTTPRoute", "team-b", "forging", () => true);
    const remarks = JSON.stringify(status).matchAll(/rules\[(\d)\]: changing x-forwarded-client-cert/g);
    assert.deepEqual([...new Set([...remarks].map(([, index]) => index))], ["0", "1"]);
  });

  it("tells nothing of certificates on a port that accepts invalid ones", async () =>
    assert.deepEqual(await told("lax", { port: laxPort, shows: dan }), []));

  it("has the header in explain", async () => {
    const tables = await tablesOf(objects);
    const hasHeader = (name: string) =>
      explain(tables, `https://${name}.example:${port}/`).backends[0]?.opaqueHeaders?.includes(
        "x-forwarded-client-cert",
      );
    assert.deepEqual([hasHeader("plain"), hasHeader("public")], [true, false]);
  });

  for (const [name, names, warning] of [
    ["plain", "ann bob"],
    ["chain", "ann"],
    ["leaf", "ann"],
    ["anchor", "ann"],
    ["partial", "ann", /no ca.crl has a revocation list from \\"CN=other\\"/],
    ["ending", "ann", /list 1 of ca.crl expires at .*, and then all clients of its CA are rejected/],
    ["expired", "", /list 1 of ca.crl expired at /],
    ["inside", "ann bob", /has no effect; move it to the key ca.crl/],
    ["misnamed", "ann bob", /a revocation list in \\"crl.pem\\" has no effect; move it to the key ca.crl/],
    ["broken", "", /list 1 of ca.crl cannot be read/],
    ["zoned", "", /list 1 of ca.crl cannot be read/],
    ["renewed", "ann"],
    ["delta", "", /list 2 of ca.crl is a delta list/],
    ["pointed", "dan"],
    ["users", "ann", /revoked intermediate CAs are still accepted/],
    ["authorities", "", /no ca.crl has a revocation list from \\"CN=staff\\"/],
    ["rootless", "ann", /revoked intermediate CAs are still accepted/],
  ] as const)
    it(`admits ${names || "nobody"} with the lists of the host ${name}, and its status says why`, async () => {
      assert.equal(await admitted(name), names);
      const status = await gateway.statusWhen("Gateway", "team-a", "gw", () => true);
      const own = JSON.stringify(status.status?.listeners?.find((each) => each.name === name));
      if (warning) assert.match(own, warning);
      else assert.doesNotMatch(own, /crl|revoked/);
    });

  it("rejects a client as soon as a new list has it", async () => {
    assert.equal(await admitted("edited"), "ann bob");
    await gateway.write("ca.yaml", configMap("edited", [staff], withoutBob));
    await until(async () => (await admitted("edited")) === "ann", 60_000);
  });
});
