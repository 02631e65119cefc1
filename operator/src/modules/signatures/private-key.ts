import { createPrivateKey, type KeyObject, scryptSync } from "node:crypto";
import { secretbox } from "@noble/ciphers/salsa.js";
import { fieldOf, fieldsOf, parseJson, type Sensitive, textOf } from "../../core/lib/index.ts";
import { publicKeyProblem } from "./signer.ts";

const cosignKey = /-----BEGIN ENCRYPTED (?:SIGSTORE|COSIGN) PRIVATE KEY-----([^-]*)-----END/;
/** The memory that deriving a key from its password may take: twice what cosign's strongest parameters need. */
const maxmem = 256 * 1024 * 1024;

/** Reads a key of `cosign generate-key-pair`, or any private key in PEM. Returns the key, or what is wrong with it. */
export function parsePrivateKey(pem: string, password: Sensitive): KeyObject | string {
  if (!/-----BEGIN [A-Z ]*PRIVATE KEY-----/.test(pem)) return "is not a private key in PEM";
  const [, sealed] = cosignKey.exec(pem) ?? [];
  try {
    const key =
      sealed === undefined
        ? createPrivateKey({ key: pem, passphrase: password.reveal() })
        : createPrivateKey({ key: decryptCosignKey(sealed, password), format: "der", type: "pkcs8" });
    return publicKeyProblem(key) ?? key;
  } catch {
    return pem.includes("ENCRYPTED") ? "cannot be decrypted with the password in COSIGN_PASSWORD" : "is a damaged key";
  }
}

/**
 * Decrypts a private key of cosign:
 * https://github.com/sigstore/cosign/blob/v3.0.4/specs/SIGNATURE_SPEC.md#key-specification
 */
function decryptCosignKey(sealed: string, password: Sensitive): Buffer {
  const bytesOf = (value: unknown) => Buffer.from(textOf(value), "base64");
  const { kdf, cipher, ciphertext } = fieldsOf(parseJson(bytesOf(sealed).toString()));
  const { N, r, p } = fieldsOf(fieldOf(kdf, "params"));
  const cost = { N: Number(N), r: Number(r), p: Number(p), maxmem };
  const secret = scryptSync(password.reveal(), bytesOf(fieldOf(kdf, "salt")), 32, cost);
  return Buffer.from(secretbox(secret, bytesOf(fieldOf(cipher, "nonce"))).open(bytesOf(ciphertext)));
}
