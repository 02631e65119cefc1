import assert from "node:assert/strict";
import { captureIo } from "../../../../test/support/capture-io.ts";
import { runCli } from "./program.ts";

const site = (gateway = "", route = "parentRefs: [{name: web}]") => `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec: {gatewayClassName: gatewright, listeners: [{name: http, port: 8080, protocol: HTTP}], ${gateway}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app}
spec: {${route}, rules: [{backendRefs: [{name: app, port: 80}]}]}
---
{apiVersion: v1, kind: Service, metadata: {name: app}, spec: {ports: [{port: 80}]}}
`;
const withDefaultGateway = site("defaultScope: All", "useDefaultGateways: All");
const withClass = (name: string) => `${site()}---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright, annotations: {gatewright.dev/defaults: "${name}"}}
spec: {controllerName: gatewright.dev/gateway-controller}
`;

async function run(files: string, ...args: string[]): Promise<string> {
  const io = captureIo(files);
  const code = await runCli([...args, "-"], io);
  return `${io.written()}${io.complaints()}exit ${code}`;
}

const note = /defaults "none" are\s+assumed/;
const escaped = "http://localhost:8080/a%2Fb";

describe("the commands and named defaults", function () {
  this.timeout(20_000);

  it("explain uses the option, and prefers the name of the class", async () => {
    assert.match(await run(site(), "explain", escaped), /307/);
    assert.doesNotMatch(await run(site(), "explain", escaped, "--defaults=0.7"), /307/);
    assert.match(await run(withClass("none"), "explain", escaped, "--defaults=0.7"), /307/);
  });

  it("translate uses the option", async () => {
    assert.match(await run(site(), "translate", "--defaults=0.7"), /KEEP_UNCHANGED/);
    assert.doesNotMatch(await run(site(), "translate"), /KEEP_UNCHANGED/);
  });

  for (const [files, ...args] of [
    [site(), "explain", escaped],
    [withDefaultGateway, "check"],
    [withDefaultGateway, "exposure"],
    [withDefaultGateway, "diff", "/dev/null"],
  ] as const)
    it(`${args[0]} says what it assumes if that changes its result, unless it is given a name`, async () => {
      assert.match(await run(files, ...args), note);
      for (const name of ["none", "0.7"]) assert.doesNotMatch(await run(files, ...args, "--defaults", name), note);
    });

  it("say nothing if the result is the same, or if the files have the class", async () => {
    for (const args of [["check"], ["exposure"], ["explain", "http://localhost:8080/"]])
      assert.doesNotMatch(await run(site(), ...args), note);
    assert.doesNotMatch(await run(withClass("none"), "explain", escaped), note);
  });

  it("refuse an unknown name", async () => {
    assert.match(await run(site(), "check", "--defaults=0.9"), /Allowed choices are none, 0.7, 0.8[^]*exit 2$/);
    assert.match(
      await run(withClass("0.9"), "check"),
      /:\d+: error: GatewayClass gatewright .*no defaults have[^]*exit 1$/,
    );
  });
});
