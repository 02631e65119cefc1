// Envoy builds all hosts of a port again for a changed route, so their filters make every change dearer.
import { openPath } from "../traffic/dialects/dialect.ts";
import { envoyGateway } from "../traffic/dialects/envoy-gateway.ts";
import { ours } from "../traffic/dialects/ours.ts";
import { answerOf, applied, hasStatus, serve } from "../traffic/serve.ts";
import { serveIdentityProvider } from "../traffic/servers.ts";
import { route, routeName } from "./objects.ts";
import { probeChange } from "./probes.ts";
import type { Session } from "./session.ts";
import type { Figures, Workload } from "./workload.ts";

const names = Array.from({ length: 100 }, (_, at) => `neighbour-${at}`);

const whyNot = ({ side }: Session) => (side.writesStatuses ? undefined : "the floor has no logins");
const dialectOf = ({ side }: Session) => (side.name.startsWith("ours") ? ours : envoyGateway);
const ratioOf = (name: string, figures: Figures, without: Figures) =>
  (figures[name] ?? Number.NaN) / (without[name] ?? Number.NaN);
const asBrowser = { headers: { accept: "text/html" } };

export const besideLogins: Workload = {
  name: "W14",
  title: `a route changes beside ${names.length} hosts with a login`,
  whyNot,
  run: async ({ session, routes, changes, record }) => {
    const measure = async () => {
      await session.quiet();
      return await probeChange(session, routes, changes("W14"));
    };
    const without = await besidePlainHosts(session, measure);
    const figures = await besideHostsWithLogin(session, measure);
    await record("W14", { ...figures, envoyCpuRatio: ratioOf("envoyCpuMs", figures, without) });
  },
};

async function besidePlainHosts(session: Session, measure: () => Promise<Figures>): Promise<Figures> {
  await using _ = await serve(
    session,
    names.map((name) => route(name)),
  );
  return await measure();
}

async function besideHostsWithLogin(session: Session, measure: () => Promise<Figures>): Promise<Figures> {
  await using started = new AsyncDisposableStack();
  await serveIdentityProvider(started, session);
  const dialect = dialectOf(session);
  const { objects = [], ...reference } = dialect.oidc("login", true);
  // All routes refer to one filter. A policy instead names its route, so each needs its own.
  const logins = reference.extension ? objects : names.flatMap((name) => dialect.oidc(name, true).objects ?? []);
  started.use(await applied(session, [...logins, ...names.map((name) => route(name, reference))]));
  for (const name of names) await answerOf(name, "asks for a login", hasStatus(302), asBrowser);
  return await measure();
}

/** The route that changes is the first. It must answer without a login, so that the client sees the change. */
export const behindGatewayLogin: Workload = {
  name: "W15",
  title: "a route changes behind a Gateway's login with an exception",
  whyNot,
  run: async ({ session, routes, changes, record }) => {
    const [open, last] = [routeName(0), routeName(routes - 1)];
    const measure = async () => ({
      ...(await restartEnvoy(session, open)),
      ...(await probeChange(session, 1, changes("W15"), openPath)),
    });
    const without = await measure();
    {
      await using started = new AsyncDisposableStack();
      await serveIdentityProvider(started, session);
      started.use(await applied(session, dialectOf(session).gatewayLogin(open)));
      if (last !== open) await answerOf(last, "asks for a login", hasStatus(302), asBrowser);
      const figures = await measure();
      await record("W15", {
        ...figures,
        envoyCpuRatio: ratioOf("envoyCpuMs", figures, without),
        startBytesRatio: ratioOf("startBytes", figures, without),
        envoyMiBRatio: ratioOf("envoyMiB", figures, without),
      });
    }
    await answerOf(last, "needs no login", hasStatus(200));
    await restartEnvoy(session, open);
  },
};

/** A new Envoy gets the whole configuration, and holds no memory from an earlier one. */
async function restartEnvoy(session: Session, open: string): Promise<Figures> {
  await session.stopEnvoy();
  await session.startEnvoy();
  await answerOf(open, "answers", hasStatus(200), { path: openPath });
  await session.quiet();
  return { startBytes: await session.envoy().receivedBytes(), envoyMiB: (await session.memory()).envoy.residentMiB };
}
