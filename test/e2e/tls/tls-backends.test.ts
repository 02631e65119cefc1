// The TLS backends that Envoy reaches: by default those that Go's client reaches, and older ones by a policy's options.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer, type Server, type ServerOptions } from "node:https";
import type { AddressInfo } from "node:net";
import { promisify } from "node:util";
import { toService } from "../../support/backend-objects.ts";
import { type KeyKind, makeCertificate } from "../../support/certificates.ts";
import { manifest } from "../../support/manifest.ts";
import { testProgram } from "../../support/test-programs.ts";
import { type BackendGateway, route, startBackendGateway } from "../support/backend-gateway.ts";
import { service } from "../support/manifests.ts";

const hostname = "app.example.com";
const keys = {
  "RSA 2048": { kind: "rsa", bits: 2048 },
  "P-256": { kind: "ec", curve: "P-256" },
  "P-384": { kind: "ec", curve: "P-384" },
  "P-521": { kind: "ec", curve: "P-521" },
  Ed25519: { kind: "ed25519" },
  Ed448: { kind: "ed448" },
} as const satisfies Readonly<Record<string, KeyKind>>;

type Row = {
  readonly key: keyof typeof keys;
  readonly version: "1" | "1.1" | "1.2" | "1.3";
  readonly server?: Pick<ServerOptions, "ciphers" | "ecdhCurve" | "sigalgs">;
  /** Whether Go's client reaches the backend. Envoy does too, or else needs these options, or cannot. */
  readonly reached: boolean | Readonly<Record<string, string>>;
};

const current = ["1.2", "1.3"] as const;
const suites = (key: Row["key"], names: string, reached: (name: string) => Row["reached"]) =>
  names.split(" ").map((name): Row => ({ key, version: "1.2", server: { ciphers: name }, reached: reached(name) }));
const ephemeral = (kind: string) =>
  ["AES128-GCM-SHA256", "AES256-GCM-SHA384", "CHACHA20-POLY1305", "AES128-SHA", "AES256-SHA"]
    .map((name) => `ECDHE-${kind}-${name}`)
    .join(" ");

const rows: readonly Row[] = [
  ...current.flatMap((version) => [
    ...(Object.keys(keys) as Row["key"][]).map((key): Row => ({ key, version, reached: key !== "Ed448" })),
    ...["X25519", "P-256", "P-384", "P-521", "X448"].map(
      (ecdhCurve): Row => ({ key: "RSA 2048", version, server: { ecdhCurve }, reached: ecdhCurve !== "X448" }),
    ),
    ...["rsa_pss_rsae_sha256", "rsa_pss_rsae_sha512"].map(
      (sigalgs): Row => ({ key: "RSA 2048", version, server: { sigalgs }, reached: true }),
    ),
  ]),
  { key: "RSA 2048", version: "1.2", server: { sigalgs: "rsa_pkcs1_sha384" }, reached: true },
  { key: "P-256", version: "1.3", server: { ecdhCurve: "X25519MLKEM768" }, reached: true },
  ...["TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256"].map(
    (ciphers): Row => ({ key: "P-256", version: "1.3", server: { ciphers }, reached: true }),
  ),
  ...suites("P-256", ephemeral("ECDSA"), () => true),
  ...suites("RSA 2048", ephemeral("RSA"), () => true),
  ...suites("RSA 2048", "AES128-GCM-SHA256 AES256-GCM-SHA384 AES128-SHA AES256-SHA", (ciphers) => ({ ciphers })),
  ...suites("RSA 2048", "DHE-RSA-AES128-GCM-SHA256", () => false),
  { key: "RSA 2048", version: "1", server: { ciphers: "DEFAULT@SECLEVEL=0" }, reached: { "min-version": "1.0" } },
  { key: "RSA 2048", version: "1.1", server: { ciphers: "DEFAULT@SECLEVEL=0" }, reached: { "min-version": "1.1" } },
];

const titleOf = ({ key, version, server = {} }: Row) => [`TLS ${version}`, key, ...Object.values(server)].join(", ");

describe("backends with TLS", function () {
  this.timeout(300_000);
  const authority = makeCertificate({ dnsNames: ["ca"], authority: true });
  const servers: Server[] = [];
  const portOf = (at: number) => ((servers[at] ?? assert.fail()).address() as AddressInfo).port;
  let gateway: BackendGateway;

  /** A route, a Service and a policy for the backend of a row. */
  const objectsOf = (name: string, at: number, options: Readonly<Record<string, string>> = {}) => [
    service(name, [{ port: portOf(at) }]),
    route(name),
    manifest("BackendTLSPolicy", name, {
      spec: {
        targetRefs: [toService(name)],
        validation: { hostname, caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] },
        options: Object.fromEntries(Object.entries(options).map(([key, value]) => [`gatewright.dev/${key}`, value])),
      },
    }),
  ];

  before(async () => {
    const certificates = new Map(
      Object.entries(keys).map(([name, key]) => [
        name,
        makeCertificate({ dnsNames: [hostname], key, issuer: authority }),
      ]),
    );
    for (const { key, version, server } of rows) {
      const { certificate: cert, privateKey } = certificates.get(key) ?? assert.fail(key);
      const only = `TLSv${version}` as const;
      const options = { cert, key: privateKey, minVersion: only, maxVersion: only, dhparam: "auto", ...server };
      servers.push(createServer(options, (_, response) => response.end()).listen(0, "127.0.0.1"));
    }
    await Promise.all(servers.map((server) => once(server, "listening")));
    gateway = await startBackendGateway([manifest("ConfigMap", "ca", { data: { "ca.crt": authority.certificate } })]);
    await gateway.apply(
      ...rows.flatMap(({ reached }, at) => [
        ...objectsOf(`plain-${at}`, at),
        ...(typeof reached === "object" ? objectsOf(`old-${at}`, at, reached) : []),
      ]),
      ...objectsOf("newest", 0, { "min-version": "1.3" }),
      ...objectsOf("wrong", 0, { ciphers: "RC4-SHA" }),
    );
  });

  after(async () => {
    await gateway?.close();
    for (const server of servers) server.close().closeAllConnections();
  });

  const statusOf = async (name: string) => (await gateway.when(name, ({ status }) => status !== 404)).status;
  const expected = rows.filter(({ reached }) => reached === true).map(titleOf);

  it("are reached by Go's default client as the table says", async () => {
    const ports = rows.map((_, at) => String(portOf(at)));
    const program = await testProgram("tlsClient");
    const lines = (await promisify(execFile)(program, [authority.certificate, hostname, ...ports])).stdout.split("\n");
    assert.deepEqual(rows.filter((_, at) => lines[at] === "ok").map(titleOf), expected);
  });

  it("are reached by Envoy in the same cases", async () => {
    const statuses = await Promise.all(rows.map((_, at) => statusOf(`plain-${at}`)));
    assert.deepEqual(rows.filter((_, at) => statuses[at] === 200).map(titleOf), expected);
  });

  it("are reached with older suites and versions by the options of their policy", async () => {
    for (const [at, row] of rows.entries())
      if (typeof row.reached === "object") assert.equal(await statusOf(`old-${at}`), 200, titleOf(row));
  });

  it("are not reached below the policy's lowest version, nor with an invalid option", async () => {
    assert.deepEqual([await statusOf("newest"), await statusOf("wrong")], [503, 503]);
    assert.match(
      gateway.statusOf("BackendTLSPolicy", "wrong"),
      /"False","reason":"Invalid".*ciphers.*RC4-SHA.* is not one of/,
    );
  });
});
