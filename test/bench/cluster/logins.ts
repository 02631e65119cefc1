// Envoy builds all hosts of a port again for a changed route, so their filters make every change dearer.
import { envoyGateway } from "../traffic/dialects/envoy-gateway.ts";
import { ours } from "../traffic/dialects/ours.ts";
import { answerOf, applied, hasStatus, serve } from "../traffic/serve.ts";
import { serveIdentityProvider } from "../traffic/servers.ts";
import { route } from "./objects.ts";
import { probeChange } from "./probes.ts";
import type { Session } from "./session.ts";
import type { Figures, Workload } from "./workload.ts";

const names = Array.from({ length: 100 }, (_, at) => `neighbour-${at}`);

export const besideLogins: Workload = {
  name: "W14",
  title: `a route changes beside ${names.length} hosts with a login`,
  whyNot: ({ side }) => (side.writesStatuses ? undefined : "the floor has no logins"),
  run: async ({ session, routes, changes, record }) => {
    const measure = async () => {
      await session.quiet();
      return await probeChange(session, routes, changes("W14"));
    };
    const without = await besidePlainHosts(session, measure);
    const figures = await besideHostsWithLogin(session, measure);
    const envoyCpuRatio = (figures["envoyCpuMs"] ?? Number.NaN) / (without["envoyCpuMs"] ?? Number.NaN);
    await record("W14", { ...figures, envoyCpuRatio });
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
  const dialect = session.side.name.startsWith("ours") ? ours : envoyGateway;
  const { objects = [], ...reference } = dialect.oidc("login", true);
  // All routes refer to one filter. A policy instead names its route, so each needs its own.
  const logins = reference.extension ? objects : names.flatMap((name) => dialect.oidc(name, true).objects ?? []);
  started.use(await applied(session, [...logins, ...names.map((name) => route(name, reference))]));
  for (const name of names)
    await answerOf(name, "asks for a login", hasStatus(302), { headers: { accept: "text/html" } });
  return await measure();
}
