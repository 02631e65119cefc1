// Runs in which the wall clock moves by years. Their law: a minute after the operator runs with a right clock, all that it
// has issued is valid.
import { X509Certificate } from "node:crypto";
import fc from "fast-check";
import { splitCertificates } from "../../operator/src/core/lib/index.ts";
import { Cluster, workload } from "./cluster.ts";
import { systemNamespace } from "./objects.ts";
import { step } from "./plan.ts";
import { type Failure, type Outcome, randomFrom } from "./run.ts";
import type { Stored } from "./storage.ts";
import { now, pass, restartTime, skipWallTime } from "./time.ts";

const dayMs = 86_400_000;
const days = fc.constantFrom(0.7, 3, 8, 25, 70, 130, 250, 310, 400, 3_650);

const anyStep = fc.oneof(
  step("run", { days: fc.constantFrom(30, 250, 400) }),
  step("sleep", { days }),
  step("be off", { days }),
  step("have a wrong clock", {
    replicas: fc.constantFrom([0], [1], [0, 1]),
    aheadDays: fc.constantFrom(-400, -2, 0.01, 0.5, 25, 400),
    restarts: fc.constantFrom("never", "with the wrong clock", "after the correction"),
  }),
  step("take a backup", {}),
  step("restore the backup", { isRunning: fc.boolean() }),
  step("delete the Envoys' Secret", {}),
);

/** The law is checked after each step that is followed by a minute, and at the end. */
const steps = fc.array(fc.record({ step: anyStep, thenSeconds: fc.constantFrom(0, 5, 60, 60) }), {
  minLength: 3,
  maxLength: 6,
});

type Steps = typeof steps extends fc.Arbitrary<infer Value> ? Value : never;
type Plan = { readonly seed: number; readonly steps: Steps };

export const planOf = (seed: number): Plan => ({
  seed,
  steps: fc.sample(steps, { seed, numRuns: 1, unbiased: true })[0] ?? [],
});

const meshNamespace = "mesh";

export async function runPlan(plan: Plan, showsLogs = false): Promise<Outcome> {
  restartTime();
  Math.random = randomFrom(plan.seed);
  const history: string[] = [];
  let failure: Failure | undefined;
  const note = (line: string) => failure ?? history.push(`${(now() / 1_000).toFixed(3).padStart(8)} s  ${line}`);
  function fail(kind: Failure["kind"], message: string): void {
    note(message);
    failure ??= { kind, message };
  }
  const onBug = (message: string) => fail("bug", message);
  const cluster = new Cluster({ note, showsLogs, onBug, onHosts: () => undefined }, { meshNamespace });
  const { storage, replicas } = cluster;
  await cluster.start();
  const secrets = () => [...storage.all("secrets").values()];
  let backup = secrets();

  function restart(which: readonly number[], clockAheadMs = 0): void {
    for (const at of which) {
      Object.assign(replicas[at] ?? {}, { isDead: true });
      replicas[at] = cluster.startReplica(clockAheadMs);
    }
  }

  async function take(taken: Steps[number]["step"]): Promise<void> {
    switch (taken.kind) {
      case "run":
        // Each tick of a year would take too long, so the operator gets one tick a fortnight.
        for (let day = 0; day < taken.days; day += 14) {
          skipWallTime(14 * dayMs);
          await pass(10_000);
        }
        return;
      case "sleep":
        return skipWallTime(taken.days * dayMs);
      case "be off":
        skipWallTime(taken.days * dayMs);
        return restart([0, 1]);
      case "have a wrong clock": {
        const setClocks = (clockAheadMs: number) => {
          for (const at of taken.replicas) Object.assign(replicas[at] ?? {}, { clockAheadMs });
        };
        if (taken.restarts === "with the wrong clock") restart(taken.replicas, taken.aheadDays * dayMs);
        else setClocks(taken.aheadDays * dayMs);
        await pass(35_000);
        return taken.restarts === "after the correction" ? restart(taken.replicas) : setClocks(0);
      }
      case "take a backup":
        backup = secrets();
        return;
      case "restore the backup":
        for (const secret of backup) storage.put("secrets", secret);
        return taken.isRunning ? undefined : restart([0, 1]);
      case "delete the Envoys' Secret":
        return storage.delete("secrets", workload);
    }
  }

  function checkLaw(): void {
    const [problem] = problemsOf(cluster);
    if (problem !== undefined) fail("expired", `after a minute with a right clock, ${problem}`);
  }

  for (const { step: next, thenSeconds } of plan.steps) {
    note(JSON.stringify(next));
    await take(next);
    await pass(1_000 * thenSeconds);
    if (thenSeconds >= 60) checkLaw();
  }
  if (plan.steps.at(-1)?.thenSeconds !== 60) await pass(60_000);
  checkLaw();
  return { failure, history, hadToReport: false };
}

const entryOf = (secret: Stored | undefined, name: string): string => atob(Object(secret?.["data"])[name] ?? "");

/** Each handshake that would fail. */
function problemsOf({ storage, replicas }: Cluster): readonly string[] {
  const read = (key: string, name: string) => entryOf(storage.all("secrets").get(key), name);
  const ofAuthorities = ["gatewright-ca", "gatewright-mesh-ca"].flatMap((name) => {
    const key = `${systemNamespace}/${name}`;
    return isAccepted(read(key, "tls.crt"), read(key, "ca.crt")) ? [] : [`the CA in ${key} is not valid`];
  });
  const ofHandshakes = replicas.flatMap(({ name, credentials }) =>
    [workload, `${meshNamespace}/gatewright-node`].flatMap((key) => {
      const { certificate = "", authorities = "" } = credentials?.material() ?? {};
      if (!isAccepted(certificate, read(key, "ca.crt"))) return [`the Envoys of ${key} reject ${name}`];
      return isAccepted(read(key, "tls.crt"), authorities) ? [] : [`${name} rejects the Envoys of ${key}`];
    }),
  );
  return [...ofAuthorities, ...ofHandshakes];
}

function isAccepted(pem: string, bundle: string): boolean {
  if (pem === "") return false;
  const isValid = ({ validFromDate: from, validToDate: to }: X509Certificate) =>
    from.getTime() <= Date.now() && Date.now() < to.getTime();
  const leaf = new X509Certificate(pem);
  const roots = splitCertificates(bundle).map((each) => new X509Certificate(each));
  return isValid(leaf) && roots.some((root) => isValid(root) && leaf.checkIssued(root));
}
