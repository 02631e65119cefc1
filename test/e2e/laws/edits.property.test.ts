// The tenth law of docs/reference/filter-laws.md on a real Envoy: Envoy outlives every edit.
// FUZZ_INPUT takes the numbers of random rounds, and the names of known ones.
import assert from "node:assert/strict";
import { needNetworks } from "../../../operator/src/mesh/node/testing/index.ts";
import { numberedInputs } from "../support/law-gateway.ts";
import { startGateway } from "./edits/gateway.ts";
import { startMesh } from "./edits/mesh.ts";
import { type Place, places } from "./edits/places.ts";
import { play } from "./edits/play.ts";
import type { Proxy } from "./edits/proxy.ts";
import { describeRound, drawRound, knownRounds, type Round } from "./edits/rounds.ts";
import { type Servers, startServers } from "./edits/servers.ts";

/** A round takes seconds, so a longer search needs several seeds. */
const maxRounds = 160;

const { seed, numbers, diceFor } = numberedInputs(8);
const chosen = process.env["FUZZ_INPUT"]?.split(",");

type Site = {
  readonly title: string;
  readonly start: (closing: AsyncDisposableStack, servers: Servers) => Promise<Proxy>;
  /** The known rounds that it plays. The random ones go to each site in turn. */
  readonly known: readonly string[];
  readonly isMesh?: true;
};

const sites: readonly Site[] = [
  {
    title: "at a Gateway",
    start: (closing, servers) => startGateway(closing, servers, { drainsFast: false, workers: 1 }),
    known: Object.keys(knownRounds),
  },
  {
    title: "at a Gateway with two workers, whose replaced listeners close after a second",
    start: (closing, servers) => startGateway(closing, servers, { drainsFast: true, workers: 2 }),
    known: [],
  },
  { title: "in the mesh", start: startMesh, known: ["last-rule-limit", "plugin-of-service"], isMesh: true },
];

function roundsOf({ known, isMesh }: Site, index: number): readonly (readonly [string, Round])[] {
  const drawn = numbers.slice(0, maxRounds).filter((number) => number % sites.length === index);
  const rounds = [
    ...Object.entries(knownRounds).filter(([name]) => known.includes(name) && (chosen?.includes(name) ?? true)),
    ...drawn.map((number) => [String(number), drawRound(diceFor(number))] as const),
  ];
  // The operator of the test's mesh cannot reach a provider in a pod.
  const isPossible = (place: Place) => !isMesh || place !== "login";
  return rounds.map(([name, round]) => [name, { ...round, places: round.places.filter(isPossible) }]);
}

describe(`edits while requests wait (seed ${seed})`, function () {
  this.timeout(300_000);
  const closing = new AsyncDisposableStack();
  const counts = { rounds: 0, edits: 0, requests: 0, held: 0 };
  const heldAt = new Set<Place>();
  let servers: Servers;

  before(async () => (servers = await startServers(closing)));
  after(async () => {
    await closing.disposeAsync();
    const { rounds, edits, requests, held } = counts;
    process.stdout.write(
      `    ${rounds} rounds, ${edits} edits, ${requests} requests (${held} waited through an edit)\n`,
    );
  });

  async function check(round: Round, proxy: Proxy): Promise<void> {
    const context = () => `${describeRound(round)}\n${proxy.log().slice(-2_000)}`;
    const { faults, requests, held } = await play(round, proxy, servers).catch((cause: unknown) => {
      throw new Error(`the round has not ended: ${context()}`, { cause });
    });
    counts.rounds++;
    counts.edits += round.edits.length;
    counts.requests += requests;
    counts.held += held.length;
    for (const place of held) heldAt.add(place);
    if (faults.length > 0) assert.fail(`${faults.length} faults:\n${faults.slice(0, 12).join("\n")}\n${context()}`);
  }

  for (const [index, site] of sites.entries())
    describe(site.title, () => {
      let running: { readonly proxy: Proxy; readonly closing: AsyncDisposableStack } | undefined;
      async function stop(): Promise<void> {
        await running?.closing.disposeAsync();
        running = undefined;
      }
      if (site.isMesh) before(needNetworks);
      after(stop);

      for (const [name, round] of roundsOf(site, index))
        it(`leave Envoy running, and requests their guards and responses: input ${name}`, async () => {
          if (running?.proxy.hasDied()) await stop();
          if (running === undefined) {
            const own = closing.use(new AsyncDisposableStack());
            running = { proxy: await site.start(own, servers), closing: own };
          }
          await check(round, running.proxy);
        });
    });

  if (chosen === undefined)
    describe("in all", () => {
      // The test cannot hold a delay, so whether one outlasts an edit depends on the machine's speed.
      const holdable = new Set(places.filter((place) => place !== "delay"));
      it("meet requests at each place", () => assert.deepEqual(holdable.difference(heldAt), new Set()));
    });
});
