// Looks up objects in the quarantine: the table of objects that are left out of the configuration because Envoy NACKed
// them. The keys that are built here can also name a part of an object, such as one listener.
import { hash } from "node:crypto";
import { type ConfigurationKey, secretOfCertificate, type TlsCertificate } from "../core/ir/index.ts";
import type { Table } from "../core/lib/index.ts";
import type { Change } from "../core/store/index.ts";
import { entryText } from "./entry-text.ts";
import {
  objectVersionOf,
  ownerQuarantineKey,
  quarantineKey,
  quarantineKeyAs,
  quarantineKeyIn,
  type RejectedConfig,
} from "./inputs.ts";

type VersionedName = {
  readonly metadata: { readonly name?: string; readonly namespace?: string; readonly generation?: number };
};

/** Envoy's error, if it rejected this version of the object. */
export function objectRejectionOf(
  quarantine: Table<RejectedConfig>,
  kind: string,
  object: VersionedName,
): string | undefined {
  const { namespace = "", name = "" } = object.metadata;
  const rejection = quarantine.get(quarantineKey(kind, namespace, name));
  return rejection?.content === objectVersionOf(object) ? rejection.message : undefined;
}

/** Says that Envoy rejects `what`, and why, if `key` is in quarantine. */
export function describeRejection(quarantine: Table<RejectedConfig>, key: string, what: string): string | undefined {
  const rejection = quarantine.get(key);
  return rejection && `Envoy rejects ${what}: ${rejection.message}`;
}

/** Envoy demands more of a listener's certificate than of one that it presents to backends. */
export type CertificateUse = "any" | "listener";

/** The key for one certificate of a Secret, which may be an earlier, last known good one. */
export const certQuarantineKey = ({ name, certificateChain }: TlsCertificate, use: CertificateUse): string =>
  quarantineKeyAs(`Secret ${secretOfCertificate(name)}`, `${use} certificate ${digestOf(certificateChain)}`);

/**
 * The key for an object's CAs, as one Gateway or one namespace uses them. With one key for all, a Gateway's owner could
 * choose an Envoy image that rejects a common CA, and so take it from everybody.
 */
export const caQuarantineKey = (
  object: string,
  user: { readonly proxy: ConfigurationKey } | { readonly namespace: string },
): string =>
  "proxy" in user ? quarantineKeyIn(object, user.proxy) : quarantineKeyAs(object, `CA of ${user.namespace}`);

/** The quarantine's key for one listener of a Gateway or ListenerSet, by its `parentKey`. */
export const listenerQuarantineKey = (parent: string, name: string): string =>
  quarantineKeyAs(parent, `listener ${name}`);

/** The quarantine's key for the filter chain of a TLSRoute's host. A route that is left out still keeps its hosts. */
export const chainQuarantineKey = (proxy: ConfigurationKey, chain: string): string =>
  quarantineKeyAs(ownerQuarantineKey(proxy), `chain ${chain}`);

/** The key among rejected listeners for what the requests of one route table need: the table, its hosts, extensions. */
export const routesRejectionKey = (routeTable: string): string => `${routeTable}|routes`;

/** The certificates, keys and revocation lists of an object. Undefined if its kind cannot have any. */
export function tlsTextOf(object: Change["object"]): string | undefined {
  if (object?.kind === "ClusterTrustBundle") return object.spec.trustBundle;
  if (object?.kind !== "Secret" && object?.kind !== "ConfigMap") return undefined;
  return ["tls.crt", "tls.key", "ca.crt", "ca.crl"].map((name) => entryText(object, name)).join("\n");
}

/** Like `objectVersionOf`, also for Secrets and ConfigMaps, which have no generation. */
export function contentVersionOf(object: NonNullable<Change["object"]>): string {
  const text = tlsTextOf(object);
  return text === undefined ? objectVersionOf(object) : digestOf(text);
}

const digestOf = (text: string): string => hash("sha256", text).slice(0, 32);
