// Envoy builds all rules of a port again for a changed route, so their retries, timeouts and redirects add to every change.
import { answerOf, hasStatus } from "../traffic/serve.ts";
import { inParallel } from "./cluster-writer.ts";
import { gatewayName, hostOf, type KubernetesObject, route, services } from "./objects.ts";
import { probeChange } from "./probes.ts";
import type { Workload } from "./workload.ts";

const names = Array.from({ length: 500 }, (_, at) => `neighbour-${at}`);
const plain = { backendRefs: [{ name: services[0], port: 80 }] };

const rules = {
  retry: { ...plain, retry: { attempts: 3 } },
  backendRequest: { ...plain, timeouts: { backendRequest: "5s" } },
  redirect: { filters: [{ type: "RequestRedirect", requestRedirect: { scheme: "https" } }] },
  codesAndTimeouts: {
    ...plain,
    retry: { attempts: 3, codes: [503] },
    timeouts: { request: "30s", backendRequest: "5s" },
  },
};

const routeWith = (name: string, rule: object): KubernetesObject => ({
  ...route(name),
  spec: { parentRefs: [{ name: gatewayName }], hostnames: [hostOf(name)], rules: [rule] },
});

export const besideRuleFeatures: Workload = {
  name: "W18",
  title: `a route changes beside ${names.length} with a retry, a timeout or a redirect`,
  whyNot: ({ side }) => (side.writesStatuses ? undefined : "the floor knows one kind of route"),
  run: async ({ session, routes, changes, record }) => {
    const { writer } = session;
    async function cpuMsBeside(rule: object, write = writer.merge): Promise<number> {
      await inParallel(names, 8, (name) => write(routeWith(name, rule)));
      await session.quiet();
      await answerOf(names.at(-1) ?? "", "answers", hasStatus(rule === rules.redirect ? 302 : 200));
      return (await probeChange(session, routes, changes("W18")))["envoyCpuMs"] ?? Number.NaN;
    }
    const firstMs = await cpuMsBeside(plain, writer.create);
    const costs = new Map<string, number>();
    for (const [name, rule] of Object.entries(rules)) costs.set(name, await cpuMsBeside(rule));
    // A disturbed measurement of plain routes would flatter every ratio, so the lower of two counts.
    const plainMs = Math.min(firstMs, await cpuMsBeside(plain));
    const figures: Record<string, number> = { plainMs };
    for (const [name, costMs] of costs) figures[`${name}Ratio`] = costMs / plainMs;
    await inParallel(names, 8, (name) => writer.remove(route(name)));
    await record("W18", figures);
  },
};
