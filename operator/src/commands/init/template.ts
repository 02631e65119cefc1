// The files of a new app. test/packages/new-app.ts compiles, tests and serves them.

/** The folder with the tarballs of our packages. It belongs in the app's repository, so that `npm ci` works anywhere. */
export const vendorFolder = "vendor";

const libraries = {
  "@types/node": "^26.6.13",
  cdk8s: "^2.70.154",
  "cdk8s-plus-33": "^2.5.63",
  constructs: "^10.8.1",
  typescript: "^7.1.2",
};

const scripts = { dev: "gatewright dev main.ts", test: "node --test", compile: "tsc", synth: "node main.ts" };

const compilerOptions = {
  strict: true,
  target: "es2025",
  lib: ["es2025", "esnext.disposable"],
  module: "nodenext",
  types: ["node"],
  allowImportingTsExtensions: true,
  erasableSyntaxOnly: true,
  verbatimModuleSyntax: true,
  noEmit: true,
  skipLibCheck: true,
};

/** In parts, because the command's bundler replaces the whole text, even within a string. */
const ownUrl = ["import", "meta", "url"].join(".");

const main = `import { App } from "cdk8s";
import { defineApp } from "./app.ts";

const app = new App();
defineApp(app);
app.synth();
`;

const app = `import * as gw from "@gatewright/constructs";
import { type App, Chart, Size } from "cdk8s";
import * as kplus from "cdk8s-plus-33";

export function defineApp(app: App) {
  const chart = new Chart(app, "app", { namespace: "default" });
  const gateway = new gw.Gateway(chart, "web", { listeners: { http: gw.Listener.http() } });

  // Put your own image here. On your machine, an echo of each request stands in for it.
  const container = {
    image: "registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0",
    portNumber: 3000,
    securityContext: { user: 65532 },
    resources: { cpu: { request: kplus.Cpu.millis(100) }, memory: { request: Size.mebibytes(128) } },
  };
  const backend = new kplus.Deployment(chart, "backend", { containers: [container] }).exposeViaService({ name: "backend" });

  const { filters } = new gw.MiddlewareServer(chart, "filters", {
    allowFrom: [gateway],
    handlers: { greet: { entry: new URL("handlers/greet.ts", ${ownUrl}) } },
  });

  const route = new gw.HttpRoute(chart, "route", { parents: [gateway] });
  route.addRule({ filters: [filters.greet], backends: [backend] });
}
`;

const handler = `import type { Handler } from "@gatewright/middleware";

/** Answers /hello itself, and passes all other requests to the backend. */
const greet: Handler = async (request, next, context) => {
  const url = new URL(request.url);
  const name = url.searchParams.get("name") ?? "world";
  context.annotate("name", name); // shows in the access log
  if (url.pathname === "/hello") return new Response(\`hello \${name}\\n\`);

  request.headers.set("x-greeted", "yes");
  return next();
};

export default greet;
`;

const test = `import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startGateway } from "@gatewright/operator/testing";
import { App } from "cdk8s";
import { defineApp } from "./app.ts";

const app = new App();
defineApp(app);
const gateway = await startGateway(app);
after(() => gateway.close());

test("the handler answers /hello", async () => {
  const response = await gateway.fetch("http://localhost/hello?name=Ada");
  assert.equal(await response.text(), "hello Ada\\n");
});

test("the backend gets all other requests, with the handler's header", async () => {
  const response = await gateway.fetch("http://localhost/cart");
  assert.partialDeepStrictEqual(await response.json(), { service: "default/backend", headers: { "x-greeted": "yes" } });
});
`;

const asJson = (value: object): string => `${JSON.stringify(value, undefined, 2)}\n`;

/** The text of each file, by its path. `tarballs` has the file name of each of our packages. */
export function appFiles(name: string, tarballs: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const own = Object.entries(tarballs).map(([each, file]) => [each, `file:${vendorFolder}/${file}`]);
  const devDependencies = { ...Object.fromEntries(own), ...libraries };
  return {
    "package.json": asJson({
      name,
      private: true,
      type: "module",
      engines: { node: ">=26" },
      scripts,
      devDependencies,
    }),
    "tsconfig.json": asJson({ compilerOptions }),
    ".gitignore": "node_modules\ndist\n",
    "main.ts": main,
    "app.ts": app,
    "app.test.ts": test,
    "handlers/greet.ts": handler,
  };
}
