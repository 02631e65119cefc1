// `npm run bench -- [--n 10,1000,10000] [--layout files,one-file] [--edits 30] [--json FILE]`
import { writeFile } from "node:fs/promises";
import { cpus, release } from "node:os";
import { parseArgs } from "node:util";
import type { Layout } from "./routes.ts";
import { benchChain } from "./chain.ts";
import { benchReconnect } from "./cluster/fleet-return.ts";
import { benchCluster } from "./cluster/main.ts";
import { runComparison } from "./comparison.ts";
import { compareConversion } from "./conversion/main.ts";
import { countCode } from "./counts/code.ts";
import { countRequests } from "./counts/requests.ts";
import { benchUnused } from "./counts/unused.ts";
import { benchDev } from "./dev.ts";
import { failover } from "./failover/index.ts";
import { benchImport } from "./import.ts";
import { benchInterfaces } from "./interfaces/main.ts";
import { listenerSets } from "./listener-sets.ts";
import { benchMesh } from "./mesh.ts";
import { benchMiddleware } from "./middleware.ts";
import { benchMtls } from "./mtls.ts";
import { compareWithPeer } from "./neighbours/beside-peer.ts";
import { runDrill } from "./neighbours/drill.ts";
import { writePages } from "./pages.ts";
import { runProperty } from "./property.ts";
import { publicBenchmark } from "./public/index.ts";
import { throughput } from "./public/throughput.ts";
import { scale } from "./scale.ts";
import { benchStandalone, type StandaloneResult } from "./standalone.ts";
import { traffic } from "./traffic/index.ts";
import { benchUnattended } from "./unattended/main.ts";

const usage = `Usage: npm run bench -- [options]

Measures standalone mode with a real Envoy: start-up, and edits of one route among many. \`npm run bench -- cluster --help\`: implementations
beside each other, on a Kubernetes API server.
\`npm run bench -- interfaces --help\`: the CPU and memory of each command, synthesis, assertions, \`dev\` and \`startGateway\`.
\`npm run bench -- reconnect [Envoys [Services]]\`: the operator's memory, and the wait for an endpoint, while many Envoys reconnect.
\`npm run bench -- chain [--instructions]\`: what each part of our configuration costs Envoy for a request.
\`npm run bench -- requests [commit]\`: the instructions of a plain, guarded, logged-in and traced request, with these sources or those of a commit.
\`npm run bench -- code\`: those of a request that a filter, a script, a plugin, a module or a processor checks.
\`npm run bench -- unused [commit]\`: those of a request without filters, also while other rules have a cache, transform and directResponse.
\`npm run bench -- dev [50]\`: so many saves under traffic in \`gatewright dev\`: failed requests, old code, and the time until each is served.
\`npm run bench -- import\`: \`gatewright import\` of 5,000 Ingresses, and a replay of 10,000 log lines.
\`npm run bench -- conversion --help\`: whether imported manifests of Envoy Gateway answer as they do there.
\`npm run bench -- traffic --help\`: requests, also while things change. \`npm run bench -- listener-sets --help\`: 2,500 ListenerSets.
\`npm run bench -- scale --help\`: 100,000 routes and 50,000 endpoints. \`npm run bench -- failover --help\`: a primary dies and returns.
\`npm run bench -- public --help\`: the tests of gateway-api-bench, beside Envoy Gateway and Traefik.
\`npm run bench -- throughput --help\`: the most requests that two workers answer, beside the same peers.
\`npm run bench -- pages\`: measures nothing; writes the tables of docs/performance and the README's figures from the published results.
\`npm run bench -- drill [pattern]\`: what one team's costly objects do to a neighbour, in a lab. \`neighbours [pattern]\`: beside Envoy Gateway.
\`npm run bench -- mesh\`: latency, CPU and memory of the mesh on one node (needs root).
\`npm run bench -- middleware [load|memory|cpu]\`: middleware in Node under load while a replica stops, its memory for a large body, and its CPU.
\`npm run bench -- mtls [--instructions]\`: what mTLS adds to a request there.
\`npm run bench -- unattended --help\`: Envoy's memory under pressure and over hours, and backends that push back.

  --n LIST        numbers of routes (default 10,1000,10000)
  --layout LIST   files (a route a file), one-file (all in one) (default files,one-file)
  --edits N       edits measured for each (default 30)
  --json FILE     also write the results there
  --help          print this help

CPU times are those of the scheduler and steady on a busy machine; wall times are not: compare them within one run only.
`;

const [verb, ...verbArgs] = process.argv.slice(2);
if (verb === "cluster") process.exit(await benchCluster(verbArgs));
if (verb === "unattended") process.exit(await benchUnattended(verbArgs));
if (verb === "interfaces") process.exit(await benchInterfaces(verbArgs));
if (verb === "conversion") process.exit(await compareConversion(verbArgs));
const comparisons = [traffic, listenerSets, scale, failover, publicBenchmark, throughput];
if (verb === "pages") process.exit(await writePages());
const comparison = comparisons.find(({ name }) => name === verb);
if (comparison !== undefined) process.exit(await runComparison(comparison, verbArgs));
if (process.argv.includes("--help")) {
  console.log(usage);
  process.exit(0);
}
if (verb === "reconnect") process.exit(await benchReconnect(...verbArgs.map(Number)));
if (verb === "dev") process.exit(await benchDev(verbArgs[0]));
if (verb === "import") process.exit(await benchImport());
if (verb === "chain") process.exit(await benchChain(verbArgs));
if (verb === "requests" || verb === "code") {
  console.table(await (verb === "code" ? countCode() : countRequests(verbArgs[0], 300)));
  process.exit(0);
}
if (verb === "unused") process.exit(await benchUnused(verbArgs[0]));
if (verb === "drill") process.exit(await runDrill(new RegExp(verbArgs[0] ?? "")));
if (verb === "neighbours") process.exit(await compareWithPeer(new RegExp(verbArgs[0] ?? "")));
if (verb === "mesh") process.exit(await benchMesh());
if (verb === "middleware") process.exit(await benchMiddleware(verbArgs[0]));
if (verb === "mtls") process.exit(await benchMtls(verbArgs));
if (verb === "property") process.exit(await runProperty(verbArgs));

const { values } = parseArgs({
  options: {
    n: { type: "string", default: "10,1000,10000" },
    layout: { type: "string", default: "files,one-file" },
    edits: { type: "string", default: "30" },
    json: { type: "string" },
  },
});

const isLayout = (name: string): name is Layout => name === "files" || name === "one-file";
const counts = values.n.split(",").map(Number);
const layouts = values.layout.split(",").filter(isLayout);
const edits = Number(values.edits);
if (layouts.length === 0 || edits < 1 || counts.some((count) => !Number.isInteger(count) || count < 1)) {
  console.error(usage);
  process.exit(2);
}

console.log(
  `${cpus()[0]?.model ?? "unknown processor"}, ${cpus().length} cores, Linux ${release()}, Node ${process.version}\n`,
);
const results: StandaloneResult[] = [];
for (const layout of layouts) {
  for (const count of counts) {
    console.log(`measuring ${count} routes, ${layout === "files" ? "a file each" : "all in one file"} …`);
    results.push(await benchStandalone(count, layout, edits));
  }
}

console.table(
  results.map(({ editMs, ...rest }) => ({ ...rest, editP50Ms: editMs.p50, editP95Ms: editMs.p95 })),
  [
    "routes",
    "layout",
    "startMs",
    "startCpuMs",
    "editP50Ms",
    "editP95Ms",
    "editCpuMs",
    "readCpuMs",
    "envoyCpuMs",
    "editBytes",
    "operatorMiB",
    "operatorPeakMiB",
    "envoyMiB",
  ],
);
for (const layout of layouts) {
  const of = results.filter((result) => result.layout === layout);
  const [first, last] = [of.at(0), of.at(-1)];
  if (first === undefined || last === undefined || first === last) continue;
  const ratio = (last.editCpuMs / first.editCpuMs).toFixed(1);
  console.log(`${layout}: CPU for one edit with ${last.routes} routes is ${ratio} times that with ${first.routes}`);
}
if (values.json !== undefined) await writeFile(values.json, `${JSON.stringify(results, undefined, 2)}\n`);
