import assert from "node:assert/strict";
import type { AccessLog, MeshConfig } from "@gatewright/crd-types/config/v1";
import { manifest } from "../../../../test/support/manifest.ts";
import { createGraph } from "../../core/lib/index.ts";
import type { RejectedConfig } from "../inputs.ts";
import { effectiveMeshConfig } from "../mesh-config.ts";
import { accessLogOf } from "./access-log.ts";

const settings = { controllerName: "c", rootNamespace: "r" };

const mesh = (accessLog: AccessLog | undefined): MeshConfig =>
  manifest(
    "MeshConfig",
    { name: "mesh", namespace: "r" },
    { spec: accessLog === undefined ? {} : { telemetry: { accessLog } } },
  );

describe("accessLogOf()", () => {
  it("is absent for settings without a log", () => {
    assert.equal(accessLogOf(undefined, settings), undefined);
    assert.equal(accessLogOf(mesh(undefined), settings), undefined);
  });

  const origin = { kind: "MeshConfig", namespace: "r", name: "mesh" };

  it("goes where the settings say, in the format of the MeshConfig", () => {
    const withPath = { ...settings, accessLogPath: "/tmp/access.log" };
    assert.deepEqual(accessLogOf(mesh(undefined), withPath), { path: "/tmp/access.log" });
    const stated = mesh({ path: "/var/log/a", format: "%PROTOCOL%" });
    assert.deepEqual(accessLogOf(stated, withPath), { path: "/tmp/access.log", format: "%PROTOCOL%\n", origin });
    assert.deepEqual(accessLogOf(stated, settings), { path: "/var/log/a", format: "%PROTOCOL%\n", origin });
  });

  it("goes to the standard output unless it says where", () => {
    assert.deepEqual(accessLogOf(mesh({}), settings), { path: "stdout", origin });
    assert.deepEqual(accessLogOf(mesh({ path: "/dev/stdout" }), settings), { path: "stdout", origin });
  });

  it("ends each line, which Envoy does not", () => {
    assert.deepEqual(accessLogOf(mesh({ format: "%PROTOCOL%" }), settings), {
      path: "stdout",
      format: "%PROTOCOL%\n",
      origin,
    });
  });

  it("may be JSON", () => {
    assert.deepEqual(accessLogOf(mesh({ json: { a: "b" } }), settings), { path: "stdout", json: { a: "b" }, origin });
  });

  it("logs nothing about the client where Envoy would refuse the stated format", () => {
    const format = '[%START_TIME%] %RESPONSE_CODE% %RESPONSE_FLAGS% "%ROUTE_NAME%"\n';
    assert.deepEqual(accessLogOf(mesh({ path: "/a", format: "%FOO%" }), settings), { path: "/a", format, origin });
    assert.deepEqual(accessLogOf(mesh({ json: { a: "100%" } }), settings), { path: "stdout", format, origin });
  });

  it("keeps the other settings if Envoy cannot write to the path", () => {
    const quarantine = createGraph().source<RejectedConfig>("quarantine");
    const stated = { ...mesh({ path: "/a", format: "x" }), metadata: { name: "mesh", namespace: "r", generation: 1 } };
    quarantine.set("MeshConfig r/mesh", { message: "cannot open", content: "1" });
    const log = accessLogOf(effectiveMeshConfig(stated, quarantine), settings);
    assert.deepEqual(log, { path: "stdout", format: "x\n", origin });
    quarantine.set("MeshConfig r/mesh", { message: "cannot open", content: "0" });
    assert.equal(effectiveMeshConfig(stated, quarantine), stated);
  });
});
