import { X509Certificate } from "node:crypto";
import type { Translation } from "../../../gatewayapi/index.ts";
import { parseResourceUseKey, type TlsCertificate } from "../../../core/ir/index.ts";
import type { CertificateItem } from "../items.ts";
import { opaqueId, parseObjectName } from "./names.ts";

type CertificateSummary = Pick<CertificateItem, "hostnames" | "expiresMs">;

const summaryCache = new WeakMap<TlsCertificate, CertificateSummary>();

/** The certificates that Envoys are sent, once for each Gateway or ListenerSet that uses them. */
export function* certificateItems({ listenerGroups, ir }: Translation): Generator<CertificateItem> {
  function* itemOf(parent: string, secret: string, listeners: readonly string[]): Generator<CertificateItem> {
    const certificate = ir.secrets.get(secret);
    if (certificate === undefined) return;
    const id = opaqueId(parent, secret, ...listeners);
    yield {
      type: "certificate",
      id,
      object: parseObjectName(parent),
      secret,
      listeners,
      ...summarizeCertificate(certificate),
    };
  }
  for (const parent of listenerGroups.keys()) {
    const listeners = listenerGroups.get(parent)?.listeners.filter(({ isCopy }) => !isCopy) ?? [];
    for (const secret of new Set(listeners.flatMap(({ certificates }) => certificates))) {
      const names = listeners.filter(({ certificates }) => certificates.includes(secret)).map(({ name }) => name);
      yield* itemOf(parent, secret, names);
    }
  }
  for (const use of ir.secretUses.keys()) {
    const { proxy, name } = parseResourceUseKey(use);
    if (ir.secretUses.get(use)?.has(proxy)) yield* itemOf(`Gateway ${proxy}`, name, []);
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
    expiresMs: Math.min(...chain.map(({ validToDate }) => validToDate.getTime())),
  };
}
