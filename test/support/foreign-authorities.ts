// CAs that other programs make, as the `data` of the Secret in which an admin would provide them.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { SecretData } from "../../operator/src/cluster/identity/index.ts";
import { needProgram } from "./needs.ts";
import { testProgram } from "./test-programs.ts";

export type Authority = { readonly certificate: string; readonly privateKey: string };

function authorityIn(text: string, index = 0): Authority {
  const blocks = (label: string) => text.match(new RegExp(`-----BEGIN ${label}-----[^-]*-----END .*\n`, "g")) ?? [];
  return { certificate: blocks("CERTIFICATE")[index] ?? "", privateKey: blocks(".*PRIVATE KEY")[index] ?? "" };
}

type OpensslOptions = {
  /** The arguments of `-newkey`. Default: P-256. */
  readonly key?: string;
  readonly subject?: string;
  readonly extensions?: readonly string[];
  /** The string types of names. */
  readonly mask?: string;
  readonly issuer?: Authority;
};

export function opensslAuthority(options: OpensslOptions = {}): Authority {
  // By default, the CA has the same subject as the certificates of the mesh.
  const { key = "ec -pkeyopt group:P-256", subject = "/CN=gatewright", extensions = [], mask, issuer } = options;
  const openssl = needProgram("openssl");
  const cwd = mkdtempSync(join(tmpdir(), "gatewright-authority-"));
  try {
    const config = ["[req]", "distinguished_name=name", `string_mask=${mask ?? "utf8only"}`, "x509_extensions=ca"];
    const ofAuthority = ["[name]", "[ca]", "basicConstraints=critical,CA:true", ...extensions];
    writeFileSync(join(cwd, "config"), [...config, ...ofAuthority, ""].join("\n"));
    if (issuer) writeFileSync(join(cwd, "issuer"), issuer.certificate + issuer.privateKey);
    const command = `req -x509 -config config -days 90 -nodes -utf8 -multivalue-rdn -keyout - -newkey ${key}`;
    const args = [...command.split(" "), "-subj", subject, ...(issuer ? ["-CA", "issuer", "-CAkey", "issuer"] : [])];
    return authorityIn(execFileSync(openssl, args, { cwd, encoding: "utf8", stdio: "pipe" }));
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

const goAuthority = async (key: "rsa" | "ecdsa"): Promise<Authority> =>
  authorityIn(execFileSync(await testProgram("goAuthority"), [key], { encoding: "utf8" }));

const keytoolAuthority = (index: number): Authority =>
  authorityIn(readFileSync(join(import.meta.dirname, "keytool-authorities.pem"), "utf8"), index);

/** `chain` follows the CA in `tls.crt`, and `trusted` is `ca.crt`. */
export function secretDataOf(
  authority: Authority,
  { chain = [], trusted }: { readonly chain?: readonly Authority[]; readonly trusted?: Authority } = {},
): SecretData {
  return {
    "tls.crt": btoa([authority, ...chain].map(({ certificate }) => certificate).join("")),
    "tls.key": btoa(authority.privateKey),
    ...(trusted && { "ca.crt": btoa(trusted.certificate) }),
  };
}

/** As cert-manager writes a CA whose issuer is an intermediate CA. */
export function belowIntermediate(): SecretData {
  const root = opensslAuthority({ subject: "/CN=root" });
  const middle = opensslAuthority({ subject: "/CN=middle", issuer: root });
  return secretDataOf(opensslAuthority({ issuer: middle }), { chain: [middle], trusted: root });
}

const byOpenssl = (options: OpensslOptions) => () => secretDataOf(opensslAuthority(options));
const withIdentifier = (value: string) =>
  byOpenssl({ extensions: [`subjectKeyIdentifier=${value}`, "authorityKeyIdentifier=none"] });

/** CAs that must work. */
export const foreignAuthorities: Readonly<Record<string, () => SecretData | Promise<SecretData>>> = {
  "Go, RSA": async () => secretDataOf(await goAuthority("rsa")),
  "Go, ECDSA": async () => secretDataOf(await goAuthority("ecdsa")),
  "keytool, RSA": () => secretDataOf(keytoolAuthority(0)),
  "keytool, an intermediate with its root": () => secretDataOf(keytoolAuthority(1), { trusted: keytoolAuthority(0) }),
  "keytool, an intermediate alone": () => secretDataOf(keytoolAuthority(1)),
  "openssl, RSA": byOpenssl({ key: "rsa:2048" }),
  "openssl, P-521": byOpenssl({ key: "ec -pkeyopt group:P-521" }),
  "openssl, Ed25519": byOpenssl({ key: "ed25519" }),
  "openssl, below an intermediate": belowIntermediate,
  "openssl, no key identifier": withIdentifier("none"),
  "openssl, a key identifier of one byte": withIdentifier("00"),
  "openssl, a key identifier of 32 bytes": withIdentifier("f0".repeat(32)),
  "openssl, a name with several values in one part": byOpenssl({ subject: "/O=b+OU=a/CN=Zürich\\, 東京 🔑" }),
  "openssl, a name in T61String and BMPString": byOpenssl({ subject: "/O=Zürich/CN=東京", mask: "default" }),
  "openssl, rare alternative names": byOpenssl({
    extensions: ["subjectAltName=otherName:1.2.3.4;UTF8:ca,RID:1.2.3.5", "subjectKeyIdentifier=0102"],
  }),
};
