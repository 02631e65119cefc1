// The clients, databases and servers of the tests of countries and networks.
import { asnDatabase } from "../../../operator/src/modules/databases/testing/index.ts";
import { type Answer, eventually, send, type SendOptions } from "../../support/http-client.ts";
import { type HttpServer, startHttpServer } from "../../support/http-server.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { packLayer } from "../../support/push-image.ts";
import { allowingClass, atPath } from "./filters.ts";
import { joinDocuments } from "./manifests.ts";

export const [german, french, unknown, germanV6] = ["192.0.2.1", "198.51.100.1", "203.0.113.1", "2001:db8::1"];
export const codes = { "192.0.2.0/24": "DE", "198.51.100.0/24": "FR", "2001:db8::/32": "DE", "127.0.0.2/32": "FR" };
export const networks = asnDatabase({ "192.0.2.0/25": 64_496, "2001:db8::/32": 4_200_000_000 });
const credentials = `Basic ${btoa("1234:licence")}`;
export const patience = { withinMs: 120_000, timeoutMs: 120_000 };

export const rule = (path: string, ...names: readonly string[]) => ({
  ...atPath(path),
  filters: names.map(filterRef),
  backendRefs: [{ name: "app", port: 80 }],
});

/**
 * The backend answers with the headers about the client's place, and is also the server of a `forwardAuth`. The source
 * needs a password, and serves archives as MaxMind does.
 */
export async function startServers() {
  const files = new Map<string, Buffer>();
  const backend = await startHttpServer((request, response) => {
    const told = Object.entries(request.headers).filter(([name]) => /country|asn/.test(name));
    const lines = told.map(([name, value]) => `${name}=${String(value)}`);
    if (request.url?.startsWith("/germans-only") && request.headers["x-country"] !== "DE") response.statusCode = 403;
    request.resume().on("end", () => response.end(lines.toSorted().join(" ")));
  });
  const source = await startHttpServer(({ url = "", headers }, response) => {
    const file = files.get(url);
    response.writeHead(headers.authorization === credentials ? (file ? 200 : 404) : 401).end(file);
  });
  const publish = async (name: string, database: Buffer) =>
    void files.set(`/${name}?suffix=tar.gz`, await packLayer({ "v1/LICENSE.txt": "", [`v1/${name}.mmdb`]: database }));
  const at = (name: string) => ({
    url: `http://127.0.0.1:${source.port}/${name}?suffix=tar.gz`,
    credentialsSecret: "maxmind",
    refreshInterval: "1s",
  });
  const secret = manifestText(
    "Secret",
    { name: "maxmind", namespace: "gatewright-system" },
    { stringData: { username: "1234", password: "licence\n" } },
  );
  const clients = { trustedProxies: { addresses: ["127.0.0.1/32"] } };
  const classWith = (geoIP: object | undefined, more = {}) =>
    joinDocuments(secret, allowingClass([], { geoIP, clients, ...more }));
  return { backend, source, publish, at, classWith };
}

export type Servers = Awaited<ReturnType<typeof startServers>>;

export const stop = (...servers: readonly (HttpServer | undefined)[]) => servers.map((server) => server?.close());
export const seen = ({ status, body }: Answer) => (status === 200 ? body : status);

/** Requests come from a trusted proxy, which names the client. */
export function clientsOf(port: () => number) {
  const target = () => ({ port: port(), host: "a.example" });
  const from = (client: string, options: SendOptions = {}) => ({
    ...patience,
    ...options,
    headers: { "x-forwarded-for": client, ...options.headers },
  });
  return {
    target,
    ask: async (path: string, client: string, options?: SendOptions) =>
      seen(await send(target(), path, from(client, options))),
    until: (path: string, client: string, expected: string | number) =>
      eventually(target(), path, (answer) => seen(answer) === expected, from(client)),
  };
}
