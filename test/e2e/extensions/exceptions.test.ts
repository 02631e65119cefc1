// docs/reference/exceptions.md for a TrafficExtension, on a real Envoy.
import assert from "node:assert/strict";
import { extension, onRequest } from "../../support/extension-manifests.ts";
import { send, type SendOptions } from "../../support/http-client.ts";
import { buildModule } from "../../support/native-module.ts";
import { refusingPlugin } from "../../support/refusing-plugin.ts";
import { backendRefs, type ExtendedGateway, startExtendedGateway } from "../support/extensions.ts";
import { atPath, rules } from "../support/filters.ts";
import { httpRoute } from "../support/manifests.ts";

const refusing = (status: number) => onRequest(`handle:respond({[":status"] = "${status}"}, "")`);
const moving = onRequest(`for _, part in ipairs({"path", "authority"}) do
  local to = handle:headers():get("x-" .. part)
  if to then handle:headers():replace(":" .. part, to) end
end`);

const except = [
  { path: { value: "/public" }, methods: ["GET"] },
  { hostnames: ["open.example"] },
  { routes: [{ name: "hooks", namespace: "team-a" }] },
  { clientCIDRs: ["192.0.2.0/24"] },
];

const routes = [
  httpRoute("hooks", "app.example", rules({ ...atPath("/hooks"), backendRefs })),
  httpRoute("open", "open.example", rules({ backendRefs })),
];

describe("a TrafficExtension with exceptions", function () {
  this.timeout(120_000);
  let gateway: ExtendedGateway;
  const statusOf = async (path: string, options: SendOptions = {}, host = "app.example") =>
    (await send({ ...gateway.target, host }, path, options)).status;

  /** Waits until Envoy has the guard, which returns this status, and no earlier version of it. */
  async function serve(status: number, ...documents: readonly string[]): Promise<void> {
    await gateway.apply();
    await gateway.answers(200);
    await gateway.apply(...routes, ...documents);
    await gateway.answers(status);
    await gateway.answers(200, "/hooks");
  }

  before(async () => {
    gateway = await startExtendedGateway({ hasTrials: false });
    await gateway.configure({ modules: { enabled: true }, trafficExtensions: { luaNamespaces: ["team-a"] } });
    await gateway.product.outputWhen((output) => output.includes("Envoy is ready"));
  });
  after(() => gateway.close());

  const ofService = { targetRefs: [{ kind: "Service", name: "app" }] };
  for (const [place, more] of Object.entries({
    "the phase AUTHN": { phase: "AUTHN" },
    "the phase AUTHZ": { phase: "AUTHZ" },
    "a Service": { phase: "AUTHZ", ...ofService },
  }))
    it(`lets only the excepted requests skip a guard of ${place}`, async () => {
      const first = extension("mover", { phase: "AUTHN", priority: 9, ...moving });
      await serve(418, first, extension("guard", { ...more, except, ...refusing(418) }, "team-a"));
      assert.deepEqual([await statusOf("/public/a?b"), await statusOf("/", {}, "open.example")], [200, 200]);
      const { echo } = await send(gateway.target, "/public", { headers: { "x-original-url": "/secret" } });
      assert.deepEqual([echo?.path, echo?.headers["x-original-url"]], ["/public", undefined]);
      for (const [path, options, host] of [
        ["/public", { method: "POST" }],
        ["/public", { headers: { "x-http-method-override": "DELETE" } }],
        ["/publicity"],
        ["/public/..;/secret"],
        ["/hooks/..;/secret"],
        ["/", { headers: { "x-forwarded-for": "192.0.2.1" } }],
        ["/public", { headers: { "x-path": "/secret" } }],
        ["/hooks", { headers: { "x-path": "/secret" } }],
        ["/", { headers: { "x-authority": "app.example" } }, "open.example"],
      ] as const)
        assert.ok([400, 403, 418].includes(await statusOf(path, options, host)), JSON.stringify([path, options]));
    });

  it("ignores an exception that a rewrite would abuse, and says so", async () => {
    const filters = [
      { type: "URLRewrite", urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/" } } },
    ];
    const rewriting = httpRoute("rewrite", "app.example", rules({ ...atPath("/public/up"), filters, backendRefs }));
    const lost = { routes: [{ name: "lost" }] };
    await serve(419, rewriting, extension("guard", { phase: "AUTHN", except: [...except, lost], ...refusing(419) }));
    assert.deepEqual([await statusOf("/public/a"), await statusOf("/public/up/secret")], [200, 419]);
    const message = await gateway.reports("guard", "Accepted=True");
    assert.match(message, /an exception is ignored for spec\.rules\[0\] of HTTPRoute team-a\/rewrite/);
    assert.match(message, /gatewright-system\/lost does not exist/);
  });

  it("lets them skip a plugin and a module", async () => {
    const wasm = await gateway.ship(refusingPlugin(":path"));
    await serve(401, extension("plugin", { except, wasm }));
    const dynamicModule = { ...(await gateway.ship((await buildModule()).bytes)), filterName: "hello" };
    await gateway.apply(extension("module", { phase: "AUTHN", except, dynamicModule }));
    await gateway.stamps("x-greeting", "hello");
    await gateway.stamps("x-greeting", undefined, "/public");
  });

  it("lets them pass while the code cannot be fetched, and none if an exception is invalid", async () => {
    const wasm = { url: "file:///missing.wasm" };
    await serve(403, extension("plugin", { phase: "AUTHZ", except, wasm }));
    await gateway.apply(
      extension("plugin", { phase: "AUTHZ", except: [{ path: { value: "/public//a" } }, ...except], wasm }),
    );
    assert.match(await gateway.reports("plugin", "Accepted=False Invalid"), /spec\.except\[0\]\.path\.value/);
    await gateway.answers(403, "/public");
  });
});
