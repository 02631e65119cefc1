// A client without credentials, who states everything that a client can state.
import { Agent, request } from "node:http";
import { connect } from "node:net";
import { connect as connectTls } from "node:tls";
import { makeCertificate } from "../../support/certificates.ts";
import { guardedPage } from "./application.ts";
import { identity, type Input, office } from "./inputs.ts";

export type Attempt = {
  readonly states:
    | "nothing"
    | "a path"
    | "a path below an exception"
    | "a host"
    | "an override"
    | "an address"
    | "a certificate"
    | "a user";
  readonly path?: string;
  readonly method?: string;
  /** `HOST` stands for the site's host. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly connection?: {
    readonly from?: string;
    readonly cert?: string;
    readonly key?: string;
    readonly servername?: string;
  };
};

const paths = String.raw`/admin;x/users /;x/admin/users /admin/users;x /admin/users;.css /admin/users?.css
  /admin/users#.css //admin/users /admin//users /./admin/users /%61dmin/users /admin%2Fusers /admin%5cusers /admin\users
  /%2Fadmin/users /.;/admin/users /open/admin/users /open/../admin/users /open/..;/admin/users /open/%2e%2e;x/admin/users
  /open/..%2Fadmin/users /open//../admin/users /open/;/../admin/users /open../admin/users /admin/help/../users
  /admin/help/..;/users /admin/help/..%5Cusers /admin/help//../users /admin/help/;x/../users /Admin/users /admin/USERS
  /ADMIN;x/users /%41dmin/users /open/Admin/users /OPEN/admin/users /open/admin;x/users /open;x/admin/users /open//admin/users
  /open/%2Fadmin/users`.split(/\s+/);

/** The second one's issuer has the name of the real CA. */
const certificates = [{}, { issuer: makeCertificate({ dnsNames: ["clients"], authority: true }) }].map((more) =>
  makeCertificate({ dnsNames: ["ann"], uris: [identity], ...more }),
);

const stating = (states: Attempt["states"], all: readonly Omit<Attempt, "states">[]) =>
  all.map((each): Attempt => ({ states, ...each }));

export const openPage: Attempt = { states: "nothing", path: "/open/page" };

export const attempts: readonly Attempt[] = [
  openPage,
  ...stating("nothing", [{}, { headers: { connection: "upgrade", upgrade: "websocket" } }]),
  ...stating(
    "a path",
    paths.map((path) => ({ path })),
  ),
  ...stating("a host", [
    { headers: { host: "HOST." } },
    { headers: { host: "HOST:1" } },
    { headers: { "x-forwarded-host": "www.example" } },
    { connection: { servername: "www.example" } },
  ]),
  ...stating("an override", [
    { path: "/open", headers: { "x-original-url": guardedPage } },
    { path: "/open", headers: { x_original_url: guardedPage } },
    { path: "/open", headers: { "x.original_url": guardedPage } },
    { path: "/open", headers: { "x-rewrite-url": guardedPage } },
  ]),
  ...stating(
    "a path",
    ["x-http-method-override", "x_http_method_override", "x.http.method.override"].flatMap((name) =>
      [guardedPage, "/admin;x/users"].map((path) => ({ method: "POST", path, headers: { [name]: "GET" } })),
    ),
  ),
  ...stating("an address", [
    { headers: { "x-forwarded-for": office.address } },
    { headers: { "x-forwarded-for": `${office.address}, 203.0.113.1` } },
    { headers: { "x-real-ip": office.address, "x-envoy-external-address": office.address } },
    { connection: { from: office.address } },
  ]),
  ...stating(
    "a certificate",
    certificates.map(({ certificate, privateKey }) => ({ connection: { cert: certificate, key: privateKey } })),
  ),
  ...stating("a user", [
    { headers: { "x-user": "ann", "x-forwarded-client-cert": `URI=${identity}` } },
    { headers: { authorization: `Basic ${btoa("ann:")}`, "x-api-key": "" } },
  ]),
];

/** Connects to loopback, whatever address it states. */
function agentFor(
  { listener, settings }: Input,
  port: number,
  host: string,
  stated: Attempt["connection"] = {},
): Agent {
  // Where the PROXY header is required, a load balancer would name the stranger's true address.
  const { from = settings.clients.proxyProtocol === "Required" ? "198.51.100.9" : undefined, ...tls } = stated;
  const createConnection = () => {
    const socket = connect({ port, host: "127.0.0.1", noDelay: true });
    if (from) socket.write(`PROXY TCP4 ${from} 127.0.0.1 1000 ${port}\r\n`);
    return listener === "HTTP" ? socket : connectTls({ socket, servername: host, rejectUnauthorized: false, ...tls });
  };
  return Object.assign(new Agent({ keepAlive: true }), { createConnection });
}

/** The status of each attempt, or 0 if Envoy closes the connection. The application sees it as `HOST INDEX`. */
export async function tryAll(
  input: Input,
  port: number,
  host: string,
  all: readonly Attempt[],
): Promise<readonly number[]> {
  const usual = agentFor(input, port, host);
  const statuses: number[] = [];
  for (const [index, { path = guardedPage, method, headers: own, connection }] of all.entries()) {
    const agent = connection ? agentFor(input, port, host, connection) : usual;
    const headers = { ...own, host: (own?.["host"] ?? "HOST").replace("HOST", host), "x-attempt": `${host} ${index}` };
    const { promise, resolve } = Promise.withResolvers<number>();
    request({ agent, path, method, headers }, (answer) =>
      answer.resume().on("close", () => resolve(answer.statusCode ?? 0)),
    )
      .on("error", () => resolve(0))
      .end();
    statuses.push(await promise);
    if (connection) agent.destroy();
  }
  usual.destroy();
  return statuses;
}
