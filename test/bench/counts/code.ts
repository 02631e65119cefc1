// The instructions that one small task takes in Envoy, in each of the ways to add it: docs/concepts/extending.md
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { allowingClass, rules, typedFilter } from "../../e2e/support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../../e2e/support/manifests.ts";
import { extension, onRequest } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { buildModule, sha256Of } from "../../support/native-module.ts";
import { startProcessor } from "../../support/processor.ts";
import { refusingPlugin } from "../../support/refusing-plugin.ts";
import { patience, startCountedGateway } from "./counted-gateway.ts";

const lua = onRequest('if handle:headers():get("x-bad") then handle:respond({[":status"] = "401"}, "") end');
const principals = [{ header: { name: "x-bad", presentMatch: true } }];

/** Each refuses the requests that have the header `x-bad`. */
const filters = {
  typed: {
    rbac: { action: "DENY", policies: [{ name: "bad", permissions: [{ header: { name: "x-bad", value: "1" } }] }] },
  },
  opaque: {
    filter: "envoy.filters.http.rbac",
    typedConfig: {
      "@type": "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute",
      rbac: { rules: { action: "DENY", policies: { bad: { permissions: [{ any: true }], principals } } } },
    },
  },
  script: lua,
  processor: {
    externalProcessor: { backendRef: { name: "processor", port: 80 }, response: { headers: "Skip" }, timeout: "60s" },
  },
};

export async function countCode(): Promise<Readonly<Record<string, number>>> {
  await using started = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), "gatewright-code-"));
  started.defer(() => rm(folder, { recursive: true }));
  const processor = await startProcessor((call) => {
    call.on("end", () => call.end());
    call.on("data", ({ requestHeaders }) => {
      const isBad = requestHeaders?.headers.headers.some(({ key }: { key: string }) => key === "x-bad");
      call.write(isBad ? { immediateResponse: { status: { code: "Unauthorized" } } } : { requestHeaders: {} });
    });
  });
  started.defer(processor.close);
  async function ship(bytes: Buffer) {
    const sha256 = sha256Of(bytes);
    await writeFile(join(folder, sha256), bytes);
    return { url: `file://${join(folder, sha256)}`, sha256 };
  }
  const codes = {
    lua,
    wasm: { wasm: await ship(refusingPlugin("x-bad")) },
    module: {
      dynamicModule: {
        ...(await ship((await buildModule("refusing")).bytes)),
        filterName: "refusing",
        filterConfigText: "x-bad",
      },
    },
  };
  const extended = [];
  for (const [name, code] of Object.entries(codes)) extended.push({ name, code, port: await freePort() });
  const route = (name: string, ...refs: readonly object[]) =>
    httpRoute(name, `${name}.test`, rules({ filters: refs, backendRefs: [{ name: "app", port: 80 }] }));
  const listeners = extended.map(({ name, port }) => `\n  - {name: ${name}, port: ${port}, protocol: HTTP}`);
  const extensions = extended.map(({ name, code, port }) =>
    extension(name, { ...code, match: [{ ports: [{ number: port }] }] }),
  );
  const { port, count } = await startCountedGateway(started, (first, backendPort) => ({
    "class.yaml": allowingClass(["envoy.filters.http.rbac"], {
      modules: { enabled: true },
      trafficExtensions: { luaNamespaces: ["*"] },
    }),
    "all.yaml": joinDocuments(
      httpGateway(first) + listeners.join(""),
      service("app", [{ port: backendPort }]),
      service("processor", [processor]),
      route("plain"),
      ...Object.entries(filters).flatMap(([name, spec]) => [typedFilter(name, spec), route(name, filterRef(name))]),
      ...extensions,
    ),
  }));
  const targets = [
    ...Object.keys(filters).map((name) => ({ name, port, host: `${name}.test` })),
    ...extended.map((each) => ({ name: each.name, port: each.port, host: "plain.test" })),
  ];
  for (const target of targets)
    await eventually(target, "/", ({ status }) => status === 401 || (status === 403 && target.name in filters), {
      headers: { "x-bad": "1" },
      ...patience,
    });
  const counts: Record<string, number> = { plain: await count("plain.test") };
  for (const target of targets) counts[target.name] = await count(target.host, { port: target.port });
  return counts;
}
