// The example of each page in docs/reference/filters, on a rule and on a Service, through a real Envoy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http2";
import { buffer } from "node:stream/consumers";
import {
  extensionFilterNames,
  knownFilters,
  reroutesByRequestData,
  traitsOfName,
} from "../../../operator/src/filters/index.ts";
import { exampleOf } from "../../docs/filter-pages.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { filterEffects, withOwnKey } from "../support/filter-effects.ts";
import { allowingClass, rules } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

// opaque-servers.test.ts has the examples that call a server.
const alone = extensionFilterNames.filter((name) => knownFilters.get(name)?.server === undefined);

const filters = alone.map((filter) => {
  const page = filter.slice(filter.lastIndexOf(".") + 1);
  const places = reroutesByRequestData(traitsOfName(filter)) ? ["rule"] : ["rule", "service"];
  return { page, name: page.replaceAll("_", "-"), places };
});

/** Shows what filters have stored with the request. */
const format =
  "host=%REQ(:AUTHORITY)% metadata=%DYNAMIC_METADATA(demo:tenant)% state=%FILTER_STATE(tenant:PLAIN)% messages=%FILTER_STATE(envoy.filters.http.grpc_stats:PLAIN)%";

const to = (name: string) => ({ backendRefs: [{ name, port: 80 }] });
const h2cService = (name: string, port: number) =>
  service(name, [{ port }]).replace("port: 80}", "port: 80, appProtocol: kubernetes.io/h2c}");

async function manifestsOf(
  { page, name, places }: (typeof filters)[number],
  backendPort: number,
): Promise<readonly string[]> {
  const targets = places.includes("service") ? `  targetRefs: [{name: ${name}}]\n` : "";
  return [
    withOwnKey(await exampleOf(page))
      .replaceAll(" namespace: demo", " namespace: team-a")
      .replace("spec:\n", `spec:\n${targets}`),
    h2cService(name, backendPort),
    httpRoute(`${name}-rule`, `${name}.rule`, rules({ filters: [filterRef(name)], ...to("plain") })),
    httpRoute(`${name}-service`, `${name}.service`, rules(to(name))),
  ];
}

describe("the examples of docs/reference/filters", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let port: number;
  let seen = {};

  // Answers with the body of the request.
  const backend = createServer((request, response) => {
    const { "content-type": type = "text/plain", "x-status": status = 200 } = request.headers;
    buffer(request)
      .then((body) => {
        seen = { ...request.headers, body: body.toString() };
        if (type.startsWith("application/grpc")) response.addTrailers({ "grpc-status": "0" });
        return response.writeHead(Number(status), { "content-type": type }).end(body);
      })
      .catch(() => response.destroy());
  });

  before(async () => {
    const backendPort = await freePort();
    await once(backend.listen(backendPort, "127.0.0.1"), "listening");
    port = await freePort();
    const examples = await Promise.all(filters.map((filter) => manifestsOf(filter, backendPort)));
    const base = [
      allowingClass(extensionFilterNames, { telemetry: { accessLog: { format } } }),
      httpGateway(port),
      h2cService("plain", backendPort),
    ];
    gateway = await startStandalone({ files: { "all.yaml": joinDocuments(...base, ...examples.flat()) } });
    await eventually({ port, host: "set-metadata.rule" }, "/", ({ status }) => status === 200, { withinMs: 60_000 });
  });

  after(async () => {
    await gateway?.close();
    backend.close();
  });

  for (const { page, name, places } of filters)
    for (const place of places)
      it(`${page} works on a ${place}`, async () => {
        const effect = filterEffects[page] ?? assert.fail("its effect is not tested");
        await effect(
          async ({ path = "/", ...options } = {}) => {
            seen = {};
            return { ...(await send({ port, host: `${name}.${place}` }, path, options)), seen };
          },
          (text) => gateway.outputWhen((output) => new RegExp(`host=${name}.${place} .*${text}`).test(output)),
        );
      });
});
