// A new route waits for its guards. That wait must not grow with the other filters of its namespace.
import { collectionPath, inParallel } from "./cluster-writer.ts";
import { probeNew } from "./probes.ts";
import { until } from "./program.ts";
import type { Workload } from "./workload.ts";

const filters = 2_000;

export const besideFilters: Workload = {
  name: "W17",
  title: "new routes beside 2,000 filters",
  whyNot: ({ side }) => (side.guard?.extension === undefined ? "filters without targets do not exist" : undefined),
  run: async ({ session, changes, record }) => {
    const { side, writer } = session;
    const model = side.guard?.object("", "192.0.2.0/24");
    if (model === undefined) throw new Error(`${side.name} has no guards`);
    const all = Array.from({ length: filters }, (_, at) => ({
      ...model,
      metadata: { ...model.metadata, name: `other-${at}` },
    }));
    const measure = async () => {
      await probeNew(session, 3);
      return await probeNew(session, changes("W17"));
    };
    const haveStatuses = async () => {
      const { items } = (await writer.read(collectionPath(model))) as { readonly items: readonly object[] };
      return items.every((item) => "status" in item);
    };
    const { p50Ms: aloneMs = Number.NaN } = await measure();
    await inParallel(all, 8, writer.create);
    await until("all filters have a status", haveStatuses, { everyMs: 2_000, withinMs: 300_000 });
    const beside = await measure();
    await record("W17", { ...beside, p50Ratio: (beside["p50Ms"] ?? Number.NaN) / aloneMs });
    await inParallel(all, 8, writer.remove);
    await session.quiet();
  },
};
