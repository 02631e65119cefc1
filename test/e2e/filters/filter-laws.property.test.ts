// A real Envoy keeps the laws of docs/reference/filter-laws.md. filter-order.property.test.ts tests that lists run as written.
// FUZZ_RUNS is the number of inputs for each test, and FUZZ_INPUT=law1-7,law4-0 runs only these.
import assert from "node:assert/strict";
import { Agent } from "node:http";
import { crc32 } from "node:zlib";
import { schemas } from "@gatewright/crd-types/schemas";
import { extensionFilterNames } from "../../../operator/src/filters/index.ts";
import { fuzzSettings } from "../../support/fuzz.ts";
import { type Answer, send } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { admit } from "../../support/translation.ts";
import { type CombinationGateway, isRed, startCombinationGateway, statusesIn } from "../support/combination-gateway.ts";
import { allFeatures, diceOf, type Feature, isValid } from "../support/features.ts";
import { type Case, laws, type Seen } from "../support/law-cases.ts";
import { drawerOf } from "../support/law-filters.ts";
import { objectsOf, secrets } from "../support/law-sites.ts";
import { randomFrom } from "../support/tenant-objects.ts";

const { seed } = fuzzSettings(1);
const only = process.env["FUZZ_INPUT"]?.split(",");

/** Inputs that Envoy gets at once. */
const perRound = 50;

/** These headers differ from one request to the next. */
const changing =
  /^(?:date|age|connection|content-length|transfer-encoding|x-request-id|x-envoy-upstream-service-time|x-ratelimit-.*)$/;

const credentials = "access-control-allow-credentials";

const lasting = (headers: object) =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !changing.test(name)));

/** The backend says in a header what it has got, because filters may replace the body. */
const startBackend = () =>
  startHttpServer((request, response) => {
    const got = JSON.stringify({ ...lasting(request.headers), path: request.url });
    request.resume().on("end", () => response.writeHead(200, { "content-type": "application/json", got }).end("{}"));
  });

function seenIn(
  { status, headers: { got, vary, "cache-status": cache, ...headers }, body }: Answer,
  site: string,
): Seen {
  // A rule that is not served has no particular body.
  if (status === 500 && got === undefined) return { status };
  const seen = {
    ...lasting(headers),
    status,
    body,
    got: JSON.parse(String(got ?? null)) ?? undefined,
    vary: [...new Set(String(vary ?? "").split(/, ?/))].join(),
    // Without an allowed origin, this header means nothing.
    [credentials]: headers["access-control-allow-origin"] && headers[credentials],
    // Even a skipped cache says why it has forwarded a request.
    isHit: String(cache).includes("hit"),
  };
  return JSON.parse(JSON.stringify(seen).replaceAll(site, "SITE"));
}

/** Draws until the API server would accept all objects. */
function inputsFor(features: readonly Feature[], port: number) {
  return Object.entries(laws).flatMap(([law, [draw, runs]], index) =>
    Array.from({ length: fuzzSettings(runs).numRuns }, (_, at) => at).flatMap((at) => {
      const id = `law${index}-${at}`;
      if (only && !only.includes(id)) return [];
      const dice = diceOf(randomFrom(Math.imul(seed, 1_000_003) + Math.imul(index, 104_729) + Math.imul(at, 7_919)));
      for (let attempt = 0; attempt < 50; attempt++) {
        const drawn = draw(drawerOf(features, dice));
        const objects = drawn.sites.map((site, side) => objectsOf(site, `${id}-${side}`, port));
        if (objects.flat().every((each) => isValid(schemas[each.kind as keyof typeof schemas], each)))
          return { ...drawn, law, id, objects: objects.map((own) => own.map((each) => admit(each))) };
      }
      throw new Error(`no valid input for ${id}`);
    }),
  );
}

type Input = ReturnType<typeof inputsFor>[number];

describe(`the laws of filters (seed ${seed})`, function () {
  this.timeout(300_000 + fuzzSettings(0).numRuns * 20_000);
  const results: { readonly law: string; readonly isServed: boolean; readonly fault?: string }[] = [];
  const misexplained: string[] = [];

  async function ask(gateway: CombinationGateway, site: string, probes: Case["probes"]): Promise<readonly Seen[]> {
    const [seen, host, agent] = [[] as Seen[], `${site}.test`, new Agent({ keepAlive: true })];
    for (const [at, { path = "/", from, ...request }] of probes.entries()) {
      const target = { port: gateway.port, host, ...(from && { from }) };
      const answer = await send(target, path, { ...request, agent, timeoutMs: 120_000 });
      seen.push(seenIn(answer, site));
      // One request of each site is enough, since `explain` takes longer than Envoy.
      if (at !== crc32(site) % probes.length) continue;
      const { method = "GET", headers } = request;
      const explained = await gateway.explain(`http://${host}:${gateway.port}${path}`, method, { ...headers }, from);
      const isOpen = explained.branches.some(({ on }) => on === "program");
      if (!isOpen && ![...statusesIn(explained), ...(explained.response ? [] : [200])].includes(answer.status))
        misexplained.push(`${site} answers request ${at} with ${answer.status}: ${explained.summary}`);
    }
    agent.destroy();
    return seen;
  }

  async function tryOut(gateway: CombinationGateway, { law, id, objects, probes, check, ...input }: Input) {
    const isServed = !isRed.test(await gateway.statusOf(objects.flat()));
    if (!isServed && !input.holdsIfRefused) return void results.push({ law, isServed });
    const seen = await Promise.all(objects.map((_, side) => ask(gateway, `${id}-${side}`, probes)));
    try {
      check(seen);
      results.push({ law, isServed });
    } catch (error) {
      const about = `FUZZ_SEED=${seed} FUZZ_INPUT=${id}: ${JSON.stringify(input.sites[0])}`;
      results.push({ law, isServed, fault: `${about}\n${(error as Error).message}` });
    }
  }

  before(async () => {
    await using started = new AsyncDisposableStack();
    const main = started.adopt(await startBackend(), ({ close }) => close());
    const gateway = started.adopt(await startCombinationGateway(), ({ close }) => close());
    const common = { combination: { name: "common", objects: secrets.map((each) => admit(each)) }, main };
    const inputs = inputsFor(await allFeatures(), gateway.port);
    await gateway.configure({ extensionFilters: { allowed: extensionFilterNames } });
    while (inputs.length > 0) {
      const round = inputs.splice(0, perRound);
      const sites = round.flatMap(({ id, objects }) =>
        objects.map((own, side) => ({ combination: { name: `${id}-${side}`, objects: own }, main })),
      );
      await gateway.serve([common, ...sites]);
      await Promise.all(round.map((input) => tryOut(gateway, input)));
    }
  });

  for (const law of Object.keys(laws))
    it(law, () => {
      const own = results.filter((each) => each.law === law);
      const faults = own.flatMap(({ fault }) => fault ?? []);
      assert.ok(faults.length === 0, `${faults.length} of ${own.length} inputs fail:\n${faults.join("\n\n")}`);
      // Inputs that are all refused would prove nothing.
      const served = own.filter(({ isServed }) => isServed).length;
      assert.ok(only || served >= own.length / 2, `only ${served} of ${own.length} inputs are served`);
    });

  it("are what explain says", () => assert.deepEqual(misexplained, []));
});
