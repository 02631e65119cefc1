import { X509Certificate } from "node:crypto";
import { ListenerReasonInvalidCertificateRef, type SecretObjectReference } from "@gatewright/crd-types/gateway/v1";
import { type CauseSubject, joinProblems, type Problem } from "../problem.ts";
import { formatKind } from "../messages.ts";
import { grantProblem, type Grants } from "../refs/index.ts";
import type { CertificateTables } from "./certificates.ts";
import { coreGroup, isSecret, keyOfRef, secretKind } from "./secret-refs.ts";
import type { TlsCertificate } from "../../core/ir/index.ts";
import { storedKinds } from "../../core/store/index.ts";

export type ListenerCertificates = {
  /** The usable certificates, each once: those that are valid now first, in the listener's order. */
  readonly names: readonly string[];
  /** Set if any reference is invalid, even if others are served. */
  readonly problem?: Problem;
  /** Problems that do not prevent serving a certificate. */
  readonly warnings: readonly Problem[];
};

/**
 * Resolves a listener's certificate references. Valid ones are served even if others are invalid. `entryOf` returns a
 * Secret's key in the tables.
 */
export function resolveCertificates(
  owner: { readonly kind: "Gateway" | "ListenerSet" | "XBackend"; readonly namespace: string },
  refs: readonly SecretObjectReference[],
  grants: Grants,
  { certificates, ages, lapsed }: CertificateTables,
  entryOf = (secret: string) => secret,
): ListenerCertificates {
  const [valid, outdated] = [new Set<TlsCertificate>(), new Set<TlsCertificate>()];
  const problems: Problem[] = [];
  const warnings: Problem[] = [];
  if (refs.length === 0)
    problems.push({ reason: ListenerReasonInvalidCertificateRef, message: "the listener has no certificateRefs" });
  for (const [index, ref] of refs.entries()) {
    const field = `tls.certificateRefs[${index}]`;
    const { group = coreGroup, kind = secretKind, namespace = owner.namespace, name } = ref;
    const key = keyOfRef(owner.namespace, ref);
    const invalid = (message: string, trouble?: CauseSubject["trouble"]) =>
      problems.push({
        reason: ListenerReasonInvalidCertificateRef,
        field,
        ...(trouble && { subject: { kind: secretKind, key, trouble } }),
        message,
      });
    if (!isSecret(ref)) {
      invalid(`${formatKind({ group, kind })} ${key} is not a Secret of the core group`);
      continue;
    }
    // Check the grant first, so that the message does not reveal whether the Secret exists.
    const from = { group: storedKinds[owner.kind].group, kind: owner.kind, namespace: owner.namespace };
    const forbidden = grantProblem(grants, from, { group, kind, namespace, name });
    if (forbidden !== undefined) {
      problems.push({ ...forbidden, field });
      continue;
    }
    const entry = entryOf(key);
    const view = certificates.get(entry);
    if (view === undefined) invalid(`Secret ${key} does not exist`, "missing");
    else if (view.kind === "unusable") invalid(`Secret ${key}: ${view.message}`, "invalid");
    else {
      (lapsed?.get(entry) ? outdated : valid).add(view.certificate);
      if (view.fault !== undefined)
        invalid(`Secret ${key}: ${view.fault}; its last usable certificate stays in effect`, "invalid");
      const expiryWarning = ages.get(entry);
      if (expiryWarning !== undefined)
        warnings.push({ reason: "certificate", field, message: `Secret ${key}: ${expiryWarning}` });
    }
  }

  const problem = joinProblems(problems);
  // Envoy chooses by name and key type, even a certificate that has expired. Without a server name, it takes the first.
  const unreplaced = [...outdated].filter((other) => !valid.values().some((each) => sharesName(each, other)));
  return { names: [...valid, ...unreplaced].map(({ name }) => name), ...(problem && { problem }), warnings };
}

/** Whether `certificate` is for one of the DNS names of `other`. */
function sharesName(certificate: TlsCertificate, other: TlsCertificate): boolean {
  const leaf = new X509Certificate(certificate.certificateChain);
  const { subjectAltName = "" } = new X509Certificate(other.certificateChain);
  return subjectAltName
    .matchAll(/(?:^|, )DNS:([\w.*-]+)/g)
    .some(([, name = ""]) => leaf.checkHost(name.replace("*", "any-name")) !== undefined);
}
