import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../../../cluster/kubernetes/index.ts";
import { fieldsOf, isFields, listOf, textOf } from "../../../core/lib/index.ts";
import { ImportError } from "../import-error.ts";
import { argumentsOf, isControllerConfig } from "../nginx/controller.ts";
import { qualified } from "../nginx/values.ts";
import { dataOf, dig, type SourceObject, sourceObject, type Sources, textsOf } from "./objects.ts";

const listed = {
  Ingress: "/apis/networking.k8s.io/v1/ingresses",
  IngressClass: "/apis/networking.k8s.io/v1/ingressclasses",
  Service: "/api/v1/services",
  Deployment: "/apis/apps/v1/deployments",
  DaemonSet: "/apis/apps/v1/daemonsets",
};

/**
 * Reads the objects to import, by GET requests only. The only Secrets that it reads are those with password hashes for
 * basic authentication, never those of certificates.
 */
export async function readCluster(api: ApiServer): Promise<Sources> {
  const objects = (await Promise.all(Object.entries(listed).map(([kind, path]) => list(api, kind, path)))).flat();
  const labelled = await list(api, "ConfigMap", "/api/v1/configmaps", "app.kubernetes.io/name=ingress-nginx");
  objects.push(...labelled.filter(isControllerConfig));
  const seen = new Set<string>();
  // The loop also visits what it appends: the controller's ConfigMap refers to others.
  for (const object of objects)
    for (const [setting, value] of settingsOf(object)) {
      const kind = kindNamedBy(setting);
      const { namespace, name } = qualified(value, object.namespace);
      if (kind === undefined || !/^[a-z0-9][a-z0-9.-]*\/[a-z0-9][a-z0-9.-]*$/.test(`${namespace}/${name}`)) continue;
      const path = resourcePath({ group: "", version: "v1", plural: `${kind.toLowerCase()}s`, namespace, name });
      if (seen.has(path)) continue;
      seen.add(path);
      const response = await api.request({ method: "GET", path });
      // A missing or forbidden Secret does not stop the import: the report names it, and the rules that need it answer
      // 403.
      const isMissing = response.status === 404 || (kind === "Secret" && response.status === 403);
      if (isSuccess(response)) objects.push(sourceObject(fieldsOf(response.body), kind));
      else if (!isMissing) throw new ImportError(`cannot read ${kind} ${namespace}/${name}: ${apiFailure(response)}`);
    }
  return { objects, unreadable: [] };
}

function settingsOf(object: SourceObject): ReadonlyMap<string, string> {
  if (object.kind === "Ingress") return textsOf(dig(object.value, "metadata", "annotations"));
  return object.kind === "ConfigMap" ? dataOf(object) : (argumentsOf(object)?.flags ?? new Map());
}

function kindNamedBy(setting: string): string | undefined {
  if (setting.endsWith("/auth-secret")) return "Secret";
  return /(?:configmap|(?:custom|add|proxy-set)-headers)$/.test(setting) ? "ConfigMap" : undefined;
}

async function list(api: ApiServer, kind: string, path: string, labelSelector?: string): Promise<SourceObject[]> {
  const objects: SourceObject[] = [];
  let next: string | undefined;
  do {
    const response = await api.request({ method: "GET", path, query: { limit: 500, continue: next, labelSelector } });
    if (!isSuccess(response)) throw new ImportError(`cannot list objects of kind ${kind}: ${apiFailure(response)}`);
    for (const item of listOf(dig(response.body, "items")).filter(isFields)) objects.push(sourceObject(item, kind));
    next = textOf(dig(response.body, "metadata", "continue")) || undefined;
  } while (next !== undefined);
  return objects;
}
