// What stays in effect when the cluster loses it: docs/adr/0116-a-class-keeps-its-settings.md
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { Gateway, GatewayClass } from "@gatewright/crd-types/gateway/v1";
import type { TlsCertificate } from "../core/ir/index.ts";
import type { Table } from "../core/lib/index.ts";
import { type Change, keyOf, storedKinds } from "../core/store/index.ts";
import { listed } from "./messages.ts";

export type UsableCertificate = {
  readonly kind: "usable";
  readonly certificate: TlsCertificate;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** The `uid` of the Secret. */
  readonly uid?: string;
  /** Why the Secret's present content is unusable. `certificate` is then the last one that was usable. */
  readonly fault?: string;
};

/** An entry of the memory: the last usable input of the object with this `key`. */
export type Kept = { readonly key: string } & (
  | { readonly kind: "GatewayClass" | "XMesh"; readonly config: MeshConfig }
  /** A Gateway that has been served. Its `config` is unknown if only a release that did not save it has served it. */
  | { readonly kind: "Gateway"; readonly uid: string; readonly className: string; readonly config?: MeshConfig }
  | { readonly kind: "Secret"; readonly certificate: UsableCertificate }
  /** A `Guard` has vanished with its CRD, and a `Spec` has fields that a CRD prunes. Their keys begin with a kind. */
  | { readonly kind: "Guard" | "Spec"; readonly change: Change }
);

export type KeptName = Pick<Kept, "kind" | "key">;

export const memoryKey = ({ kind, key }: KeptName): string => `${kind} ${key}`;

type Remembering = { readonly memory?: Pick<Table<Kept>, "get"> };

export function recall<K extends Kept["kind"]>(
  { memory }: Remembering,
  kind: K,
  key: string,
): (Kept & { readonly kind: K }) | undefined {
  const isWanted = (kept: Kept | undefined): kept is Kept & { readonly kind: K } => kept?.kind === kind;
  const found = memory?.get(memoryKey({ kind, key }));
  return isWanted(found) ? found : undefined;
}

/** A Gateway that was created again gets nothing from its predecessor. */
export function recallGateway(inputs: Remembering, gateway: Gateway) {
  const kept = recall(inputs, "Gateway", keyOf(gateway));
  return kept?.uid === (gateway.metadata.uid ?? "") ? kept : undefined;
}

/** The reference to the last settings of a class. Undefined if those were the defaults. */
export function recallReference(inputs: Remembering, className: string): GatewayClass["spec"]["parametersRef"] {
  const { metadata: { name = "", namespace = "" } = {}, spec = {} } =
    recall(inputs, "GatewayClass", className)?.config ?? {};
  if (name === "" || Object.keys(spec).length === 0) return undefined;
  return { group: storedKinds.MeshConfig.group, kind: "MeshConfig", name, namespace };
}

/** What is kept of a MeshConfig: its spec and its version. One without a name stands for the defaults. */
export function keptConfig({ metadata = {}, spec = {} }: Partial<MeshConfig> = {}): MeshConfig {
  const { name = "", namespace = "", creationTimestamp, generation } = metadata;
  const version = creationTimestamp && generation ? { creationTimestamp, generation } : {};
  return { apiVersion: "config.aether.io/v1", kind: "MeshConfig", metadata: { name, namespace, ...version }, spec };
}

/**
 * Whether `one` is known to hold a later version of the same input. Replicas can remember different versions, because
 * one that lists a kind again, or has just started, never sees those in between.
 */
export function supersedes(one: Kept, other: Kept): boolean {
  const [a, b] = [versionOf(one), versionOf(other)];
  if (a === undefined || b === undefined || a.input !== b.input) return false;
  return a.sinceMs === b.sinceMs ? a.rank > b.rank : a.sinceMs > b.sinceMs;
}

function versionOf(kept: Kept) {
  if ("change" in kept) return undefined;
  if (kept.kind === "Secret") {
    // A Secret has no generation. Of two certificates that begin together, all replicas choose the same.
    const { uid, notBeforeMs, certificate } = kept.certificate;
    return { input: uid, sinceMs: notBeforeMs, rank: certificate.certificateChain };
  }
  const { name, creationTimestamp, generation } = kept.config?.metadata ?? {};
  if (!creationTimestamp || !generation) return undefined;
  const input = kept.kind === "Gateway" ? `${name} ${kept.uid} ${kept.className}` : name;
  return { input, sinceMs: Date.parse(creationTimestamp), rank: generation };
}

export const describePruned = (fields: readonly string[]): string =>
  `its CRD has pruned ${listed(fields)}; the former spec stays in force until you edit it`;

export const prunedAdvice = "apply a CRD that has these fields, and then the object again";
