// Reads the input of `gatewright import` from a cluster: the objects of ingress-nginx, or those of Envoy Gateway.
import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../../../cluster/kubernetes/index.ts";
import { fieldsOf, isFields, listOf, textOf } from "../../../core/lib/index.ts";
import { ImportError } from "../import-error.ts";
import { controllerArguments, isControllerConfig } from "../nginx/controller.ts";
import { parseNamespacedRef } from "../nginx/values.ts";
import { dataOf, dig, type ImportInput, type SourceObject, stringMapOf, toSourceObject } from "./objects.ts";

type Requester = Pick<ApiServer, "request">;

const listPaths = {
  Ingress: "/apis/networking.k8s.io/v1/ingresses",
  IngressClass: "/apis/networking.k8s.io/v1/ingressclasses",
  Service: "/api/v1/services",
  Deployment: "/apis/apps/v1/deployments",
  DaemonSet: "/apis/apps/v1/daemonsets",
};

/** Sends only GET requests. Of Secrets, it reads only those for basic authentication, never certificates. */
export async function readIngressNginxObjects(api: ApiServer): Promise<ImportInput> {
  const objects = (
    await Promise.all(Object.entries(listPaths).map(([kind, path]) => listObjects(api, kind, path)))
  ).flat();
  const labelled = await listObjects(api, "ConfigMap", "/api/v1/configmaps", "app.kubernetes.io/name=ingress-nginx");
  objects.push(...labelled.filter(isControllerConfig));
  const get = createOnceReader(api);
  // The loop also visits what it appends: the controller's ConfigMap refers to others.
  for (const object of objects)
    for (const [setting, value] of settingsOf(object)) {
      const kind = kindReferencedBy(setting);
      const { namespace, name } = parseNamespacedRef(value, object.namespace);
      if (kind !== undefined) objects.push(...(await get(kind, namespace, name)));
    }
  return { objects, unreadable: [] };
}

/** The kinds for an import from Envoy Gateway by their group, with the versions that a cluster may serve. */
const gatewayKinds = [
  [
    "gateway.networking.k8s.io",
    "v1 v1beta1 v1alpha3 v1alpha2",
    "GatewayClass Gateway ListenerSet HTTPRoute GRPCRoute TLSRoute TCPRoute UDPRoute ReferenceGrant BackendTLSPolicy",
  ],
  [
    "gateway.envoyproxy.io",
    "v1alpha1",
    "SecurityPolicy BackendTrafficPolicy ClientTrafficPolicy EnvoyExtensionPolicy EnvoyPatchPolicy EnvoyProxy HTTPRouteFilter Backend",
  ],
] as const;

/** Reads the objects for Envoy Gateway. Of Secrets, it reads only those with API keys, for their entry names. */
export async function readEnvoyGatewayObjects(api: Requester): Promise<ImportInput> {
  async function listServed(group: string, versions: string, kind: string): Promise<readonly SourceObject[]> {
    const plural = `${kind
      .toLowerCase()
      .replace(/s$/, "se")
      .replace(/([cx])y$/, "$1ie")}s`;
    for (const version of versions.split(" ")) {
      const path = `/apis/${group}/${version}/${plural}`;
      const { status } = await api.request({ method: "GET", path, query: { limit: 1 } });
      if (status !== 404) return listObjects(api, kind, path);
    }
    return [];
  }
  const lists = gatewayKinds.flatMap(([group, versions, kinds]) =>
    kinds.split(" ").map((kind) => listServed(group, versions, kind)),
  );
  const objects = (await Promise.all([...lists, listObjects(api, "Namespace", "/api/v1/namespaces")])).flat();
  const get = createOnceReader(api);
  const named: SourceObject[] = [];
  for (const { namespace, value } of objects) {
    for (const name of configMapsIn(value["spec"])) named.push(...(await get("ConfigMap", namespace, name)));
    for (const ref of listOf(dig(value, "spec", "apiKeyAuth", "credentialRefs")))
      named.push(...(await get("Secret", textOf(dig(ref, "namespace")) || namespace, textOf(dig(ref, "name")))));
  }
  // Only their sessionAffinity matters, so the import works without the right to list them.
  const { status } = await api.request({ method: "GET", path: listPaths.Service, query: { limit: 1 } });
  const services = status === 200 ? await listObjects(api, "Service", listPaths.Service) : [];
  return { objects: [...objects, ...named, ...services], unreadable: [] };
}

function configMapsIn(value: unknown): readonly string[] {
  if (dig(value, "valueRef", "kind") === "ConfigMap") return [textOf(dig(value, "valueRef", "name"))];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(configMapsIn) : [];
}

/** Returns a function that reads a ConfigMap or Secret, unless it has read that one before. */
function createOnceReader(api: Requester) {
  const seen = new Set<string>();
  return async (kind: string, namespace: string, name: string): Promise<readonly SourceObject[]> => {
    if (!/^[a-z0-9][a-z0-9.-]*\/[a-z0-9][a-z0-9.-]*$/.test(`${namespace}/${name}`)) return [];
    const path = resourcePath({ group: "", version: "v1", plural: `${kind.toLowerCase()}s`, namespace, name });
    if (seen.has(path)) return [];
    seen.add(path);
    const response = await api.request({ method: "GET", path });
    if (isSuccess(response)) return [toSourceObject(fieldsOf(response.body), kind)];
    // A missing or forbidden Secret does not stop the import: the report names it, and the rules that need it return
    // 403.
    if (response.status === 404 || (kind === "Secret" && response.status === 403)) return [];
    throw new ImportError(`cannot read ${kind} ${namespace}/${name}: ${apiFailure(response)}`);
  };
}

function settingsOf(object: SourceObject): ReadonlyMap<string, string> {
  if (object.kind === "Ingress") return stringMapOf(dig(object.value, "metadata", "annotations"));
  return object.kind === "ConfigMap" ? dataOf(object) : (controllerArguments(object)?.flags ?? new Map());
}

function kindReferencedBy(setting: string): string | undefined {
  if (setting.endsWith("/auth-secret")) return "Secret";
  return /(?:configmap|(?:custom|add|proxy-set)-headers)$/.test(setting) ? "ConfigMap" : undefined;
}

async function listObjects(
  api: Requester,
  kind: string,
  path: string,
  labelSelector?: string,
): Promise<SourceObject[]> {
  const objects: SourceObject[] = [];
  let next: string | undefined;
  do {
    const response = await api.request({ method: "GET", path, query: { limit: 500, continue: next, labelSelector } });
    if (!isSuccess(response)) throw new ImportError(`cannot list objects of kind ${kind}: ${apiFailure(response)}`);
    for (const item of listOf(dig(response.body, "items")).filter(isFields)) objects.push(toSourceObject(item, kind));
    next = textOf(dig(response.body, "metadata", "continue")) || undefined;
  } while (next !== undefined);
  return objects;
}
