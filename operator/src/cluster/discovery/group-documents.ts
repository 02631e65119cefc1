// Reads the API server's discovery documents (`/api` and `/apis`), which list the kinds that it serves.
import { isFields } from "../../core/lib/index.ts";
import { apiFailure, type ApiResponse, type ApiServer, isSuccess } from "../kubernetes/index.ts";

export type DiscoveredKinds = {
  /** Maps `group/version/kind` to the plural. */
  readonly plurals: ReadonlyMap<string, string>;
  /** Each `group/version` that the server marks as stale. */
  readonly stale: ReadonlySet<string>;
};

export type DiscoveryResult =
  { readonly kind: "offer"; readonly offer: DiscoveredKinds } | { readonly kind: "failed"; readonly message: string };

export type GroupVersion = { readonly group: string; readonly version: string };

/**
 * The media types of aggregated discovery, which needs only two requests. Servers before 1.27 do not support it:
 * https://kubernetes.io/docs/concepts/overview/kubernetes-api/#aggregated-discovery
 */
const aggregatedAcceptHeader = [
  "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList",
  "application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList",
  "application/json",
].join(",");

type MutableDiscovery = { readonly plurals: Map<string, string>; readonly stale: Set<string> };

/** Without aggregated discovery, it reads only the documents of the requested versions. */
export async function readDiscoveryDocuments(
  api: ApiServer,
  requestedVersions: readonly GroupVersion[],
  signal: AbortSignal,
): Promise<DiscoveryResult> {
  const gathered: MutableDiscovery = { plurals: new Map(), stale: new Set() };
  for (const path of ["/api", "/apis"]) {
    const response = await api.request({ method: "GET", path, accept: aggregatedAcceptHeader, signal });
    if (!isSuccess(response)) return failureResult(path, response);
    const { body } = response;
    if (isFields(body) && body["kind"] === "APIGroupDiscoveryList") readAggregatedDocument(body, gathered);
    else {
      const failure = await readPerVersionDocuments(api, path, requestedVersions, gathered, signal);
      if (failure !== undefined) return failure;
    }
  }
  return { kind: "offer", offer: gathered };
}

/** Reads one document per version; 404 means that the version does not exist. */
async function readPerVersionDocuments(
  api: ApiServer,
  root: string,
  requestedVersions: readonly GroupVersion[],
  { plurals }: MutableDiscovery,
  signal: AbortSignal,
): Promise<DiscoveryResult | undefined> {
  const versionsUnderRoot = requestedVersions.filter(({ group }) => (group === "") === (root === "/api"));
  for (const one of versionsUnderRoot) {
    const offered = await groupVersionPlurals(api, one, signal);
    if (typeof offered === "string") return { kind: "failed", message: offered };
    for (const [kind, plural] of offered) plurals.set(gvkKey(one.group, one.version, kind), plural);
  }
  return undefined;
}

/** The plurals of all kinds in a group version, empty if it does not exist; or an error message. */
export async function groupVersionPlurals(
  api: ApiServer,
  { group, version }: GroupVersion,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, string> | string> {
  const path = group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
  const response = await api.request({ method: "GET", path, signal });
  if (response.status === 404) return new Map();
  if (!isSuccess(response)) return failureResult(path, response).message;
  return new Map(
    listIn(response.body, "resources").flatMap(({ name, kind }): [string, string][] =>
      typeof name === "string" && !name.includes("/") ? [[String(kind), name]] : [],
    ),
  );
}

function readAggregatedDocument(body: unknown, { plurals, stale }: MutableDiscovery): void {
  for (const { metadata, versions } of listIn(body, "items")) {
    const group = isFields(metadata) && typeof metadata["name"] === "string" ? metadata["name"] : "";
    for (const { version, freshness, resources } of listIn({ versions }, "versions")) {
      if (typeof version !== "string") continue;
      if (freshness === "Stale") stale.add(`${group}/${version}`);
      for (const { resource, responseKind } of listIn({ resources }, "resources"))
        if (typeof resource === "string" && isFields(responseKind))
          plurals.set(gvkKey(group, version, String(responseKind["kind"])), resource);
    }
  }
}

export const gvkKey = (group: string, version: string, kind: string): string => `${group}/${version}/${kind}`;

function listIn(value: unknown, field: string): readonly Readonly<Record<string, unknown>>[] {
  const list = isFields(value) ? value[field] : undefined;
  return Array.isArray(list) ? list.filter(isFields) : [];
}

const failureResult = (path: string, response: ApiResponse): Extract<DiscoveryResult, { readonly kind: "failed" }> => ({
  kind: "failed",
  message: `${path} returned ${apiFailure(response)}`,
});
