// `explain --context` and `--live`, `exposure` and `diff` with a real API server and the operator's image.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { parse } from "yaml";
import { extensionFilterNames } from "../../operator/src/filters/index.ts";
import type { RequestExplanation } from "../../operator/src/inspect/explain/index.ts";
import { charts } from "../conformance/charts-command.ts";
import { installCrds } from "../conformance/install-crds.ts";
import { imageName, loadImage } from "../conformance/installation.ts";
import { allowingClass, badTemplate, httpFilter } from "../e2e/support/filters.ts";
import { filterRef } from "../support/manifest.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { backend, gateway, httpListener, meshConfig, route } from "./support/manifests.ts";
import path from "node:path";
import { ownLab } from "../lab/testing/own-lab.ts";
import { gatewrightMain } from "../support/commands.ts";

describeInLab("explain in a cluster", function () {
  this.timeout(10 * 60_000);
  describeExplain();
});

function describeExplain(): void {
  const { lab, folder, startLab, removeLab } = ownLab("explain");
  const url = "http://shop.example/";

  const kubectl = (line: string, input?: string) => lab.kubectl(line.split(" "), input);
  const applying = "apply --server-side --force-conflicts --filename=-";
  const apply = (...items: readonly object[]) =>
    kubectl(`${applying} -n team-a`, JSON.stringify({ apiVersion: "v1", kind: "List", items }));

  async function explain(...args: readonly string[]): Promise<RequestExplanation> {
    const { code, stdout, stderr } = await lab.run([
      process.execPath,
      ...gatewrightMain,
      "explain",
      `--kubeconfig=${lab.kubeconfig}`,
      "-ojson",
      ...args,
    ]);
    assert.equal(code, 0, stdout + stderr);
    return JSON.parse(stdout);
  }

  before(async () => {
    await startLab({ maxGraceSeconds: 2 });
    const tag = await loadImage(lab, { version: "test" });
    const values = path.join(folder, "values.yaml");
    await writeFile(values, "{webhook: false, replicas: 1, dashboard: true}");
    await installCrds(lab);
    await kubectl(applying, await charts("install", "--no-crds", `--image=${imageName}:${tag}`, `--values=${values}`));
    await kubectl(applying, allowingClass(extensionFilterNames));
    await kubectl("create namespace team-a");
    const https = { name: "https", port: 443, protocol: "HTTPS", tls: { certificateRefs: [{ name: "tls" }] } };
    await apply(
      meshConfig(),
      gateway("web", [httpListener, https]),
      ...backend("app", 1),
      route("shop", { gateway: "web", backend: "app" }),
    );
    await kubectl("wait --for=condition=Programmed gateway/web -n team-a --timeout=240s");
    await kubectl("rollout status deployment -n team-a --timeout=240s");
  });
  after(removeLab);

  it("gets the same answer from the objects and from the operator, and says which it is", async () => {
    const [read, live] = [await explain(url), await explain(url, "--live")];
    assert.deepEqual([read.route, read.backends[0]?.endpoints?.length], ["team-a/shop/0/0", 1]);
    assert.deepEqual([live.route, live.backends], [read.route, read.backends]);
    assert.match(read.notes.join(), /translated here/);
    assert.match(live.notes.join(), /Answered by the operator/);
  });

  it("names what it assumes for a user of one namespace without Secrets", async () => {
    await kubectl("create serviceaccount user -n team-a");
    await kubectl("create role user -n team-a --verb=list --resource=gateways,httproutes,services");
    await kubectl("create rolebinding user -n team-a --role=user --serviceaccount=team-a:user");
    const user = { token: (await kubectl("create token user -n team-a")).trim() };
    const config: { readonly users: readonly object[] } = parse(await readFile(lab.kubeconfig, "utf8"));
    const file = path.join(folder, "user");
    await writeFile(file, JSON.stringify({ ...config, users: config.users.map((each) => ({ ...each, user })) }));
    const answer = await explain("https://shop.example/", `--kubeconfig=${file}`, "-n", "team-a");
    assert.deepEqual([answer.route, answer.on], ["team-a/shop/0/0", ["assumption"]]);
    assert.match(answer.notes.join(), /Assumed .*Secret team-a\/tls/);
  });

  it("shows what the cluster exposes, and what a file would change in it", async () => {
    const review = async (...args: readonly string[]) => {
      const command = [process.execPath, ...gatewrightMain, ...args, `--kubeconfig=${lab.kubeconfig}`, "-ojson"];
      const { code, stdout, stderr } = await lab.run(command);
      assert.ok(stdout, stderr);
      return { code, ...JSON.parse(stdout) };
    };
    assert.partialDeepStrictEqual(await review("exposure"), { code: 0, lines: [{ url, access: "open" }] });

    const file = path.join(folder, "shop.json");
    const redirect = { type: "RequestRedirect", requestRedirect: { hostname: "moved.example" } };
    const same = {
      ...route("shop", { gateway: "web", backend: "app" }),
      metadata: { name: "shop", namespace: "team-a" },
    };
    await writeFile(file, JSON.stringify(same));
    const unchanged = await review("diff", file);
    assert.deepEqual([unchanged.code, unchanged.changes, unchanged.gaps], [0, [], []]);
    await writeFile(file, JSON.stringify({ ...same, spec: { ...same.spec, rules: [{ filters: [redirect] }] } }));
    assert.partialDeepStrictEqual(await review("diff", file), { code: 1, changes: [{ url, kinds: ["status"] }] });
  });

  it("differs with --live for a filter that only Envoy rejects, and gives the cause", async () => {
    await kubectl(applying, httpFilter("poison", badTemplate));
    await apply(route("shop", { gateway: "web", backend: "app", filters: [filterRef("poison")] }));
    const live = await poll("the filter is rejected", async () => {
      const answer = await explain(url, "--live");
      return /rejected HTTPFilter team-a\/poison.*transcoding_filter/.test(answer.notes.join()) ? answer : undefined;
    });
    assert.equal(live.response?.status, 500);
    assert.equal((await explain(url)).backends[0]?.cluster, "team-a/app|8080");
  });
}
