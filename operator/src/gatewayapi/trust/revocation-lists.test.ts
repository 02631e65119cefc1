// Compares our verdict on the lists that openssl writes with what a bare Envoy does with them.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type KeyKind, makeCertificate } from "../../../../test/support/certificates.ts";
import { freePort } from "../../../../test/support/free-port.ts";
import { needProgram, skipWithout } from "../../../../test/support/needs.ts";
import { type RunningEnvoy, runEnvoy } from "../../../../test/support/running-envoy.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { askByTls } from "../../../../test/support/tls-client.ts";
import { readRevocationLists } from "./revocation-lists.ts";

function authorityWith(key: KeyKind) {
  const issuer = makeCertificate({ dnsNames: ["ca"], authority: true, key });
  const [ann, bob] = [makeCertificate({ dnsNames: ["ann"], issuer }), makeCertificate({ dnsNames: ["bob"], issuer })];
  return { issuer, ann, bob };
}

const authorities = {
  rsa: authorityWith({ kind: "rsa", bits: 2048 }),
  p256: authorityWith({ kind: "ec", curve: "P-256" }),
  p521: authorityWith({ kind: "ec", curve: "P-521" }),
  ed25519: authorityWith({ kind: "ed25519" }),
  ed448: authorityWith({ kind: "ed448" }),
};

/** A list that revokes bob: its CA, the options of `openssl ca`, its extensions, and the reason of its entry. */
type Kind = { of?: keyof typeof authorities; options?: string; extensions?: string; reason?: string };

const digests = ["sha1", "sha224", "sha256", "sha384", "sha512", "sha3-256"];
const pss = "-sigopt rsa_padding_mode:pss";
const scope = (fields: string) => `issuingDistributionPoint=critical,@scope\n[scope]\n${fields}`;

const kinds: readonly Kind[] = [
  ...[...digests, "md5", "sha512-256", "ripemd160"].map((digest): Kind => ({ of: "rsa", options: `-md ${digest}` })),
  ...digests.map((digest): Kind => ({ options: `-md ${digest}` })),
  ...digests
    .slice(0, 5)
    .map((digest): Kind => ({ of: "rsa", options: `-md ${digest} ${pss} -sigopt rsa_pss_saltlen:digest` })),
  ...["max", "20", "0"].map((salt): Kind => ({ of: "rsa", options: `${pss} -sigopt rsa_pss_saltlen:${salt}` })),
  { of: "rsa", options: `${pss} -sigopt rsa_pss_saltlen:digest -sigopt rsa_mgf1_md:sha384` },
  { of: "p521" },
  { of: "ed25519" },
  { of: "ed448" },
  { options: "-crldays 20000" },
  ...[
    "authorityKeyIdentifier=issuer:always",
    "authorityKeyIdentifier=critical,issuer:always",
    "issuerAltName=URI:urn:ca",
    "issuerAltName=critical,URI:urn:ca",
    "authorityInfoAccess=caIssuers;URI:urn:ca",
    "freshestCRL=URI:urn:delta",
    "2.5.29.20=critical,ASN1:INTEGER:7",
    "2.5.29.27=critical,ASN1:INTEGER:1",
    ...["onlyuser=TRUE", "onlyAA=TRUE", "indirectCRL=TRUE", "onlysomereasons=keyCompromise"].map(scope),
  ].map((extensions) => ({ extensions })),
  ...["keyCompromise", "removeFromCRL", "holdInstruction,holdInstructionReject", "keyTime,20200101000000Z"].map(
    (reason) => ({ reason }),
  ),
];

function writeList(folder: string, { of = "p256", options = "", extensions, reason }: Kind): string {
  const { issuer, bob } = authorities[of];
  const revoked = ["200101000000Z", reason ?? []].flat().join();
  const files = {
    "ca.crt": issuer.certificate,
    "ca.key": issuer.privateKey,
    index: `R\t491231000000Z\t${revoked}\t${new X509Certificate(bob.certificate).serialNumber}\tunknown\t/CN=bob\n`,
    "ca.cnf": `[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=30\n[list]\n${extensions ?? ""}\n`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const command = `ca -config ca.cnf -cert ca.crt -keyfile ca.key -gencrl ${options} ${extensions ? "-crlexts list" : ""}`;
  return execFileSync(needProgram("openssl"), command.split(" ").filter(Boolean), {
    cwd: folder,
    encoding: "utf8",
    stdio: "pipe",
  });
}

const server = makeCertificate({ dnsNames: ["server"] });
const typed = (type: string, fields: object) => ({
  name: type,
  typedConfig: { "@type": `type.googleapis.com/envoy.extensions.${type}`, ...fields },
});

/** A filter chain that answers 200 to the clients that pass this list. */
const chainOf = (name: string, authority: string, list: string) => ({
  filterChainMatch: { serverNames: [name] },
  transportSocket: typed("transport_sockets.tls.v3.DownstreamTlsContext", {
    requireClientCertificate: true,
    commonTlsContext: {
      tlsCertificates: [
        { certificateChain: { inlineString: server.certificate }, privateKey: { inlineString: server.privateKey } },
      ],
      validationContext: { trustedCa: { inlineString: authority + list }, onlyVerifyLeafCertCrl: true },
    },
  }),
  filters: [
    typed("filters.network.http_connection_manager.v3.HttpConnectionManager", {
      statPrefix: "lists",
      delayedCloseTimeout: "0s",
      routeConfig: {
        virtualHosts: [{ name, domains: ["*"], routes: [{ match: { prefix: "/" }, directResponse: { status: 200 } }] }],
      },
      httpFilters: [typed("filters.http.router.v3.Router", {})],
    }),
  ],
});

describe("a revocation list that openssl writes", function () {
  this.timeout(60_000);
  const folder = temporaryFolder("lists");
  let lists: readonly string[];
  let envoy: RunningEnvoy | undefined;
  let port: number;

  before(async () => {
    // A Mac's own openssl is LibreSSL, which lacks some of these algorithms.
    const version = execFileSync(needProgram("openssl"), ["version"], { encoding: "utf8" });
    if (!version.startsWith("OpenSSL ")) skipWithout("OpenSSL");
    lists = kinds.map((kind) => writeList(folder, kind));
    port = await freePort();
    const listener = {
      address: { socketAddress: { address: "127.0.0.1", portValue: port } },
      listenerFilters: [typed("filters.listener.tls_inspector.v3.TlsInspector", {})],
      filterChains: kinds.map(({ of = "p256" }, index) =>
        chainOf(`list-${index}`, authorities[of].issuer.certificate, lists[index] ?? ""),
      ),
    };
    envoy = await runEnvoy({ staticResources: { listeners: [listener] } });
  });

  after(() => envoy?.stop());

  for (const [index, kind] of kinds.entries())
    it(`is accepted exactly if Envoy applies it: ${JSON.stringify(kind)}`, async () => {
      const { issuer, ann, bob } = authorities[kind.of ?? "p256"];
      const isAdmitted = async (shows: typeof ann) =>
        (await askByTls({ port, host: `list-${index}`, shows })).answer === "200";
      const verdict = readRevocationLists(lists[index] ?? "", [new X509Certificate(issuer.certificate)]);
      const admitted = { ann: await isAdmitted(ann), bob: await isAdmitted(bob) };
      assert.equal(typeof verdict !== "string", admitted.ann && !admitted.bob, JSON.stringify({ admitted, verdict }));
    });
});
