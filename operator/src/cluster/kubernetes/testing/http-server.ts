import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { isRecord, type JsonObject } from "./merge-patch.ts";

type ServedResource = {
  readonly group: string;
  readonly versions: readonly string[];
  readonly kind: string;
  readonly plural: string;
  readonly namespaced: boolean;
};

type SeenRequest = {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingMessage["headers"];
};

/** Replaces the response to a request. `hang`: never respond. `raw`: the test writes the response. */
type ScriptedReply =
  | { readonly status: number; readonly body?: unknown; readonly headers?: Readonly<Record<string, string>> }
  | { readonly hang: true }
  | { readonly raw: (response: ServerResponse) => void };

type GivenObject = JsonObject & {
  readonly metadata: JsonObject & { readonly name: string; readonly namespace?: string };
};
type StoredObject = GivenObject & { readonly metadata: { readonly resourceVersion: string } };

/** An API server on a real socket, with paged lists and watches, that tests can make fail. */
export type HttpServer = {
  readonly url: string;
  readonly requests: SeenRequest[];
  readonly serve: (resource: ServedResource) => void;
  readonly withdraw: (plural: string) => void;
  readonly put: (plural: string, object: GivenObject) => StoredObject;
  readonly remove: (plural: string, key: string) => void;
  readonly objects: (plural: string) => ReadonlyMap<string, StoredObject>;
  /** Sends a bookmark to all watches. */
  readonly bookmark: () => void;
  /** Forgets old versions: earlier watches and pages get 410, as a status or as an event. */
  readonly compact: () => void;
  /** Ends all watches: `end` normally, `reset` by breaking the connection, `half-line` in the middle of an event. */
  readonly cut: (how: "end" | "reset" | "half-line") => void;
  /** The watches of a kind that are open now get nothing more, as if their connections were dead. */
  readonly silence: (plural: string) => void;
  /** Returns a function that puts the objects and the revision back, as a restore of etcd does. */
  readonly backUp: () => () => void;
  /** Writes text to all watches of a kind. */
  readonly send: (plural: string, text: string) => void;
  readonly watches: (plural?: string) => number;
  /** The first interceptor that returns something wins. Returns a function that removes it. */
  readonly intercept: (interceptor: (request: SeenRequest) => ScriptedReply | undefined) => () => void;
  readonly close: () => Promise<void>;
  /** How watches get a 410. */
  expiry: "status" | "event";
  /** The format of discovery responses. */
  discovery: "aggregated" | "by group";
};

type Watch = {
  readonly plural: string;
  readonly version: string;
  readonly namespace: string | undefined;
  readonly response: ServerResponse;
};
type PastEvent = {
  readonly version: number;
  readonly plural: string;
  readonly type: string;
  readonly object: StoredObject;
};

const isIn = (namespace: string | undefined, { metadata }: StoredObject) =>
  namespace === undefined || metadata.namespace === namespace;

export const statusOf = (code: number, reason: string, message: string): JsonObject => ({
  kind: "Status",
  apiVersion: "v1",
  status: "Failure",
  reason,
  message,
  code,
});
const expired = statusOf(410, "Expired", "too old resource version");

export async function startHttpServer(): Promise<HttpServer> {
  const resources = new Map<string, ServedResource>();
  const collections = new Map<string, Map<string, StoredObject>>();
  const watches = new Set<Watch>();
  const sockets = new Set<Socket>();
  const interceptors = new Set<(request: SeenRequest) => ScriptedReply | undefined>();
  const pages = new Map<string, { readonly version: number; readonly items: readonly StoredObject[] }>();
  const requests: SeenRequest[] = [];
  let past: PastEvent[] = [];
  let version = 1_000;
  let forgotten = 0;

  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? "/", "http://x");
    const seen = { method: request.method ?? "", path: pathname, query: searchParams, headers: request.headers };
    requests.push(seen);
    request.resume();
    for (const interceptor of interceptors) {
      const reply = interceptor(seen);
      if (reply !== undefined) return sendJson(response, reply);
    }
    respond(seen, response);
  });
  server.on("connection", (socket) => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  assert.ok(isRecord(address));

  function sendJson(response: ServerResponse, reply: ScriptedReply): void {
    if ("hang" in reply) return;
    if ("raw" in reply) return reply.raw(response);
    const text = typeof reply.body === "string" ? reply.body : JSON.stringify(reply.body ?? {});
    response.writeHead(reply.status, { "content-type": "application/json", ...reply.headers }).end(text);
  }

  function respond(request: SeenRequest, response: ServerResponse): void {
    const [part = "", namespace] = /\/namespaces\/([^/]+)(?=\/)/.exec(request.path) ?? [];
    const found = find(request.path.replace(part, ""));
    const [, group = "", name = ""] = /^(.*)\/([^/]+)$/.exec(request.path) ?? [];
    const single = collections.get(find(group)?.resource.plural ?? "")?.get(name);
    if (single !== undefined) return sendJson(response, { status: 200, body: single });
    if (found === undefined)
      return sendJson(response, discover(request) ?? { status: 404, body: statusOf(404, "NotFound", "not found") });
    const { resource, version: apiVersion } = found;
    if (request.query.get("watch") === "true")
      watch({ plural: resource.plural, version: apiVersion, namespace, response }, request);
    else sendJson(response, list(resource, apiVersion, request.query, namespace));
  }

  function find(path: string): { readonly resource: ServedResource; readonly version: string } | undefined {
    for (const resource of resources.values())
      for (const name of resource.versions)
        if (path === `${groupPath(resource.group)}/${name}/${resource.plural}`) return { resource, version: name };
    return undefined;
  }

  function list(
    { group, plural, kind }: ServedResource,
    apiVersion: string,
    query: URLSearchParams,
    namespace?: string,
  ): ScriptedReply {
    const token = query.get("continue");
    const name = /^metadata\.name=(.*)/.exec(query.get("fieldSelector") ?? "")?.[1];
    const isChosen = (each: StoredObject) =>
      isIn(namespace, each) && (name ?? each.metadata.name) === each.metadata.name;
    const page =
      token === null ? { version, items: [...collection(plural).values()].filter(isChosen) } : pages.get(token);
    if (page === undefined || page.version < forgotten) return { status: 410, body: expired };
    const limit = Number(query.get("limit") ?? Number.POSITIVE_INFINITY);
    const rest = page.items.slice(limit);
    const next = rest.length === 0 ? undefined : `${plural}-${page.version}-${rest.length}`;
    if (next !== undefined) pages.set(next, { version: page.version, items: rest });
    const at = group === "" ? apiVersion : `${group}/${apiVersion}`;
    const metadata = { resourceVersion: String(page.version), ...(next !== undefined && { continue: next }) };
    // Like built-in kinds, whose list items have no apiVersion and kind.
    const items = page.items.slice(0, limit).map((item) => ({ ...item, apiVersion: undefined, kind: undefined }));
    return { status: 200, body: { kind: `${kind}List`, apiVersion: at, metadata, items } };
  }

  function watch(entry: Watch, { query }: SeenRequest): void {
    const { plural, namespace, response } = entry;
    const from = Number(query.get("resourceVersion"));
    if (from < forgotten && api.expiry === "status") return sendJson(response, { status: 410, body: expired });
    response.writeHead(200, { "content-type": "application/json" });
    response.flushHeaders();
    if (from < forgotten) return void response.end(lineOf("ERROR", expired));
    for (const event of past)
      if (event.version > from && event.plural === plural && isIn(namespace, event.object))
        response.write(lineOf(event.type, event.object));
    // A real server sends a bookmark shortly before the end of a watch.
    if (Number(query.get("timeoutSeconds")) < 10)
      return void response.end(lineOf("BOOKMARK", { metadata: { resourceVersion: String(version) } }));
    watches.add(entry);
    response.on("close", () => watches.delete(entry));
  }

  function discover({ path, headers }: SeenRequest): ScriptedReply | undefined {
    const isAggregated = api.discovery === "aggregated" && headers.accept?.includes("APIGroupDiscoveryList");
    const all = [...resources.values()];
    const names = [...new Set(all.map(({ group }) => group).filter((group) => group !== ""))];
    if (path === "/api")
      return { status: 200, body: isAggregated ? aggregated([""], all) : { kind: "APIVersions", versions: ["v1"] } };
    if (path === "/apis")
      return {
        status: 200,
        body: isAggregated ? aggregated(names, all) : { kind: "APIGroupList", groups: groupsOf(all) },
      };
    const inVersion = all.filter(({ group, versions }) =>
      versions.some((name) => path === `${groupPath(group)}/${name}`),
    );
    if (inVersion.length === 0) return undefined;
    return {
      status: 200,
      body: {
        kind: "APIResourceList",
        resources: inVersion.flatMap(({ plural, kind, namespaced }) => [
          { name: plural, kind, namespaced, verbs: ["get", "list", "watch"] },
          { name: `${plural}/status`, kind, namespaced, verbs: ["get"] },
        ]),
      },
    };
  }

  const collection = (plural: string) => {
    const found = collections.getOrInsertComputed(plural, () => new Map<string, StoredObject>());
    return found;
  };

  function recordEvent(type: string, plural: string, object: StoredObject): void {
    past.push({ version, plural, type, object });
    for (const { plural: watched, namespace, response } of watches)
      if (watched === plural && isIn(namespace, object)) response.write(lineOf(type, object));
  }

  const api: HttpServer = {
    url: `http://127.0.0.1:${String(address["port"])}`,
    requests,
    serve: (resource) => resources.set(resource.plural, resource),
    withdraw: (plural) => {
      resources.delete(plural);
      collections.delete(plural);
      for (const { plural: watched, response } of watches) if (watched === plural) response.end();
    },
    put: (plural, object) => {
      const stored = { ...object, metadata: { ...object.metadata, resourceVersion: String(++version) } };
      const key = keyOf(stored);
      const isNew = !collection(plural).has(key);
      collection(plural).set(key, stored);
      recordEvent(isNew ? "ADDED" : "MODIFIED", plural, stored);
      return stored;
    },
    remove: (plural, key) => {
      const object = collection(plural).get(key);
      if (object === undefined) return;
      collection(plural).delete(key);
      const metadata = { ...object.metadata, resourceVersion: String(++version) };
      recordEvent("DELETED", plural, { ...object, metadata });
    },
    objects: collection,
    bookmark: () => {
      for (const { response } of watches)
        response.write(lineOf("BOOKMARK", { metadata: { resourceVersion: String(version) } }));
    },
    compact: () => {
      version++;
      forgotten = version;
      past = [];
    },
    cut: (how) => {
      for (const watching of watches) {
        // Remove it before its socket has closed, so that nothing more is sent to it.
        watches.delete(watching);
        const { response } = watching;
        if (how === "end") response.end();
        else if (how === "reset") response.destroy();
        else response.write('{"type":"MODIFIED","object":{"metadata":{"na', () => response.destroy());
      }
    },
    silence: (plural) => {
      for (const watching of watches) if (watching.plural === plural) watches.delete(watching);
    },
    backUp: () => {
      const saved = structuredClone({ collections, past, version });
      return () => {
        collections.clear();
        for (const [plural, objects] of saved.collections) collections.set(plural, objects);
        ({ past, version } = saved);
      };
    },
    send: (plural, text) => {
      for (const { plural: watched, response } of watches) if (watched === plural) response.write(text);
    },
    watches: (plural) => [...watches].filter((entry) => plural === undefined || entry.plural === plural).length,
    intercept: (interceptor) => {
      interceptors.add(interceptor);
      return () => interceptors.delete(interceptor);
    },
    close: async () => {
      server.close();
      for (const socket of sockets) socket.destroy();
      await once(server, "close");
    },
    expiry: "status",
    discovery: "aggregated",
  };
  return api;
}

const lineOf = (type: string, object: unknown): string => `${JSON.stringify({ type, object })}\n`;

const groupPath = (group: string): string => (group === "" ? "/api" : `/apis/${group}`);

const keyOf = ({ metadata: { namespace, name } }: GivenObject): string =>
  namespace === undefined ? name : `${namespace}/${name}`;

function aggregated(groups: readonly string[], all: readonly ServedResource[]): JsonObject {
  return {
    kind: "APIGroupDiscoveryList",
    items: groups.map((group) => {
      const own = all.filter((resource) => resource.group === group);
      const versions = [...new Set(own.flatMap((resource) => resource.versions))];
      return {
        metadata: { name: group },
        versions: versions.map((version) => ({
          version,
          freshness: "Current",
          resources: own
            .filter((resource) => resource.versions.includes(version))
            .map(({ plural, kind, namespaced }) => ({
              resource: plural,
              responseKind: { group, version, kind },
              scope: namespaced ? "Namespaced" : "Cluster",
              verbs: ["get", "list", "watch"],
            })),
        })),
      };
    }),
  };
}

function groupsOf(all: readonly ServedResource[]): readonly JsonObject[] {
  const names = [...new Set(all.map(({ group }) => group).filter((group) => group !== ""))];
  return names.map((name) => ({
    name,
    versions: [...new Set(all.filter(({ group }) => group === name).flatMap(({ versions }) => versions))].map(
      (version) => ({ version, groupVersion: `${name}/${version}` }),
    ),
  }));
}
