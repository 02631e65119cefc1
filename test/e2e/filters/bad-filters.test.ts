// No webhook guards standalone mode, so every kind of bad HTTPFilter gets as far as one that a cluster has stored earlier.
import assert from "node:assert/strict";
import { extensionFilterNames } from "../../../operator/src/filters/index.ts";
import { goodCases, refusedCases } from "../../../operator/src/xds/extension/testing/cases.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, startLoad } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { allowingClass, atPath, badTemplate, brokenGuard, httpFilter, rules, stamp } from "../support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { hasCondition, type Standalone, startStandalone } from "../support/standalone.ts";

const specOf = (filter: Parameters<typeof httpFilter>[1]): object => JSON.parse(httpFilter("", filter)).spec;

const serverOf = (filter: string) =>
  /\.(ext_authz|ext_proc|ratelimit)$/.test(filter) ? { backendRef: { name: "one", port: 80 } } : {};

/** A spec, and a part of what its status must say. */
const kinds = [
  ...Array.from({ length: 4 }, () => ({ spec: specOf(badTemplate), says: "transcoding_filter" })),
  { spec: specOf(brokenGuard), says: "permissions" },
  { spec: specOf(["lua", "LuaPerRoute", {}]), says: "runs code in the proxy" },
  { spec: specOf(["rbac", "Nothing", {}]), says: "@type" },
  { spec: specOf(["cors", "Cors", {}]), says: "CorsPolicy" },
  { spec: { basicAuth: { usersFrom: { name: "no-such-secret" } } }, says: "no-such-secret" },
  ...refusedCases.map(({ filter, typedConfig, path }) => ({
    spec: { filter, typedConfig, ...serverOf(filter) },
    says: `spec.${path}`,
  })),
  ...goodCases.map(({ filter, typedConfig }) => ({
    spec: { filter, typedConfig: { ...Object(typedConfig), typo: 1 }, ...serverOf(filter) },
    says: "typedConfig.typo",
  })),
];
const bad = [...kinds, ...kinds]
  .slice(0, 200)
  .map(({ spec, says }, index) => ({ spec, says, name: `n${index}`, host: `n${index}.test` }));
const backendRefs = [{ name: "one", port: 80 }];

describe("200 bad HTTPFilters amid 200 good routes", function () {
  this.timeout(240_000);
  let gateway: Standalone;
  let backend: EchoBackend;

  after(async () => {
    await gateway?.close();
    await backend.close();
  });

  it("fail no request of a good route, and each status says what is wrong", async () => {
    assert.equal(bad.length, 200);
    backend = await startEchoBackend("one");
    const port = await freePort();
    const good = bad.map(({ name, host }) =>
      httpRoute(`good-${name}`, host, rules({ filters: [filterRef("stamp")], backendRefs })),
    );
    const base = [
      allowingClass(extensionFilterNames),
      httpGateway(port),
      service("one", [backend]),
      httpFilter("stamp", stamp("x-a", "1")),
    ];
    gateway = await startStandalone({ files: { "good.yaml": joinDocuments(...base, ...good) } });
    for (const { host } of bad)
      await eventually({ port, host }, "/", ({ status }) => status === 200, { withinMs: 60_000 });

    // Node accepts one connection in each turn of its event loop. With a client for each host, the turns got so long on
    // a busy machine that Envoy's connections to the backend waited for over ten seconds.
    const { stop, answers } = startLoad(
      bad.map(({ host }) => ({ port, host })),
      "/",
      { connections: 16, pauseMs: 0 },
    );
    try {
      // Each bad route shares its virtual host with a good one.
      const objects = bad.flatMap(({ name, host, spec }) => [
        httpRoute(name, host, rules({ ...atPath("/bad"), filters: [filterRef(name)], backendRefs })),
        manifestText("HTTPFilter", { name, namespace: "team-a" }, { spec }),
      ]);
      await gateway.write("bad.yaml", joinDocuments(...objects));
      for (const { name, host, says } of bad) {
        await eventually({ port, host }, "/bad", ({ status }) => status === 500, { withinMs: 60_000 });
        const { status } = await gateway.statusWhen("HTTPFilter", "team-a", name, (file) =>
          hasCondition(file.status.conditions, "Accepted", "False"),
        );
        const message = status.conditions?.[0]?.message ?? "";
        assert.ok(message.includes(says), `${says} is not in: ${message}`);
        assert.equal((await send({ port, host }, "/")).headers["x-a"], "1");
      }
    } finally {
      await stop();
    }
    assert.deepEqual([...(await stop()).keys()], ["200"]);
    assert.ok(answers() > 2 * bad.length, `${answers()} requests`);
  });
});
