// A shop with some mistakes, served in standalone mode with the dashboard.
import { secret } from "../../cluster/support/manifests.ts";
import { joinDocuments, service } from "../../e2e/support/manifests.ts";
import { type Standalone, startStandalone } from "../../e2e/support/standalone.ts";
import { secret as secretOf } from "../../import/support/ingresses.ts";
import { poll } from "../../support/wait.ts";
import { type Certificate, makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { send, type SendOptions } from "../../support/http-client.ts";

export type Site = {
  readonly product: Standalone;
  readonly link: string;
  /** Of the HTTPS listeners. */
  readonly certificate: Certificate;
  /** Adds the listener's port to a URL. */
  readonly locate: (url: string) => string;
  /** Sends a request to the Gateway, and resolves to its status. */
  readonly get: (url: string, options?: SendOptions) => Promise<number>;
  readonly close: () => Promise<void>;
};

export function route(key: string, host: string, rules: readonly string[], listener = "https"): string {
  const [namespace, name] = key.split("/");
  return `apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: ${name}, namespace: ${namespace}}
spec:
  parentRefs: [{name: web, namespace: infra, sectionName: ${listener}}]
  hostnames: [${host}]
  rules:
${rules.map((text) => `  - ${text}`).join("\n")}`;
}

export const rule = (name: string, path: string, ...backends: readonly string[]): string =>
  `name: ${name}
    matches: [{path: {value: ${path}}}]
    backendRefs: [${backends.map((backend) => `{port: 80, name: ${backend}}`).join(", ")}]`;

const routes = joinDocuments(
  route(
    "infra/to-https",
    "",
    ["filters: [{type: RequestRedirect, requestRedirect: {scheme: https, statusCode: 301}}]"],
    "http",
  ),
  route("shop/store", "shop.example.com", [
    rule("home", "/", "front"),
    rule("cart", "/cart", "cart, weight: 9", "cart-v2"),
    rule("pay", "/pay", "bank, namespace: pay"),
  ]),
  route("shop/api", "api.example.com", [
    `${rule("orders", "/v1/orders", "orders")}
    filters: [{type: URLRewrite, urlRewrite: {hostname: orders.internal, path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}]`,
    rule("search", "/v1/search", "search"),
  ]),
  route("shop/blog", "blog.example.org", [rule("all", "/", "front")]),
);

type Files = Readonly<Record<string, string>>;

const filterRef = (name: string) =>
  `{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: ${name}}}`;

export const httpFilter = (name: string, spec: string): string =>
  `apiVersion: config.aether.io/v1\nkind: HTTPFilter\nmetadata: {name: ${name}, namespace: shop}\nspec: {${spec}}`;

/** A rule for `/NAME` with the HTTPFilter of that name. */
export const filteredRule = (name: string): string =>
  `${rule(name, `/${name}`, "front")}\n    filters: [${filterRef(name)}]`;

/** `admin.example.com`, behind a login and a limit. */
export const guarded = joinDocuments(
  route("shop/admin", "admin.example.com", [
    `${rule("staff", "/", "front")}\n    filters: [${filterRef("attempts")}, ${filterRef("staff")}]`,
  ]),
  httpFilter("staff", "basicAuth: {usersFrom: {name: users}}"),
  httpFilter("attempts", "localRateLimit: {requests: 1000, per: 1s}"),
  JSON.stringify(secretOf("users", { ".htpasswd": "admin:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" })),
);

/** Its certificate has six days left. */
export async function openShop(
  files: Files | ((backends: readonly EchoBackend[]) => Files) = {},
  ports?: readonly [number, number],
): Promise<Site> {
  const [http, https] = ports ?? [await freePort(), await freePort()];
  const backends = await Promise.all(["a", "b", "c"].map((name) => startEchoBackend(name)));
  const certificate = makeCertificate({
    dnsNames: ["*.example.com"],
    notAfter: new Date(Date.now() + 6.5 * 86_400_000),
  });
  const gateway = `apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: infra}
spec:
  gatewayClassName: gatewright
  listeners:
  - {name: http, port: ${http}, protocol: HTTP}
  - {name: https, port: ${https}, protocol: HTTPS, hostname: "*.example.com", tls: {certificateRefs: [{name: wildcard}]}, allowedRoutes: {namespaces: {from: All}}}`;
  const services = Object.entries({ front: 3, cart: 2, orders: 2, search: 0 }).map(([name, ready]) =>
    service(name, backends.slice(0, ready), "shop"),
  );
  const all = {
    "gateway.yaml": gateway,
    "secret.json": JSON.stringify({ ...secret("", certificate), metadata: { name: "wildcard", namespace: "infra" } }),
    "routes.yaml": routes,
    "services.yaml": joinDocuments(...services, service("bank", backends, "pay")),
    ...(typeof files === "function" ? files(backends) : files),
  };
  return serveSite(all, [http, https], certificate, backends);
}

export async function serveSite(
  files: Files,
  [http, https]: readonly [number, number],
  certificate: Certificate,
  backends: readonly EchoBackend[],
): Promise<Site> {
  const args = [`--dashboard-port=${await freePort()}`, "--drain-seconds=0"];
  const product = await startStandalone({ args, statusDirectory: false, files });
  const close = async () => {
    await product.close();
    await Promise.all(backends.map((backend) => backend.close()));
  };
  const isServing = async () => product.output().includes("Envoy is ready") || undefined;
  await poll("the Gateway is served", isServing).catch(async (error: unknown) => {
    await close();
    throw new Error(product.output().slice(-4_000), { cause: error });
  });
  return {
    product,
    certificate,
    get link() {
      return [...product.output().matchAll(/^Dashboard: (\S+)$/gm)].at(-1)?.[1] ?? "";
    },
    locate: (url) => url.replace(/(?<=\w)\//, `:${url.startsWith("http:") ? http : https}/`),
    get: async (url, options) => {
      const { protocol, host, pathname, search } = new URL(url);
      const target = protocol === "http:" ? { port: http } : { port: https, tls: { ca: certificate.certificate } };
      return (await send({ ...target, host }, pathname + search, options)).status;
    },
    close,
  };
}

/** Routes in 100 namespaces, each with a host of its own. */
export const manyRoutes = (count: number, backends: readonly Pick<EchoBackend, "port">[] = [{ port: 9 }]): string =>
  joinDocuments(
    ...Array.from({ length: 100 }, (_, index) => service("app", backends, `team-${index}`)),
    ...Array.from({ length: count }, (_, index) =>
      route(`team-${index % 100}/route-${index}`, `host-${index}.example.com`, [rule("all", "/", "app")]),
    ),
  );
