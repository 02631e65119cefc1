// The API server's answers to all requests but watches. It has no schemas and no field managers.
// https://kubernetes.io/docs/reference/using-api/api-concepts/
import { kinds } from "@gatewright/crd-types";
import type { ApiRequest, ApiResponse } from "../../operator/src/cluster/kubernetes/index.ts";
import { failure } from "../../operator/src/cluster/kubernetes/testing/fake-api-server.ts";
import { applyJsonPatch } from "../../operator/src/cluster/kubernetes/testing/json-patch.ts";
import { applyMergePatch } from "../../operator/src/cluster/kubernetes/testing/merge-patch.ts";
import { type Given, keyOf, type Storage, type Stored } from "./storage.ts";

/** The objects that a request is about. */
export type Selection = {
  readonly plural: string;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
  readonly isStatus: boolean;
  readonly includes: (object: Stored | undefined) => object is Stored;
};

const resourcePath = /^\/(?:api|apis\/[^/]+)\/[^/]+(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?(\/status)?$/;

export function selectionOf({ path, query = {} }: ApiRequest): Selection {
  const [, namespace, plural = "", name, status] = resourcePath.exec(path) ?? [];
  const byLabel = matcherOf(query["labelSelector"], ({ metadata }, label) => metadata.labels?.[label]);
  const byField = matcherOf(query["fieldSelector"], (object, field) =>
    field.split(".").reduce<unknown>((value, step) => Object(value)[step], object),
  );
  return {
    plural,
    namespace,
    name: name && decodeURIComponent(name),
    isStatus: status !== undefined,
    includes: (object): object is Stored =>
      object !== undefined &&
      (namespace === undefined || object.metadata.namespace === namespace) &&
      byLabel(object) &&
      byField(object),
  };
}

function matcherOf(selector: unknown, valueOf: (object: Stored, name: string) => unknown) {
  const terms = (typeof selector === "string" ? selector.split(/,(?![^(]*\))/) : []).map((term) => {
    const [, label, values] = /^(\S+) in \((.*)\)$/.exec(term) ?? [];
    if (label !== undefined)
      return (object: Stored) => values?.split(",").some((each) => each.trim() === valueOf(object, label));
    const [, name, operator, value] = /^([\w./-]+)(?:(!?=)(.*))?$/.exec(term) ?? [];
    if (name === undefined) throw new Error(`the simulation cannot read the selector ${term}`);
    return (object: Stored) =>
      operator === undefined
        ? valueOf(object, name) !== undefined
        : (valueOf(object, name) === value) === (operator === "=");
  });
  return (object: Stored) => terms.every((matches) => matches(object));
}

const ok = (body: unknown): ApiResponse => ({ status: 200, body });

/** Kinds that the simulated cluster serves. Each further kind would only add idle watches. */
const served = [
  kinds.BackendTLSPolicy,
  kinds.ConfigMap,
  kinds.EndpointSlice,
  kinds.Gateway,
  kinds.GatewayClass,
  kinds.HTTPFilter,
  kinds.HTTPRoute,
  kinds.MeshConfig,
  kinds.Namespace,
  kinds.ReferenceGrant,
  kinds.Secret,
  kinds.Service,
  kinds.TrafficExtension,
];
const absent = new Set(
  Object.values(kinds)
    .filter((each) => each.group.includes(".") && !/^(coordination|events|admission|rbac|apiext)/.test(each.group))
    .filter((each) => !served.some(({ plural }) => plural === each.plural))
    .map(({ plural }): string => plural),
);

const discovery = {
  kind: "APIGroupDiscoveryList",
  items: served.map(({ group, version, kind, plural }) => ({
    metadata: { name: group },
    versions: [{ version, resources: [{ resource: plural, responseKind: { kind } }] }],
  })),
};

/** A list shows the revision `listed`. */
export function answer(storage: Storage, request: ApiRequest, listed: number): ApiResponse {
  const { method, path } = request;
  if (path === "/version") return ok({ gitVersion: "v1.37.3" });
  if (path === "/api" || path === "/apis") return ok(discovery);
  const selection = selectionOf(request);
  const { plural, namespace, name } = selection;
  const notFound = failure(404, "NotFound", `${path} not found`);
  if (plural === "" || absent.has(plural)) return notFound;
  if (method === "POST") return create(storage, selection, request.body as Given);
  if (name === undefined) return list(storage, selection, request, listed);
  const key = keyOf({ namespace, name });
  const current = storage.all(plural).get(key);
  if (current === undefined)
    return request.contentType === "application/apply-patch+yaml"
      ? create(storage, selection, request.body as Given)
      : notFound;
  if (method === "DELETE") storage.delete(plural, key);
  return method === "GET" || method === "DELETE" ? ok(current) : update(storage, selection, request, current);
}

function list(
  storage: Storage,
  { plural, includes }: Selection,
  { query = {} }: ApiRequest,
  listed: number,
): ApiResponse {
  const [revision = listed, from = 0] = query["continue"]?.toString().split(" ").map(Number) ?? [];
  if (Math.max(revision, Number(query["resourceVersion"] ?? 0)) > storage.revision)
    return failure(504, "Timeout", "Too large resource version");
  const objects = [...storage.allAt(plural, revision)].toSorted(([a], [b]) => (a < b ? -1 : 1));
  const items = objects.map(([, object]) => object).filter(includes);
  const to = from + Number(query["limit"] ?? Infinity);
  const metadata = { resourceVersion: String(revision), ...(to < items.length && { continue: `${revision} ${to}` }) };
  return ok({ kind: "List", metadata, items: items.slice(from, to) });
}

function create(storage: Storage, { plural, namespace }: Selection, body: Given): ApiResponse {
  const metadata = { ...body.metadata, ...(namespace !== undefined && { namespace }) };
  if (storage.all(plural).has(keyOf(metadata))) return failure(409, "AlreadyExists", `${metadata.name} already exists`);
  return { status: 201, body: storage.put(plural, { ...body, metadata }) };
}

function update(storage: Storage, { plural, isStatus }: Selection, request: ApiRequest, current: Stored): ApiResponse {
  const body = request.body as Given;
  const next = Array.isArray(body)
    ? applyJsonPatch(current, body)
    : request.method === "PUT"
      ? { ...body, metadata: { ...current.metadata, ...body.metadata } }
      : applyMergePatch(current, body);
  if (next === undefined) return failure(422, "Invalid", "the patch does not apply");
  if ((next as Stored).metadata.resourceVersion !== current.metadata.resourceVersion)
    return failure(409, "Conflict", "the object has been modified");
  const { status, ...rest } = isStatus
    ? { ...current, status: next["status"] }
    : { ...next, status: current["status"] };
  return ok(storage.put(plural, { ...rest, ...(status !== undefined && { status }) } as Given));
}
