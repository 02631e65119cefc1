// Encodes last known good objects (settings, certificates, auth filters, pruned specs) for the ConfigMaps and Secrets
// that keep them across restarts.
import { hash } from "node:crypto";
import { isRawObject } from "../../cluster/kubernetes/index.ts";
import { readClusterObject } from "../../cluster/source/kubernetes/index.ts";
import { fieldOf, fieldsOf, parseJson, textOf } from "../../core/lib/index.ts";
import { type Change, isStoredKind } from "../../core/store/index.ts";
import {
  type LastKnownGood,
  lastKnownGoodKey,
  type LastKnownGoodName,
  parseRevision,
  parseTableForms,
  parseTlsSecret,
  toSavedMeshConfig,
} from "../../gatewayapi/index.ts";
import { type ConfigMapData, formatSettingsCopy, joinText, readSettingsCopy, splitText } from "../../stored/index.ts";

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
  const { config, ...owner } = entry;
  return config && formatSettingsCopy(owner, config);
}

/** Undefined if the copy is damaged. */
export function decodeLastKnownGood(topic: CopyTopic, data: ConfigMapData): LastKnownGood | undefined {
  if (topic === "certificates") return parseCertificate(data);
  if (topic === "settings") return parseSettings(data);
  const { kept: _, unread: __, pruned: ___, ...object } = fieldsOf(parseJson(joinText(data)));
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

function parseSettings(data: ConfigMapData): LastKnownGood | undefined {
  const copy = readSettingsCopy(data);
  if (copy === undefined) return undefined;
  const metadata = { ...copy.metadata, resourceVersion: "" };
  const configOf = (spec: unknown) => {
    const object = parseObject({ kind: "MeshConfig", metadata, spec: fieldsOf(spec) })?.object;
    return object?.kind === "MeshConfig" ? toSavedMeshConfig(object) : undefined;
  };
  const config = configOf(copy.spec);
  if (config === undefined) return undefined;
  const { kind, key, owner } = copy;
  const { uid, className, revision, isNew, stated, tables } = owner;
  const common = { key, config, ...parseRevision(revision) };
  if (kind !== "Gateway") return { kind, ...common, ...(isNew === true && { isNew }) };
  const statedSpec = stated === undefined ? undefined : configOf(stated)?.spec;
  return {
    kind,
    uid: textOf(uid),
    className: textOf(className),
    ...common,
    ...(statedSpec && { stated: statedSpec }),
    ...(tables !== undefined && { tables: parseTableForms(tables) }),
  };
}
