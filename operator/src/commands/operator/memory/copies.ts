// Encodes last known good objects (settings, certificates, auth filters, pruned specs) for the ConfigMaps and Secrets
// that keep them across restarts. Each release must read the copies that other releases write.
import { hash } from "node:crypto";
import { isDefaultsName } from "@gatewright/crd-types/internal";
import { isRawObject } from "../../../cluster/kubernetes/index.ts";
import { readClusterObject } from "../../../cluster/source/kubernetes/index.ts";
import { fieldOf, fieldsOf, ownLabels, parseJson, textOf } from "../../../core/lib/index.ts";
import { type Change, isStoredKind, objectKey } from "../../../core/store/index.ts";
import {
  type LastKnownGood,
  lastKnownGoodKey,
  type LastKnownGoodName,
  parseRevision,
  parseTlsSecret,
  toSavedMeshConfig,
} from "../../../gatewayapi/index.ts";
import { type ConfigMapData, joinText, splitText } from "../saved-data.ts";

const topicByKind = {
  GatewayClass: "settings",
  XMesh: "settings",
  Gateway: "settings",
  Secret: "certificates",
  Guard: "guards",
  Spec: "specs",
} as const satisfies Record<LastKnownGood["kind"], string>;

export type CopyTopic = (typeof topicByKind)[LastKnownGood["kind"]];

/** The two parts of a copy's name. */
export function splitCopyName(name: LastKnownGoodName): { readonly topic: CopyTopic; readonly id: string } {
  const topic = topicByKind[name.kind];
  return { topic, id: `-${hash("sha256", topic === "settings" ? lastKnownGoodKey(name) : name.key).slice(0, 16)}` };
}

/**
 * The name of the entry with the key, the `uid` and the last known good revision of a Secret. Like the other two names,
 * it is one that the operator keeps even when it reads a Secret that nothing refers to.
 */
const originEntry = "secret.key";

/** Undefined if the entry needs no copy. A private key is copied only while its own Secret is unusable. */
export function encodeLastKnownGood(entry: LastKnownGood): ConfigMapData | undefined {
  if (entry.kind === "Secret") {
    const { certificate, uid, revision = "", fault } = entry.certificate;
    if (fault === undefined) return undefined;
    return {
      "tls.crt": btoa(certificate.certificateChain),
      "tls.key": btoa(certificate.privateKey.reveal()),
      [originEntry]: btoa(`${entry.key} ${uid} ${revision}`.trim()),
    };
  }
  if ("change" in entry) {
    const { object } = entry.change;
    // The version is fixed, so that a status update does not cause the copy to be written again.
    const metadata = { ...object?.metadata, resourceVersion: "1" };
    return splitText(JSON.stringify({ ...object, metadata, status: undefined }));
  }
  const { kind, key: name, config, ...more } = entry;
  return config && splitText(JSON.stringify({ owner: { kind, name, ...more }, ...config.metadata, spec: config.spec }));
}

/** Undefined if the copy is damaged. */
export function decodeLastKnownGood(topic: CopyTopic, data: ConfigMapData): LastKnownGood | undefined {
  if (topic === "certificates") return parseCertificate(data);
  const saved = fieldsOf(parseJson(joinText(data)));
  if (topic === "settings") return parseSettings(saved);
  const { kept: _, unread: __, pruned: ___, ...object } = saved;
  const change = parseObject(object);
  return change && { kind: topic === "guards" ? "Guard" : "Spec", key: `${change.kind} ${change.key}`, change };
}

function parseObject(object: unknown): Change | undefined {
  const kind = textOf(fieldOf(object, "kind"));
  const parsed = isStoredKind(kind) && isRawObject(object) ? readClusterObject(kind, object) : undefined;
  return parsed?.kind === "change" ? parsed.change : undefined;
}

function parseCertificate(data: ConfigMapData): LastKnownGood | undefined {
  const origin = Buffer.from(data[originEntry] ?? "", "base64").toString();
  const [key = "", uid = "", resourceVersion = ""] = origin.split(" ");
  const [namespace = "", name = ""] = key.split("/");
  const metadata = { namespace, name, uid, resourceVersion };
  const certificate = parseTlsSecret({ apiVersion: "v1", kind: "Secret", type: "kubernetes.io/tls", metadata, data });
  return certificate.kind === "usable" ? { kind: "Secret", key, certificate } : undefined;
}

function parseSettings({
  owner,
  name,
  namespace,
  spec,
  ...version
}: ReturnType<typeof fieldsOf>): LastKnownGood | undefined {
  const metadata = { ...version, name: textOf(name), namespace: textOf(namespace), resourceVersion: "" };
  const configOf = (fields: unknown) => {
    const object = parseObject({ kind: "MeshConfig", metadata, spec: fieldsOf(fields) })?.object;
    return object?.kind === "MeshConfig" ? toSavedMeshConfig(object) : undefined;
  };
  const config = configOf(spec);
  if (config === undefined) return undefined;
  // Earlier releases ignore the fields of `owner` that they do not know.
  const { kind, name: key, uid, className, revision, defaults, isNew, stated } = fieldsOf(owner);
  const common = { key: textOf(key), config, ...parseRevision(revision) };
  const statedSpec = stated === undefined ? undefined : configOf(stated)?.spec;
  if (kind === "Gateway")
    return {
      kind,
      uid: textOf(uid),
      className: textOf(className),
      ...common,
      ...(statedSpec && { stated: statedSpec }),
    };
  const defaultsFields = {
    ...(isDefaultsName(defaults) && { defaults }),
    ...(isNew === true && { isNew: true as const }),
  };
  return kind === "GatewayClass" || kind === "XMesh" ? { kind, ...common, ...defaultsFields } : undefined;
}

/**
 * Releases up to 0.5.0 saved nothing about Gateways. But a Gateway's Service shows that it was served, and by which
 * class.
 */
export function inferGatewayFromService({ object }: Change): LastKnownGood | undefined {
  if (object?.kind !== "Service" || object.metadata.labels?.[ownLabels.managedBy] !== "gatewright") return undefined;
  const { namespace = "", labels, ownerReferences } = object.metadata;
  const owner = ownerReferences?.find(({ kind }) => kind === "Gateway");
  const className = labels[ownLabels.gatewayClass] ?? "";
  return owner && { kind: "Gateway", key: objectKey(namespace, owner.name), uid: owner.uid, className };
}
