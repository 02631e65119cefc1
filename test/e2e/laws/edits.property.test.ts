// The tenth law of docs/reference/filter-laws.md on a real Envoy: Envoy outlives every edit.
// FUZZ_INPUT takes the numbers of random rounds, and the names of known ones.
import assert from "node:assert/strict";
import { numberedInputs } from "../support/law-gateway.ts";
import { type GatewayOptions, startGateway } from "./edits/gateway.ts";
import { type Place, places } from "./edits/places.ts";
import { play } from "./edits/play.ts";
import type { Proxy } from "./edits/proxy.ts";
import { drawRound, knownRounds, type Round } from "./edits/rounds.ts";
import { type Servers, startServers } from "./edits/servers.ts";

const { seed, numbers, diceFor } = numberedInputs(24);
const chosen = process.env["FUZZ_INPUT"]?.split(",");

/** The known rounds run with the first, and the random ones with each in turn. */
const gateways: readonly GatewayOptions[] = [
  { defaults: "0.8", drainsFast: false, workers: 1 },
  { defaults: "0.8", drainsFast: true, workers: 2 },
  { defaults: "none", drainsFast: false, workers: 1 },
];

describe(`edits while requests wait (seed ${seed})`, function () {
  this.timeout(300_000);
  const closing = new AsyncDisposableStack();
  const counts = { rounds: 0, edits: 0, requests: 0, held: 0 };
  const heldAt = new Set<Place>();
  let servers: Servers;

  before(async () => (servers = await startServers(closing)));
  after(async () => {
    await closing.disposeAsync();
    console.log(`    ${JSON.stringify(counts)}`);
  });

  for (const [index, options] of gateways.entries())
    describe(`at a Gateway with ${JSON.stringify(options)}`, () => {
      let running: { readonly proxy: Proxy; readonly closing: AsyncDisposableStack } | undefined;
      async function stop(): Promise<void> {
        await running?.closing.disposeAsync();
        running = undefined;
      }
      after(stop);

      const inputs: readonly (readonly [string, Round])[] = [
        ...Object.entries(knownRounds).filter(([name]) => index === 0 && (chosen?.includes(name) ?? true)),
        ...numbers
          .filter((number) => number % gateways.length === index)
          .map((number) => [String(number), drawRound(diceFor(number))] as const),
      ];
      for (const [name, round] of inputs)
        it(`leave Envoy running, and requests their guards and responses: input ${name}`, async () => {
          if (running?.proxy.hasDied()) await stop();
          if (running === undefined) {
            const own = closing.use(new AsyncDisposableStack());
            running = { proxy: await startGateway(own, servers, options), closing: own };
          }
          const { faults, requests, held } = await play(round, running.proxy, servers);
          counts.rounds++;
          counts.edits += round.edits.length;
          counts.requests += requests;
          counts.held += held.length;
          for (const place of held) heldAt.add(place);
          const input = JSON.stringify(round, (_, value) => (value === undefined ? "none" : value)).replace(
            /"from":.*?"backend"/,
            (from) => from.replaceAll(/"\w+":0,/g, ""),
          );
          assert.ok(faults.length === 0, `${faults.length} faults:\n${faults.slice(0, 12).join("\n")}\n${input}`);
        });
    });

  if (chosen === undefined)
    describe("in all", () => {
      it("meet requests at each place", () => assert.deepEqual(new Set(places).difference(heldAt), new Set()));
    });
});
