// Finishes a virtual host by a fixed sequence of passes, such as applying defaults and ordering filters. Only here are
// the filters of listener, rules and Services known together.
import { withForwardAuthRewrites, withSecondRuns } from "../../../access/index.ts";
import type { AddressRange, RequestFilter, Route, RouteDefaults, VirtualHost } from "../../../core/ir/index.ts";
import type { Table } from "../../../core/lib/index.ts";
import type { ClassFilters, FilterView } from "../../views.ts";
import { withoutTenantXfcc, withTenantCaDistrusted } from "../guards/certificate-header.ts";
import { withConfinedCredentials } from "../guards/checked-credentials.ts";
import type { AcknowledgementTest } from "../guards/acknowledgement-test.ts";
import { withVerifiedCertificateNames } from "../guards/unverified-certificates.ts";
import { routeWithCertificate } from "../guards/client-certificate.ts";
import { withRouteDefaults } from "../forwarding/defaults.ts";
import { withGates, withHostExceptions } from "../guards/exceptions.ts";
import { type ExceptedHostSources, withListedHostExceptions } from "../guards/excepted-hosts.ts";
import { type PlainHttpSources, withoutHttpBypasses } from "../guards/plain-http.ts";
import { type ForgedMatchSources, withoutForgedMatches } from "../guards/forged-matches.ts";
import { withFilterSettings } from "../rule-filters/filter-settings.ts";
import { withGuardedHeaders } from "../guards/guarded-headers.ts";
import { withRedirectsBeforeLogins } from "../guards/https-redirects.ts";
import { removeIdentitySpellings, withoutForgedIdentities } from "../guards/identity-headers.ts";
import { withNamedClients } from "../guards/proxy-addresses.ts";
import type { TrustedHeaderLookup } from "../guards/trusted-headers.ts";
import { withMeantPathsGuarded } from "../guards/meant-paths.ts";
import { refuseWithoutMetadata } from "../guards/missing-metadata.ts";
import { withPasswordLimits } from "../guards/password-limits.ts";
import { refuseOpenLogins } from "../guards/public-issuers.ts";
import type { RuleAccess } from "../guards/route-access.ts";
import { type RedirectListener, resolveRedirectPort } from "../rule-filters/redirect.ts";
import { withFiltersInRunOrder } from "../running-order.ts";
import { withCookieAttributes } from "../forwarding/session-cookie.ts";
import { withoutSkippedPasswords } from "../guards/skipped-passwords.ts";
import { withListenerIdleTimeout } from "../guards/skipped-settings.ts";
import { failClosedIfReordered } from "../written-order.ts";
import { withMeshLimits } from "./mesh-limits.ts";

/** What the passes read. They call the functions only if the host needs the value, so that an edit recomputes few hosts. */
type HostContext = PlainHttpSources &
  ForgedMatchSources &
  ExceptedHostSources & {
    readonly listener: RedirectListener;
    /** The client certificate that the Gateway presents to backends. */
    readonly certificate: string | undefined;
    readonly cookies: Parameters<typeof withCookieAttributes>[2];
    readonly defaults: RouteDefaults | undefined;
    readonly forwardsCertificates: boolean;
    /** The namespace of the ListenerSet, if it is a tenant's and configures the CA for the host's clients. */
    readonly tenantWithAuthority: () => string | undefined;
    readonly unverifiedTables: Table<unknown>;
    readonly acknowledges: AcknowledgementTest;
    /** Whether a filter has the label of a guard. */
    readonly isDeclared: (filter: RequestFilter) => boolean;
    readonly trustedHeaders: TrustedHeaderLookup;
    readonly silentProxies: () => readonly AddressRange[] | undefined;
    readonly idleMs: () => number | undefined;
    readonly settings: () => ClassFilters | undefined;
    readonly classFilters: Table<ClassFilters>;
    readonly filterViews: Table<FilterView>;
    /** Who gets through a route's rule at the host's listener. Undefined if no user wrote the rule. */
    readonly accessOf: (route: Route) => RuleAccess | undefined;
    /** Adds the TrafficExtensions of the host's listener. */
    readonly extend: (host: VirtualHost) => VirtualHost;
  };

type HostPass = (host: VirtualHost, context: HostContext) => VirtualHost;

const forEachRoute =
  (pass: (route: Route, context: HostContext, host: VirtualHost) => Route): HostPass =>
  (host, context) => ({ ...host, routes: host.routes.map((route) => pass(route, context, host)) });

/** The passes in their order, each with the reason for its position. */
const passes: readonly { readonly apply: HostPass; readonly reason: string }[] = [
  {
    apply: (host, { acknowledges }) => withMeantPathsGuarded(host, acknowledges),
    reason: "the routes that it adds need all other passes",
  },
  {
    apply: forEachRoute((route, { defaults }) => withRouteDefaults(route, defaults)),
    reason: "a default retry and a large buffer select other clusters, which the next passes must see",
  },
  {
    apply: forEachRoute((route, { listener, cookies, idleMs }) =>
      withListenerIdleTimeout(
        withCookieAttributes(resolveRedirectPort(route, listener), listener.scheme, cookies),
        idleMs,
      ),
    ),
    reason: "these values come from the listener, and no other pass reads them",
  },
  {
    apply: forEachRoute((route, { certificate }) => routeWithCertificate(route, certificate)),
    reason: "it renames clusters, and no later pass adds one",
  },
  {
    apply: (host, { tenantWithAuthority }) => withTenantCaDistrusted(host, tenantWithAuthority),
    reason: "the next pass may repeat a policy",
  },
  {
    apply: forEachRoute((route, { settings }, { filters = [] }) => withFiltersInRunOrder(route, filters, settings)),
    reason: "later passes rely on the order of filters, and must adapt the exceptions of repeated guards too",
  },
  {
    apply: (host, { unverifiedTables, acknowledges }) =>
      withVerifiedCertificateNames(host, unverifiedTables, acknowledges),
    reason: "filters are ordered by what their authors have written",
  },
  {
    apply: withoutHttpBypasses,
    reason: "its refusals come before the ordered filters, and have exceptions that later passes adapt",
  },
  { apply: withoutForgedMatches, reason: "a rule that is not served over HTTP needs no second refusal" },
  { apply: withListedHostExceptions, reason: "later passes copy the exceptions of guards" },
  {
    apply: (host, { filterViews }) => withMeshLimits(withPasswordLimits(host, filterViews), filterViews),
    reason: "it must know the order of filters, and the limits that it adds have exceptions",
  },
  {
    apply: (host, { accessOf }) => refuseOpenLogins(host, accessOf),
    reason: "the exceptions that its refusals copy must not be adapted yet",
  },
  {
    apply: (host, { acknowledges, extend }) =>
      refuseWithoutMetadata(host, acknowledges, () => extend(host).rerouting === "early"),
    reason: "it must know the order of filters, and its refusals copy exceptions too",
  },
  {
    apply: (host) => withHostExceptions(host),
    reason: "it must see only the users' filters, before we add our own",
  },
  {
    apply: (host, { listener }) => (listener.scheme === "http" ? withRedirectsBeforeLogins(host) : host),
    reason: "its exception is exact already, and needs no narrowing",
  },
  { apply: removeIdentitySpellings, reason: "the pass for guarded headers may turn modifiers into filters" },
  { apply: withForwardAuthRewrites, reason: "it must know on which rules an exception holds" },
  {
    apply: (host, { forwardsCertificates }) => withGuardedHeaders(host, forwardsCertificates),
    reason: "it wraps the users' filters, which are now final",
  },
  { apply: withGates, reason: "all copies of routes now exist, and gates must not be wrapped like users' filters" },
  {
    apply: (host, { classFilters }) => withFilterSettings(host, classFilters),
    reason: "it reads the class only for the filters that have remained",
  },
  {
    apply: (host, { extend }) => extend(host),
    reason: "it marks the authentication filters that run early, and so needs the final lists",
  },
  { apply: failClosedIfReordered, reason: "it checks the authentication filters that run early" },
  {
    apply: (host, { silentProxies, acknowledges }) => withNamedClients(host, silentProxies, acknowledges),
    reason: "all guards and gates now exist, and were ordered by what their authors have written",
  },
  {
    apply: forEachRoute((route, { trustedHeaders }, host) => withoutForgedIdentities(route, host, trustedHeaders)),
    reason:
      "the removal must run before the filters that save and restore headers, and must not count as a Service's check",
  },
  {
    apply: forEachRoute((route, { forwardsCertificates, tenantWithAuthority }) =>
      forwardsCertificates ? withoutTenantXfcc(route, tenantWithAuthority()) : route,
    ),
    reason:
      "the header's removal must run before the filters that save and restore it, and must not count as a Service's check",
  },
  {
    apply: forEachRoute((route, _, host) => withoutSkippedPasswords(route, host)),
    reason: "the password's removal must run after the filters that restore headers",
  },
  { apply: withConfinedCredentials, reason: "it must see every filter that could read or restore a credential" },
  {
    apply: (host, { acknowledges, isDeclared }) => withSecondRuns(host, acknowledges, isDeclared),
    reason: "it copies guards as they finally are, and no other pass may take a copy for the guard",
  },
];

export const applyHostPasses: HostPass = (host, context) =>
  passes.reduce((each, { apply }) => apply(each, context), host);
