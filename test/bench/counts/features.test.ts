// What the features of a recommended set-up add to each host: for Envoy at any edit of the table, and for the operator.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { fromBinary } from "@bufbuild/protobuf";
import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
import { VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { createTranslation } from "../../../operator/src/gatewayapi/index.ts";
import { checkExtension, createXdsTables } from "../../../operator/src/xds/index.ts";
import { rules, typedFilter } from "../../e2e/support/filters.ts";
import { httpRoute, joinDocuments } from "../../e2e/support/manifests.ts";
import { createWorld, parseManifests } from "../../support/translation.ts";
import { surroundings, typedForms } from "../filtered-hosts.ts";
import { assertWithin } from "./budget.ts";
import { featureBudgets } from "./budgets.ts";

const backendRefs = [{ name: "app", port: 80 }];
const targetRefs = [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "gw" }];
const { basicAuth, compression, localRateLimit } = typedForms("");

type Feature = { readonly rule: object; readonly ofGateway?: readonly object[] };

const features: Readonly<Record<keyof typeof featureBudgets, Feature>> = {
  plain: { rule: { backendRefs } },
  retry: { rule: { backendRefs, retry: { attempts: 3, codes: [503] } } },
  backendRequest: { rule: { backendRefs, timeouts: { backendRequest: "5s" } } },
  redirectToHttps: { rule: { filters: [{ type: "RequestRedirect", requestRedirect: { scheme: "https" } }] } },
  gatewayLimit: { rule: { backendRefs }, ofGateway: [{ localRateLimit }] },
  gatewayGzip: { rule: { backendRefs }, ofGateway: [{ compression }] },
  gatewayLimitLoginGzip: { rule: { backendRefs }, ofGateway: [{ localRateLimit }, { basicAuth }, { compression }] },
};

/** Enough for a table to share the lists of its hosts. */
const hosts = 100;

/** Adds one more host to a whole table, and counts the work for it. */
function countsOf({ rule, ofGateway = [] }: Feature) {
  const world = createWorld((graph, inputs) => ({
    xds: createXdsTables(graph, createTranslation(graph, { ...inputs, checkExtension }).ir),
  }));
  const filters = ofGateway.map((spec, at) => typedFilter(`filter${at}`, { ...spec, targetRefs }));
  const [route = assert.fail()] = parseManifests(httpRoute("app", "app.test", rules(rule)));
  const routeAt = (name: string) => ({
    ...route,
    metadata: { ...route.metadata, name },
    spec: { ...Object(route["spec"]), hostnames: [`${name}.test`] },
  });
  world.apply(joinDocuments(surroundings(80, 8080, { proxy: { splitRouteTables: { enabled: false } } }), ...filters));
  world.apply(Array.from({ length: hosts }, (_, at) => routeAt(`app${at}`)));
  world.place("team-a/gw");

  const [table = assert.fail()] = [...world.xds.route.keys()].flatMap((key) => world.xds.route.get(key) ?? []);
  function bodyOf(name: string): Uint8Array {
    const key = [...world.xds.virtualHost.keys()].find((each) => each.endsWith(`/${name}.test`));
    const host = world.xds.virtualHost.get(key ?? "") ?? assert.fail(`there is no host ${name}`);
    return host.compact?.bodyWith(table.compact?.lists ?? []) ?? host.body;
  }
  bodyOf("app0");

  const [encoded, decoded] = [
    mock.method(BinaryWriter.prototype, "finish"),
    mock.method(BinaryReader.prototype, "tag"),
  ];
  try {
    world.apply([routeAt("new")]);
    const body = bodyOf("new");
    const work = { encodedMessages: encoded.mock.callCount(), decodedFields: decoded.mock.callCount() };
    const text = Buffer.from(body).toString("latin1");
    return {
      ...work,
      routes: fromBinary(VirtualHostSchema, body).routes.length,
      expressions: text.match(/%[A-Z_]+\(/g)?.length ?? 0,
      bytes: body.length,
    };
  } finally {
    mock.reset();
  }
}

describe("the costs of one more host in a whole table", function () {
  this.timeout(60_000);
  for (const [name, budgets] of Object.entries(featureBudgets))
    it(`are as recorded for ${name}`, () => {
      const counts: Readonly<Record<string, number>> = countsOf(features[name as keyof typeof features]);
      for (const [what, budget] of Object.entries(budgets))
        assertWithin(`${what}, ${name}`, counts[what] ?? Number.NaN, budget);
    });
});
