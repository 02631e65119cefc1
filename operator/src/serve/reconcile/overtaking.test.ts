import assert from "node:assert/strict";
import { mock } from "node:test";
import { changesOf } from "../../../../test/e2e/support/control-plane.ts";
import {
  gatewayClass,
  httpGateway,
  httpRoute,
  joinDocuments,
  service,
} from "../../../../test/e2e/support/manifests.ts";
import { checkExtension, controllerName, placed, rootNamespace } from "../../../../test/support/translation.ts";
import { silentLogger } from "../../core/lib/index.ts";
import { createReconciler } from "./index.ts";

const route = (name: string) => httpRoute(name, `${name}.test`, "  rules: [{backendRefs: [{name: app, port: 80}]}]");
const app = (port: number) => service("app", [{ port }]);

/** Changes the endpoints in a pause of the round for `edit`. Returns the types in each publication, and the last versions. */
async function publishedWith(edit: string, pause: number) {
  const types: string[] = [];
  const versions = new Map<string, string | undefined>();
  const reconciler = createReconciler({
    logger: silentLogger,
    settings: { controllerName, rootNamespace },
    checkExtension,
    maxDelayMs: 0,
    publisher: {
      publish: (_, changes) => {
        types.push([...new Set(changes.map(({ type }) => type))].join());
        for (const { type, name, resource } of changes) versions.set(`${type} ${name}`, resource?.version);
      },
      remove: () => undefined,
      retry: () => undefined,
      onVerdict: () => () => undefined,
    },
  });
  reconciler.place("team-a/gw", placed("127.0.0.1"));
  reconciler.apply(changesOf(joinDocuments(gatewayClass, httpGateway(8080), app(3000), route("old"))));
  reconciler.synced();
  await reconciler.settled();
  types.length = 0;
  // With this clock, each step of the round ends a slice.
  let now = performance.now();
  mock.method(performance, "now", () => (now += 10));
  reconciler.apply(changesOf(edit));
  for (let turn = 0; turn < pause; turn++) await new Promise(setImmediate);
  reconciler.apply(changesOf(app(3001)).filter(({ kind }) => kind === "EndpointSlice"));
  await reconciler.settled();
  await reconciler.close();
  mock.restoreAll();
  return { types, versions };
}

describe("A change of endpoints during a long round", () => {
  const routes = joinDocuments(...["a", "b", "c", "d"].map(route));

  it("is published before the round ends, and leads to the same configuration", async () => {
    const { versions: expected } = await publishedWith(routes, 0);
    for (const pause of [2, 20, 40, 60, 80, 100]) {
      const { types, versions } = await publishedWith(routes, pause);
      assert.equal(types[0], "endpoint", `in pause ${pause}`);
      assert.deepEqual(versions, expected);
    }
  });

  it("waits if the round changes its Service", async () => {
    const { types } = await publishedWith(joinDocuments(routes, app(3000)), 2);
    assert.deepEqual(types, ["virtualHost", "endpoint"]);
  });
});
