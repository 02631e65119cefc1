// We judge keys, certificates and revocation lists before Envoy gets them. For what openssl writes, both must agree.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import {
  type CommonTlsContextSchema,
  UpstreamTlsContextSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/tls_pb";
import fc from "fast-check";
import { type Init, packAny } from "../../../operator/src/core/proto/index.ts";
import { parseTlsSecret } from "../../../operator/src/gatewayapi/gateway/certificate.ts";
import { readCertificates } from "../../../operator/src/gatewayapi/trust/index.ts";
import { readRevocationLists } from "../../../operator/src/gatewayapi/trust/revocation-lists.ts";
import { fuzzSettings } from "../../support/fuzz.ts";
import { needProgram } from "../../support/needs.ts";
import { type Judge, startJudge } from "../support/judge.ts";

const any = <const T>(...values: readonly T[]) => fc.constantFrom(...values);
const curve = (name: string, more = "") => `EC -pkeyopt ec_paramgen_curve:${name}${more}`;
const rsa = (bits: number, more = "") => `RSA -pkeyopt rsa_keygen_bits:${bits}${more}`;

/** The options of `openssl genpkey -algorithm`. */
const key = fc.oneof(
  { weight: 2, arbitrary: any(curve("P-256"), curve("P-384"), curve("P-521"), rsa(2048), "ED25519") },
  any(
    ...["P-224", "secp256k1", "brainpoolP256r1"].map((name) => curve(name)),
    curve("P-256", " -pkeyopt ec_param_enc:explicit"),
    rsa(1024),
    rsa(2048, " -pkeyopt rsa_keygen_pubexp:3"),
    rsa(2048, " -pkeyopt rsa_keygen_pubexp:17179869185"),
    rsa(2048, " -pkeyopt rsa_keygen_primes:3"),
    "RSA-PSS",
    "ED448",
  ),
);

const party = fc.record({
  key,
  digest: any("sha1", "sha224", "sha256", "sha256", "sha384", "sha512", "sha3-256"),
  mask: any("utf8only", "pkix", "default", "nombstr", "MASK:0x800", "MASK:0x100"),
  subject: any(
    "/CN=a",
    "/O=Süd/CN=a",
    "/O=東京/CN=a",
    "/C=DE/serialNumber=1/emailAddress=a@b.c",
    "/DC=b/CN=a+OU=c",
    "/INN=123456789012",
  ),
  serial: any("1", "0", "-5", `0x${"ff".repeat(20)}`),
  days: any("1", "40000"),
  extensions: fc.subarray([
    "subjectAltName=DNS:a.test,IP:::1,URI:spiffe://a/b,email:a@b.c",
    "keyUsage=critical,digitalSignature,keyCertSign,cRLSign",
    "extendedKeyUsage=serverAuth,clientAuth",
    "nameConstraints=critical,permitted;DNS:test",
    "certificatePolicies=1.2.3.4",
    "crlDistributionPoints=URI:http://a.test/list",
    "1.2.3.4=critical,ASN1:UTF8String:unknown",
  ]),
});

const inputs = fc.record({
  authority: party,
  leaf: party,
  /** The options of `openssl pkey`. */
  keyForm: any("", "-traditional", "-text", "-ec_conv_form compressed"),
  chain: any("leaf", "leaf authority", "authority leaf", "leaf authority authority"),
  lineEnd: any("\n", "\r\n"),
  list: fc.record({
    revoked: any("", "", ",keyCompromise"),
    extensions: any(
      "",
      "authorityKeyIdentifier=keyid",
      "authorityKeyIdentifier=issuer:always",
      "issuerAltName=DNS:a.test",
    ),
    hasNumber: fc.boolean(),
    days: any("1", "40000"),
  }),
});

type ValueOf<T> = T extends fc.Arbitrary<infer Value> ? Value : never;

describe("our verdicts on what openssl writes", function () {
  before(() => needProgram("openssl"));
  const settings = fuzzSettings(30);
  this.timeout(120_000 + settings.numRuns * 2_000);
  let folder: string;
  let judge: Judge;
  const keyFiles = new Map<string, string>();

  before(async () => {
    [folder, judge] = await Promise.all([mkdtemp(join(tmpdir(), "gatewright-openssl-")), startJudge()]);
  });
  after(async () => {
    await judge?.close();
    await rm(folder, { recursive: true });
  });

  const openssl = async (words: string, ...more: readonly string[]) =>
    (await promisify(execFile)("openssl", [...words.split(" ").filter(Boolean), ...more], { cwd: folder })).stdout;
  const write = (name: string, text: string) => writeFile(join(folder, name), text);
  const digestOf = ({ key: kind, digest }: ValueOf<typeof party>) => (kind.startsWith("ED") ? undefined : digest);

  async function keyFile(options: string): Promise<string> {
    const name = keyFiles.get(options) ?? `${keyFiles.size}.key`;
    if (!keyFiles.has(options)) await openssl(`genpkey -out ${name} -algorithm ${options}`);
    keyFiles.set(options, name);
    return name;
  }

  async function issue(name: string, own: ValueOf<typeof party>, issuer?: ValueOf<typeof party>): Promise<string> {
    await write("req.cnf", `[req]\ndistinguished_name=names\nstring_mask=${own.mask}\n[names]\n`);
    const digest = digestOf(issuer ?? own);
    const signing = `${digest ? `-${digest}` : ""} ${issuer ? `-CA authority -CAkey ${await keyFile(issuer.key)}` : ""}`;
    const extensions = [`basicConstraints=CA:${issuer === undefined}`, ...own.extensions].map(
      (each) => `-addext ${each}`,
    );
    await openssl(
      `req -x509 -config req.cnf -utf8 -key ${await keyFile(own.key)} -set_serial ${own.serial} -days ${own.days}`,
      ...`-out ${name} -subj ${own.subject} ${signing} ${extensions.join(" ")}`.split(" ").filter(Boolean),
    );
    return readFile(join(folder, name), "utf8");
  }

  async function listOf({ authority, list }: ValueOf<typeof inputs>): Promise<string> {
    await write("index", list.revoked && `R\t400101000000Z\t250101000000Z${list.revoked}\t0A\tunknown\t/CN=b\n`);
    await write("number", "01\n");
    const lines = [
      list.hasNumber && "crlnumber=number",
      list.extensions && `crl_extensions=own\n[own]\n${list.extensions}`,
    ];
    await write("ca.cnf", `[ca]\ndefault_ca=it\n[it]\ndatabase=index\n${lines.filter(Boolean).join("\n")}\n`);
    const signing = `-cert authority -keyfile ${await keyFile(authority.key)} -md ${digestOf(authority) ?? "default"}`;
    return openssl(`ca -gencrl -config ca.cnf -crldays ${list.days} ${signing}`);
  }

  /** Undefined if openssl itself refuses the options, as for a name that its type of string cannot hold. */
  async function filesOf(input: ValueOf<typeof inputs>) {
    try {
      const authority = await issue("authority", input.authority);
      const parties = { authority, leaf: await issue("leaf", input.leaf, input.authority) };
      const file = await keyFile(input.leaf.key);
      const privateKey = await openssl(`pkey -in ${file} ${input.keyForm}`).catch(() => openssl(`pkey -in ${file}`));
      const chain = input.chain.split(" ").map((name) => (name === "leaf" ? parties.leaf : authority));
      return { ...parties, privateKey, chain: chain.join(""), list: await listOf(input) };
    } catch (error) {
      if (typeof (error as { code?: unknown }).code === "number") return undefined;
      throw error;
    }
  }

  const inline = (value: string) => ({ specifier: { case: "inlineString", value } }) as const;
  function envoysError(commonTlsContext: Init<typeof CommonTlsContextSchema>) {
    const value = packAny(UpstreamTlsContextSchema, { commonTlsContext });
    return judge.errorOf({ transportSocket: { name: "tls", configType: { case: "typedConfig", value } } });
  }
  const presenting = (chain: string, privateKey: string) =>
    envoysError({ tlsCertificates: [{ certificateChain: inline(chain), privateKey: inline(privateKey) }] });
  const trusting = (pem: string) =>
    envoysError({ validationContextType: { case: "validationContext", value: { trustedCa: inline(pem) } } });

  it("are Envoy's, for keys, chains, CAs and revocation lists", async () => {
    const differences: string[] = [];
    const verdicts = new Set<string>();
    for (const input of fc.sample(inputs, settings)) {
      const files = await filesOf(input);
      if (files === undefined) continue;
      const stored = (text: string) => text.replaceAll("\n", input.lineEnd);
      const compare = (what: string, ours: string | undefined, envoys: string | undefined) => {
        verdicts.add(`${what} ${envoys === undefined ? "accepted" : "rejected"}`);
        if ((ours === undefined) !== (envoys === undefined))
          differences.push(`${what}: we: ${ours}; Envoy: ${envoys}\n${JSON.stringify(input)}`);
      };

      // Envoy gets what we have made of a Secret. If we refuse it, Envoy must reject even its tidy form.
      const stringData = { "tls.crt": stored(files.chain), "tls.key": stored(files.privateKey) };
      const metadata = { name: "a", namespace: "a" };
      const secret = parseTlsSecret({
        apiVersion: "v1",
        kind: "Secret",
        type: "kubernetes.io/tls",
        metadata,
        stringData,
      });
      const tidy = files.leaf + (input.chain === "leaf" ? "" : files.authority);
      if (secret.kind === "unusable") compare("key", secret.message, await presenting(tidy, files.privateKey));
      else {
        const { certificateChain, privateKey } = secret.certificate;
        compare("key", undefined, await presenting(certificateChain, privateKey.reveal()));
      }

      const read = readCertificates(stored(files.authority), "ca.crt");
      compare("CA", read.kind === "unusable" ? read.message : undefined, await trusting(files.authority));
      if (read.kind === "unusable") continue;

      // Envoy checks a list's signature only when a client connects. revocation-lists.test.ts compares that.
      const lists = readRevocationLists(stored(files.list), [new X509Certificate(files.authority)]);
      const problem = typeof lists === "string" && !/signature|RSA-PSS/.test(lists) ? lists : undefined;
      compare("list", problem, await trusting(files.authority + files.list));
    }
    assert.ok(differences.length === 0, `${differences.length} differences:\n${differences.slice(0, 20).join("\n")}`);
    for (const verdict of ["key accepted", "key rejected", "CA accepted", "list accepted"])
      assert.ok(verdicts.has(verdict), `no input had the verdict ${verdict}`);
  });
});
