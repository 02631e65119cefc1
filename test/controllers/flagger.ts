// docs/guides/flagger.md with Flagger and Prometheus.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { makePlace, type Place, says } from "../cluster/support/case-places.ts";
import { type Monitoring, prometheusUrl, startPrometheus } from "../cluster/support/prometheus.ts";
import { charts } from "../conformance/charts-command.ts";
import { blocksIn, type Reader } from "../examples/reader.ts";
import { flaggerProgram } from "../lab/index.ts";
import { untilEstablished } from "../lab/testing/established.ts";
import { poll } from "../support/wait.ts";
import { inTerminal, marked, pathOf, sourcesOf, useCluster } from "./support/cluster.ts";
import { login, startTraffic } from "./support/traffic.ts";

const blocks = await blocksIn("docs/guides/flagger.md");
const key = { "x-api-key": "example-key" };
const visitors = {
  user: { ...login, ...key },
  stranger: {},
  "stranger with a key": key,
  "stranger with a login": login,
};

describe("the guide to Flagger", function () {
  this.timeout(15 * 60_000);
  let reader: Reader;
  let closing: AsyncDisposableStack;
  after(() => reader?.close());
  const cluster = useCluster("flagger", [flaggerProgram]);
  const { lab } = cluster;

  before(async () => {
    await cluster.startLab();
    await cluster.install();
    reader = await cluster.openReader();
    const sources = await sourcesOf(flaggerProgram, "github.com/fluxcd/flagger");
    await lab.kubectl(["apply", "--server-side", `--filename=${sources}/artifacts/flagger/crd.yaml`]);
    await untilEstablished(lab);
    const flags = `-kubeconfig=${lab.kubeconfig} -control-loop-interval=1s -log-level=info`;
    await inTerminal(reader, `${await pathOf(flaggerProgram)} ${flags} > flagger.log 2>&1`);
  });
  beforeEach(() => void (closing = new AsyncDisposableStack()));
  afterEach(() => closing.disposeAsync());

  /** Follows the steps with a mark, in a namespace and at shorter intervals. */
  const follow = ({ namespace }: Place, mark: string, edit = (text: string) => text) =>
    reader.follow(
      ...marked(blocks, mark).map((block) => ({
        ...block,
        text: edit(block.text)
          .replaceAll("$ kubectl", `$ kubectl -n ${namespace}`)
          .replace(/http:\/\/prometheus[^"]*/, prometheusUrl)
          .replace("interval: 1m", "interval: 10s")
          .replace("interval: 2m", "interval: 20s"),
      })),
    );

  async function prepare(namespace: string) {
    const place = await makePlace({ lab }, namespace, true);
    closing.defer(async () => {
      await lab.kubectl(["delete", "namespace", namespace, "--wait=false"]);
    });
    await follow(place, "prepare");
    const traffic = closing.use(startTraffic(lab, { address: await place.serves("web"), visitors }));
    await traffic.serves("v1");
    const prometheus = await startPrometheus(lab, reader.folder, await podMonitors(reader.folder));
    closing.defer(prometheus.close);

    /** Each step ends when the pods of the Deployment `app` are gone. */
    const step = (what: string, mark: string, version: string, edit?: (text: string) => string) =>
      traffic.during(what, async () => {
        await follow(place, mark, edit);
        await place.kubectl("wait", "pods", "--selector=app=app", "--for=delete", "--timeout=120s");
        await traffic.serves(version);
        await place.when("httproute/app", says("ResolvedRefs", "True"));
        await place.when("httpfilter/api-keys", says("Accepted", "True"));
      });
    const adopt = async (edit?: (text: string) => string) => {
      const { users, strangers } = await step("the handover to Flagger", "adopt", "v1", edit);
      assert.deepEqual([users, strangers], [["200 v1"], ["401"]]);
    };
    return { place, traffic, prometheus, step, adopt };
  }

  // Flagger's events are combined and dropped when there are many.
  const log = () => readFile(path.join(reader.folder, "flagger.log"), "utf8");

  it("promotes a good version and rolls back a bad one, while the guards and the redirect hold", async () => {
    const { prometheus, step, adopt } = await prepare("releases");
    await adopt();

    const promoted = await step("a promotion", "promoted", "v2");
    assert.deepEqual([promoted.users, promoted.strangers], [["200 v1", "200 v2"], ["401"]]);

    const undone = await step("a rollback", "undone", "v2");
    assert.deepEqual(
      new Set(undone.users.map((answer) => answer.replace(/^50[23]$/, "5xx"))),
      new Set(["200 v2", "5xx"]),
    );
    assert.deepEqual(undone.strangers, ["401"]);
    assert.deepEqual((await log()).match(/(?<=canary weight )\d+/g), ["20", "50", "20"], await log());
    assert.match(await log(), /errors 100.00 > 1/);

    // The canary's Service has no pods between releases, which must raise no alert.
    const empty = 'envoy_cluster_membership_healthy{envoy_cluster_name=~".+/app.*"} == 0';
    await poll("no empty backend", async () => (assert.deepEqual(await prometheus.query(empty), []), true));
  });

  it("keeps a guard that selects the route by a label", async () => {
    const { place, traffic, adopt } = await prepare("labels");
    await place.kubectl("label", "httproute/app", "access=staff");
    const spec = { targetRefs: null, targetSelectors: [{ kind: "HTTPRoute", matchLabels: { access: "staff" } }] };
    await place.kubectl("patch", "httpfilter/login", "--type=merge", `--patch=${JSON.stringify({ spec })}`);
    await traffic.serves("v1");
    await adopt((text) => text.replace("    gatewayRefs:", "    apex: {labels: {access: staff}}\n$&"));
  });
});

async function podMonitors(folder: string): Promise<readonly Monitoring[]> {
  const values = path.join(folder, "values.yaml");
  await writeFile(values, "monitoring: true");
  const text = await charts("install", "--no-crds", "--image=unused", `--values=${values}`);
  const objects: readonly Monitoring[] = parseAllDocuments(text).map((document) => document.toJS());
  return objects.filter(({ kind }) => kind === "PodMonitor");
}
