// A real Envoy keeps the laws of docs/reference/filter-laws.md. filter-order.property.test.ts tests that lists run as written.
import assert from "node:assert/strict";
import fc from "fast-check";
import { explain, type Tables } from "../../operator/src/inspect/explain/index.ts";
import { tablesOf } from "../explain/support/tables.ts";
import { startEchoBackend } from "../support/echo-backend.ts";
import { freePort } from "../support/free-port.ts";
import { fuzzSettings } from "../support/fuzz.ts";
import { type Answer, eventually, send } from "../support/http-client.ts";
import { laws, type Seen } from "./support/law-cases.ts";
import { commonTo, manifestsOf, orderings } from "./support/law-sites.ts";
import { joinDocuments } from "./support/manifests.ts";
import { startStandalone } from "./support/standalone.ts";

const { seed } = fuzzSettings(1);

const cases = Object.entries(laws).flatMap(([law, [arbitrary, runs]], index) =>
  fc.sample(arbitrary, fuzzSettings(runs)).map((each, at) => ({
    ...each,
    law,
    sites: each.sites.map((site, side) => ({ ...site, name: `law${index}-${at}-${side}`, seen: [] as Seen[] })),
  })),
);

const seenIn = ({ status, headers, body, echo }: Answer): Seen => ({
  status,
  ...Object.fromEntries(Object.entries(headers).filter(([name]) => /^(x-[abc]|access-control-.*)$/.test(name))),
  cache: /hit|fwd=[\w-]+/.exec(String(headers["cache-status"]))?.[0],
  variesByOrigin: String(headers["vary"]).includes("Origin"),
  user: echo?.headers["x-user"],
  got: echo
    ? [
        echo.path,
        ...Object.keys(echo.headers)
          .filter((name) => /^x-[abc]$/.test(name))
          .toSorted(),
      ]
    : status === 200 && body,
});

describe(`the laws of filters (seed ${seed})`, function () {
  this.timeout(240_000);
  let tables: Tables;
  let ports: readonly number[];
  const portOf = ({ ordering }: (typeof cases)[number]["sites"][number]) => ports[orderings.indexOf(ordering)] ?? 0;

  before(async () => {
    await using started = new AsyncDisposableStack();
    const backend = started.adopt(await startEchoBackend("app"), ({ close }) => close());
    ports = [await freePort(), await freePort()];
    const all = joinDocuments(
      commonTo(ports),
      ...cases.flatMap(({ sites }) => sites.map((site) => manifestsOf(site, site.name, portOf(site), backend))),
    );
    tables = await tablesOf(all);
    // Each worker has a cache of its own.
    const options = { files: { "all.yaml": all }, args: ["--drain-seconds", "0", "--concurrency", "1"] };
    started.adopt(await startStandalone(options), ({ close }) => close());
    for (const port of ports)
      await eventually({ port, host: "none.test" }, "/", ({ status }) => status === 404, { withinMs: 120_000 });
    for (const { sites, probes } of cases)
      for (const site of sites)
        for (const { path = "/", from, ...request } of probes) {
          const target = { port: portOf(site), host: `${site.name}.test`, ...(from && { from }) };
          site.seen.push(seenIn(await send(target, path, request)));
        }
  });

  for (const law of Object.keys(laws))
    it(law, () => {
      const own = cases.filter((each) => each.law === law);
      const broken = own.flatMap(({ sites, check }) => {
        try {
          check(sites.map(({ seen }) => seen));
          return [];
        } catch {
          return JSON.stringify(sites);
        }
      });
      assert.equal(broken.length, 0, `${broken.length} of ${own.length} cases fail:\n${broken.slice(0, 3).join("\n")}`);
      const served = own.filter(({ sites }) => sites.every(({ seen }) => seen.every(({ status }) => status !== 500)));
      assert.ok(served.length > own.length * 0.7, `only ${served.length} of ${own.length} cases are served`);
    });

  it("are what explain says", () => {
    for (const { sites, probes } of cases)
      for (const site of sites)
        for (const [index, { path = "/", method = "GET", from = "127.0.0.1", headers = {} }] of probes.entries()) {
          const url = `http://${site.name}.test:${portOf(site)}${path}`;
          const lines = Object.entries(headers).map((line) => line.join(": "));
          const answer = explain(tables, { kind: "request", url, method, headers: lines, from }, { maxLost: 0 });
          assert.ok(answer.kind === "request");
          const { status } = site.seen[index] ?? assert.fail();
          const isNamed = answer.branches.some((branch) => branch.status === status || branch.on === "program");
          assert.ok(isNamed || (answer.response?.status ?? 200) === status, `${url}: ${answer.summary}`);
        }
  });
});
