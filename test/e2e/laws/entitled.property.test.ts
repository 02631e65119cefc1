// The seventh law of docs/reference/filter-laws.md on a real Envoy: an entitled client gets through.
import assert from "node:assert/strict";
import { assertNone, numberedInputs } from "../support/law-gateway.ts";
import { drawHost, drawRequest, type Host, type Request, times } from "./hosts.ts";
import { type Expectation, expectationOf } from "./model.ts";
import { hostnameOf, objectsOf } from "./objects.ts";
import { describeHost, describeRequest, headersOf, inRounds, type Outcome, startPlatform } from "./platform.ts";

const { seed, numbers, diceFor } = numberedInputs(100);

/** The headers that each request gets on its way. */
const ofProxy = /^(?:host|x-forwarded-(?:for|proto|port|host)|x-request-id|x-envoy-.*|content-length)$/;

function faultIn({ status, arrival }: Outcome, expected: Expectation, site: string, host: Host, request: Request) {
  if (expected.kind === "no backend") return arrival && `passes, although ${expected.why}`;
  if (!arrival)
    return expected.kind !== "arrives" && [400, 401, 403, 404].includes(status) ? undefined : `gets ${status}`;
  const destination = expected.destinations.find(
    ({ backend, path, hostname = hostnameOf(site) }) =>
      arrival.backend === backend &&
      arrival.headers["host"] === hostname &&
      (path === undefined || arrival.url === path + request.query),
  );
  if (!destination || arrival.method !== request.method)
    return `arrives as ${arrival.method} ${arrival.headers["host"]}${arrival.url} at ${arrival.backend}`;
  const sent = headersOf(host, request);
  const changed = Object.keys({ ...sent, ...arrival.headers }).filter((name) =>
    name in arrival.headers
      ? arrival.headers[name] !== sent[name] && !ofProxy.test(name)
      : !expected.mayLose.includes(name),
  );
  return changed.length > 0 ? `arrives with another ${changed.join(", ")}` : undefined;
}

describe(`an entitled client (seed ${seed})`, function () {
  this.timeout(300_000 + numbers.length * 1_000);
  const faults: Record<Expectation["kind"], string[]> = { arrives: [], "arrives or is refused": [], "no backend": [] };
  const kinds: Expectation["kind"][] = [];

  before(async () => {
    await using closing = new AsyncDisposableStack();
    const { port, serve, ask } = await startPlatform(closing);
    for (const round of inRounds(numbers)) {
      const inputs = round.map((number) => {
        const dice = diceFor(number);
        const host = drawHost(dice);
        return { number, site: `s${number}`, host, requests: times(30, () => drawRequest(dice, host)) };
      });
      await serve(inputs.flatMap(({ site, host }) => objectsOf(site, host, port)));
      const outcomes = await Promise.all(inputs.map(({ site, host, requests }) => ask(site, host, requests)));
      for (const [at, { number, site, host, requests }] of inputs.entries())
        for (const [index, request] of requests.entries()) {
          const expected = expectationOf(host, request);
          const fault = faultIn(outcomes[at]?.[index] ?? assert.fail(), expected, site, host, request);
          kinds.push(expected.kind);
          if (fault)
            faults[expected.kind].push(
              `input ${number}: ${describeRequest(host, request)} ${fault}${describeHost(host)}`,
            );
        }
    }
  });

  it("reaches its rule's backend with the request that it sent", () => assertNone(faults.arrives));

  it("is refused or keeps its meaning where another reading has more guards", () =>
    assertNone(faults["arrives or is refused"]));

  it("does not get through without the credentials for each reading", () => assertNone(faults["no backend"]));

  it("must get through with most of its requests", () => {
    const count = (kind: Expectation["kind"]) => kinds.filter((each) => each === kind).length;
    assert.ok(
      count("arrives") > kinds.length * 0.6 && count("no backend") > kinds.length / 20,
      `${count("arrives")} of ${kinds.length}`,
    );
  });
});
