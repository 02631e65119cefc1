import { createPublicKey, X509Certificate } from "node:crypto";
import { fieldOf, fieldsOf, isFields, listOf, parseJson, textOf } from "../../core/lib/index.ts";
import { parseRegex } from "../../core/regex/index.ts";
import type { SignaturePolicy } from "../types.ts";
import { parsePublicKey } from "./signer.ts";

/** A mistake in a signature policy. `field` is relative to the policy. */
export type PolicyProblem = { readonly field: string; readonly message: string };

/**
 * Finds the unreadable entries of a MeshConfig's cosign policy. They accept no signature; the others stay in effect.
 */
export function signaturePolicyProblems(policy: SignaturePolicy): readonly PolicyProblem[] {
  const { publicKeys = [], identities = [], trustRoot } = policy;
  const at = (field: string, message: unknown) => (typeof message === "string" ? [{ field, message }] : []);
  return [
    ...publicKeys.flatMap((pem, index) => at(`publicKeys[${index}]`, parsePublicKey(pem))),
    ...identities.flatMap(({ subjectRegex }, index) => {
      const regex = subjectRegex === undefined ? undefined : parseRegex(subjectRegex);
      return at(`identities[${index}].subjectRegex`, regex?.kind === "invalid" && regex.message);
    }),
    ...at("trustRoot", trustRoot !== undefined && rootProblem(parseJson(trustRoot))),
  ];
}

/**
 * Says what is wrong with a trust root, if anything:
 * https://github.com/sigstore/protobuf-specs/blob/v0.5.0/protos/sigstore_trustroot.proto
 */
function rootProblem(root: unknown): string | undefined {
  if (!isFields(root)) return "is not a JSON object, such as the output of cosign trusted-root create";
  const { certificateAuthorities, timestampAuthorities, tlogs, ctlogs } = root;
  if (listOf(certificateAuthorities).length === 0) return "has no certificateAuthorities";
  if (listOf(tlogs).length + listOf(timestampAuthorities).length === 0)
    return "has neither tlogs nor timestampAuthorities, so nothing attests when a signature was made";
  const damaged = [
    ...Object.entries({ certificateAuthorities, timestampAuthorities }).flatMap(findDamagedEntries(readAuthority)),
    ...Object.entries({ tlogs, ctlogs }).flatMap(findDamagedEntries(readLog)),
  ];
  return damaged[0] && `${damaged[0]} cannot be read`;
}

const findDamagedEntries =
  (read: (entry: unknown) => unknown) =>
  ([list, entries]: readonly [string, unknown]): readonly string[] =>
    listOf(entries).flatMap((entry, index) => {
      try {
        return read(entry) ? [] : [`${list}[${index}]`];
      } catch {
        return [`${list}[${index}]`];
      }
    });

const bytesOf = (value: unknown): Buffer => Buffer.from(textOf(fieldOf(value, "rawBytes")), "base64");

const readAuthority = (authority: unknown): unknown =>
  listOf(fieldOf(fieldOf(authority, "certChain"), "certificates")).map((each) => new X509Certificate(bytesOf(each)))[0];

function readLog(log: unknown): unknown {
  const { publicKey, logId } = fieldsOf(log);
  const type = textOf(fieldOf(publicKey, "keyDetails")).startsWith("PKCS1") ? "pkcs1" : "spki";
  return isFields(logId) && createPublicKey({ key: bytesOf(publicKey), format: "der", type });
}
