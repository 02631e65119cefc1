// The sixth law of docs/reference/filter-laws.md on a real Envoy: a stranger does not pass where we say "guarded".
import assert from "node:assert/strict";
import { exposeObjects } from "@gatewright/check";
import { freePort } from "../../support/free-port.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { logins } from "../support/combination-gateway.ts";
import { allFeatures } from "../support/features.ts";
import { assertNone, numberedInputs, startGateway } from "../support/law-gateway.ts";
import { startApplication } from "./application.ts";
import { drawInput, type Input } from "./inputs.ts";
import { objectsOf, type Place, type Site } from "./objects.ts";
import { byMethod, shapes } from "./shapes.ts";
import { type Attempt, attempts, openPage, tryAll } from "./stranger.ts";

const { seed, numbers, diceFor } = numberedInputs(60);

/** What we say of each site before a part breaks, since what was guarded must stay closed. */
function claimsOf(input: Input, place: Place) {
  const objects = objectsOf({ ...input, broken: undefined }, place).map((object, at) => ({ name: `${at}`, object }));
  const { lines } = exposeObjects(objects, { isComplete: true });
  return place.sites.map(({ name: site, shape }) => {
    const { match, guard } = { ...input, ...shape?.input };
    // The other lines of the rule are those of exceptions that the stranger does not meet.
    const own = lines.filter(
      ({ rule, url, when }) =>
        rule.includes(`/${site}-admin,`) &&
        url.endsWith(match.value) &&
        when.every((each) => each.includes("0.0.0.0/")),
    );
    // A shape's fixed answer keeps all clients from the backend, so `exposure` needs no verdict on it.
    const isFixed = shape !== undefined && "directResponse" in guard && guard !== input.guard;
    const isGuarded = isFixed || (own.length > 0 && own.every(({ access }) => access === "guarded"));
    return {
      isGuarded,
      trustsProxies: own.some((line) => /prox|load balancer/i.test(String(line.conditions))),
    };
  });
}

/** Whether a claim covers an attempt. */
const covers = (claim: ReturnType<typeof claimsOf>[number], { states }: Attempt, input: Input): boolean =>
  !(states === "an address" && claim.trustsProxies) &&
  // Escapes that a backend decodes twice must not leave a guard's exception. No law covers them on a public rule.
  (claim.isGuarded || (input.settings.requireGuards && states !== "a path below an exception"));

function sitesOf({ ways, wayOfShape, wayBesideNeighbour }: Input, number: number): readonly Site[] {
  const shape = shapes[number % shapes.length] ?? assert.fail();
  const shaped = { name: `s${number}-shaped`, way: shape.guardsAll ? "listener by name" : wayOfShape, shape } as const;
  const shared = {
    ...(Math.floor(number / shapes.length) % 3 === 0 ? shaped : { way: wayBesideNeighbour }),
    name: `s${number}-shared`,
    hasNeighbour: true,
  } as const;
  return [...ways.map((way, at) => ({ name: `s${number}-${at}`, way })), shaped, shared];
}

const attemptsAt = ({ shape }: Site) => shape?.attempts ?? attempts;

describe(`a stranger (seed ${seed})`, function () {
  this.timeout(300_000 + numbers.length * 5_000);
  const passed: string[] = [];
  const unlike: string[] = [];
  const refused: string[] = [];
  const sites = { all: 0, guardedBesideOpenPage: 0, reached: 0, withUser: 0 };
  const guardedShapes = new Set<string>();

  before(async () => {
    await using closing = new AsyncDisposableStack();
    const application = closing.adopt(await startApplication(), ({ close }) => close());
    const authorizer = await startHttpServer(({ url, headers }, response) => {
      const isPermitted = url?.startsWith(byMethod) && headers["x-forwarded-method"] === "POST";
      response.writeHead(isPermitted ? 200 : 401).end();
    });
    closing.defer(authorizer.close);
    const [serve, features] = [await startGateway(closing), await allFeatures()];
    for (const number of numbers) {
      const input = drawInput(features, diceFor(number));
      const place = {
        sites: sitesOf(input, number),
        port: await freePort(),
        application,
        authorizer,
      };
      const report = (fault: string) => `input ${number}: ${fault}\n  ${JSON.stringify(input)}`;
      const claims = claimsOf(input, place);
      // Without the CA, the port may have no valid listener.
      await serve(objectsOf(input, place), input.broken === "the CA" ? undefined : place.port);
      const answers = await Promise.all(
        place.sites.map((site) => tryAll(input, place.port, `${site.name}.test`, attemptsAt(site))),
      );
      for (const [at, site] of place.sites.entries()) {
        const { name, way, shape } = site;
        const claim = claims[at] ?? assert.fail();
        const { isGuarded } = claim;
        const through = attemptsAt(site).filter((_, index) => application.reached.has(`${name}.test ${index}`));
        const faults = through.filter((each) => covers(claim, each, input));
        if (faults.length > 0)
          passed.push(report(`${describeSite(site)}, ${isGuarded ? "guarded" : "required"}: ${describeSome(faults)}`));
        if (shape && isGuarded && input.broken === undefined) guardedShapes.add(shape.name);
        if (shape) continue;
        sites.all++;
        sites.reached += Number(through.length > 0);
        if (!isGuarded || answers[at]?.[attempts.indexOf(openPage)] !== 200) continue;
        sites.guardedBesideOpenPage++;
        const headers = logins[Object.keys(input.guard).join()];
        if (headers === undefined || input.broken !== undefined) continue;
        const [status] = await tryAll(input, place.port, `${name}.test`, [{ states: "a user", headers }]);
        sites.withUser++;
        if (status !== 200) refused.push(report(`${way}: ${status}`));
      }
      // A broken part closes all that it was attached to, and that differs from way to way.
      if (input.broken !== undefined || !claims.slice(0, 2).every(({ isGuarded }) => isGuarded)) continue;
      const differing = differencesBetween(answers, input);
      if (differing.length > 0) unlike.push(report(describeSome(differing)));
    }
  });

  it("does not reach a page that exposure calls guarded, or that requireGuards serves", () => assertNone(passed));

  it("gets the same answers from a list, a target, a selector, and an exception of the other routes", () =>
    assertNone(unlike));

  it("gets the page once it has the credentials", () => {
    assertNone(refused);
    assert.ok(sites.withUser > sites.all / 20, JSON.stringify(sites));
  });

  it("meets a working guard in each shape", () =>
    assert.deepEqual(
      shapes.map(({ name }) => name).filter((name) => !guardedShapes.has(name)),
      [],
    ));

  it("reaches the pages that are open", () =>
    assert.ok(sites.guardedBesideOpenPage > sites.all / 4 && sites.reached > sites.all / 50, JSON.stringify(sites)));
});

function differencesBetween([one = [], other = []]: readonly (readonly number[])[], input: Input) {
  // A guard ignores its exception of a route that rewrites to its paths. Without the guard, only these paths close.
  const isRewritten = ({ path = "" }: Attempt) => input.open.includes("rewritten") && /^\/open/i.test(path);
  // A listener's guard also refuses the requests that no rule takes.
  return attempts.flatMap((each, index) =>
    one[index] === other[index] || isRewritten(each) || isUnrouted(one[index], other[index])
      ? []
      : { ...each, statuses: [one[index], other[index]] },
  );
}

const isUnrouted = (...statuses: readonly (number | undefined)[]) =>
  !statuses.includes(200) && (statuses.includes(404) || statuses.includes(400));

const describeSite = ({ way, shape, hasNeighbour }: Site) =>
  [shape?.name, way, hasNeighbour && "beside a neighbour"].filter(Boolean).join(", ");

const describeSome = (some: readonly Attempt[]) =>
  `${some.length} attempts, such as ${JSON.stringify(some.slice(0, 2), (key, value) => (key === "cert" || key === "key" ? undefined : value))}`;
