import { createAuthority, lifetimeFrom } from "../../../cluster/identity/index.ts";
import type { Fields } from "../../../core/lib/index.ts";
import { readClusterObject } from "../../../cluster/source/kubernetes/index.ts";
import { type Change, isStoredKind, storedKinds } from "../../../core/store/index.ts";
import { namespaceOf, type Ref } from "../context.ts";
import { type Reference, referencesOf } from "../references.ts";
import type { Snapshot } from "./snapshot.ts";

const yearMs = 365 * 24 * 3_600_000;

/** Valid objects in the place of those that are referred to and may not be read. They never leave this process. */
export async function standInsFor(
  { changes, forbidden, isUnread }: Snapshot,
  controllerName: string,
): Promise<readonly Change[]> {
  if (forbidden.length === 0) return [];
  const present = new Set(changes.map(({ kind, key }) => `${kind} ${key}`));
  const references = changes.flatMap((change) => referencesOf(change, change.object));
  const unread = references.filter(
    ({ to }) => isUnread(to.kind, namespaceOf(to.key)) && !present.has(`${to.kind} ${to.key}`),
  );
  const { certificate, privateKey } = await createAuthority(lifetimeFrom(Date.now(), yearMs));

  function contentOf(kind: string, uses: readonly Reference[]): Fields | undefined {
    // The data of a filter decides what it does, and cannot be assumed.
    if ((kind === "Secret" || kind === "ConfigMap") && uses.some(({ from }) => from.kind === "HTTPFilter"))
      return undefined;
    if (uses.some(({ from }) => from.field?.endsWith("imagePullSecret")))
      return { type: "kubernetes.io/dockerconfigjson", data: { ".dockerconfigjson": btoa('{"auths":{}}') } };
    const ports = uses.flatMap(({ from, fields: { port } }) =>
      typeof port === "number" ? [{ port, protocol: from.kind === "UDPRoute" ? "UDP" : "TCP" }] : [],
    );
    const contents: Readonly<Record<string, Fields>> = {
      Secret: {
        type: "kubernetes.io/tls",
        data: { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey.reveal()), "ca.crt": btoa(certificate) },
      },
      ConfigMap: {
        data: uses.some(({ from }) => from.field?.endsWith("parametersRef")) ? {} : { "ca.crt": certificate },
      },
      ClusterTrustBundle: { spec: { trustBundle: certificate } },
      GatewayClass: { spec: { controllerName } },
      MeshConfig: { spec: {} },
      Service: { spec: { ports: [...new Map(ports.map((each) => [`${each.protocol} ${each.port}`, each])).values()] } },
    };
    return contents[kind];
  }

  const objects = [...Map.groupBy(unread, ({ to }) => `${to.kind} ${to.key}`).values()].flatMap((uses) =>
    uses[0] ? changeOf(uses[0].to, contentOf(uses[0].to.kind, uses)) : [],
  );
  return [
    ...objects,
    ...references.filter(({ to }) => isUnread("ReferenceGrant", namespaceOf(to.key))).flatMap(grantFor),
  ];
}

function grantFor({ from, to }: Reference): readonly Change[] {
  const [source, target] = [namespaceOf(from.key), namespaceOf(to.key)];
  if (source === target || source === "" || target === "" || from.field?.startsWith("spec.parentRef")) return [];
  const kindOf = ({ kind }: Ref) => ({ group: isStoredKind(kind) ? storedKinds[kind].group : "", kind });
  const key = `${target}/${from.kind}-of-${source}-to-${to.kind}`.toLowerCase();
  return changeOf(
    { kind: "ReferenceGrant", key },
    { spec: { from: [{ ...kindOf(from), namespace: source }], to: [kindOf(to)] } },
  );
}

function changeOf({ kind, key }: Ref, content: Fields | undefined): readonly Change[] {
  if (content === undefined || !isStoredKind(kind)) return [];
  const namespace = namespaceOf(key);
  const metadata = { name: key.slice(key.indexOf("/") + 1), resourceVersion: "0", ...(namespace && { namespace }) };
  const reading = readClusterObject(kind, { ...content, metadata });
  return reading.kind === "change" ? [reading.change] : [];
}
