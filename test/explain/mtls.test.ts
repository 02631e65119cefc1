import assert from "node:assert/strict";
import { check } from "../../operator/src/inspect/check/check.ts";
import {
  edge,
  enrol,
  enrolImport,
  guard,
  imported,
  mesh,
  route,
  service,
  slice,
  toCart,
  toImport,
} from "../support/mtls-objects.ts";
import { controllerName, rootNamespace } from "../support/translation.ts";
import { run, runJson } from "./support/command.ts";

const account = (name: string) => `{ type: ServiceAccount, serviceAccount: { name: "${name}" } }`;
const gateway = "{ type: Gateway, gateway: { name: edge } }";
const shop = (...callers: readonly string[]) =>
  [
    mesh(),
    edge,
    service("cart"),
    slice("cart"),
    guard("cart"),
    route(toCart),
    enrol("cart", `{ callers: [${callers.join()}] }`),
  ].join("---");

describe("explain, for an enrolled port", () => {
  const fromPod = (url: string, namespace = "shop") => [url, "-", "--from-namespace", namespace];

  it("says as whom a Gateway calls, and whether the policy admits it", async () => {
    const { text } = await run(["http://a.io/", "-"], shop(gateway));
    assert.match(
      text,
      /as spiffe:\/\/cluster.local\/ns\/shop\/gateway\/edge, which ServicePolicy shop\/cart admits.*10\.1\.0\.1:15002/,
    );
    const refused = await runJson(["http://a.io/", "-"], shop(account("web")));
    assert.deepEqual([refused.certainty, refused.backends[0]?.status], ["certain", 403]);
  });

  it("runs the Service's guard after the route's rewrite", async () => {
    const rewrite = "{ type: URLRewrite, urlRewrite: { path: { type: ReplaceFullPath, replaceFullPath: /admin } } }";
    const rewriting = shop(gateway).replace(
      route(toCart),
      route(`{ filters: [${rewrite}], backendRefs: [{ name: cart, port: 80 }] }`),
    );
    assert.equal((await runJson(["http://a.io/", "-"], rewriting)).backends[0]?.status, 403);
    assert.match((await run(["http://a.io/", "-"], rewriting)).text, /HTTPFilter shop\/guard/);
  });

  it("names the ServiceAccounts that a pod needs", async () => {
    const some = await runJson(fromPod("http://cart/"), shop(account("web")));
    assert.match(some.branches.map(({ text }) => text).join(), /403, unless the pod's ServiceAccount is web/);
    assert.equal((await runJson(fromPod("http://cart/"), shop(account("*")))).certainty, "certain");
    assert.equal((await runJson(fromPod("http://cart.shop/", "blog"), shop(account("*")))).backends[0]?.status, 403);
  });

  it("leaves the answer to the cluster that exports a ServiceImport", async () => {
    const objects = [mesh(), edge, imported, enrolImport, route(`{ backendRefs: [${toImport}] }`)].join("---");
    const { text } = await run(["http://a.io/", "-"], objects);
    assert.match(text, /calls with mTLS as spiffe:\S+\/gateway\/edge.*10\.2\.0\.1:15002/s);
    assert.match(text, /403, or whatever the filters of the exporting cluster answer/);
  });

  it("does so for connections too", async () => {
    const { text } = await run(fromPod("tcp://cart:5432"), shop(account("web")));
    assert.match(text, /no connection, unless the pod's ServiceAccount is web/);
  });
});

describe("check, for a ServicePolicy with mtls", () => {
  const findings = (objects: readonly string[], isComplete = false) =>
    check([{ name: "a.yaml", bytes: Buffer.from(objects.join("---")) }], {
      channel: "experimental",
      isComplete,
      controllerName,
      gatewayClass: "ours",
      rootNamespace,
      nowMs: 0,
    }).findings.map(({ severity, name, message }) => `${severity} ${name}: ${message}`);
  const app = [edge, service("cart"), route(toCart), enrol("cart")];

  it("finds nothing in a mesh", () => assert.deepEqual(findings([mesh(), ...app], true), []));

  it("only warns if the mesh may be enabled elsewhere", () =>
    assert.deepEqual(findings(app), ["warning cart: it needs a cluster whose XMesh or MeshConfig enables the mesh"]));

  it("finds a mesh that is disabled, and a Service that cannot be enrolled", () => {
    assert.match(findings([mesh("{}"), ...app]).join("\n"), /error cart: mTLS needs the mesh/);
    const headless = service("cart", "clusterIP: None, selector: { app: cart }");
    assert.match(
      findings([mesh(), headless, enrol("cart")]).join("\n"),
      /error cart: Service shop\/cart has no cluster IP/,
    );
  });

  it("accepts a ServiceImport as the target, but no callers for it alone", () => {
    assert.deepEqual(findings([mesh(), imported, enrolImport], true), []);
    const listing = enrolImport.replace("mtls: {}", "mtls: { callers: [] }");
    assert.match(findings([mesh(), imported, listing]).join(), /error import: .*need a Service as a target/);
  });

  it("does not take a Service that the files lack for one without a selector", () =>
    assert.doesNotMatch(findings([mesh(), enrol("cart")]).join("\n"), /error|selector/));
});
