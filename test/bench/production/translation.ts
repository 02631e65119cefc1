// What the limit and gzip of examples/production add to the CPU of translating its hosts.
import assert from "node:assert/strict";
import { createTranslation } from "../../../operator/src/gatewayapi/index.ts";
import { checkExtension, createXdsTables } from "../../../operator/src/xds/index.ts";
import { admit, controllerName, createWorld } from "../../support/translation.ts";
import { gatewayClass, gatewayName, type KubernetesObject, namespace, routeName } from "../cluster/objects.ts";
import { createOurs } from "../cluster/sides/ours.ts";
import { round } from "../statistics.ts";
import { allOfExample, backendOf, commonObjects, exampleRoute, withSpec } from "./example.ts";
import { setupOf } from "./setups.ts";

const rounds = 3;

function surroundings(): readonly KubernetesObject[] {
  const side = createOurs({ splitsTables: false });
  const { gateway, classAnnotations: annotations } = setupOf(side);
  const parameters = side.parameters?.() ?? assert.fail("the class has no parameters");
  const ofClass = gatewayClass("gatewright", controllerName, parameters);
  const metadata = { ...ofClass.metadata, ...(annotations && { annotations }) };
  const settings = allOfExample("MeshConfig").map((each) => withSpec(each, { requireGuards: undefined }));
  return [{ ...ofClass, metadata }, parameters, gateway, ...settings, ...commonObjects];
}

/** Includes encoding each host in the form that Envoy gets. */
function cpuMsOf(filters: readonly KubernetesObject[], applications: readonly ReturnType<typeof admit>[]): number {
  const world = createWorld((graph, inputs) => ({
    xds: createXdsTables(graph, createTranslation(graph, { ...inputs, checkExtension }).ir),
  }));
  world.apply([...surroundings(), ...filters].map((each) => admit(JSON.parse(JSON.stringify(each)))));
  world.place(`${namespace}/${gatewayName}`);
  const [objects, { route, virtualHost }] = [structuredClone(applications), world.xds];
  const before = process.cpuUsage();
  world.apply(objects);
  const lists = [...route.keys()].flatMap((key) => route.get(key)?.compact?.lists ?? []);
  for (const key of virtualHost.keys()) virtualHost.get(key)?.compact?.bodyWith(lists);
  const { user, system } = process.cpuUsage(before);
  assert.ok(virtualHost.size() >= objects.filter(({ kind }) => kind === "HTTPRoute").length, "hosts are missing");
  assert.ok(filters.length === 0 || lists.length > 0, "the filters are missing");
  return Math.round((user + system) / 1000);
}

export function benchTranslation(hosts = 3000): number {
  const names = Array.from({ length: hosts }, (_, index) => routeName(index));
  const applications = names.flatMap((name) => [...backendOf(name), exampleRoute(name, [])]).map(admit);
  const filters = allOfExample("HTTPFilter").filter(({ metadata }) => metadata.name !== "login");
  // This warms up V8.
  cpuMsOf(filters, applications);
  for (let done = 0; done < rounds; done++) {
    const [plainMs, filteredMs] = [cpuMsOf([], applications), cpuMsOf(filters, applications)];
    console.log({ hosts, plainMs, filteredMs, ratio: round(filteredMs / plainMs, 2) });
  }
  return 0;
}
