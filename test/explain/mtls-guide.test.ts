// The manifests of docs/guides/mtls.md, as each of its clusters has them.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { check } from "../../operator/src/inspect/check/check.ts";
import { edge, imported, mesh, route, service, slice, toCart } from "../support/mtls-objects.ts";
import { controllerName, rootNamespace } from "../support/translation.ts";
import { run, runJson } from "./support/command.ts";

const guide = await readFile(new URL("../../docs/guides/mtls.md", import.meta.url), "utf8");
const [enrolling = "", identity = "", importing = "", passing = ""] = guide
  .matchAll(/^( *)```yaml\n(.*?)^ *```/gms)
  .map(([, indent, yaml = ""]) => yaml.replaceAll(new RegExp(`^${indent}`, "gm"), ""));

const [gatewayClass = ""] = mesh().replace("name: ours }", "name: gatewright }").split("---");
const meshOf = (config: string) => [gatewayClass.replace("name: ours", "name: default"), config];
const enabled = meshOf(identity.replace(/ +identity:.*\n/, ""));
const cart = [edge.replace("ours", "gatewright"), service("cart"), slice("cart"), route(toCart), enrolling];
const west = [
  ...meshOf(identity),
  ...cart,
  passing,
  slice("cart-mtls").replace("http, port: 8080", "tls, port: 15002"),
];
const east = [...enabled, imported, importing];
const text = (objects: readonly string[]) => objects.join("\n---\n");

const findings = (objects: readonly string[]) =>
  check([{ name: "a.yaml", bytes: Buffer.from(text(objects)) }], {
    channel: "experimental",
    isComplete: true,
    controllerName,
    gatewayClass: "gatewright",
    rootNamespace,
    nowMs: 0,
  }).findings.map(({ severity, name, message }) => `${severity} ${name}: ${message}`);

describe("the guide to mTLS", () => {
  const fromPod = (namespace: string) => ["http://cart.shop/", "-", "--from-namespace", namespace];

  it("lets only `web` and the Gateway call `cart`", async () => {
    const objects = [...enabled, ...cart];
    assert.deepEqual(findings(objects), []);
    assert.match((await run(["http://a.io/", "-"], text(objects))).text, /gateway\/edge, which .*shop\/cart admits/);
    assert.match((await run(fromPod("shop"), text(objects))).text, /403, unless the pod's ServiceAccount is web/);
    assert.equal((await runJson(fromPod("blog"), text(objects))).backends[0]?.status, 403);
  });

  it("makes the pods of `east` call the import with mTLS", async () => {
    assert.deepEqual(findings(east), []);
    assert.match((await run(fromPod("shop"), text(east))).text, /calls with mTLS as .*10\.2\.0\.1:15002/);
  });

  it("passes them through a Gateway in `west`, which lacks only the roots of `east`", async () => {
    assert.match(findings(west).join("\n"), /^\w+ default: ClusterTrustBundle east does not exist[^\n]*$/);
    const { text: said } = await run(["tls://h80.cart.shop.mesh:15002", "-", "--gateway", "shop/peers"], text(west));
    assert.match(said, /cart-mtls.*10\.1\.0\.1:15002/);
    assert.doesNotMatch(said, /calls with mTLS/);
  });
});
