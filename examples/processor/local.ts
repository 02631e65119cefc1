// Runs the processor, a backend and the Gateway on this machine, until Ctrl-C.
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import * as gw from "@gatewright/constructs";
import { App } from "cdk8s";
import { serve } from "./processor.ts";
import { checkSignature } from "./signature.ts";
import { createWebhooks } from "./webhooks.ts";

await serve("127.0.0.1:3002", checkSignature("secret"));
createServer((request, response) => {
  response.write(`from ${String(request.headers["x-verified-sender"])}: `);
  request.on("end", () => response.end("\n")).pipe(response, { end: false });
}).listen(3001, "127.0.0.1");

const app = new App({ outdir: mkdtempSync(path.join(tmpdir(), "webhooks-")) });
process.on("exit", () => rmSync(app.outdir, { recursive: true }));
const { chart, processor, backend } = createWebhooks(app, "unused");
new gw.LocalEndpoint(chart, "local-processor", { service: processor, port: 3002 });
new gw.LocalEndpoint(chart, "local-backend", { service: backend, port: 3001 });
app.synth();

const gateway = spawn("gatewright", ["standalone", app.outdir], { stdio: "inherit" });
gateway.on("exit", (code) => process.exit(code ?? 1));
// The terminal sends Ctrl-C to the Gateway too. The servers stay until it has ended.
process.on("SIGINT", () => undefined).on("SIGTERM", () => gateway.kill());
