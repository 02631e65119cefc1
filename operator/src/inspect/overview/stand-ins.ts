// Makes up valid stubs for missing Services, Secrets and the like. Only offline analysis uses them.
import { createPrivateKey, createPublicKey, hash } from "node:crypto";
import { kinds } from "@gatewright/crd-types";
import { readObjects } from "../../cluster/source/index.ts";
import { fieldOf, type Fields, textOf } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { type BackendKind, type Change, isBackendKind, isStoredKind, storedKinds } from "../../core/store/index.ts";
import { backendDefinitionOf, placeholderUid } from "../../gatewayapi/index.ts";
import { findReferences, type ObjectFieldRef, type ObjectReference } from "./references.ts";

/** The certificate of stubs: a self-signed CA, valid from 1970 to 9999. Its private key is the number 1. */
const stubCertificatePem = `-----BEGIN CERTIFICATE-----
MIIBKjCB0KADAgECAgEBMAoGCCqGSM49BAMCMBMxETAPBgNVBAMMCHN0YW5kLWlu
MCAXDTcwMDEwMTAwMDAwMFoYDzk5OTkxMjMxMDAwMDAwWjATMREwDwYDVQQDDAhz
dGFuZC1pbjBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABGsX0fLhLEJH+Lzm5WOk
QPJ3A32BLeszoPShOUXYmMKWT+NC4v4af5uO5+tKfA+eFivOM1drMV7Oy7ZAaDe/
UfWjEzARMA8GA1UdEwEB/wQFMAMBAf8wCgYIKoZIzj0EAwIDSQAwRgIhAOA1tnEJ
DN+lLlj1KeRaUq2vHgzEC+TMIobyF3Vms9gjAiEA0fSCg8qsLRnnvEGXHzhhpHBJ
TY3xCauD4J6/l2OvLTQ=
-----END CERTIFICATE-----
`;

const stubPrivateKey = (): string =>
  createPrivateKey({
    key: Buffer.from(`30310201010420${"1".padStart(64, "0")}a00a06082a8648ce3d030107`, "hex"),
    format: "der",
    type: "sec1",
  }).export({ format: "pem", type: "pkcs8" });

/** The content of each stub depends on its name, so that `diff` sees a reference to another one as a change. */
const contentMarker = (name: string): string => hash("sha256", name).slice(0, 8);

/** The stub certificate, with a marker in place of its name. Nothing verifies its signature. */
function stubCertificateFor({ key }: ObjectFieldRef): string {
  const [begin, ...lines] = stubCertificatePem.trimEnd().split("\n");
  const marked = btoa(atob(lines.slice(0, -1).join("")).replaceAll("stand-in", contentMarker(key)));
  return [begin, ...(marked.match(/.{1,64}/g) ?? []), lines.at(-1), ""].join("\n");
}

const stubJwks = (kid: string): string =>
  JSON.stringify({ keys: [{ ...createPublicKey(stubCertificatePem).export({ format: "jwk" }), kid }] });

/** Makes up an object that satisfies all `uses`. Returns none for kinds whose content cannot be assumed. */
export function createStubFor(
  ref: ObjectFieldRef,
  uses: readonly ObjectReference[],
  controllerName: string,
): readonly Change[] {
  if (isBackendKind(ref.kind)) return stubBackendFor(ref.kind, ref.key, uses);
  switch (ref.kind) {
    case "Secret":
      return createValidObject(ref, stubSecretFor(ref, uses));
    case "ConfigMap":
      return createValidObject(ref, { data: { "ca.crt": stubCertificateFor(ref), ...stubDataEntriesFor(uses) } });
    case "ClusterTrustBundle":
      return createValidObject(ref, { spec: { ...signerOf(ref.key), trustBundle: stubCertificateFor(ref) } });
    case "GatewayClass":
      return createValidObject(ref, { spec: { controllerName } });
    case "MeshConfig":
      return createValidObject(ref, { spec: {} });
    default:
      return [];
  }
}

/** A ReferenceGrant that permits this reference. */
export function referenceGrantFor(from: ObjectFieldRef, to: ObjectFieldRef): readonly Change[] {
  const [source, target] = [namespaceOf(from.key), namespaceOf(to.key)];
  if (source === target || source === "" || target === "") return [];
  const name = to.key.slice(target.length + 1);
  const kindOf = ({ kind }: ObjectFieldRef) => ({ group: isStoredKind(kind) ? storedKinds[kind].group : "", kind });
  return createValidObject(
    { kind: "ReferenceGrant", key: `${target}/${from.kind}-of-${source}-to-${to.kind}-${name}`.toLowerCase() },
    { spec: { from: [{ ...kindOf(from), namespace: source }], to: [{ ...kindOf(to), name }] } },
  );
}

function stubBackendFor(kind: BackendKind, key: string, uses: readonly ObjectReference[]): readonly Change[] {
  const referencedPort = uses.map(({ fields }) => fields["port"]).find((port) => typeof port === "number");
  const backendStub = createValidObject(
    { kind, key },
    { spec: backendDefinitionOf(kind).standIn({ all: stubPortsFor(uses), stated: referencedPort }) },
  );
  // A stub may itself refer to a backend, such as the Service of an endpoint picker. That needs a stub too.
  const nestedReferences = backendStub.flatMap(({ object }) => findReferences({ kind, key }, object));
  return [
    ...backendStub,
    ...nestedReferences.flatMap((use) =>
      isBackendKind(use.to.kind) ? stubBackendFor(use.to.kind, use.to.key, [use]) : [],
    ),
  ];
}

function stubSecretFor(ref: ObjectFieldRef, uses: readonly ObjectReference[]): Fields {
  if (uses.some(({ from }) => from.field?.endsWith("imagePullSecret")))
    return { type: "kubernetes.io/dockerconfigjson", stringData: { ".dockerconfigjson": '{"auths":{}}' } };
  const entries = stubDataEntriesFor(uses);
  if (uses.length > 0 && uses.every(({ from }) => from.kind === "HTTPFilter")) return { stringData: entries };
  const tls = { "tls.crt": stubCertificateFor(ref), "tls.key": stubPrivateKey(), "ca.crt": stubCertificateFor(ref) };
  return { type: "kubernetes.io/tls", stringData: { ...entries, ...tls } };
}

/** The entries of a stub that HTTPFilters read. The name of the referring field says what each must contain. */
const stubDataEntriesFor = (uses: readonly ObjectReference[]): Fields =>
  Object.fromEntries(
    uses
      .filter(({ from }) => from.kind === "HTTPFilter")
      .map(({ from: { field = "" }, to, fields }) => {
        const purpose = `${field} ${textOf(fields["field"])}`;
        const key = textOf(fields["key"]) || ".htpasswd";
        const marker = contentMarker(`${to.kind} ${to.key} ${key}`);
        if (/users/i.test(purpose)) return [key, `user:{SHA}${btoa(marker.padEnd(20, "-"))}`];
        return [key, /jwt|jwks/i.test(purpose) ? stubJwks(marker) : `value${marker}`];
      }),
  );

/** The signer of a bundle, taken from its name, which has the form `example.com:signer:name` if there is one. */
function signerOf(name: string): Fields {
  const parts = name.split(":").slice(0, -1);
  return parts.length === 0 ? {} : { signerName: parts.join("/") };
}

/** The ports that references name, and the ports `http` and `tls` for references without a port. */
function stubPortsFor(uses: readonly ObjectReference[]): readonly Fields[] {
  const ports = new Map<string, Fields>();
  for (const { from, fields } of uses) {
    const protocol = from.kind === "UDPRoute" ? "UDP" : "TCP";
    const port = fieldOf(fields["port"], "number") ?? fields["port"];
    if (typeof port !== "number") continue;
    const id = `port-${port}-${protocol.toLowerCase()}`;
    ports.set(id, { name: textOf(fields["sectionName"]) || (ports.get(id)?.["name"] ?? id), port, protocol });
  }
  const names = new Set(["http", "tls", ...uses.map(({ fields }) => textOf(fields["sectionName"]))]);
  for (const { name } of ports.values()) names.delete(textOf(name));
  names.delete("");
  const taken = new Set([...ports.values()].map(({ port }) => port));
  const free = Array.from({ length: taken.size + names.size }, (_, index) => index + 1).filter((n) => !taken.has(n));
  return [...ports.values(), ...[...names].map((name, index) => ({ name, port: free[index] }))];
}

/** Creates an object with this content and the defaults of its schema. Returns an empty list if it is invalid. */
export function createValidObject({ kind, key }: ObjectFieldRef, content: Fields, labels?: Fields): readonly Change[] {
  if (!isStoredKind(kind)) return [];
  const namespace = namespaceOf(key);
  const metadata = {
    name: key.slice(key.indexOf("/") + 1),
    ...(namespace && { namespace }),
    ...(labels && { labels }),
    ...(kind === "HTTPFilter" && { uid: placeholderUid }),
  };
  const { objects } = readObjects({ apiVersion: kinds[kind].apiVersion, kind, metadata, ...content });
  return objects.filter(isChange);
}

const isChange = <T extends { readonly kind: string; readonly object: { readonly kind?: string } }>(
  read: T,
): read is T & Change => read.object.kind === read.kind;
