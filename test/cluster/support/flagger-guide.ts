// docs/guides/flagger.md with the real Flagger and Prometheus, under load.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { charts } from "../../conformance/charts-command.ts";
import { blocksIn, type Reader } from "../../examples/reader.ts";
import { buildPrograms, flaggerProgram, type Lab, mustRun } from "../../lab/index.ts";
import { untilEstablished } from "../../lab/testing/established.ts";
import { until } from "../../lab/testing/until.ts";
import { makePlace, patienceMs, type Place, says } from "./case-places.ts";
import { type Monitoring, prometheusUrl, startPrometheus } from "./prometheus.ts";

/** Flagger takes ten seconds for each step, so the good and the bad release run side by side, each in a namespace of its name. */
export async function followFlaggerGuide(lab: Lab, reader: Reader): Promise<void> {
  await startFlagger(lab, reader);
  const blocks = await blocksIn("docs/guides/flagger.md");
  const follow = ({ namespace }: Place, mark: string) =>
    reader.follow(
      ...blocks
        .filter(({ marks }) => marks.includes(mark))
        .map((block) => ({
          ...block,
          marks: block.marks.map((each) => each.replace("save=", `save=${namespace}-`)),
          text: block.text
            .replaceAll("$ kubectl", `$ kubectl -n ${namespace}`)
            .replace(/-f (\w+\.yaml)/, `-f ${namespace}-$1`)
            .replace(/http:\/\/prometheus[^"]*/, prometheusUrl)
            .replace("interval: 1m", "interval: 10s")
            .replace("interval: 2m", "interval: 20s"),
        })),
    );

  async function prepare(namespace: string) {
    const place = await makePlace({ lab }, namespace, true);
    await follow(place, "prepare");
    const url = `http://${await place.serves("web")}:8080/`;
    const answers = (expected: string) =>
      until(expected, async () => (assert.equal([...(await ask(lab, url))].join(), expected), true), patienceMs);
    await answers("with a key: 200 v1,without: 401");
    return { place, url, answers };
  }

  async function release({ place, url }: Awaited<ReturnType<typeof prepare>>) {
    const answers = await answersDuring(lab, url, async () => {
      await follow(place, "adopt");
      await follow(place, place.namespace);
      await place.kubectl("wait", "pods", "--selector=app=app", "--for=delete", "--timeout=120s");
    });
    await place.when("httproute/app", says("ResolvedRefs", "True"));
    await place.when("httpfilter/api-keys", says("Accepted", "True"));
    // Flagger's events are combined and dropped when there are many.
    const lines = (await readFile(path.join(reader.folder, "flagger.log"), "utf8")).split("\n");
    const log = lines.filter((line) => line.includes(`app.${place.namespace}`)).join("\n");
    return { answers, log, weights: log.match(/(?<=canary weight )\d+/g) };
  }

  const [good, bad] = await Promise.all([prepare("promoted"), prepare("undone")]);
  const prometheus = await startPrometheus(lab, reader.folder, await podMonitors(reader.folder));
  try {
    const [promoted, undone] = await Promise.all([release(good), release(bad)]);
    assert.deepEqual(promoted.answers, ["with a key: 200 v1", "with a key: 200 v2", "without: 401"]);
    assert.deepEqual(promoted.weights, ["20", "50"], promoted.log);
    await good.answers("with a key: 200 v2,without: 401");

    const failures = new Set(undone.answers.map((answer) => answer.replace(/ 50[23]$/, " 5xx")));
    assert.deepEqual([...failures], ["with a key: 200 v1", "with a key: 5xx", "without: 401"]);
    assert.deepEqual(undone.weights, ["20"], undone.log);
    assert.match(undone.log, /errors 100.00 > 1/);
    await bad.answers("with a key: 200 v1,without: 401");

    // The canary's Service has no pods between releases, which must raise no alert.
    const empty = 'envoy_cluster_membership_healthy{envoy_cluster_name=~".+/app.*"} == 0';
    await until("no empty backend", async () => (assert.deepEqual(await prometheus.query(empty), []), true));
  } finally {
    await prometheus.close();
  }
  await lab.kubectl(["delete", "namespaces", "promoted", "undone", "--wait=false"]);
}

async function startFlagger(lab: Lab, reader: Reader): Promise<void> {
  const report = (line: string) => void process.stderr.write(`${line}\n`);
  const { flagger } = await buildPrograms([flaggerProgram], { report });
  const list = ["list", "-m", "-f", "{{.Dir}}", "github.com/fluxcd/flagger"];
  const env = { ...process.env, ...flaggerProgram.environment };
  const sources = (await mustRun(["go", "-C", flaggerProgram.module, ...list], { env })).trim();
  await lab.kubectl(["apply", "--server-side", `--filename=${sources}/artifacts/flagger/crd.yaml`]);
  await untilEstablished(lab);
  const command = `${flagger} -kubeconfig=${lab.kubeconfig} -control-loop-interval=1s -log-level=info > flagger.log 2>&1`;
  await reader.follow({ language: "console", marks: ["terminal"], text: `$ ${command}\n`, line: 0 });
}

async function podMonitors(folder: string): Promise<readonly Monitoring[]> {
  const values = path.join(folder, "values.yaml");
  await writeFile(values, "monitoring: true");
  const text = await charts("install", "--no-crds", "--image=unused", `--values=${values}`);
  const objects: readonly Monitoring[] = parseAllDocuments(text).map((document) => document.toJS());
  return objects.filter(({ kind }) => kind === "PodMonitor");
}

/** The distinct answers to 25 requests with the key and 25 without, sent within a second. */
async function ask(lab: Lab, url: string): Promise<ReadonlySet<string>> {
  async function send(label: string, ...options: readonly string[]) {
    const curl = ["curl", "-s", "--max-time", "15", "--rate", "25/s", "--write-out", "<%{http_code}>", ...options];
    const { stdout } = await lab.run([...curl, `${url}?[1-25]`]);
    return [...stdout.matchAll(/([^]*?)<(\d{3})>/g)].map(([, body = "", status]) =>
      `${label}: ${status} ${/"service": "(\w+)"/.exec(body)?.[1] ?? ""}`.trim(),
    );
  }
  return new Set((await Promise.all([send("with a key", "-H", "x-api-key: example-key"), send("without")])).flat());
}

/** The distinct answers while the work is done, sorted. */
async function answersDuring(lab: Lab, url: string, work: () => Promise<void>): Promise<readonly string[]> {
  const answers = new Set<string>();
  const ended = new AbortController();
  async function load(): Promise<void> {
    while (!ended.signal.aborted) for (const answer of await ask(lab, url)) answers.add(answer);
  }
  await Promise.all([load(), work().finally(() => ended.abort())]);
  return [...answers].toSorted();
}
