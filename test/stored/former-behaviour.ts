// Objects whose requests change when a class without the default settings gets them. Each route has the host
// `NAME.test`, and the Service `echo` as its backend.
import { bareManifest, filterRef, manifest } from "../support/manifest.ts";

const setRole = { type: "RequestHeaderModifier", requestHeaderModifier: { set: [{ name: "x-role", value: "admin" }] } };
const rewrite = { type: "URLRewrite", urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/v2" } } };
const cors = { type: "CORS", cors: { allowOrigins: ["https://a.test"] } };
const [admins, strip, password, lan] = ["admins", "strip", "password", "lan"].map((name) => filterRef(name));

const byName = { parentRefs: [{ name: "former" }] };

function route(name: string, filters: readonly unknown[], parents: object = byName) {
  const [host, path] = name.split("-");
  const rule = {
    matches: [{ path: { value: `/${path ?? ""}` } }],
    filters,
    backendRefs: [{ name: "echo", port: 8080 }],
  };
  return bareManifest("HTTPRoute", name, { ...parents, hostnames: [`${host}.test`], rules: [rule] });
}

export const formerFilters = [
  bareManifest("HTTPFilter", "admins", {
    rbac: { policies: [{ name: "a", permissions: [{ header: { name: "x-role", value: "admin" } }] }] },
  }),
  bareManifest("HTTPFilter", "strip", { headerMutation: { request: { remove: ["x-role"] } } }),
  bareManifest("HTTPFilter", "password", { basicAuth: { usersFrom: { name: "users" } } }),
  bareManifest("HTTPFilter", "lan", { rbac: { policies: [{ name: "a", principals: [{ cidr: "192.0.2.0/24" }] }] } }),
  manifest("Secret", { name: "users" }, { data: { ".htpasswd": btoa("u:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=\n") } }),
];

/** Their guards refuse a client that sends `x-role: admin` to `/admin`, or in the case of `modifier` no role. */
export const routesThatOpen = {
  modifier: route("modifier", [setRole, admins]),
  strip: route("strip", [admins, strip]),
  default: route("default-admin", [lan], { useDefaultGateways: "All" }),
};

/** The same routes, written so that they refuse these requests with every release. */
export const repairedRoutes = {
  modifier: route("modifier", [admins, setRole]),
  strip: route("strip", [strip, admins]),
  default: route("default-admin", [lan]),
};

export const routesThatClose = [
  route("rewrite", [rewrite, admins]),
  route("cors", [password, cors]),
  route("fall-admin", [password, cors]),
];

export const openRoutes = [route("default", []), route("fall", [])];
