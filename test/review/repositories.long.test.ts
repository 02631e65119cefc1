// All commands read a repository alike, with the real kustomize: docs/reference/commands/check.md#folders
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { captureIo } from "../support/capture-io.ts";
import { fromCondaForge } from "../support/install-once.ts";
import { needProgram } from "../support/needs.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const api = "apiVersion: gateway.networking.k8s.io/v1";
const gateway = `${api}
kind: Gateway
metadata: {name: web, namespace: edge}
spec:
  gatewayClassName: gatewright
  listeners: [{name: http, port: 8080, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]
`;
const login = `apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: login}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: admin}]
  basicAuth: {usersFrom: {name: users}}
---
apiVersion: v1
kind: Secret
metadata: {name: users}
stringData: {.htpasswd: "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ="}
`;
const route = (host = "admin.io", port = 80) => `apiVersion: v1
kind: Service
metadata: {name: admin}
spec: {ports: [{port: 80}]}
---
${api}
kind: HTTPRoute
metadata: {name: admin}
spec:
  parentRefs: [{name: web, namespace: edge}]
  hostnames: ["${host}"]
  rules: [{backendRefs: [{name: admin, port: ${port}}]}]
`;
const kustomization = (fields: string) =>
  `apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\n${fields}\n`;
const apart = (ofLogin: string, more = "", text = route()) => ({
  "gateway.yaml": gateway,
  "guards/kustomization.yaml": kustomization(`namespace: ${ofLogin}\nresources: [login.yaml]`),
  "guards/login.yaml": login,
  "shop/kustomization.yaml": kustomization(`namespace: shop\nresources: [route.yaml${more}]`),
  "shop/route.yaml": text,
});

function repository(files: Readonly<Record<string, string>>): string {
  const folder = temporaryFolder("repository");
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

async function run(...args: readonly string[]) {
  const io = captureIo();
  const code = await runCli([...args], io);
  return { code, out: io.written(), all: io.written() + io.complaints() };
}
const accessIn = async (folder: string) =>
  JSON.parse((await run("exposure", "-o", "json", folder)).out).lines.map(
    ({ access, url }: Record<string, string>) => `${access} ${url}`,
  );

describe("a repository", function () {
  this.timeout(300_000);
  const path = process.env["PATH"];
  let tools = "";
  before(async () => {
    needProgram("micromamba");
    tools = await fromCondaForge(["kustomize=5.8.1"]);
  });
  beforeEach(() => void (process.env["PATH"] = tools));
  afterEach(() => void (process.env["PATH"] = path));

  it("has the verdicts of its rendered files, in each command", async () => {
    const [open, guarded] = [repository(apart("edge")), repository(apart("shop"))];
    assert.deepEqual(await accessIn(open), ["open http://admin.io:8080/"]);
    assert.deepEqual(await accessIn(guarded), ["guarded http://admin.io:8080/"]);
    assert.equal((await run("check", "--strict", "--complete", open)).code, 1);
    assert.match((await run("check", "--strict", "--complete", guarded)).all, /^no problems/);
    assert.match((await run("diff", open, guarded)).out, /HTTPFilter shop\/login/);
    assert.match((await run("explain", "http://admin.io:8080/", guarded)).all, /401/);
    assert.doesNotMatch((await run("explain", "http://admin.io:8080/", open)).all, /401/);
    assert.match((await run("to-typescript", guarded)).out, /namespace: "shop"/);
  });

  it("gets findings at the lines of its files, also in a base outside of the folder", async () => {
    const folder = repository({
      "base/kustomization.yaml": kustomization("resources: [route.yaml, gateway.yaml]"),
      "base/route.yaml": route("admin.io", 81),
      "base/gateway.yaml": gateway,
      "prod/kustomization.yaml": kustomization("namespace: edge\nresources: [../base]"),
    });
    const expected = /base\/route.yaml:12:\d+: error: HTTPRoute edge\/admin .* has no port 81/;
    assert.match((await run("check", join(folder, "prod"))).out, expected);
  });

  it("shows in diff what a patch changes", async () => {
    const patched = (host: string) =>
      repository({
        ...apart("shop", "]\npatches: [{path: patch.yaml}"),
        "shop/patch.yaml": `${api}\nkind: HTTPRoute\nmetadata: {name: admin}\nspec: {hostnames: [${host}]}\n`,
      });
    const { out } = await run("diff", patched("old.io"), patched("new.io"));
    assert.match(out, /new\.io/);
    assert.doesNotMatch(out, /cannot say/i);
  });

  it("gets the namespace, components and variables that Flux gives a path", async () => {
    const settings =
      "path: ./shop, targetNamespace: shop, components: [../guard], postBuild: {substitute: {APP: admin}}";
    const folder = repository({
      "gateway.yaml": gateway,
      "flux/shop.yaml": `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: shop}\nspec: {${settings}}\n`,
      "guard/kustomization.yaml":
        "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [login.yaml]\n",
      "guard/login.yaml": login.replace("name: admin", 'name: "${APP}"'),
      "shop/kustomization.yaml": kustomization("resources: [route.yaml]"),
      "shop/route.yaml": route(),
    });
    assert.match((await run("exposure", folder)).out, /guarded +http:\/\/admin.io:8080\/ +shop\/admin\S* +shop\/login/);
  });

  it("gets Flux's variables without any other setting", async () => {
    const folder = repository({
      "gateway.yaml": gateway,
      "flux/shop.yaml": `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: shop}\nspec: {path: ./shop, postBuild: {substitute: {HOST: real.io}}}\n`,
      "shop/kustomization.yaml": kustomization("resources: [route.yaml]"),
      "shop/route.yaml": route("${HOST:=default.io}"),
    });
    assert.deepEqual(await accessIn(folder), ["open http://real.io:8080/"]);
  });

  it("loses a route in diff if it is no longer listed, but not if its kustomization cannot be built", async () => {
    const kindsAfter = async (files: Readonly<Record<string, string>>) =>
      Object.keys(
        JSON.parse((await run("diff", "-o", "json", repository(apart("edge")), repository(files))).out).counts,
      );
    assert.deepEqual(await kindsAfter(apart("edge", ", gone.yaml")), ["cannot-say"]);
    const unlisted = { "shop/kustomization.yaml": kustomization("resources: [a.yaml]"), "shop/a.yaml": login };
    assert.ok((await kindsAfter({ ...apart("edge"), ...unlisted })).includes("removed"));
  });

  it("is not guarded by a file that its kustomization does not list", async () => {
    const folder = repository({
      "kustomization.yaml": kustomization("resources: [gateway.yaml, route.yaml]"),
      "gateway.yaml": gateway,
      "route.yaml": route(),
      "login.yaml": login,
    });
    assert.deepEqual(await accessIn(folder), ["open http://admin.io:8080/"]);
    assert.match((await run("check", folder)).out, /login.yaml:1:1: warning: no kustomization applies this file/);
  });

  it("gets no verdict that rendering could change, if kustomize is not installed", async () => {
    process.env["PATH"] = "";
    const folder = repository(apart("edge"));
    assert.deepEqual(await accessIn(folder), []);
    const { code, out } = await run("check", "--strict", folder);
    assert.equal(code, 1);
    for (const each of ["guards", "shop"])
      assert.match(out, new RegExp(`${each}/kustomization.yaml:1:1: .*neither kustomize nor kubectl.*kustomize build`));
    const edited = repository(apart("edge", "", route("other.io")));
    assert.match((await run("diff", folder, edited)).out, /HTTPRoute .*it differs, and is not rendered/);
  });

  it("makes kustomize download nothing, and run neither Helm nor a plugin", async () => {
    let requests = 0;
    await using server = createServer((_, response) => response.end(String(++requests)));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/a.yaml`;
    for (const [more, why] of [
      [`, "${url}"`, /needs remote files/],
      [`]\npatches: [{path: "${url}"}`, /needs remote files/],
      [`]\nconfigMapGenerator: [{name: a, files: ["a=${url}"]}`, /needs remote files/],
      [`]\nhelmCharts: [{name: a, repo: "${url}"}`, /needs Helm/],
      ["]\ntransformers: [plugin.yaml", /may run plugins/],
      [", gone.yaml", /gone.yaml is neither a file nor a kustomization/],
      ["]\nBases: [../guards", /unknown field Bases/],
      ["]\nnameSuffix: [a", /kustomize fails: /],
    ] as const)
      assert.match((await run("check", repository(apart("shop", more)))).out, why);
    assert.equal(requests, 0);
  });

  it("lets a kustomization read files outside of its folder, but not outside of the repository", async () => {
    const patch = `${api}\nkind: HTTPRoute\nmetadata: {name: admin}\nspec: {hostnames: [new.io]}\n`;
    const inside = repository({ ...apart("shop", "]\npatches: [{path: ../patch.yaml}"), "patch.yaml": patch });
    assert.deepEqual(await accessIn(inside), ["guarded http://new.io:8080/"]);
    const secret = join(repository({ "key.txt": "secret" }), "key.txt");
    const outside = repository(apart("shop", `]\nconfigMapGenerator: [{name: a, files: ["a=${secret}"]}`));
    assert.match((await run("check", outside)).out, /kustomize fails: .*is not in or below/);
  });

  it("gets one finding for its stages", async () => {
    const stage = (name: string) =>
      kustomization(`namespace: edge\nlabels: [{pairs: {stage: ${name}}}]\nresources: [../base]`);
    const folder = repository({
      "base/kustomization.yaml": kustomization("resources: [route.yaml, gateway.yaml]"),
      "base/route.yaml": route(),
      "base/gateway.yaml": gateway,
      "prod/kustomization.yaml": stage("prod"),
      "test/kustomization.yaml": stage("test"),
    });
    const { code, all } = await run("check", folder);
    assert.equal(code, 0);
    assert.match(all, /2 more objects are repeated: .*several installations.*\n.*such as \S+\/test\n1 warning/);
    assert.match(all, /duplicate of the object in the build of \S+\/prod/);
    assert.equal((await run("check", "--complete", folder)).code, 1);
    assert.match((await run("check", join(folder, "prod"))).all, /^no problems/);
  });

  it("cannot say that a route is guarded, if only one of its stages has the guard", async () => {
    for (const settings of ["", "namespace: edge\n"]) {
      const folder = repository({
        "base/kustomization.yaml": kustomization("resources: [route.yaml, gateway.yaml]"),
        "base/route.yaml": route(),
        "base/gateway.yaml": gateway,
        "prod/kustomization.yaml": kustomization(`${settings}resources: [../base]`),
        "test/kustomization.yaml": kustomization(`${settings}resources: [../base, login.yaml]`),
        "test/login.yaml": login,
      });
      assert.match((await run("exposure", folder)).out, /Cannot say:\n +HTTPRoute \w+\/admin .*duplicate/);
      assert.deepEqual(await accessIn(join(folder, "prod")), ["open http://admin.io:8080/"]);
    }
  });

  it("may hold the files of other tools", async () => {
    const folder = repository({
      "app.yaml": `${gateway}---\n${route()}`,
      "kind.yaml": "apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\nnodes: [{role: control-plane}]\n",
      "talos.yaml": "machine: {certSANs: [a]}\n---\napiVersion: v1alpha1\nkind: HostnameConfig\nhostname: a\n",
      "assert.yaml": `${api}\nkind: HTTPRoute\nmetadata: {name: admin}\nspec:\n  (length(rules)): 1\n`,
      "chart/Chart.yaml": "apiVersion: v2\nname: app\n",
      "chart/templates/a.yaml": "apiVersion: apps/v1\nkind: Deployment\n{{ include . }}\n",
    });
    for (const command of [["check", "--strict"], ["exposure"], ["to-typescript"], ["translate"]]) {
      const { code, all } = await run(...command, folder);
      assert.equal(code, 0, all);
      assert.doesNotMatch(all, /cannot say/i);
    }
  });

  it("needs no Secret that an operator makes of its objects", async () => {
    const [filter = ""] = login.split("---");
    const generator =
      "apiVersion: external-secrets.io/v1\nkind: ExternalSecret\nmetadata: {name: a}\nspec: {target: {name: users}}\n";
    const checkOf = async (more: string) =>
      (await run("check", repository({ "app.yaml": [gateway, route(), filter, more].join("---\n") }))).all;
    assert.match(await checkOf(generator), /^no problems/);
    assert.match(await checkOf(generator.replace("users", "others")), /Secret default\/users does not exist/);
  });

  it("needs no Secret that cert-manager issues for a listener's hostname", async () => {
    const checkOf = async (annotations: string, hostname: string) => {
      const text = gateway
        .replace("namespace: edge", `$&, annotations: {${annotations}}`)
        .replace("protocol: HTTP,", `protocol: HTTPS, ${hostname} tls: {certificateRefs: [{name: tls}]},`);
      return (await run("check", repository({ "a.yaml": text }))).all;
    };
    const issuer = "cert-manager.io/cluster-issuer: acme";
    assert.match(await checkOf(issuer, "hostname: a.io,"), /^no problems/);
    for (const found of [await checkOf("", "hostname: a.io,"), await checkOf(issuer, "")])
      assert.match(found, /Secret edge\/tls does not exist/);
  });

  it("gets one finding for each cause", async () => {
    const [, only = ""] = route().split("---\n");
    const to = (name: string, backend: string) =>
      only
        .replace("{name: admin}", `{name: ${name}}`)
        .replace("admin.io", `${name}.io`)
        .replace("admin,", `${backend},`);
    const files = { "gateway.yaml": gateway, "a.yaml": to("a", "x"), "b.yaml": to("b", "x"), "c.yaml": to("c", "z") };
    assert.match((await run("check", repository(files))).all, /likewise \S+b.yaml:7\n.*2 warnings/s);
    const release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: x}\n";
    const folder = repository({ ...files, "release.yaml": release });
    assert.match((await run("check", folder)).all, /chart that is not rendered .*b.yaml:7, \S+c.yaml:7\n1 warning/);
    assert.match((await run("check", "--complete", folder)).all, /3 errors/);
  });

  it("gets no error for the parameters of an unknown class's Gateway", async () => {
    const text = `${gateway}  infrastructure: {parametersRef: {group: example.com, kind: Proxy, name: a}}\n`;
    assert.equal((await run("check", repository({ "a.yaml": text.replace("gatewright", "other") }))).code, 0);
    assert.equal((await run("check", repository({ "a.yaml": text }))).code, 1);
  });

  it("shows a variable as it is written", async () => {
    const folder = repository({ "app.yaml": `${gateway}---\n${route("shop.${DOMAIN}")}` });
    const { code, out } = await run("check", folder);
    assert.equal(code, 0);
    assert.match(out, /^\S+ warning: .* a sample was checked in place of \$\{DOMAIN\} .*\n.*--values\n$/);
    assert.deepEqual(await accessIn(folder), ["open http://shop.${DOMAIN}:8080/"]);
    for (const host of ["${DOMAIN}", "late-domain"]) {
      const allowed = join(repository({ "open.yaml": `- "http://shop.${host}:8080/"\n` }), "open.yaml");
      assert.equal((await run("exposure", "--allow", allowed, folder)).code, 0, readFileSync(allowed, "utf8"));
    }
  });

  it("is told the cause of a mistake in its values, or in its only Gateway", async () => {
    const folder = repository({
      "a.yaml": gateway.replace("gatewayClassName: gatewright", ""),
      "values.txt": "A:\u00A0b\n",
    });
    assert.match((await run("exposure", "--values", join(folder, "values.txt"), folder)).all, /no-break space/);
    assert.match((await run("exposure", folder)).all, /a.yaml:\d+: spec.gatewayClassName: Required value/);
  });

  it("gets an error for a route of the former API group", async () => {
    const old = route().replace(api, "apiVersion: networking.x-k8s.io/v1alpha1");
    const folder = repository({ "app.yaml": `${gateway}---\n${old}` });
    for (const command of ["check", "exposure"]) assert.match((await run(command, folder)).out, /former group/);
  });

  it("lists the routes of another controller, whose class has parameters", async () => {
    const ref = "{group: gateway.envoyproxy.io, kind: EnvoyProxy, name: proxy, namespace: edge}";
    const theirs = `${api}\nkind: GatewayClass\nmetadata: {name: old}\nspec: {controllerName: example.com/old, parametersRef: ${ref}}\n`;
    const folder = repository({ "app.yaml": [theirs, gateway.replace("gatewright", "old"), route()].join("---\n") });
    const { out } = await run("exposure", "--controller-name", "example.com/old", folder);
    assert.match(out, /open +http:\/\/admin.io:8080\/.*another controller are ignored: EnvoyProxy proxy/s);
  });
});
