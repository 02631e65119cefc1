import { X509Certificate } from "node:crypto";
import type { Translation } from "../../../gatewayapi/index.ts";
import { parseResourceUseKey, type TlsCertificate } from "../../../core/ir/index.ts";
import { fieldOf, listOf, textOf } from "../../../core/lib/index.ts";
import type { CertificateItem, ServedCertificate } from "../items.ts";
import { opaqueId, parseObjectName } from "./names.ts";

type CertificateSummary = Pick<ServedCertificate, "hostnames" | "validFromMs" | "expiresMs">;

const summaryCache = new WeakMap<TlsCertificate, CertificateSummary>();

/** The certificates that Envoys are sent or lack, once for each Gateway or ListenerSet that uses them. */
export function* certificateItems({ listenerGroups, statuses, ir }: Translation): Generator<CertificateItem> {
  function* itemOf(parent: string, secret: string, listeners: readonly string[]): Generator<CertificateItem> {
    const certificate = ir.secrets.get(secret);
    if (certificate === undefined) return;
    const id = opaqueId(parent, secret, ...listeners);
    yield {
      type: "certificate",
      id,
      object: parseObjectName(parent),
      listeners,
      content: { kind: "served", secret, ...summarizeCertificate(certificate) },
    };
  }
  for (const parent of listenerGroups.keys()) {
    const listeners = listenerGroups.get(parent)?.listeners.filter(({ isCopy }) => !isCopy) ?? [];
    for (const secret of new Set(listeners.flatMap(({ certificates }) => certificates))) {
      const names = listeners.filter(({ certificates }) => certificates.includes(secret)).map(({ name }) => name);
      yield* itemOf(parent, secret, names);
    }
    yield* unusableCertificates(parent, statuses.get(parent)?.status);
  }
  for (const use of ir.secretUses.keys()) {
    const { proxy, name } = parseResourceUseKey(use);
    if (ir.secretUses.get(use)?.has(proxy)) yield* itemOf(`Gateway ${proxy}`, name, []);
  }
}

const unusableReasons = new Set(["InvalidCertificateRef", "InvalidClientCertificateRef", "RefNotPermitted"]);

/** The status of a Gateway reports its client certificate, and that of each listener the listener's certificates. */
function* unusableCertificates(parent: string, status: unknown): Generator<CertificateItem> {
  for (const part of [status, ...listOf(fieldOf(status, "listeners"))]) {
    const refs = listOf(fieldOf(part, "conditions")).find((each) => fieldOf(each, "type") === "ResolvedRefs");
    if (!unusableReasons.has(textOf(fieldOf(refs, "reason")))) continue;
    const listeners = part === status ? [] : [textOf(fieldOf(part, "name"))];
    yield {
      type: "certificate",
      id: opaqueId(parent, "", ...listeners),
      object: parseObjectName(parent),
      listeners,
      content: { kind: "unusable", message: textOf(fieldOf(refs, "message")) },
    };
  }
}

/** The hosts for which clients reject all of a listener's certificates. A certificate's wildcard stands for one label. */
export function uncoveredHosts(
  hosts: readonly string[],
  secrets: readonly string[],
  { ir }: Translation,
): readonly string[] {
  const certificates = secrets.flatMap((secret) => ir.secrets.get(secret) ?? []);
  if (certificates.length === 0) return [];
  const names = certificates.flatMap((certificate) =>
    summarizeCertificate(certificate).hostnames.map((name) => name.toLowerCase()),
  );
  return hosts.filter((host) => host !== "*" && !names.includes(host) && !names.includes(host.replace(/^[^.]+/, "*")));
}

function summarizeCertificate(certificate: TlsCertificate): CertificateSummary {
  const summary = summaryCache.get(certificate) ?? readChain(certificate.certificateChain);
  summaryCache.set(certificate, summary);
  return summary;
}

function readChain(pem: string): CertificateSummary {
  const chain = pem.split(/(?=-----BEGIN CERTIFICATE-----)/).map((text) => new X509Certificate(text));
  const names = chain[0]?.subjectAltName?.split(", ") ?? [];
  return {
    hostnames: names.filter((name) => name.startsWith("DNS:")).map((name) => name.slice("DNS:".length)),
    validFromMs: Math.max(...chain.map(({ validFromDate }) => validFromDate.getTime())),
    expiresMs: Math.min(...chain.map(({ validToDate }) => validToDate.getTime())),
  };
}
