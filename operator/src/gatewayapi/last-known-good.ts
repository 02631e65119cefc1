// Defines the last known good copies of settings, certificates and specs, which stay in effect when an object is
// deleted or becomes invalid, and picks the newer of two: operator/src/operator/README.md
import type { MeshConfig, MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import type { Gateway, GatewayClass } from "@gatewright/crd-types/gateway/v1";
import type { TlsCertificate } from "../core/ir/index.ts";
import type { Table } from "../core/lib/index.ts";
import { type Change, type Store, storedKinds, storeKeyOf } from "../core/store/index.ts";
import { formatList } from "./messages.ts";
import type { TableForms } from "./table-form.ts";

export type UsableCertificate = {
  readonly kind: "usable";
  readonly certificate: TlsCertificate;
  readonly notBeforeMs: number;
  /** When the certificate expires, or the intermediate CA `endingIssuer` in its chain, if that expires sooner. */
  readonly notAfterMs: number;
  readonly endingIssuer?: string;
  /** The `uid` of the Secret. */
  readonly uid?: string;
  /** A resourceVersion at which the Secret had this certificate. */
  readonly revision?: number;
  /** Why the Secret's present content is unusable. `certificate` is then the last one that was usable. */
  readonly fault?: string;
  /** Why only backends can get the certificate: Envoy would reject it in a listener. */
  readonly listenerFault?: string;
};

type LastGoodSettings = {
  readonly key: string;
  /** The owner's resourceVersion when it last moved to another MeshConfig or class. */
  readonly revision?: number;
} & (
  | {
      readonly kind: "GatewayClass" | "XMesh";
      /** The settings, without the defaults. `isNew`: the class had served no Gateway when we first saw it. */
      readonly config: MeshConfig;
      readonly isNew?: true;
    }
  /** A Gateway that has been served. */
  | {
      readonly kind: "Gateway";
      readonly uid: string;
      readonly className: string;
      /**
       * The settings, including those inherited from the class. Undefined if the Gateway was only served by a release
       * that did not save them.
       */
      readonly config?: MeshConfig;
      /** The Gateway's own MeshConfig, before inheritance, if that differs from `config`. */
      readonly stated?: MeshConfigSpec;
      /** The forms of its large route tables, by their keys. */
      readonly tables?: TableForms;
    }
);

/** The last known good input of the object with this `key`. */
export type LastKnownGood = { readonly key: string } & (
  | LastGoodSettings
  | {
      readonly kind: "Secret";
      readonly certificate: UsableCertificate;
      /** The certificates before it, newest first, in case Envoy rejects it. They are not saved. */
      readonly earlier?: readonly UsableCertificate[];
    }
  /**
   * Whole objects, by kind and key. `Guard`: a fail-closed filter, such as authentication, that was deleted with its
   * CRD. `Spec`: an object with fields that another version of its CRD prunes.
   */
  | { readonly kind: "Guard" | "Spec"; readonly change: Change }
);

export type LastKnownGoodName = Pick<LastKnownGood, "kind" | "key">;

export const lastKnownGoodKey = ({ kind, key }: LastKnownGoodName): string => `${kind} ${key}`;

type WithLastKnownGood = { readonly memory?: Pick<Table<LastKnownGood>, "get"> };

export function lastKnownGood<K extends LastKnownGood["kind"]>(
  { memory }: WithLastKnownGood,
  kind: K,
  key: string,
): (LastKnownGood & { readonly kind: K }) | undefined {
  const isWanted = (kept: LastKnownGood | undefined): kept is LastKnownGood & { readonly kind: K } =>
    kept?.kind === kind;
  const found = memory?.get(lastKnownGoodKey({ kind, key }));
  return isWanted(found) ? found : undefined;
}

/** The last known good certificates of a Secret, newest first. A recreated Secret inherits none. */
export const lastGoodCertificates = (
  kept: LastKnownGood | undefined,
  uid: string | undefined,
): readonly UsableCertificate[] =>
  kept?.kind === "Secret" ? [kept.certificate, ...(kept.earlier ?? [])].filter((each) => each.uid === uid) : [];

/** Renewals that no Envoy has judged yet may be good, too. */
const maxRecentCertificates = 2;

/** Adds to the entry that replaces `before` the most recent earlier certificates, and those whose chain is in `needed`. */
export function withEarlierCertificates(
  next: LastKnownGood & { readonly kind: "Secret" },
  before: LastKnownGood | undefined,
  needed: ReadonlySet<string>,
): LastKnownGood {
  const { uid, certificate, fault } = next.certificate;
  const known = lastGoodCertificates(before, uid);
  const at = known.findIndex((each) => each.certificate.certificateChain === certificate.certificateChain);
  // A fallback has passed over the newer ones for their faults. If the owner has put an older one back, they may be good.
  const others = known.filter((_, index) => (fault === undefined ? index !== at : index > at));
  const earlier = others.filter(
    (each, index) => index < maxRecentCertificates || needed.has(each.certificate.certificateChain),
  );
  return earlier.length === 0 ? next : { ...next, earlier };
}

/** A recreated Gateway inherits nothing from its predecessor. */
export function lastGoodGatewayAt(inputs: WithLastKnownGood, key: string, uid = "") {
  const kept = lastKnownGood(inputs, "Gateway", key);
  return kept?.uid === uid ? kept : undefined;
}

export const lastGoodGateway = (inputs: WithLastKnownGood, gateway: Gateway) =>
  lastGoodGatewayAt(inputs, storeKeyOf(gateway), gateway.metadata.uid);

/** The reference to the last settings of a class. Undefined if those were the defaults. */
export function lastGoodParametersRef(
  inputs: WithLastKnownGood,
  className: string,
): GatewayClass["spec"]["parametersRef"] {
  const { metadata: { name = "", namespace = "" } = {}, spec = {} } =
    lastKnownGood(inputs, "GatewayClass", className)?.config ?? {};
  if (name === "" || Object.keys(spec).length === 0) return undefined;
  return { group: storedKinds.MeshConfig.group, kind: "MeshConfig", name, namespace };
}

/** What is kept of a MeshConfig: its spec and its version. One without a name stands for the defaults. */
export function toSavedMeshConfig({ metadata = {}, spec = {} }: Partial<MeshConfig> = {}): MeshConfig {
  const { name = "", namespace = "", creationTimestamp, generation } = metadata;
  const version = creationTimestamp && generation ? { creationTimestamp, generation } : {};
  return { apiVersion: "config.aether.io/v1", kind: "MeshConfig", metadata: { name, namespace, ...version }, spec };
}

/**
 * Whether `one` is known to hold a later version of the same input. Replicas can remember different versions, because
 * one that lists a kind again, or has just started, never sees the intermediate versions.
 */
export function supersedes(one: LastKnownGood, other: LastKnownGood): boolean {
  if ("change" in one || "change" in other) return false;
  if (one.kind !== "Secret") return other.kind !== "Secret" && hasLaterSettings(one, other);
  return other.kind === "Secret" && wasWrittenLater(one.certificate, other.certificate);
}

/** Certificate dates are ignored, since an owner may withdraw a certificate by restoring an older one. */
function wasWrittenLater(one: UsableCertificate, other: UsableCertificate): boolean {
  if (one.uid !== other.uid || !one.revision || !other.revision) return false;
  if (one.revision !== other.revision) return one.revision > other.revision;
  // After a restore of etcd, a revision can belong to two different certificates. All replicas must then choose the
  // same one.
  return one.certificate.certificateChain > other.certificate.certificateChain;
}

function hasLaterSettings(one: LastGoodSettings, other: LastGoodSettings): boolean {
  if (one.kind === "Gateway" && other.kind === "Gateway" && one.uid !== other.uid) return false;
  if (settingsSourceOf(one) !== settingsSourceOf(other)) return (one.revision ?? 0) > (other.revision ?? 0);
  const [a, b] = [one.config?.metadata, other.config?.metadata];
  if (!a?.creationTimestamp || !a.generation || !b?.creationTimestamp || !b.generation) return false;
  return (Date.parse(a.creationTimestamp) - Date.parse(b.creationTimestamp) || a.generation - b.generation) > 0;
}

const settingsSourceOf = (kept: LastGoodSettings): string =>
  `${kept.config?.metadata.name} ${kept.kind === "Gateway" ? kept.className : ""}`;

/** Records when the owner switched to these settings. Other edits keep the revision, and so cause no write. */
export function withRevision(
  next: LastGoodSettings,
  inputs: WithLastKnownGood & { readonly store: Store },
): LastGoodSettings {
  const before = lastKnownGood(inputs, next.kind, next.key);
  const owner = inputs.store.objects[next.kind].get(next.key);
  const hasMoved = before !== undefined && settingsSourceOf(before) !== settingsSourceOf(next);
  return { ...next, ...parseRevision(hasMoved ? owner?.metadata.resourceVersion : before?.revision) };
}

/** A resourceVersion as a field of an entry. A non-numeric one cannot be compared, and is left out. */
export const parseRevision = (version: unknown): { readonly revision?: number } =>
  Number(version) > 0 ? { revision: Number(version) } : {};

export const describePruned = (fields: readonly string[]): string =>
  `its CRD has pruned ${formatList(fields)}; the previous spec stays in effect until you edit it`;

export const prunedAdvice = "apply a CRD that has these fields, and then apply the object again";
