import {
  type Gateway,
  GatewayReasonInvalidClientCertificateRef,
  GatewayReasonRefNotPermitted,
  ListenerReasonRefNotPermitted,
  type SecretObjectReference,
} from "@gatewright/crd-types/gateway/v1";
import type { Problem } from "../problem.ts";
import type { Grants } from "../refs/index.ts";
import { resolveCertificates } from "./certificate-refs.ts";
import { backendSecretKeyOf, type CertificateTables } from "./certificates.ts";

/**
 * The client certificate that a Gateway presents to backends, and why its reference is not resolved. Without a
 * certificate, backends that require one reject the Gateway.
 */
export function resolveClientCertificate(
  { metadata, spec }: Gateway,
  grants: Grants,
  tables: CertificateTables,
): { readonly clientCertificate?: string; readonly problem?: Problem; readonly warnings?: readonly Problem[] } {
  const ref = spec.tls?.backend?.clientCertificateRef;
  if (ref === undefined) return {};
  const owner = { kind: "Gateway", namespace: metadata.namespace ?? "" } as const;
  const found = clientCertificateOf(owner, ref, grants, tables);
  if (typeof found === "string")
    return { clientCertificate: found, warnings: clientCertificateWarnings(owner, ref, grants, tables) };
  const { kept, ...problem } = found;
  return { ...(kept !== undefined && { clientCertificate: kept }), problem };
}

const fields = { Gateway: "spec.tls.backend.clientCertificateRef", XBackend: "spec.tls.clientCertificateRef" } as const;

/**
 * The name of the certificate, or why the reference is not resolved. `kept` is the name of the Secret's last usable
 * certificate, if that stays in effect.
 */
export function clientCertificateOf(
  owner: { readonly kind: keyof typeof fields; readonly namespace: string },
  ref: SecretObjectReference,
  grants: Grants,
  tables: CertificateTables,
): string | (Problem & { readonly kept?: string }) {
  const {
    names: [name],
    problem,
  } = resolveForBackends(owner, ref, grants, tables);
  if (problem === undefined) return name ?? "";
  const reason =
    problem.reason === ListenerReasonRefNotPermitted
      ? GatewayReasonRefNotPermitted
      : GatewayReasonInvalidClientCertificateRef;
  const { subject, message } = problem;
  return { reason, field: fields[owner.kind], ...(subject && { subject }), message, ...(name && { kept: name }) };
}

const resolveForBackends = (...[owner, ref, grants, tables]: Parameters<typeof clientCertificateOf>) =>
  resolveCertificates(owner, [ref], grants, tables, (secret) =>
    tables.certificates.get(backendSecretKeyOf(secret)) ? backendSecretKeyOf(secret) : secret,
  );

/** Warns of a client certificate that expires soon, or is not valid now. */
export const clientCertificateWarnings = (
  ...[owner, ref, grants, tables]: Parameters<typeof clientCertificateOf>
): readonly Problem[] =>
  resolveForBackends(owner, ref, grants, tables).warnings.map((each) => ({ ...each, field: fields[owner.kind] }));
