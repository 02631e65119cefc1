// Continuously submits HTTPFilters for admission, by dry run unless `store` is set. Each input line sets the concurrency and prints the
// results since the last one.
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { connectToCluster } from "../../../operator/src/cluster/kubernetes/index.ts";
import { messageOf, silentLogger } from "../../../operator/src/core/lib/index.ts";
import { filterWith, mutation } from "../../../operator/src/serve/admission/testing/reviews.ts";

export type WriterOptions = { readonly kubeconfig: string; readonly namespace: string };

export type WriterCommand = {
  /** The number of concurrent requests; 0 pauses. */
  readonly atOnce?: number;
  /** Stores so many filters, and reports when it has done so. */
  readonly store?: number;
};

export type WriterReport = {
  readonly admitted: number;
  /** Each with its time, in milliseconds since 1970. */
  readonly failures: readonly string[];
  readonly durationsMs: readonly number[];
};

const spec = mutation(["x-a", "x-b"]);

async function main({ kubeconfig, namespace }: WriterOptions): Promise<void> {
  const { api } = await connectToCluster({ kubeconfig, env: {}, logger: silentLogger });
  const path = `/apis/config.aether.io/v1/namespaces/${namespace}/httpfilters`;
  let report: { admitted: number; failures: string[]; durationsMs: number[] };
  const begin = () => (report = { admitted: 0, failures: [], durationsMs: [] });
  begin();
  const pace = { wanted: 0, running: 0 };
  const loops: Promise<void>[] = [];
  let serial = 0;

  async function create(isStored: boolean): Promise<void> {
    const startedMs = performance.now();
    const body = filterWith(spec, { name: `written-${process.pid}-${serial++}`, namespace });
    const query = isStored ? {} : { dryRun: "All" };
    const problem = await api
      .request({ method: "POST", path, query, body })
      .then(({ status, body: answer }) => (status === 201 ? undefined : JSON.stringify(answer)), messageOf);
    report.durationsMs.push(performance.now() - startedMs);
    if (problem === undefined) report.admitted++;
    else report.failures.push(`${Date.now()} ${problem}`);
  }

  async function loop(): Promise<void> {
    pace.running++;
    while (pace.running <= pace.wanted) {
      await create(false);
      await sleep(5);
    }
    pace.running--;
  }

  async function obey({ atOnce, store = 0 }: WriterCommand): Promise<WriterReport> {
    pace.wanted = atOnce ?? pace.wanted;
    for (let missing = pace.wanted - pace.running; missing > 0; missing--) loops.push(loop());
    // Requests in flight belong to this report.
    if (pace.wanted === 0) await Promise.all(loops);
    let left = store;
    const one = async () => {
      while (left-- > 0) await create(true);
    };
    await Promise.all([one(), one(), one(), one()]);
    const told = report;
    begin();
    return told;
  }

  const input = createInterface(process.stdin);
  input.on("line", (line) => {
    void obey(JSON.parse(line) as WriterCommand).then((told) => process.stdout.write(`${JSON.stringify(told)}\n`));
  });
  input.on("close", () => process.exit(0));
}

await main(JSON.parse(process.argv[2] ?? "{}") as WriterOptions);
