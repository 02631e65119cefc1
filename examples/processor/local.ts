// Runs the middleware, a backend, an identity provider and the Gateway on this machine, until Ctrl-C.
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { text } from "node:stream/consumers";
import * as gw from "@gatewright/constructs";
import { serve } from "@gatewright/middleware";
import { App } from "cdk8s";
import { all } from "./all.ts";
import { createShop } from "./shop.ts";

process.env["WEBHOOK_SECRET"] = "secret";
process.env["INTROSPECTION_URL"] = "http://127.0.0.1:3001/introspect";
process.env["INTROSPECTION_CLIENT"] = "gateway:secret";

// One server stands in for both the provider and the backend.
createServer((request, response) => {
  const user = String(request.headers["x-user"]);
  const sendJson = (value: object) => response.setHeader("content-type", "application/json").end(JSON.stringify(value));
  const respond = (body: string) => {
    if (request.url === "/introspect") return sendJson({ active: body === "token=good", sub: "ada" });
    return request.url === "/hook" ? response.end(`from ${user}: ${body}\n`) : sendJson({ user, password: "1234" });
  };
  text(request).then(respond, () => response.destroy());
}).listen(3001, "127.0.0.1");

const app = new App({ outdir: mkdtempSync(path.join(tmpdir(), "shop-")) });
process.on("exit", () => rmSync(app.outdir, { recursive: true }));
const { chart, backend, filters } = createShop(app, "unused");
new gw.LocalEndpoint(chart, "local-backend", { service: backend, port: 3001 });
for (const [name, middleware] of Object.entries(all)) {
  const { port } = await serve(middleware, { host: "127.0.0.1", port: 0 });
  const filter = filters.find(({ node }) => node.id === name);
  if (filter) new gw.LocalEndpoint(chart, `local-${name}`, { service: filter.service, port });
}
app.synth();

const gateway = spawn("gatewright", ["standalone", app.outdir], { stdio: "inherit" });
gateway.on("exit", (code) => process.exit(code ?? 1));
// The terminal sends Ctrl-C to the Gateway too. The servers stay until it has ended.
process.on("SIGINT", () => undefined).on("SIGTERM", () => gateway.kill());
