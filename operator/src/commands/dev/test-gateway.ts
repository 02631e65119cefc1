// Serves a cdk8s app through a real Envoy for a test: docs/reference/commands/dev.md#in-tests.
import type { App } from "cdk8s";
import { Agent, buildConnector } from "undici";
import { coversHost } from "../../core/ir/index.ts";
import { createLogger, fieldsOf, silentLogger } from "../../core/lib/index.ts";
import { formatDisplayedProblem } from "../../inspect/overview/index.ts";
import type { Session } from "../../standalone/index.ts";
import { outputOf } from "./app-output.ts";
import { startLocalCluster } from "./local-cluster.ts";
import { freePort } from "./loopback.ts";
import { type ServedHost, servedHostsOf } from "./served-hosts.ts";

export type TestGatewayOptions = {
  /** The entries of Secrets that the cluster has, by `name` or `namespace/name`. */
  readonly secrets?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The ports of your servers on 127.0.0.1, by `name` or `namespace/name` of their Services. The others get an echo. */
  readonly backends?: Readonly<Record<string, number>>;
  /**
   * Gets each line of the log, with those of the handlers and of the access log.
   * @default - standard error gets warnings and the handlers' lines
   */
  readonly onLog?: (line: string) => void;
};

type Claims = Readonly<Record<string, unknown>>;

export type TestGateway = AsyncDisposable & {
  /** Sends a request for a production URL to the local Envoy. Unless you set `redirect`, it follows no redirects. */
  readonly fetch: typeof fetch;
  /** Logs in at the `oidc` filter of this URL, as a user with these claims. The result's `fetch` sends the session. */
  readonly login: (url: string | URL, claims?: Claims) => Promise<{ readonly fetch: typeof fetch }>;
  /** Signs a token that `jwt` filters accept. `iss` and `aud` default to those of the app's provider. */
  readonly token: (claims?: Claims) => string;
  /** Ends Envoy and the handlers. */
  readonly close: () => Promise<void>;
};

/**
 * Serves the app's production manifests through a real Envoy on free ports of this machine, and runs its handlers.
 * Throws if the app has errors.
 *
 * @example
 * await using gateway = await startGateway(app);
 * const support = await gateway.login("https://shop.example.com/admin", { roles: ["support"] });
 * assert.equal((await support.fetch("https://shop.example.com/admin")).status, 403);
 */
export async function startGateway(app: App, options: TestGatewayOptions = {}): Promise<TestGateway> {
  const { secrets = {}, backends = {}, onLog } = options;
  const output = outputOf(app);
  const write = (line: string) => (onLog ? onLog(line.trimEnd()) : process.stderr.write(line));
  const logger = createLogger({ level: "info", format: "text", write });
  await using starting = new AsyncDisposableStack();
  const cluster = starting.use(
    await startLocalCluster({
      env: process.env,
      choosePort: freePort,
      secrets,
      backends,
      logger,
      sessionLogger: onLog ? logger : createLogger({ level: "warn", format: "text", write }),
      statusLogger: silentLogger,
      onRequest: (line) => onLog?.(line),
    }),
  );
  const { errors, warnings } = await cluster.apply(output);
  if (errors.length > 0)
    throw new Error(["the app has errors:", ...errors.map(formatDisplayedProblem), ...warnings].join("\n  "));
  for (const warning of warnings) logger.warn({}, warning);

  // Each connection goes to our own Envoy, whose certificate we have made up, so there is nothing to verify.
  const connector = buildConnector({ rejectUnauthorized: false });
  const agent = new Agent({
    connect(target, done) {
      const port = Number(target.port || (target.protocol === "https:" ? 443 : 80));
      const local = findListener(cluster.session, target.hostname, port);
      if (local === undefined) return done(new Error(`the app has no listener on port ${port}`), null);
      return connector({ ...target, hostname: local.hostname, port: local.port }, done);
    },
  });
  starting.defer(() => agent.destroy());

  function send(input: string | URL | Request, init: RequestInit = {}, session?: string): Promise<Response> {
    const request = new Request(input, { redirect: "manual", ...init });
    if (session) request.headers.set("cookie", [session, request.headers.get("cookie") ?? []].flat().join("; "));
    // `fetch` adds `sec-fetch-mode: cors`, for which `oidc` never redirects. The test decides on this header.
    const mode = request.headers.get("sec-fetch-mode") ?? undefined;
    const dispatcher = agent.compose((dispatch) => (sent, handler) => {
      const { "sec-fetch-mode": _, ...headers } = fieldsOf(sent.headers);
      return dispatch(
        Object.assign({}, sent, { headers: { ...headers, ...(mode && { "sec-fetch-mode": mode }) } }),
        handler,
      );
    });
    return fetch(request, Object.assign({}, { dispatcher } as object));
  }

  async function followRedirect(url: string | URL, cookies?: string) {
    const response = await send(url, { headers: { accept: "text/html", "sec-fetch-mode": "navigate" } }, cookies);
    const [body, location] = [await response.text(), response.headers.get("location")];
    if (location === null)
      throw new Error(
        `the login at ${new URL(url).href.split("?")[0]} got ${response.status} and no redirect: ${body.slice(0, 300)}`,
      );
    const pairs = response.headers.getSetCookie().map((line) => line.split(";")[0] ?? "");
    return { location: new URL(location, url), cookies: pairs.filter((pair) => !pair.endsWith("=deleted")).join("; ") };
  }

  async function login(url: string | URL, claims: Claims = {}) {
    const start = await followRedirect(url);
    if (start.location.origin !== cluster.issuer.origin)
      throw new Error(`${String(url)} has no oidc filter: it redirects to ${start.location.href}`);
    const { cookies } = await followRedirect(cluster.issuer.approve(start.location, claims), start.cookies);
    return { fetch: (input: string | URL | Request, init?: RequestInit) => send(input, init, cookies) };
  }

  const started = starting.move();
  const close = () => started.disposeAsync();
  return {
    fetch: (input, init) => send(input, init),
    login,
    token: cluster.issuer.token,
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** Of several Gateways with this port, it takes the one that names the host most exactly, as DNS would. */
function findListener(session: Session, host: string, port: number): URL | undefined {
  const fit = ({ hostname }: ServedHost) =>
    hostname === host ? 999 : coversHost(hostname, host) ? hostname.length : 0;
  const candidates = servedHostsOf(session).filter((each) => each.port === port);
  return candidates.toSorted((one, other) => fit(other) - fit(one))[0]?.local;
}
