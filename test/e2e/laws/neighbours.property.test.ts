// The eighth law of docs/reference/filter-laws.md on a real Envoy: a neighbour changes nothing.
import assert from "node:assert/strict";
import { logins } from "../support/combination-gateway.ts";
import { allFeatures } from "../support/features.ts";
import { assertNone, numberedInputs } from "../support/law-gateway.ts";
import { drawHost, drawRequest, type Host, times } from "./hosts.ts";
import { drawNeighbour, mayChange, objectsOfNeighbour } from "./neighbours.ts";
import { objectsOf } from "./objects.ts";
import { describeHost, describeRequest, inRounds, type Outcome, startPlatform } from "./platform.ts";

const { seed, numbers, diceFor } = numberedInputs(80, [343, 1_304, 1_501]);

/** A neighbour's route may make browsers send the Gateway's own password, which `forwardPassword: false` then removes. */
const isPasswordOfGateway = (value: unknown, { guard }: Host) =>
  guard?.login === "basicAuth" &&
  guard.except.some(({ routes }) => routes) &&
  value === logins["basicAuth"]?.["authorization"];

const describeOutcome = (outcome: Outcome | undefined, host: Host) =>
  JSON.stringify(outcome, (key, value) =>
    key === "x-request-id" || isPasswordOfGateway(value, host) ? undefined : value,
  );

describe(`a neighbour (seed ${seed})`, function () {
  this.timeout(300_000 + numbers.length * 1_000);
  const faults: string[] = [];
  const counts = { requests: 0, arrived: 0, takenByNeighbour: 0 };

  before(async () => {
    await using closing = new AsyncDisposableStack();
    const [{ port, serve, ask }, features] = [await startPlatform(closing), await allFeatures()];
    for (const round of inRounds(numbers)) {
      const inputs = round.map((number) => {
        const dice = diceFor(number);
        const host = drawHost(dice);
        const neighbours = times(dice.pick([1, 2, 3]), (index) => drawNeighbour(features, dice, index));
        const drawn = times(24, () => drawRequest(dice, host));
        const requests = drawn.filter((request) => !neighbours.some((each) => mayChange(each, host, request)));
        // Shows that Envoy has the neighbours' routes. Other features could need servers that we do not run.
        const controls = neighbours.some(({ feature }) => feature)
          ? []
          : drawn.filter((each) => !requests.includes(each));
        return { number, site: `s${number}`, host, neighbours, requests, controls };
      });
      const askAll = () => Promise.all(inputs.map(({ site, host, requests }) => ask(site, host, requests)));
      const own = inputs.flatMap(({ site, host }) => objectsOf(site, host, port));
      await serve(own);
      const alone = await askAll();
      await serve([
        ...own,
        ...inputs.flatMap(({ site, neighbours }) => neighbours.flatMap((each) => objectsOfNeighbour(site, each))),
      ]);
      const beside = await askAll();
      for (const [at, { number, site, host, neighbours, requests, controls }] of inputs.entries()) {
        const taken = await ask(site, host, controls.slice(0, 3));
        counts.takenByNeighbour += taken.filter(({ arrival }) => arrival?.backend.startsWith("other/")).length;
        for (const [index, request] of requests.entries()) {
          const [was, is] = [alone, beside].map((outcomes) => describeOutcome(outcomes[at]?.[index], host));
          counts.requests++;
          counts.arrived += Number(alone[at]?.[index]?.arrival !== undefined);
          const others = neighbours.map((each) => `\n    neighbour: ${JSON.stringify(each)}`).join("");
          if (was !== is)
            faults.push(
              `input ${number}: ${describeRequest(host, request)}\n  alone: ${was}\n  now: ${is}${describeHost(host)}${others}`,
            );
        }
      }
    }
  });

  it("changes only the requests that its valid matches take, and those for backends that it may use", () =>
    assertNone(faults));

  it("is served beside the other teams", () =>
    assert.ok(counts.arrived > numbers.length * 10 && counts.takenByNeighbour > 0, JSON.stringify(counts)));
});
