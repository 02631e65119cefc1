// The start of standalone mode with many ListenerSets, each with a certificate, beside another checkout of the project.
import { resolve } from "node:path";
import { gatewayClass, joinDocuments } from "../e2e/support/manifests.ts";
import { startStandalone } from "../e2e/support/standalone.ts";
import { freePort } from "../support/free-port.ts";
import { eventually } from "../support/http-client.ts";
import { unknownKinds } from "../support/odd-certificates.ts";
import { inParallel } from "./cluster/cluster-writer.ts";
import { hostOf, httpsPort, namespace, gatewayName } from "./cluster/objects.ts";
import { listenerSet, secretOf, type Tenant, tenantOf } from "./tenants.ts";

const runs = 3;
const withinMs = 240_000;

/** The seconds from the start of the process until each served tenant has got an answer behind its own certificate. */
async function measureStart(sources: string, served: readonly Tenant[], rejected: readonly Tenant[]): Promise<number> {
  const port = await freePort();
  const gateway = {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind: "Gateway",
    metadata: { name: gatewayName, namespace },
    spec: {
      gatewayClassName: "gatewright",
      allowedListeners: { namespaces: { from: "Same" } },
      listeners: [{ name: "http", port: await freePort(), protocol: "HTTP" }],
    },
  };
  const objects = [gateway, ...[...rejected, ...served].flatMap((tenant) => [secretOf(tenant), listenerSet(tenant)])];
  const texts = objects.map((each) => JSON.stringify(each).replace(`"port":${httpsPort},`, `"port":${port},`));
  const files = { "all.yaml": joinDocuments(gatewayClass, ...texts) };
  const started = performance.now();
  const standalone = await startStandalone({ files, sources, statusDirectory: false });
  const answered = async ({ name, certificate }: Tenant) => {
    await eventually({ port, host: hostOf(name), tls: { ca: certificate } }, "/", () => true, { withinMs });
  };
  try {
    // A sample, since thousands of handshakes would take as long as the start, and hide a difference.
    await inParallel(
      served.filter((_, index) => index % 25 === 0),
      1,
      answered,
    );
    const seconds = (performance.now() - started) / 1000;
    await inParallel(served, 4, answered);
    return seconds;
  } finally {
    await standalone.close();
  }
}

/** `rejected` of the tenants have a certificate that only Envoy rejects. */
export async function benchCertificates(other = ".", count = "2500", rejected = "0"): Promise<number> {
  const tenants = Array.from({ length: Number(count) }, (_, index) => tenantOf(`tenant-${index}`));
  const odd = tenants
    .splice(0, Number(rejected))
    .map(({ name }) => ({ name, ...unknownKinds["hybrid-point"].make(hostOf(name)) }));
  const sides = [resolve(import.meta.dirname, "../.."), resolve(other)].map((sources) => ({
    sources,
    seconds: [] as number[],
  }));
  for (let run = 0; run < runs; run++)
    for (const { sources, seconds } of sides) seconds.push(await measureStart(sources, tenants, odd));
  const [ours = 0, theirs = 0] = sides.map(({ sources, seconds }) => {
    const median = seconds.toSorted((left, right) => left - right)[Math.floor(runs / 2)] ?? 0;
    console.log(`${sources}: median ${median.toFixed(1)} s of ${seconds.map((each) => each.toFixed(1)).join(", ")}`);
    return median;
  });
  console.log(`ratio ${(ours / theirs).toFixed(2)}`);
  return 0;
}
