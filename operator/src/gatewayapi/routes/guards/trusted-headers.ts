// Finds the headers that each backend of a Gateway trusts: those in which the authentication of some rule tells it who
// the client is. They are keyed by backend, so that an edit recomputes only the hosts whose backends gain or lose one.
import {
  type Cause,
  destinationsOf,
  failClosedCausesOf,
  type FilterList,
  filterListsOfBackend,
  filtersOfRule,
  keyOfOrigin,
  namespaceOfDestination,
  type Origin,
  originAt,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  destinationOf,
} from "../../../core/ir/index.ts";
import { fieldAt, fieldOf, type Graph, listOf, type Table } from "../../../core/lib/index.ts";
import { isFramingHeader, isToken } from "../../../core/envoy-facts/index.ts";
import { namespaceOf } from "../../../core/kubernetes-facts/index.ts";
import { isStoredKind, objectKey, type Store } from "../../../core/store/index.ts";
import {
  callsAuthServer,
  canonicalHeaderName,
  externalAuth,
  headersSetByMutation,
  headerUseOf,
  identityHeadersOf,
  isFilterOf,
} from "../../../filters/index.ts";
import { parseParentKey } from "../../listener-parents.ts";
import type { GatewaySide, RulesView } from "../../views.ts";
import type { AcknowledgementTest } from "./acknowledgement-test.ts";
import {
  hasGrpcAuth,
  isGrpcAuth,
  listedFiltersOf,
  statedHeadersOfExternalAuths,
  statedHeadersOfFilter,
} from "./stated-headers.ts";

const optOut = "forged-identity";

/** Clients send their own credentials in the first two, and Envoy looks after the others for every request. */
const untrustedHeaders =
  /^(authorization|cookie|x-forwarded-(for|proto|host|port|client-cert)|x-request-id|x-envoy-.*|trace(parent|state))$/;

/** The headers in which a filter says who or where the client is, each as `canonicalHeaderName` spells it. */
export const clientNamingHeadersOf = (filter: RequestFilter): readonly string[] =>
  [...identityHeadersOf(filter), ...headersSetByMutation(filter).fromCertificate]
    .map(canonicalHeaderName)
    .filter((name) => !untrustedHeaders.test(name));

/** The headers in which the common authentication proxies name a user, and which applications know. */
const usualIdentityHeaders = [
  "x-user",
  "x-user-id",
  "x-user-email",
  "x-auth-user",
  "x-remote-user",
  "x-webauth-user",
  ...["remote", "x-forwarded", "x-auth-request"].flatMap((start) =>
    ["user", "email", "groups"].map((end) => `${start}-${end}`),
  ),
];

/** A gRPC authorization server may set any header, and no field lists them. So we assume the usual ones. */
export const assumedHeadersOf = (filter: RequestFilter): readonly string[] =>
  (
    isFilterOf(externalAuth, filter)
      ? filter.config.protocol === "grpc"
      : callsAuthServer(filter) && headerUseOf(filter)?.writesUnnamed
  )
    ? usualIdentityHeaders
    : [];

/** Stands for the headers of `assumedHeadersOf` in a claim. It is no valid name. */
const assumed = "(usual)";

/** A broken filter may state any name. */
const isRemovable = (name: string): boolean =>
  isToken(name) && !name.includes("*") && name !== "host" && !isFramingHeader(name) && !untrustedHeaders.test(name);

/**
 * The headers that a backend must not get from the clients of a rule. If the rule `asksServer` by gRPC itself, the
 * assumed headers are left out, since that server may decide by them.
 */
export type TrustedHeaderLookup = (
  gateway: string,
  rule: Origin,
  destination: string,
  asksServer: boolean,
) => readonly string[];

/** Whether a filter at a listener of the parent with this `parentKey` names the client in a header. */
export type ListenerSettingHeader = (parent: string, listener: string, name: string) => boolean;

/**
 * Whether what `author` has configured counts for the requests of a rule of `namespace`. The owners of the Gateway and
 * of the backend could remove any header from those anyway.
 */
const hasSay = (author: string, namespace: string, gateway: string, destination: string): boolean =>
  [namespace, namespaceOf(gateway), namespaceOfDestination(destination)].includes(author);

export function createTrustedHeaderLookups(
  graph: Graph,
  { attachments, listenerGroups }: Pick<GatewaySide, "attachments" | "listenerGroups">,
  rules: Table<RulesView>,
  acknowledges: AcknowledgementTest,
  { objects }: Store,
): { readonly trustedHeaders: TrustedHeaderLookup; readonly setsHeader: ListenerSettingHeader } {
  /** An ExternalAuth is no object of its own, so it belongs to the `owner` of its list. */
  const headersSetBy = (filters: FilterList, owner: Origin) =>
    filters.flatMap((filter) => {
      const names = assumedHeadersOf(filter).length > 0 ? [assumed] : clientNamingHeadersOf(filter);
      const origin = filter.origin ?? owner;
      if (names.length === 0 || acknowledges(origin, optOut)) return [];
      return names.map((name) => ({ name, author: origin.namespace }));
    });

  const partsOf = (owner: Origin, list: "rules" | "listeners") =>
    isStoredKind(owner.kind) ? listOf(fieldAt(objects[owner.kind].get(keyOfOrigin(owner)), "spec", list)) : [];

  /** A backend does not stop trusting a header when the rule or listener that sets it breaks, and fails closed. */
  function headersStatedBy(owner: Origin, part: () => unknown, causes: readonly Cause[]) {
    if (causes.length === 0) return [];
    const filters = [
      ...causes.flatMap(({ subject }) => (subject?.kind === "HTTPFilter" ? subject.key : [])),
      ...listedFiltersOf(part()).map((name) => objectKey(owner.namespace, name)),
    ];
    return [
      { origin: owner, names: statedHeadersOfExternalAuths(part()), isGrpc: hasGrpcAuth(part()) },
      ...filters.map((key) => {
        const spec = objects.HTTPFilter.get(key)?.spec ?? {};
        return { origin: originAt("HTTPFilter", key), names: statedHeadersOfFilter(spec), isGrpc: isGrpcAuth(spec) };
      }),
    ]
      .filter(({ origin }) => !acknowledges(origin, optOut))
      .flatMap(({ origin, names, isGrpc }) =>
        [...names.map(canonicalHeaderName).filter(isRemovable), ...(isGrpc ? [assumed] : [])].map((name) => ({
          name,
          author: origin.namespace,
        })),
      );
  }

  const ofListeners = graph.map("identityHeadersOfListeners", {
    from: listenerGroups,
    compute: ({ listeners }, parent) => {
      const { kind, key } = parseParentKey(parent);
      const owner = originAt(kind, key);
      const found = listeners.flatMap(({ name: listener, filters = [] }) => {
        const part = () => partsOf(owner, "listeners").find((each) => fieldOf(each, "name") === listener);
        const stated = headersStatedBy(
          owner,
          part,
          filters.flatMap(({ causes = [] }) => causes),
        );
        return [...headersSetBy(filters, owner), ...stated].map((header) => ({ ...header, listener }));
      });
      return found.length === 0 ? undefined : found;
    },
  });

  /** A Service's own filters are left out, since they run on every rule. */
  const headersOfRule = (route: Route) =>
    routeBackendsOf(route).flatMap((backend) =>
      headersSetBy(
        [...filtersOfRule(route), ...filterListsOfBackend(backend.filters).backendRef],
        route.origin,
      ).flatMap((header) =>
        (backend.merges ?? [destinationOf(backend)]).map((destination) => ({ ...header, destination })),
      ),
    );

  // Each claim is `GATEWAY DESTINATION NAMESPACE HEADER`, with the namespace of the route that makes it.
  const claimsOfRoute = graph.map("identityClaims", {
    from: rules,
    compute: (view, key) => {
      const routes = view.rules.flatMap((rule, index) =>
        rule.routes.map(({ route }) => {
          const part = () => partsOf(route.origin, "rules")[index];
          return { route, stated: headersStatedBy(route.origin, part, failClosedCausesOf(route.action)) };
        }),
      );
      const claims = (attachments.get(key)?.parents ?? []).flatMap(({ gateway, parent, listeners }) => {
        const serving = listeners.filter(({ hosts }) => hosts.length > 0).map(({ listener }) => listener);
        if (serving.length === 0) return [];
        const inherited = ofListeners.get(parent)?.filter(({ listener }) => serving.includes(listener)) ?? [];
        return routes.flatMap(({ route, stated }) =>
          [
            ...headersOfRule(route),
            ...[...inherited, ...stated].flatMap((header) =>
              (destinationsOf(route) ?? []).map((destination) => ({ ...header, destination })),
            ),
          ]
            .filter(({ author, destination }) => hasSay(author, route.origin.namespace, gateway, destination))
            .map(({ name, destination }) => `${gateway} ${destination} ${route.origin.namespace} ${name}`),
        );
      });
      return claims.length === 0 ? undefined : [...new Set(claims)];
    },
  });
  // In two steps, so that hosts do not notice a route whose claims another route has made already.
  const claims = graph.index("routesOfIdentityClaim", claimsOfRoute, (all) => all);
  const claimsAt = graph.index("identityClaimsOfBackend", claims, (_, claim) => [claim.split(" ", 2).join(" ")]);

  const trustedHeaders: TrustedHeaderLookup = (gateway, rule, destination, asksServer) =>
    [...(claimsAt.get(`${gateway} ${destination}`) ?? [])].flatMap((claim) => {
      const [, , author = "", name = ""] = claim.split(" ");
      const isLifted = author === rule.namespace && acknowledges(rule, optOut);
      if (isLifted || !hasSay(author, rule.namespace, gateway, destination)) return [];
      return name !== assumed ? name : asksServer ? [] : usualIdentityHeaders;
    });
  const setsHeader: ListenerSettingHeader = (parent, listener, header) =>
    (ofListeners.get(parent) ?? []).some(
      ({ name, listener: at }) =>
        at === listener && (name === assumed ? usualIdentityHeaders : [name]).includes(header),
    );
  return { trustedHeaders, setsHeader };
}
