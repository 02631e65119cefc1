// What an edit of a route costs Envoy beside hosts that have a filter. Envoy builds all hosts of a port again for it.
import { rules } from "../e2e/support/filters.ts";
import { httpRoute, joinDocuments } from "../e2e/support/manifests.ts";
import { hasCondition, startStandalone } from "../e2e/support/standalone.ts";
import { eventually } from "../support/http-client.ts";
import { freePort } from "../support/free-port.ts";
import { startHttpServer } from "../support/http-server.ts";
import { makeSigningKey } from "../support/key-provider.ts";
import { filteredHosts, providerDocument, surroundings, typedForms } from "./filtered-hosts.ts";
import { childNamed, cpuMs } from "./process-usage.ts";
import { spread } from "./statistics.ts";

const hosts = 100;
const edits = 15;

function versioned(name: string, value: string): string {
  const filters = [{ type: "ResponseHeaderModifier", responseHeaderModifier: { set: [{ name: "x-version", value }] } }];
  return httpRoute(name, `${name}.test`, rules({ filters, backendRefs: [{ name: "app", port: 80 }] }));
}

/** Measures the typed forms with these names, or else all. Each host has a rule for each of `paths`. */
export async function benchFilterEdits(names?: string, paths?: string): Promise<number> {
  await using started = new AsyncDisposableStack();
  const keys = ["one", "two"].map((name) => makeSigningKey(name, "RS256").jwk);
  const server = await startHttpServer((_, response) => response.end(JSON.stringify(providerDocument(issuer, keys))));
  started.defer(server.close);
  const issuer = `http://127.0.0.1:${server.port}`;
  const forms = typedForms(issuer);
  const wanted = names === undefined || names === "all" ? Object.keys(forms) : names.split(",");
  const unknown = wanted.find((name) => !(name in forms));
  if (unknown !== undefined) {
    console.error(`there is no filter "${unknown}"; choose from ${Object.keys(forms).join(", ")}`);
    return 2;
  }
  const port = await freePort();
  const gateway = await startStandalone({ workers: 2, files: { "gateway.yaml": surroundings(port, server.port) } });
  started.defer(gateway.close);

  let versions = 0;
  async function edit(name: string, ...beside: readonly string[]): Promise<void> {
    const version = `v${++versions}`;
    await gateway.write(`${name}.yaml`, joinDocuments(...beside, versioned(name, version)));
    const target = { port, host: `${name}.test` };
    await eventually(target, "/", ({ headers }) => headers["x-version"] === version, { withinMs: 60_000 });
  }

  async function measure(spec?: object): Promise<number> {
    await edit("hosts", filteredHosts(hosts, spec, paths?.split(",")));
    // A host with an invalid filter would be cheap.
    await gateway.statusWhen("HTTPRoute", "team-a", "app0", ({ status }) =>
      hasCondition(status.parents?.[0]?.conditions, "ResolvedRefs", "True"),
    );
    await edit("edited");
    await edit("edited");
    const envoy = await childNamed(gateway.process.pid ?? 0, "envoy");
    const costs: number[] = [];
    while (costs.length < edits) {
      const before = await cpuMs(envoy);
      await edit("edited");
      costs.push((await cpuMs(envoy)) - before);
    }
    return spread(costs).p50;
  }

  const without = await measure();
  console.log(`Envoy's CPU for an edit beside ${hosts} hosts without filters: ${without.toFixed(1)} ms`);
  for (const name of wanted) {
    const cost = await measure({ [name]: forms[name] });
    console.log(`… with ${name}: ${cost.toFixed(1)} ms, ${(cost / without).toFixed(1)} times as much`);
  }
  return 0;
}
