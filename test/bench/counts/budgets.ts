// The costs that the gate holds the product to. They are counts of work, because CPU time on a busy machine varies by
// more than a filter costs. The counts leave out the kernel, cache misses and Lua's garbage collection, and they
// overstate SHA-256. So they show only whether a cost has grown, and a new Envoy may need new figures.
import type { Budget } from "./budget.ts";
import type { RequestKind } from "./requests.ts";

/**
 * Envoy's instructions beyond those of a request to a bare listener in the same process. The margins of the first three are
 * half of what the cheapest filter costs. Those of the others allow for the C library, since their requests copy more bytes.
 * Those of the last four are half of what the cheapest script costs.
 */
export const requestBudgets: Readonly<Record<Exclude<RequestKind, "bare">, Budget>> = {
  plain: {
    figure: 28_700,
    margin: 1_400,
    why: "the access log, the protections of every request, the test for NTLM, and the empty entries of the chain",
  },
  besideLogin: { figure: 31_700, margin: 1_400, why: "the same, and the removal of nine spellings of x-id-token" },
  guarded: { figure: 38_400, margin: 1_400, why: "rbac in a list, and the checks of path and method that guards need" },
  behindListener: { figure: 41_400, margin: 1_400, why: "the same rbac in the entry for listeners" },
  withToken: { figure: 106_100, margin: 3_000, why: "jwt_authn with a cached token, between two scripts" },
  loggedIn: {
    figure: 241_300,
    margin: 4_000,
    why: "oauth2, jwt_authn with a cached token, a script, and a header mutation",
  },
  traced: { figure: 59_900, margin: 2_000, why: "a span that is not sampled, a UUID and one CEL expression" },
  tracedWithParent: { figure: 85_500, margin: 3_000, why: "the same, and two matches of traceparent" },
  recommended: {
    figure: 97_400,
    margin: 9_000,
    why: "examples/production: TLS, a limit in the chain, basic_auth, a log with its tests for odd text, and no script",
  },
  recommendedGuarded: {
    figure: 105_100,
    margin: 9_000,
    why: "the same, and rbac on the rule without scripts around it",
  },
  recommendedSplit: {
    figure: 104_000,
    margin: 9_000,
    why: "the first in a split table: the module's hash, and the search for a scope",
  },
  recommendedLoggedIn: {
    figure: 285_500,
    margin: 9_000,
    why: "the first, with oidc and one claim's header in place of basic_auth",
  },
};

const code = (modules: number, kilobytes: number, why: string) => ({
  modules: { figure: modules, margin: Math.round(modules / 20), why },
  kilobytes: { figure: kilobytes, margin: Math.round(kilobytes / 20), why },
});

/** The code that these files below operator/src load, with a margin of 5 %. */
export const startBudgets = {
  "commands/cli/index.ts": code(99, 204, "the options of all commands, and the small modules of core"),
  "operator/index.ts": code(
    1_934,
    4_194,
    "translation with all warnings and the containment of its bugs, Envoy's messages, the xDS server and the API's client",
  ),
  "commands/cli/run-check.ts": code(
    1_520,
    3_652,
    "translation with its safe defaults, Envoy's messages, YAML, and the schemas of the CRDs",
  ),
};

const change = (computations: number, bytes: number, why: string) => ({
  computations: { figure: computations, margin: 2, why },
  bytes: { figure: bytes, margin: 0, why },
});

/** Keys that the tables compute again, and bytes of the resources that Envoy gets. */
export const changeBudgets = {
  newRoute: change(19, 220, "one virtual host, the budget, and two statuses"),
  wildcardRoute: change(
    25,
    448,
    "two virtual hosts, the search for hosts with guards of their own, the budget, and two statuses",
  ),
  changedRoute: change(13, 217, "one virtual host, the budget, and one status"),
  newBackend: change(23, 742, "a virtual host, the budget, a cluster and its endpoints"),
  changedEndpoint: change(3, 41, "the endpoints of one cluster"),
  changedLabel: change(4, 0, "the tables that read the route"),
  sameRoute: change(0, 0, "the store drops an equal object"),
  removedRoute: change(6, 0, "the removal of a virtual host, the budget, and two statuses"),
};

/** Keys that the tables compute again for a change in a split table, beyond those for a whole one. */
export const partBudget: Budget = { figure: 2, margin: 2, why: "the part, and its resource" };

const built = (filters: number, why: string): Budget => ({ figure: filters, margin: 0, why });
const inHost = (filters: number) => built(filters, "once, in the virtual host");
const inRoutes = (filters: number) => built(filters, "in each route, since they are too small for sharing to pay");
const ofRoute = built(0, "a setting of the route");

/**
 * The filters that Envoy builds for a host with five rules, if each rule has the same HTTPFilter of this form. Envoy builds
 * them again for any edit of the port.
 */
export const editBudgets: Readonly<Record<string, Budget>> = {
  apiKeyAuth: inRoutes(15),
  basicAuth: inHost(3),
  bodyLimit: inHost(3),
  cache: built(10, "a script and its settings in each route"),
  compression: inHost(3),
  directResponse: ofRoute,
  errorPages: inHost(2),
  externalProcessor: inHost(3),
  forwardAuth: inHost(1),
  globalRateLimit: inHost(3),
  headerMutation: inRoutes(5),
  headerToMetadata: inRoutes(5),
  idleTimeout: ofRoute,
  jwt: inHost(5),
  localRateLimit: built(
    41,
    "in each route, since each rule has a count of its own, and the script that finds an IPv6 network",
  ),
  lua: inHost(1),
  oidc: inHost(4),
  pathRewrite: ofRoute,
  rbac: inRoutes(5),
};

const sent = (figure: number, why: string): Budget => ({ figure, margin: Math.round(figure / 50), why });

/** The bytes that an Envoy gets for a table with 1,000 hosts, by where their login is. */
export const tableBudgets = {
  withoutLogin: sent(187_100, "a route for each host"),
  ofGateway: sent(294_300, "the login once, and in each host its name"),
  ofRules: sent(995_400, "the login once, and in each host its name, callback, logout and checks of path and method"),
};

const ofHost = (routes: number, bytes: number, encodedMessages: number, decodedFields: number, why: string) => ({
  routes: built(routes, why),
  expressions: built(0, "Envoy compiles a header's expression again for each route, so the table has it"),
  bytes: sent(bytes, why),
  encodedMessages: built(encodedMessages, "the host without its listener's lists, and its compact form if it has one"),
  decodedFields: {
    figure: decodedFields,
    margin: Math.round(decodedFields / 10),
    why: "the host without its routes and its listener's lists, for its compact form",
  },
});

/** What Envoy builds again for a host at any edit of its table, and what the operator encodes and decodes for a new host. */
export const featureBudgets = {
  plain: ofHost(1, 184, 1, 0, "one route"),
  retry: ofHost(2, 886, 1, 0, "the route and its copy for uploads, each with a policy and a header"),
  backendRequest: ofHost(1, 270, 1, 0, "a policy and a header"),
  redirectToHttps: ofHost(1, 87, 1, 0, "the redirect states its host"),
  gatewayLimit: ofHost(
    3,
    260,
    1,
    0,
    "the switch of the limit in the chain, and routes for odd methods and for no match",
  ),
  gatewayGzip: {
    ...ofHost(1, 696, 2, 12, "the listener's list, which 100 hosts do not yet share"),
    expressions: built(1, "that of the list"),
  },
  gatewayLimitLoginGzip: ofHost(
    1,
    548,
    2,
    25,
    "the name of a list in the table, and the switches of three entries of the chain",
  ),
};

const calls = (figure: number, why: string): Budget => ({ figure, margin: 0, why });

/** The calls of these functions, for an app of 25 objects in four charts. */
export const synthesisBudgets = {
  synthesis: {
    translateOnce: calls(1, "one run of the checks"),
    readObjects: calls(29, "each object, and the stubs of four Secrets"),
    resolveDependencies: calls(2, "cdk8s does it before the charts, and for the first chart"),
    "#write": calls(74, "each object for the checks and for the output, and each Service for the ports of its routes"),
  },
  assertions: {
    translateOnce: calls(0, "they use the translation of the synthesis"),
    readObjects: calls(4, "the stubs that exposure makes"),
    listExposureEntries: calls(1, "all allow-lists share it"),
    "#write": calls(75, "each object once for each kind of assertion, which is how they see edits"),
  },
};
