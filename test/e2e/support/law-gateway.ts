// What the tests of the laws share: their numbered inputs, and one Envoy that serves these in turn.
// FUZZ_RUNS is the number of inputs, and FUZZ_INPUT=7,12 runs only these.
import assert from "node:assert/strict";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Reconciler } from "../../../operator/src/serve/reconcile/index.ts";
import { until } from "../../support/wait.ts";
import { resolverAt, startDnsServer } from "../../support/dns-server.ts";
import { fuzzSettings } from "../../support/fuzz.ts";
import { askAdmin } from "../../support/running-envoy.ts";
import { toChange } from "../../support/translation.ts";
import { type Manifest } from "../../support/manifest.ts";
import { startControlPlane, startDataPlane } from "./control-plane.ts";
import { diceOf } from "./features.ts";
import { randomFrom } from "./tenant-objects.ts";

/** Numbers from `first` on stand for the inputs of this seed, whatever the run's seed is. */
const kept = { seed: 37, first: 1_000_000 };

/** `found` are the inputs of the kept seed that have shown a fault. Each run repeats them. */
export function numberedInputs(usualRuns: number, found: readonly number[] = []) {
  const { seed, numRuns } = fuzzSettings(usualRuns);
  const usual = [...Array.from({ length: numRuns }, (_, at) => at), ...found.map((each) => kept.first + each)];
  const dice = (own: number, number: number) =>
    diceOf(randomFrom(Math.imul(own, 1_000_003) + Math.imul(number, 7_919)));
  return {
    seed,
    numbers: process.env["FUZZ_INPUT"]?.split(",").map(Number) ?? usual,
    diceFor: (number: number) => (number < kept.first ? dice(seed, number) : dice(kept.seed, number - kept.first)),
  };
}

/** Starts an Envoy. The result replaces its objects, and resolves to the reconciler when it serves them. */
export async function startGateway(closing: AsyncDisposableStack) {
  const { path: folder } = closing.use(await mkdtempDisposable(join(tmpdir(), "gatewright-laws-")));
  // The DNS server knows no name, so no filter can make Envoy call another host.
  const dns = closing.adopt(await startDnsServer(), ({ close }) => close());
  const { reconciler, ads } = closing.adopt(await startControlPlane(folder), ({ close }) => close());
  closing.defer((await startDataPlane(folder, { alter: resolverAt(dns.port) })).kill);
  const listeners = () => askAdmin(join(folder, "admin.sock"), "/listeners").catch(() => "");
  let earlier = new Set<Manifest>();
  let generation = 0;
  return async (objects: readonly Manifest[], port: number | undefined): Promise<Reconciler> => {
    const current = new Set(objects);
    generation++;
    reconciler.apply([
      ...[...earlier.difference(current)].map((each) => ({ ...toChange(each), object: undefined })),
      ...[...current.difference(earlier)].map((each) =>
        toChange({ ...each, metadata: { ...each.metadata, generation } }),
      ),
    ]);
    earlier = current;
    reconciler.synced();
    await reconciler.settled();
    await until(ads.barrier("team-a/gw"), 120_000);
    if (port !== undefined) await until(async () => (await listeners()).includes(`:${port}`), 120_000);
    return reconciler;
  };
}

export const assertNone = (faults: readonly string[]) =>
  assert.ok(faults.length === 0, `${faults.length} faults:\n${faults.join("\n")}`);
