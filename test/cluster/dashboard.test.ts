// The dashboard from the operator's image, for users with different rights.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { createPrivateKey, createPublicKey } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import type { Browser, Page } from "playwright-core";
import { parse } from "yaml";
import { extensionFilterNames } from "../../operator/src/filters/index.ts";
import { charts } from "../conformance/charts-command.ts";
import { installCrds } from "../conformance/install-crds.ts";
import { imageName, loadImage } from "../conformance/installation.ts";
import { findChromium, launchBrowser, openTab, visit } from "../dashboard/support/browser.ts";
import { allowingClass, badTemplate, httpFilter } from "../e2e/support/filters.ts";
import { bareManifest, filterRef } from "../support/manifest.ts";
import { pkiFiles } from "../lab/pki.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { gatewrightMain } from "../support/commands.ts";
import { makeCertificate } from "../support/certificates.ts";
import { envoysOf, untilEachEnvoy } from "./support/each-envoy.ts";
import { backend, gateway, httpListener, meshConfig, route, systemNamespace } from "./support/manifests.ts";
import path from "node:path";
import { ownLab } from "../lab/testing/own-lab.ts";

describeInLab("the dashboard in a cluster", function () {
  this.timeout(15 * 60_000);
  describeDashboard();
});

const gatewright = [process.execPath, ...gatewrightMain];

const shared = { namespace: "infra", name: "shared" };

function routeOf(name: string, host = name, filters: readonly object[] = []) {
  const { spec, ...rest } = route(host, { gateway: "", backend: `${name}-app`, filters });
  return { ...rest, metadata: { name }, spec: { ...spec, parentRefs: [shared] } };
}

function describeDashboard(): void {
  const { lab, folder, startLab, removeLab } = ownLab("dashboard");
  const commands: ChildProcess[] = [];
  let image = "";
  let browser: Browser;
  let admin: Page;
  let alice: Page;
  let bob: Page;

  const kubectl = (line: string, input?: string) => lab.kubectl(line.split(" "), input);
  const applying = "apply --server-side --force-conflicts --filename=-";
  const apply = (namespace: string, ...items: readonly object[]) =>
    kubectl(`${applying} -n ${namespace}`, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  const rollout = (namespace: string) => kubectl(`rollout status deployment -n ${namespace} --timeout=240s`);
  const textOf = (page: Page) => page.locator("body").innerText();

  async function install(values: string): Promise<void> {
    const file = path.join(folder, "values.yaml");
    await writeFile(file, values);
    await kubectl(applying, await charts("install", "--no-crds", `--image=${image}`, `--values=${file}`));
    await rollout(systemNamespace);
  }

  /** Writes the kubeconfig of a user who may list routes and Services of one namespace. An exec plugin gives the token. */
  async function createUser(name: string, namespace: string): Promise<string> {
    await kubectl(`create serviceaccount ${name} -n ${namespace}`);
    await kubectl(`create role ${name} -n ${namespace} --verb=list --resource=httproutes,services`);
    await kubectl(`create rolebinding ${name} -n ${namespace} --role=${name} --serviceaccount=${namespace}:${name}`);
    const token = (await kubectl(`create token ${name} -n ${namespace}`)).trim();
    const apiVersion = "client.authentication.k8s.io/v1";
    const args = [JSON.stringify({ apiVersion, kind: "ExecCredential", status: { token } })];
    return writeKubeconfig(name, { exec: { apiVersion, command: "echo", args, interactiveMode: "Never" } });
  }

  async function createCertificateUser(name: string): Promise<string> {
    const pem = await readFile(pkiFiles(path.join(lab.folder, "pki")).authorityKey, "utf8");
    const keys = { privateKey: createPrivateKey(pem), publicKey: createPublicKey(pem) };
    const issuer = { commonName: "lab-authority", certificate: "", privateKey: pem, keys };
    const { certificate, privateKey } = makeCertificate({ dnsNames: [name], issuer });
    await kubectl(`create rolebinding ${name} -n ${systemNamespace} --role=gatewright-dashboard-viewer --user=${name}`);
    return writeKubeconfig(name, { "client-certificate-data": btoa(certificate), "client-key-data": btoa(privateKey) });
  }

  async function writeKubeconfig(name: string, user: object): Promise<string> {
    const config = parse(await readFile(lab.kubeconfig, "utf8")) as { readonly users: readonly object[] };
    const file = path.join(folder, name);
    await writeFile(file, JSON.stringify({ ...config, users: config.users.map((each) => ({ ...each, user })) }));
    return file;
  }

  async function openAsUser(name: string, namespace: string): Promise<Page> {
    const kubeconfig = await createUser(name, namespace);
    await kubectl(
      `create rolebinding ${name} -n ${systemNamespace} --role=gatewright-dashboard-user --serviceaccount=${namespace}:${name}`,
    );
    return open(kubeconfig);
  }

  async function open(kubeconfig: string): Promise<Page> {
    const [program = "", ...args] = lab.inside([...gatewright, "dashboard", `--kubeconfig=${kubeconfig}`]);
    const command = spawn(program, args);
    commands.push(command);
    let output = "";
    for (const stream of [command.stdout, command.stderr]) stream.on("data", (chunk) => (output += String(chunk)));
    await poll("it prints a line", async () => output.includes("\n") || undefined);
    const link = await poll("a link", async () => /^Dashboard: (\S+)/m.exec(output)?.[1] ?? assert.fail(output), 5_000);
    const { page } = await visit(browser, link);
    await page.getByText("as of").waitFor();
    return page;
  }

  async function failureOf(...args: readonly string[]): Promise<string> {
    const { code, stderr } = await lab.run([...gatewright, "dashboard", ...args]);
    assert.equal(code, 2);
    return stderr;
  }

  /** What the page is sent, whether or not it shows it. Of the stream, that is the first line. */
  const fetchAs = (page: Page, url: string) =>
    page.evaluate<string>(`(async () => {
      const { body } = await fetch(${JSON.stringify(url)}, { headers: { authorization: "Bearer " + localStorage.getItem("key") } });
      let text = "";
      for await (const chunk of body.pipeThrough(new TextDecoderStream())) if ((text += chunk).includes("\\n")) break;
      return text;
    })()`);

  before(async () => {
    await startLab({ maxGraceSeconds: 2 });
    image = `${imageName}:${await loadImage(lab, { version: "test" })}`;
    await installCrds(lab);
    const launcher = path.join(folder, "chromium");
    await writeFile(launcher, `#!/bin/sh\nexec ${lab.inside([findChromium()]).join(" ")} "$@"\n`, { mode: 0o755 });
    browser = await launchBrowser(launcher);
    for (const namespace of ["infra", "team-a", "team-b"]) await kubectl(`create namespace ${namespace}`);
  });
  after(async () => {
    await browser?.close();
    for (const command of commands) command.kill();
    await removeLab();
  });

  const operatorAddress = () =>
    kubectl(
      `get pods -n ${systemNamespace} --sort-by=.metadata.creationTimestamp -o jsonpath={.items[-1].status.podIP}`,
    );

  it("is off by default: the port is closed, and the command says how to enable it", async () => {
    await install("{webhook: false, replicas: 1}");
    assert.match(await failureOf(), /is off: install it with the value dashboard: true/);
    const couldNotConnect = 7;
    assert.equal((await lab.run(["curl", `https://${await operatorAddress()}:9444/`])).code, couldNotConnect);
  });

  it("shows everything to a user with a client certificate and the viewer Role", async () => {
    await install("{webhook: false, dashboard: true}");
    await kubectl(applying, allowingClass(extensionFilterNames));
    const listener = { ...httpListener, allowedRoutes: { namespaces: { from: "All" } } };
    await apply("infra", meshConfig(), gateway("shared", [listener]));
    await apply("team-a", ...backend("apples-app", 1), routeOf("apples"), routeOf("apricots", "contested"));
    await apply("team-b", ...backend("bananas-app", 1), routeOf("bananas"), routeOf("berries", "contested"));
    await kubectl("wait --for=condition=Programmed gateway/shared -n infra --timeout=240s");
    for (const namespace of ["infra", "team-a", "team-b"]) await rollout(namespace);
    admin = await open(await createCertificateUser("operations"));
    assert.match(await textOf(admin), /gatewright-viewer[^]*infra\/shared[^]*team-a\/apples[^]*team-b\/bananas/);
  });

  it("shows two users different pages, and sends neither a name of the other", async () => {
    alice = await openAsUser("alice", "team-a");
    bob = await openAsUser("bob", "team-b");
    assert.match(await textOf(alice), /another namespace[^]*team-a\/apples[^]*1 ready/);
    assert.match(await textOf(bob), /another namespace[^]*team-b\/bananas/);
    const contested = "/api/explain?line=http://contested.example/";
    for (const url of ["/api/stream", "/api/envoys", contested]) {
      assert.doesNotMatch(await fetchAs(alice, url), /team-b|bananas|berries|infra/);
      assert.doesNotMatch(await fetchAs(bob, url), /team-a|apples|apricots|infra/);
    }
    assert.match(await fetchAs(bob, "/api/stream"), /duplicate of the match in an HTTPRoute of another namespace/);
    assert.match(await fetchAs(alice, contested), /team-a\/apricots/);
    assert.match(await fetchAs(bob, contested), /another namespace/);
    const [existing, missing] = await Promise.all(
      ["apples", "pears"].map(async (name) =>
        (await fetchAs(bob, `/api/explain?line=httproute/team-a/${name}`)).replaceAll(name, ""),
      ),
    );
    assert.equal(existing, missing);
    assert.match(
      await fetchAs(bob, "/api/tables"),
      /^viewing the tables needs permission .*:bob lacks for .*HTTPRoute/,
    );
    assert.match(
      await fetchAs(admin, "/api/tables"),
      /^viewing the tables needs permission .*gatewright-viewer lacks for .*Secret/,
    );
  });

  it("names the right that a user lacks", async () => {
    assert.match(
      await failureOf(`--kubeconfig=${await createUser("carol", "team-b")}`),
      /403.*gatewright-dashboard-user/,
    );
    assert.match(await failureOf(`--kubeconfig=${path.join(folder, "bob")}`, "--as-viewer"), /gatewright-viewer: 403/);
  });

  it("rejects a wrong token, and gives reports only to replicas", async () => {
    const ca = path.join(folder, "ca.crt");
    await writeFile(
      ca,
      await kubectl(String.raw`get configmap gatewright-dashboard -n ${systemNamespace} -o jsonpath={.data.ca\.crt}`),
    );
    const host = `gatewright.${systemNamespace}.svc:9444`;
    const curl = ["curl", "--silent", "--cacert", ca, "--resolve", `${host}:${await operatorAddress()}`];
    const get = async (url: string) =>
      (await lab.run([...curl, "--oauth2-bearer", "wrong", `https://${host}${url}`])).stdout;
    assert.match(await get("/api/stream"), /does not accept the token/);
    assert.match(await get("/replica/report"), /only for replicas/);
  });

  it("lists the Envoys of both replicas, and adds up their requests", async () => {
    await openTab(admin, "Envoys");
    // The Service chooses a replica at random, so add Envoys until each has one.
    for (let replicas = 2; ; replicas++) {
      await apply("infra", meshConfig({ replicas }));
      await admin
        .getByText("up to date")
        .nth(replicas - 1)
        .waitFor();
      if (new Set(await admin.getByText("connected to").allInnerTexts()).size === 2) break;
    }
    await rollout("infra");
    const envoys = await envoysOf(lab, shared);
    const address = await kubectl("get gateway/shared -n infra -o jsonpath={.status.addresses[0].value}");
    const requests = 20 * envoys.length;
    await lab.run([
      "curl",
      "--silent",
      "-H",
      "host: apples.example",
      "-H",
      "connection: close",
      `http://${address}/[1-${requests}]`,
    ]);
    await alice.getByRole("combobox", { name: "Period" }).selectOption("all");
    const figures = new RegExp(`team-a/apples / rule 0 ${requests} requests 0% failed <?[\\d.]+ m?s p95`);
    await alice.getByRole("button", { name: figures }).waitFor();
  });

  it("lists refused and failed requests of all Envoys, to those who may list their route", async () => {
    const closed = { rbac: { action: "DENY", policies: [{ name: "everybody" }] } };
    const filter = bareManifest("HTTPFilter", "closed", closed);
    await apply("team-a", filter, routeOf("acorns", "acorns", [filterRef("closed")]));
    const curl = async (envoy: string, host: string, url: string) =>
      (await lab.run(["curl", "--silent", "-H", `host: ${host}`, `http://${envoy}${url}`])).stdout;
    await alice.getByRole("button", { name: /team-a\/acorns.*rbac/ }).waitFor();
    const denied = "RBAC: access denied";
    await untilEachEnvoy(lab, shared, denied, (envoy) => curl(envoy, "acorns.example", "/"));
    const envoys = await envoysOf(lab, shared);
    const perEnvoy = Math.ceil(12 / envoys.length);
    for (const envoy of envoys) {
      await curl(envoy, "apples.example", "/healthy");
      assert.equal(await curl(envoy, "acorns.example", `/each-[1-${perEnvoy}]?token=MARKED`), denied.repeat(perEnvoy));
      await curl(envoy, "nobody.example", "/unrouted");
    }
    await openTab(alice, "Requests");
    await alice
      .getByRole("row", { name: /403 .*each-.*refused by guard rbac team-a\/closed \d+\./ })
      .nth(perEnvoy * envoys.length - 1)
      .waitFor();
    await poll(
      "the Gateway's viewer has it",
      async () => (await fetchAs(admin, "/api/stream")).includes("/unrouted") || undefined,
    );
    assert.doesNotMatch(await fetchAs(alice, "/api/stream"), /MARKED|healthy|unrouted|infra/);
    assert.doesNotMatch(await fetchAs(bob, "/api/stream"), /acorns|each-/);
    await openTab(alice, "Map");
  });

  it("shows a filter that only Envoy rejects, with Envoy's error, until it is removed", async () => {
    await kubectl(applying, httpFilter("poison", badTemplate));
    await apply("team-a", routeOf("apples", "apples", [filterRef("poison")]));
    await admin
      .getByText(/Left out: HTTPFilter team-a\/poison.*transcoding_filter/)
      .nth(1)
      .waitFor();
    assert.equal(await admin.getByText("up to date").count(), 0);
    await apply("team-a", routeOf("apples"));
    await admin.getByText("up to date").nth(1).waitFor();
  });

  it("empties an open page when its user loses the right", async () => {
    await kubectl("delete rolebinding bob -n team-b");
    await bob.getByText("no Gateways or routes that you may see").waitFor({ timeout: 90_000 });
  });

  slow.it("reconnects when the operator's pods are replaced", async () => {
    await kubectl(`delete pods --all -n ${systemNamespace}`);
    await rollout(systemNamespace);
    await apply("team-a", routeOf("avocados"));
    await alice.getByRole("button", { name: "team-a/avocados" }).waitFor();
  });
}
