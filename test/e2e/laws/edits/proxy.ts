// What the law needs of an Envoy and its operator, at a Gateway or in the mesh.
import { writeFile } from "node:fs/promises";
import type { Socket } from "node:net";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { callAdmin } from "../../../../operator/src/serve/envoy/index.ts";
import type { Reconciler } from "../../../../operator/src/serve/reconcile/index.ts";
import { envoyBinary } from "../../../support/envoy.ts";
import type { Manifest } from "../../../support/manifest.ts";
import { admit, toChange } from "../../../support/translation.ts";
import { patienceMs } from "../../../support/wait.ts";
import { timerSeconds } from "./objects.ts";
import type { State } from "./states.ts";

export type Protocol = "HTTP/1.1" | "HTTP/2";

export type Proxy = {
  /** Resolves when Envoy has accepted all that follows from the state, or has died. */
  readonly serve: (state: State) => Promise<void>;
  readonly connect: (protocol: Protocol) => Socket;
  readonly scheme: "http" | "https";
  /** Envoy's counters and gauges whose names match, added up. */
  readonly count: (pattern: string) => Promise<number>;
  readonly hasDied: () => boolean;
  /** Whether a replaced listener closes its connections after a second, and not after ten minutes. */
  readonly drainsFast: boolean;
  readonly log: () => string;
};

/** Writes a program that runs Envoy with short timers. In it, the trial of a module passes at once. */
export async function writeHastyEnvoy(folder: string, drainsFast: boolean): Promise<string> {
  const path = join(folder, "envoy");
  const timers = `"grpc_async_client_manager_config":{"max_cached_entry_idle_duration":"${timerSeconds}s"}`;
  // Envoy takes `--config-yaml` only once, so this adds to the JSON that Gatewright passes.
  const script = `#!/bin/sh
[ "$1 $2" = "--mode validate" ] && exit 0
for each; do
  shift
  case $each in '{"node":'*) each='{${timers},'"\${each#?}" ;; esac
  set -- "$@" "$each"
done
exec "${await envoyBinary()}" "$@"${drainsFast ? " --drain-time-s 1" : ""}
`;
  await writeFile(path, script, { mode: 0o755 });
  return path;
}

/** Adds up the statistics of the Envoy with this admin socket. NaN if it does not respond. */
export async function countAt(socketPath: string, pattern: string): Promise<number> {
  const answer = await callAdmin(
    { socketPath },
    "GET",
    `/stats?usedonly&filter=${encodeURIComponent(pattern)}`,
    patienceMs,
  );
  return answer?.body.matchAll(/: (\d+)$/gm).reduce((sum, [, value]) => sum + Number(value), 0) ?? Number.NaN;
}

/** Returns a function that replaces the objects of a reconciler, and applies only those that differ. */
export function createApplier(reconciler: Reconciler): (objects: readonly Manifest[]) => void {
  let earlier = new Map<string, Manifest>();
  let generation = 0;
  return (objects) => {
    const current = new Map(objects.map((each) => [`${each.kind} ${toChange(each).key}`, each]));
    generation++;
    reconciler.apply([
      ...earlier
        .entries()
        .flatMap(([key, each]) => (current.has(key) ? [] : [{ ...toChange(each), object: undefined }])),
      ...current
        .entries()
        .filter(([key, each]) => !isDeepStrictEqual(earlier.get(key), each))
        .map(([, each]) => toChange(admit({ ...each, metadata: { ...each.metadata, generation } }))),
    ]);
    earlier = current;
  };
}

/** The operator's tables of what an edit has yet to add or to remove. */
const keptTables = ["unappliedExtensions", "overlapping extensions", "leaving limits"];

/** Whether the operator has a further step of an edit to publish, or holds the edit back for a module. */
export const hasStepsLeft = (reconciler: Reconciler): Promise<boolean> =>
  reconciler.read(() => {
    const tables = reconciler.inspectTables().filter(({ name }) => keptTables.includes(name));
    if (tables.length !== keptTables.length) throw new Error(`the operator lacks one of: ${keptTables.join(", ")}`);
    const { statuses } = reconciler;
    const isFetching = [...statuses.keys()].some((key) => JSON.stringify(statuses.get(key)).includes("code is being"));
    return isFetching || tables.some(({ size }) => size() > 0);
  });

type Condition = { readonly type?: string; readonly status?: string; readonly message?: string };

/** What the statuses report as not accepted, resolved or programmed. It explains a failure. */
export function describeStatuses({ statuses }: Reconciler): string {
  const lines = new Set<string>();
  for (const key of statuses.keys())
    JSON.stringify(statuses.get(key), (_, value: Condition | undefined) => {
      if (value?.status === "False" && /Accepted|ResolvedRefs|Programmed/.test(value.type ?? ""))
        lines.add(`${key}: ${value.message}\n`);
      return value;
    });
  return [...lines].slice(0, 8).join("");
}
