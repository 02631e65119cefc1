// What filters and telemetry add to a request. Each is measured once it is in effect, and removed afterwards.
import type { Answer } from "../../support/http-client.ts";
import { hostOf, type KubernetesObject, route } from "../cluster/objects.ts";
import { until } from "../cluster/program.ts";
import type { Session } from "../cluster/session.ts";
import { callbackPath, type Dialect, processor, requestsPerDay, type Setup } from "./dialects/dialect.ts";
import type { Job } from "./generator.ts";
import { grpcService, podPort } from "./objects.ts";
import { manyUsers, type SteadyName } from "./scenarios.ts";
import { answerOf, applied, hasStatus, patience, untilBackendGets } from "./serve.ts";
import { serveCollector, serveIdentityProvider, serveRateLimits } from "./servers.ts";
import type { Rig } from "./steady.ts";

type Context = {
  readonly session: Session;
  readonly dialect: Dialect;
  readonly isProtected: boolean;
  /** Of the row's own route. */
  readonly name: string;
  /** Is disposed of after the row. */
  readonly started: AsyncDisposableStack;
  /** Creates the route, with the feature. */
  readonly turnOn: (setup: Setup) => Promise<void>;
  /** Returns the number of requests. Each must be answered 200. */
  readonly measure: (headers?: Job["headers"]) => Promise<number>;
};

const logFormat =
  'logged %START_TIME% "%REQ(:METHOD)% %REQ(:PATH)%" %RESPONSE_CODE% %BYTES_SENT% %DURATION% %DOWNSTREAM_REMOTE_ADDRESS% %REQ(:AUTHORITY)% %UPSTREAM_HOST%';
const deniedClient = "127.0.0.9";

const hasHeader = (name: string) => (answer: Answer) => answer.status === 200 && name in answer.headers;
const cookiesOf = ({ headers }: Answer) =>
  [headers["set-cookie"] ?? []]
    .flat()
    .map((cookie) => cookie.replace(/;.*/, ""))
    .filter((cookie) => !/^[^=]*=(deleted)?$/.test(cookie))
    .join("; ");

function required<T>(part: T | undefined): T {
  if (part === undefined) throw new Error("the implementation lacks this feature");
  return part;
}

const rows: readonly (readonly [SteadyName, (context: Context) => Promise<unknown>])[] = [
  ["filter", filter],
  ["guard", guard],
  ["jwt", (context) => jwt(context, 1)],
  ["jwtUsers", (context) => jwt(context, manyUsers)],
  ["oidc", (context) => oidc(context, 1)],
  ["oidcUsers", (context) => oidc(context, manyUsers)],
  ["globalRateLimit", globalRateLimit],
  ["externalProcessor", externalProcessor],
  ["accessLog", accessLog],
  ["routeMetrics", (context) => routeMetrics(context, false)],
  ["onlyErrors", onlyErrors],
  ["routeMetricsOnlyErrors", (context) => routeMetrics(context, true)],
  ["tracing", tracing],
];

async function filter({ session, name, turnOn, measure }: Context) {
  const { object, ...reference } = required(session.side.headerFilter);
  await turnOn({ ...reference, objects: [object(name, "x-filter", "on")] });
  await answerOf(name, "adds a header", hasHeader("x-filter"));
  await measure();
}

async function guard({ session, name, turnOn, measure }: Context) {
  const { object, ...reference } = required(session.side.guard);
  await turnOn({ ...reference, objects: [object(name, `${deniedClient}/32`)] });
  await answerOf(name, "refuses a client", hasStatus(403), { from: deniedClient });
  await measure();
}

async function jwt({ session, dialect, name, started, turnOn, measure }: Context, users: number) {
  const newToken = await serveIdentityProvider(started, session);
  const newUser = () => ({ authorization: `Bearer ${newToken()}` });
  const headers = newUser();
  await turnOn(dialect.jwt(name));
  const forged = { authorization: `${headers.authorization.slice(0, -8)}AAAAAAAA` };
  await answerOf(name, "refuses a forged token", hasStatus(401), { headers: forged });
  await answerOf(name, "accepts a token", hasStatus(200), { headers });
  await measure(Array.from({ length: users }, newUser));
}

async function oidc({ session, dialect, isProtected, name, started, turnOn, measure }: Context, users: number) {
  await serveIdentityProvider(started, session);
  await turnOn(dialect.oidc(name, isProtected));
  const start = await answerOf(name, "asks for a login", hasStatus(302), { headers: { accept: "text/html" } });
  const state = /state=([^&]+)/.exec(String(start.headers["location"]))?.[1];
  const callback = { path: `${callbackPath}?code=1&state=${state}`, headers: { cookie: cookiesOf(start) } };
  const sessions = [];
  while (sessions.length < users) {
    const headers = { cookie: cookiesOf(await answerOf(name, "ends the login", hasStatus(302), callback)) };
    await answerOf(name, "accepts the session", hasStatus(200), { headers });
    sessions.push(headers);
  }
  await measure(sessions);
}

async function globalRateLimit({ session, dialect, name, started, turnOn, measure }: Context) {
  await serveRateLimits(started, session, dialect);
  await turnOn(dialect.globalRateLimit(name));
  const remaining = "x-ratelimit-remaining";
  await answerOf(name, "is limited", hasHeader(remaining));
  const sent = await measure();
  await answerOf(name, "has counted all requests", ({ headers }) => requestsPerDay - Number(headers[remaining]) > sent);
}

async function externalProcessor({ session, dialect, name, started, turnOn, measure }: Context) {
  started.use(await applied(session, grpcService(processor.name, podPort)));
  await turnOn(dialect.externalProcessor(name));
  await untilBackendGets(name, "x-processed", true);
  await answerOf(name, "has its responses processed", hasHeader("x-processed"));
  await measure();
}

async function accessLog({ session, name, turnOn, measure }: Context) {
  await turnOn({ parameters: required(session.side.parameters)(logFormat) });
  await until("Envoy has an access log", async () => (await listenersOf(session)).includes("logged %"), patience);
  await answerOf(name, "answers", hasStatus(200));
  await measure();
}

async function onlyErrors({ session, dialect, name, turnOn, measure }: Context) {
  await turnOn(dialect.onlyErrors ?? {});
  const isInEffect = async () => (await listenersOf(session)).includes('"dynamic_stats": false');
  if (dialect.onlyErrors) await until("Envoy counts only errors", isInEffect, patience);
  await answerOf(name, "answers", hasStatus(200));
  await measure();
}

async function routeMetrics({ session, dialect, name, turnOn, measure }: Context, countsOnlyErrors: boolean) {
  await turnOn(dialect.routeMetrics(name, countsOnlyErrors));
  const counted = async () => {
    const text = await session.envoy().admin(`/stats?type=Counters&filter=[.]route[.][^.]*${name}`);
    return Math.max(0, ...[...text.matchAll(/: (\d+)$/gm)].map(([, count]) => Number(count)));
  };
  const before = await counted();
  const isCounted = async () => (await answerOf(name, "answers", hasStatus(200))) && (await counted()) > before;
  await until("the route has metrics", isCounted, patience);
  const sent = await measure();
  await until("the metrics have all requests", async () => (await counted()) > before + sent, patience);
}

async function tracing({ session, dialect, name, started, turnOn, measure }: Context) {
  const traces = await serveCollector(started, session);
  await turnOn(dialect.tracing(name));
  await untilBackendGets(name, "traceparent", true);
  const sent = await measure();
  await until("about 1 % of the requests are traced", () => Math.abs(traces() - sent / 100) < 5 + sent / 200, {
    ...patience,
    state: () => `${traces()} of ${sent} are`,
  });
}

const listenersOf = (session: Session) =>
  session.envoy().admin("/config_dump?resource=dynamic_listeners&mask=active_state");

const replace = ({ bed }: Session, object: KubernetesObject) =>
  bed.kubectl(["replace", "--filename=-"], JSON.stringify(object));

async function resetParameters(session: Session): Promise<void> {
  await replace(session, required(session.side.parameters)());
  const isReset = async () => !/access_loggers|"tracing"/.test(await listenersOf(session));
  await until("Envoy has no telemetry", isReset, patience);
}

/** How requests are measured. */
export type Meter = Pick<Rig, "attempt"> & {
  /** Returns the number of requests. */
  readonly measure: (scenario: SteadyName, host: string, headers: NonNullable<Job["headers"]>) => Promise<number>;
  /** The rows that it measures. Default: all. */
  readonly only?: readonly SteadyName[];
};

export async function measureFeatures(
  meter: Meter,
  given: Pick<Context, "session" | "dialect" | "isProtected">,
): Promise<void> {
  const { session } = given;
  for (const [scenario, row] of rows.filter(([name]) => meter.only?.includes(name) ?? true))
    await meter.attempt(scenario, async () => {
      await using started = new AsyncDisposableStack();
      const name = scenario.toLowerCase();
      const turnOn = async ({ objects = [], parameters, ...reference }: Setup) => {
        started.use(await applied(session, [...objects, route(name, reference)]));
        if (parameters === undefined) return;
        started.defer(() => resetParameters(session));
        await replace(session, parameters);
      };
      const measure: Context["measure"] = (headers = []) => meter.measure(scenario, hostOf(name), headers);
      await row({ ...given, name, started, turnOn, measure });
    });
}
