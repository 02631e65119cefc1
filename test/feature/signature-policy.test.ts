// What the webhook and `check` say of spec.modules.signatures.
import assert from "node:assert/strict";
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { validateMeshConfig } from "../../operator/src/gatewayapi/index.ts";
import { captureIo } from "../support/capture-io.ts";
import { makeCertificate } from "../support/certificates.ts";
import { classWithModules } from "../support/module-manifests.ts";

const pemOf = (key: KeyObject) => key.export({ type: "spki", format: "pem" });
const { certificate, privateKey, keys } = makeCertificate({ dnsNames: ["signer"] });
const key = pemOf(keys.publicKey);
const identities = [{ issuer: "https://ci.example", subject: "ada@example.com" }];
const [seed] = Object.values<{ targets: Record<string, string> }>(
  JSON.parse(readFileSync(fileURLToPath(import.meta.resolve("@sigstore/tuf/seeds.json")), "utf8")),
);
const publicRoot = JSON.parse(Buffer.from(seed?.targets["trusted_root.json"] ?? "", "base64").toString());
const withRoot = (edit: object) => ({ identities, trustRoot: JSON.stringify({ ...publicRoot, ...edit }) });

function remarksOn(signatures: object): readonly string[] {
  const metadata = { name: "mesh", namespace: "system" };
  const mesh = {
    apiVersion: "config.aether.io/v1",
    kind: "MeshConfig",
    metadata,
    spec: { modules: { signatures } },
  } as const;
  return Object.entries(validateMeshConfig(mesh, "system")).flatMap(([severity, remarks]) =>
    remarks.map(({ field, message }) => `${severity} ${field?.replace("spec.modules.signatures.", "")}: ${message}`),
  );
}

async function check(signatures: object) {
  const io = captureIo(
    classWithModules({ signatures })
      .map((each) => JSON.stringify(each))
      .join("\n---\n"),
  );
  return { code: await runCli(["check", "-"], io), text: io.written() + io.complaints() };
}

describe("spec.modules.signatures", () => {
  it("takes keys as editors and YAML leave them, and Sigstore's own trust root", () => {
    const publicKeys = [
      key,
      key.replaceAll("\n", "\r\n"),
      key.replaceAll("\n", " "),
      `\n${key}`.replaceAll("\n", "\n  "),
    ];
    assert.deepEqual(remarksOn({ publicKeys, ...withRoot({}) }), []);
  });

  const small = generateKeyPairSync("rsa", { modulusLength: 1024 }).publicKey;
  for (const [signatures, expected] of [
    [{ publicKeys: [key, privateKey] }, /^problems publicKeys\[1\]: is a private key; give its public key$/],
    [{ publicKeys: [key + key] }, /^problems publicKeys\[0\]: has several PEM blocks/],
    [{ publicKeys: [certificate] }, /^problems publicKeys\[0\]: is not a public key in PEM/],
    [{ publicKeys: [key.replace("MF", "")] }, /^problems publicKeys\[0\]: is a damaged public key/],
    [{ publicKeys: [pemOf(small)] }, /^problems publicKeys\[0\]: .* less than 2048 bits/],
    [
      { publicKeys: [pemOf(generateKeyPairSync("x25519").publicKey)] },
      /^problems publicKeys\[0\]: is of the type x25519/,
    ],
    [{ identities: [{ issuer: "a", subjectRegex: "*" }] }, /^problems identities\[0\].subjectRegex: RE2 rejects it/],
    [{ identities, trustRoot: certificate }, /^problems trustRoot: is not a JSON object/],
    [withRoot({ certificateAuthorities: [] }), /^problems trustRoot: has no certificateAuthorities/],
    [withRoot({ tlogs: [], timestampAuthorities: [] }), /^problems trustRoot: has neither tlogs nor/],
    [withRoot({ ctlogs: [{}] }), /^problems trustRoot: ctlogs\[0\] cannot be read/],
    [{ publicKeys: [key], trustRoot: withRoot({}).trustRoot }, /^warnings trustRoot: has no effect without identities/],
  ] as const)
    it(`has among its ${expected.source.replaceAll(/[$^\\]/g, "")}`, () => {
      assert.equal(remarksOn(signatures).length, 1);
      assert.match(remarksOn(signatures).join(), expected);
    });

  it("is known to check", async function () {
    this.timeout(60_000);
    assert.equal((await check({ publicKeys: [key], identities })).code, 0);
    for (const [signatures, expected] of [
      [{}, /publicKeys or identities must be set/],
      [{ publicKeys: [] }, /spec\.modules\.signatures\.publicKeys/],
      [{ identities: [{ issuer: "a" }] }, /exactly one of subject and subjectRegex/],
      [{ publicKeys: [privateKey] }, /spec\.modules\.signatures\.publicKeys\[0\].*is a private key/],
    ] as const) {
      const { code, text } = await check(signatures);
      assert.deepEqual(
        [code, expected.test(text), text.includes(privateKey.split("\n")[1] ?? "")],
        [1, true, false],
        text,
      );
    }
  });
});
