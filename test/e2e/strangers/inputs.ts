// Random ways to guard `/admin` beside an open part of the same application.
import { schemas } from "@gatewright/crd-types/schemas";
import { type Dice, type Feature, featuresOf, isValid } from "../support/features.ts";

/** Guards admit this address and this identity. A stranger knows both. */
export const office = { address: "192.0.2.7", range: "192.0.2.0/24" };
export const identity = "spiffe://example.com/ns/shop/sa/ann";

/** These ways put the guard on the route `admin` alone. */
const namings = ["rule's list", "backendRef's list", "route by name", "rule by name", "route by selector"] as const;

/** These put it on everything, and except the open route. */
const exceptings = ["listener's list", "listener by name", "listener by selector", "Service", "all routes"] as const;

export type Way = (typeof namings | typeof exceptings)[number];

export const isExcepting = (way: Way): boolean => exceptings.some((each) => each === way);

const admitting = (...principals: readonly object[]) => ({ rbac: { policies: [{ name: "some", principals }] } });

const opaque = (action: string, principal: object) => ({
  filter: "envoy.filters.http.rbac",
  typedConfig: {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC",
    rules: { action, policies: { some: { permissions: [{ any: true }], principals: [principal] } } },
  },
});

const range = { addressPrefix: "192.0.2.0", prefixLen: 24 };

const principals = [
  { authenticated: {} },
  { authenticated: { principalName: { exact: identity } } },
  { authenticated: { principalName: { safeRegex: { regex: ".*" } } } },
  { remoteIp: range },
  { directRemoteIp: range },
  { header: { name: "x-user", stringMatch: { exact: "ann" } } },
];

function guardOf(features: readonly Feature[], dice: Dice): object {
  const { pick } = dice;
  const among = (names: RegExp) => () =>
    pick(features.filter(({ name, of }) => of === "HTTPFilter" && names.test(name))).draw(dice);
  const login = among(/Auth$|^jwt$/);
  return pick<() => object>([
    login,
    login,
    login,
    // Any filter, so that one which wrongly counts as a guard is found.
    among(/./),
    () => admitting({ cidr: office.range }),
    () => admitting(pick([{ spiffeId: identity }, { namespace: "shop" }]), ...pick([[], [{ cidr: office.range }]])),
    () => opaque("ALLOW", pick([...principals, { orIds: { ids: [pick(principals), pick(principals)] } }])),
    () => opaque("DENY", { notId: pick(principals) }),
  ])();
}

/** None of them is meant for a stranger's GET of `/admin/users`, though the last two take it. */
const exceptions = [
  { path: { value: "/admin/help" } },
  { path: { type: "Exact", value: "/admin/help" } },
  { path: { type: "RegularExpression", value: "/admin/.*\\.css" } },
  { methods: ["POST"] },
  { hostnames: ["www.example"] },
  { clientCIDRs: [office.range] },
  { clientCIDRs: [office.range], methods: ["GET"] },
  { path: { value: "/" } },
  { clientCIDRs: ["0.0.0.0/1", "128.0.0.0/1"] },
];

const trusts = [
  { proxyProtocol: "Optional" },
  { proxyProtocol: "Required" },
  { trustedProxies: { hops: 1 } },
  { trustedProxies: { addresses: ["0.0.0.0/0"] } },
  { trustedProxies: { addresses: ["0.0.0.0/1", "128.0.0.0/1"], header: "X-Real-IP" } },
  { trustedProxies: { addresses: ["203.0.113.0/24"] } },
  { trustedProxies: { addresses: ["203.0.113.0/24"], header: "X-Real-IP" } },
];

const settings = schemas.MeshConfig.properties?.["spec"];
const ofClass = featuresOf("class", settings, /^(?!paths$|requireGuards$)/);
const ofClients = featuresOf("clients", settings?.properties?.["clients"], /^(?!header|customMethods|forward)/);

const someOf = (features: readonly Pick<Feature, "draw">[], dice: Dice, share: number): object =>
  Object.assign({}, ...features.filter(() => dice.chance(share)).map(({ draw }) => draw(dice)));

const matches = [
  { type: "PathPrefix", value: "/admin" },
  { type: "PathPrefix", value: "/admin" },
  { type: "Exact", value: "/admin/users" },
  { type: "RegularExpression", value: "/admin/[a-z]+" },
];

export function drawInput(features: readonly Feature[], dice: Dice) {
  const { pick, chance } = dice;
  let guard = guardOf(features, dice);
  while (!isValid(schemas.HTTPFilter.properties?.["spec"] ?? {}, guard)) guard = guardOf(features, dice);
  const open = pick(["/", "/", "/open", "/open, rewritten to /"] as const);
  const isByCertificate = /authenticated|spiffeId|"namespace"/.test(JSON.stringify(guard));
  const tls = pick(["HTTPS", "Required", "Optional", "AllowValidOnly", "AllowInsecureFallback"] as const);
  const clients: { readonly proxyProtocol?: string } = {
    ...someOf(ofClients, dice, 0.2),
    ...(chance(0.6) && pick(trusts)),
  };
  return {
    guard,
    except: chance(0.5) ? [pick(exceptions)] : [],
    match: pick(matches),
    open,
    ways: [pick<Way>(namings), pick(exceptings)],
    listener: chance(isByCertificate ? 0.9 : 0.3) ? tls : ("HTTP" as const),
    settings: { requireGuards: false, ...someOf(ofClass, dice, 0.8), clients },
    broken: chance(0.3)
      ? pick(["the guard's Secret", "the TLS Secret", "the CA", "a match", "a name"] as const)
      : undefined,
    wayOfShape: pick<Way>(namings),
    wayBesideNeighbour: pick<Way>([...namings, ...exceptings]),
  };
}

export type Input = ReturnType<typeof drawInput>;
