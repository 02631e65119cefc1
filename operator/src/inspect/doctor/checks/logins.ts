// A check of `doctor`: tests each OIDC HTTPFilter against its identity provider, and warns of refresh token races.
import { kinds } from "@gatewright/crd-types";
import type { DaemonSet, Deployment } from "@gatewright/crd-types/apps/v1";
import type { HTTPFilter, MeshConfig, OIDC } from "@gatewright/crd-types/config/v1";
import type { Gateway, HTTPRoute, ListenerSet } from "@gatewright/crd-types/gateway/v1";
import { fieldOf, messageOf, Sensitive } from "../../../core/lib/index.ts";
import { objectKey, storeKeyOf } from "../../../core/store/index.ts";
import { formatList } from "../../../gatewayapi/index.ts";
import { ModuleFault } from "../../../modules/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { browserOrigins, findLoginHosts, type LoginHost, type RoutesAndParents } from "../logins/hosts.ts";
import { type LoginSettings, probeOidcProvider } from "../logins/try-provider.ts";
import { type ClusterReader, resourcePathOf, UnreadableError } from "../reader.ts";
import { type DoctorResult, error, warning } from "../result.ts";

/** How many hosts of an OIDC filter are tested. Each costs the provider a request or two. */
const maxHosts = 10;
const maxConcurrentLogins = 8;

export const checkLogins: DoctorCheck = async ({ reader, namespace, skipsProviders }) => {
  const filters = (await reader.list<HTTPFilter>(resourcePathOf(kinds.HTTPFilter))).filter(({ spec }) => spec.oidc);
  if (filters.length === 0) return [];
  const [routing, envoyCounts, configs] = await Promise.all([
    readRouting(reader),
    countEnvoys(reader),
    reader.list<MeshConfig>(resourcePathOf(kinds.MeshConfig, namespace)),
  ]);
  const policies = configs.flatMap(({ spec }) => spec?.modules?.fetch ?? []);

  async function checkFilter(filter: HTTPFilter): Promise<readonly DoctorResult[]> {
    const { oidc } = filter.spec;
    if (oidc === undefined) return [];
    const hosts = findLoginHosts(filter, routing);
    const path = oidc.callbackPath ?? `/oauth2/${filter.metadata.name}/callback`;
    const callbacks = browserOrigins(hosts)
      .slice(0, maxHosts)
      .map((origins) => origins.map((origin) => origin + path));
    const providerResults = skipsProviders ? [] : await testOidcLogin(reader, filter, { oidc, policies, callbacks });
    return [...providerResults, ...diagnoseDoubleRefresh(filter, oidc, hosts, envoyCounts)].map((result) =>
      Object.assign({}, result, { message: `HTTPFilter ${storeKeyOf(filter)}: ${result.message}` }),
    );
  }

  const results: DoctorResult[] = [];
  for (let at = 0; at < filters.length; at += maxConcurrentLogins)
    results.push(...(await Promise.all(filters.slice(at, at + maxConcurrentLogins).map(checkFilter))).flat());
  return results;
};

async function readRouting(reader: ClusterReader): Promise<RoutesAndParents> {
  const [routes, gateways, sets] = await Promise.all([
    reader.list<HTTPRoute>(resourcePathOf(kinds.HTTPRoute)),
    reader.list<Gateway>(resourcePathOf(kinds.Gateway)),
    reader.list<ListenerSet>(resourcePathOf(kinds.ListenerSet)),
  ]);
  return { routes, parents: [...gateways, ...sets] };
}

async function countEnvoys(reader: ClusterReader): Promise<ReadonlyMap<string, number>> {
  const query = { labelSelector: "app.kubernetes.io/managed-by=gatewright,app.kubernetes.io/component=proxy" };
  const deployments = await reader.list<Deployment>(resourcePathOf(kinds.Deployment), { query });
  const daemonSets = await reader.list<DaemonSet>(resourcePathOf(kinds.DaemonSet), { query });
  const gatewayOf = ({ metadata }: Deployment | DaemonSet) =>
    objectKey(metadata?.namespace ?? "", metadata?.ownerReferences?.[0]?.name ?? "");
  return new Map([
    ...deployments.map((each) => [gatewayOf(each), each.spec?.replicas ?? 1] as const),
    ...daemonSets.map((each) => [gatewayOf(each), each.status?.desiredNumberScheduled ?? 0] as const),
  ]);
}

async function testOidcLogin(
  reader: ClusterReader,
  filter: HTTPFilter,
  login: Pick<LoginSettings, "policies" | "callbacks"> & { readonly oidc: OIDC },
): Promise<readonly DoctorResult[]> {
  const { clientID = "", clientIDFrom, clientSecretFrom, caFrom, backendRef } = login.oidc;
  const { namespace: filterNamespace = "", generation } = filter.metadata;
  const accepted = filter.status?.conditions?.find(({ type }) => type === "Accepted");
  const isAccepted = accepted?.status === "True" && accepted.observedGeneration === generation;
  // `doctor` reads the Secret with its user's rights, and sends it to the provider that the filter names. A filter's
  // author could thus steal another namespace's Secret. So we use such a Secret only if the operator, which checks
  // ReferenceGrants, has accepted the filter.
  if (
    [clientIDFrom, clientSecretFrom].some((ref) => (ref?.namespace ?? filterNamespace) !== filterNamespace) &&
    !isAccepted
  )
    return [
      error(
        `it is not accepted, and was not tested: ${accepted?.message ?? "it has no status"}`,
        `kubectl -n ${filterNamespace} describe httpfilter ${filter.metadata.name}`,
      ),
    ];

  async function read(
    kind: "Secret" | "ConfigMap",
    { namespace = filterNamespace, name, key }: { namespace?: string; name: string; key: string },
  ) {
    const value = fieldOf(fieldOf(await reader.get(resourcePathOf(kinds[kind], namespace, name)), "data"), key);
    if (typeof value !== "string") throw new MissingEntryError(`${kind} ${namespace}/${name} has no entry ${key}`);
    return kind === "Secret" ? Buffer.from(value, "base64").toString() : value;
  }

  let values: Pick<LoginSettings, "oidc" | "secret" | "authorities">;
  try {
    const secret = clientSecretFrom && (await read("Secret", { key: "client-secret", ...clientSecretFrom })).trim();
    const authorities = caFrom && (await read(caFrom.kind === "Secret" ? "Secret" : "ConfigMap", caFrom));
    const id = clientIDFrom ? (await read("Secret", { key: "client-id", ...clientIDFrom })).trim() : clientID;
    values = { oidc: { ...login.oidc, clientID: id }, secret: secret ? new Sensitive(secret) : undefined, authorities };
  } catch (failure) {
    if (failure instanceof MissingEntryError) return [error(failure.message, "create it")];
    if (failure instanceof UnreadableError) return [{ verdict: "unknown", message: failure.message }];
    throw failure;
  }
  return await probeOidcProvider({ ...login, ...values }).catch((failure: unknown) => {
    const isUnreachable =
      backendRef !== undefined || (isAccepted && (failure instanceof ModuleFault || failure instanceof DOMException));
    const message = messageOf(failure);
    return isUnreachable
      ? [{ verdict: "unknown", message: `its provider cannot be tested from here: ${message}` }]
      : [error(message, "correct issuer or keysURL, or give the provider's CA in caFrom")];
  });
}

class MissingEntryError extends Error {}

const refreshTokensAnnotation = "gatewright.dev/refresh-tokens";

/** Matches the issuers that keep a refresh token valid after it is redeemed. */
const issuersWithReusableTokens = /^https:\/\/(?:accounts\.google\.com|login\.microsoftonline\.com)(?:\/|$)/;

/**
 * Warns if several Envoys may redeem the same refresh token: only requests to one Envoy share a refresh. Providers do
 * not publish whether they allow reuse, so only a known issuer or the annotation ends the warning.
 */
function diagnoseDoubleRefresh(
  { metadata }: HTTPFilter,
  oidc: OIDC,
  hosts: readonly LoginHost[],
  envoyCounts: ReadonlyMap<string, number>,
): readonly DoctorResult[] {
  if (
    oidc.useRefreshToken === false ||
    issuersWithReusableTokens.test(oidc.issuer) ||
    metadata.annotations?.[refreshTokensAnnotation] === "reusable"
  )
    return [];
  const multiEnvoyGateways = [...new Set(hosts.map(({ gateway }) => gateway))].filter(
    (key) => (envoyCounts.get(key) ?? 0) > 1,
  );
  if (multiEnvoyGateways.length === 0) return [];
  const maxEnvoys = Math.max(...multiEnvoyGateways.map((key) => envoyCounts.get(key) ?? 0));
  return [
    warning(
      `two Envoys of Gateway ${formatList(multiEnvoyGateways)} can redeem the same refresh token, which ends the session if the provider allows only one use`,
      `allow reuse at the provider (Keycloak: Refresh Token Max Reuse ${maxEnvoys - 1} or more; others: a grace period), then annotate the HTTPFilter with ${refreshTokensAnnotation}=reusable; or set useRefreshToken: false`,
    ),
  ];
}
