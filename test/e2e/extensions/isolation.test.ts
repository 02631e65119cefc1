// The table of docs/reference/extension-isolation.md, on an Envoy with the bootstrap of a pod.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { create, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { GrpcServiceSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/grpc_service_pb";
import { DeltaDiscoveryRequestSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { frameMessage, adsMethodPath } from "../../../operator/src/serve/ads/index.ts";
import { assignmentsMethod, encodeAgentReport, mirrorCachePath } from "../../../operator/src/serve/delivery/index.ts";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { calloutGrant, extension, extensionClass, onRequest } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, type Target } from "../../support/http-client.ts";
import { type ModuleProxy, startModuleProxy } from "../../support/module-proxy.ts";
import { buildModule, sha256Of } from "../../support/native-module.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { buildWasmPlugin } from "../../support/wasm-plugin.ts";
import { httpGateway, httpRoute, service } from "../support/manifests.ts";
import { type ModuleOperator, startModuleOperator } from "../support/module-operator.ts";

const declared = "outbound|80||helper.team-a.svc.cluster.local";
const undeclared = ["gatewright-admin", "gatewright-ads", "gatewright-providers", "team-a/app|80"];
const backendRefs = [{ namespace: "team-a", name: "helper", port: 80 }];

const base64 = (bytes: Uint8Array | string) => Buffer.from(bytes).toString("base64");
const grpcService = (init: MessageInitShape<typeof GrpcServiceSchema>) =>
  base64(toBinary(GrpcServiceSchema, create(GrpcServiceSchema, init)));
const grpcCluster = (clusterName: string) =>
  grpcService({ targetSpecifier: { case: "envoyGrpc", value: { clusterName } } });

for (const delivery of ["Mirror", "Agent"])
  describe(`What extensions reach with delivery ${delivery}`, function () {
    this.timeout(240_000);
    const hasAgent = delivery === "Agent";
    const folder = temporaryFolder("isolation");
    let operator: ModuleOperator;
    let proxy: ModuleProxy;
    let target: Target;
    let backend: Awaited<ReturnType<typeof startEchoBackend>>;
    const inPod = (name: string) => join(folder, "pod", name);

    before(async () => {
      [operator, backend] = await Promise.all([startModuleOperator(folder), startEchoBackend("helper")]);
      target = { port: await freePort(), host: "app.example" };
      await operator.apply(
        extensionClass({ modules: { enabled: true, delivery } }),
        httpGateway(target.port),
        httpRoute("app", target.host, "  rules: [{backendRefs: [{name: app, port: 80}]}]"),
        service("app", [backend]),
        service("helper", [backend]),
        calloutGrant,
      );
      proxy = await startModuleProxy({
        folder: inPod(""),
        cluster: "team-a/gw",
        adsPort: operator.port,
        identity: await operator.identityOf("team-a/gw"),
        probePort: await freePort(),
        hasAgent,
      });
    });
    beforeEach(async () => {
      await operator.removeExtension();
      await answer(200, { "x-call": declared });
    });
    after(async () => {
      await proxy.stop();
      await Promise.all([operator.close(), backend.close()]);
    });

    const answer = async (code: number, headers: Record<string, string>) =>
      (await eventually(target, "/", ({ status }) => status === code, { headers, withinMs: 60_000 })).body;

    async function ship(bytes: Buffer) {
      const sha256 = sha256Of(bytes);
      await writeFile(join(folder, sha256), bytes);
      return { url: `file://${join(folder, sha256)}`, sha256 };
    }

    if (!hasAgent)
      it("a script reaches its backends, and no other cluster, file, destructor or reserved state", async () => {
        const request = `{[":method"] = "GET", [":path"] = "/ready", [":authority"] = "x"}, "", 5000`;
        const state = "handle:streamInfo():filterState()";
        const cases: (readonly [string, RegExp])[] = [
          [`select(2, handle:httpCall("${declared}", ${request}))`, /"helper"/],
          ...undeclared.map((name) => [`handle:httpCall("${name}", ${request})`, /not in backendRefs/] as const),
          ...["admin.sock", "tls.key"].map((name) => [`io.open("${inPod(name)}")`, /global 'io'/] as const),
          ["handle.__gc or handle.__index or handle:headers().__gc or handle:streamInfo().__gc", /^nil$/],
          [`${state}:set("tenant", "envoy.string", "a") or ${state}:get("tenant")`, /^a$/],
          ...["gatewright.route", "envoy.network.upstream_server_name"].map(
            (key) => [`${state}:set("${key}", "envoy.string", "a")`, /is reserved/] as const,
          ),
        ];
        const script = onRequest(`string.find = function() end
          local cases = {${cases.map(([code]) => `function() return ${code} end`).join(",\n")}}
          local _, result = pcall(cases[(handle:headers():get("x-case") or 0) + 1])
          handle:respond({[":status"] = "202"}, tostring(result))`);
        await operator.apply(extension("hello", { ...script, backendRefs }));
        for (const [at, [code, expected]] of cases.entries())
          assert.match(await answer(202, { "x-case": String(at) }), expected, code);
      });

    it("a wasm plugin reaches its backends, and no other cluster, socket or file", async () => {
      const vmConfig = { env: [{ name: "GATEWRIGHT_CLUSTERS", value: undeclared.join(",") }] };
      const wasm = { ...(await ship(await buildWasmPlugin())), vmConfig };
      await operator.apply(extension("hello", { wasm, backendRefs }));
      assert.match(await answer(202, { "x-call": declared }), /"helper"/);
      for (const form of [base64, grpcCluster]) await answer(202, { "x-grpc": form(declared) });
      for (const name of undeclared) {
        await answer(424, { "x-call": name });
        for (const form of [base64, grpcCluster]) await answer(424, { "x-grpc": form(name) });
      }
      const value = { targetUri: `unix:${inPod(hasAgent ? "xds.sock" : "admin.sock")}`, statPrefix: "x" };
      await answer(424, { "x-grpc": grpcService({ targetSpecifier: { case: "googleGrpc", value } }) });
      await answer(424, { "x-file": inPod("tls.key") });
    });

    it("a wasm plugin that cannot be restricted gets its fail strategy", async () => {
      const wasm = await ship(Buffer.from("0061736d010000000205", "hex"));
      await operator.apply(extension("hello", { wasm, backendRefs }));
      await answer(403, {});
      assert.match(operator.status(), /Programmed=False Rejected.*cannot be restricted: it is truncated/);
    });

    it("a dynamic module reaches files and clusters, but no admin command and nothing of other tenants", async () => {
      const file = await ship((await buildModule("reaching")).bytes);
      await operator.apply(extension("hello", { dynamicModule: { ...file, filterName: "any" } }));
      const call = (cluster: string, path: string, message?: Uint8Array) =>
        answer(202, {
          "x-call": cluster,
          "x-path": path,
          ...(message && { "x-body": frameMessage(message).toString("hex") }),
        });

      // The documented limits.
      assert.equal(await answer(202, { "x-file": inPod(hasAgent ? "bootstrap.json" : "tls.key") }), "readable");
      assert.match(await call("team-a/app|80", "/"), /^body :status 200/);
      assert.match(await call("gatewright-admin", "/ready"), /:status 200/);

      for (const path of ["/config_dump", "/certs", "/quitquitquit", "/drain_listeners", "/logging?level=trace"]) {
        assert.equal(await answer(202, { "x-socket": inPod("admin.sock"), "x-path": path }), "HTTP/1.1 403", path);
        assert.match(await call("gatewright-admin", path), /:status 403/, path);
      }
      assert.match(
        await call("gatewright-ads", mirrorCachePath(file.sha256, "file")),
        hasAgent ? /unknown method/ : /:status 404/,
      );
      const report = encodeAgentReport({ nodeId: "pod", nodeCluster: "team-a/gw", envoyVersion: "1.40", failures: [] });
      // The agent does not offer the stream that has the pull secrets. Without an agent that stream has none.
      if (hasAgent) return assert.match(await call("gatewright-ads", assignmentsMethod, report), /grpc-status 12/);
      const secrets = create(DeltaDiscoveryRequestSchema, {
        node: { id: "pod", cluster: "team-b/gw" },
        typeUrl: "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret",
      });
      assert.match(
        await call("gatewright-ads", adsMethodPath, toBinary(DeltaDiscoveryRequestSchema, secrets)),
        /^no body/,
      );
      assert.match(operator.log(), /not issued for team-b\/gw/);
    });
  });
