// The admission webhook in a cluster: when it is called, and its behavior while replicas start and stop.
import assert from "node:assert/strict";
import path from "node:path";
import { filterWith, mutation } from "../../operator/src/serve/admission/testing/reviews.ts";
import { copyRelease } from "../conformance/charts-command.ts";
import { imageName, loadImage } from "../conformance/installation.ts";
import { untilEstablished } from "../lab/testing/established.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { makeCertificate } from "../support/certificates.ts";
import { bareManifest, manifest } from "../support/manifest.ts";
import { type AskedProgram, startAskedProgram } from "./support/asked-program.ts";
import type { MoverOptions, MoverCommand, MoverReport } from "./support/endpoint-mover.ts";
import type { WriterOptions, WriterCommand, WriterReport } from "./support/filter-writer.ts";
import { backend, gateway, meshConfig, route, secret, systemNamespace } from "./support/manifests.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { untilNoPodTerminates } from "./support/terminating-pods.ts";

describeInLab("admission in a cluster", function () {
  this.timeout(30 * 60_000);
  describeAdmission();
});

const configuration = `validatingwebhookconfiguration/gatewright-operator-${systemNamespace}`;
const good = mutation(["x-a"]);
const bad = mutation(["", "a b"]);

function describeAdmission(): void {
  const { lab, folder, startLab, removeLab } = ownLab("admission");
  let writer: AskedProgram<WriterCommand, WriterReport> | undefined;

  const apply = (items: readonly object[], ...args: readonly string[]) =>
    lab.kubectl(
      ["apply", "--server-side", "--force-conflicts", "--filename=-", ...args],
      JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    );
  const refusalOf = (work: Promise<string>): Promise<string> =>
    work.then(
      (output) => assert.fail(`it was stored: ${output}`),
      (error: unknown) => String(error),
    );
  const filter = (name: string, spec: object, metadata: object = {}) =>
    filterWith(spec, { name, namespace: "default", ...metadata });
  const caBundle = async () =>
    Buffer.from(
      await lab.kubectl(["get", configuration, "--output=jsonpath={.webhooks[0].clientConfig.caBundle}"]),
      "base64",
    ).toString();
  const isRegistered = () => poll("API servers ask", async () => ((await caBundle()) === "" ? undefined : true));
  const scale = async (replicas: number) => {
    await lab.kubectl(["scale", "deployment/gatewright", `--namespace=${systemNamespace}`, `--replicas=${replicas}`]);
    if (replicas > 0) return await rollout();
    await poll("no operator", async () => ((await operators()).length === 0 ? true : undefined));
  };
  const rollout = async () => {
    await lab.kubectl([
      "rollout",
      "status",
      "deployment/gatewright",
      `--namespace=${systemNamespace}`,
      "--timeout=240s",
    ]);
    await untilNoPodTerminates(lab, systemNamespace);
  };
  const operators = async () =>
    (await lab.kubectl(["get", "pods", `--namespace=${systemNamespace}`, "--output=name"])).split("\n").filter(Boolean);
  /** While something is done, filters are admitted all the time, and none is refused. */
  const steadily = async (work: () => Promise<unknown>) => {
    assert.ok(writer);
    await writer.ask({ atOnce: 4 });
    let report: WriterReport;
    try {
      await work();
    } finally {
      report = await writer.ask({ atOnce: 0 });
    }
    const { admitted, failures } = report;
    assert.deepEqual(failures, []);
    assert.ok(admitted > 0);
    return admitted;
  };

  before(async () => {
    await startLab();
    const tag = await loadImage(lab, { version: "0.2.0" });
    await copyRelease(folder, "0.2.0", `${imageName}:${tag}`);
    const file = (name: string) => `--filename=${path.join(folder, name)}`;
    await lab.kubectl(["apply", "--server-side", file("gateway-api-crds.yaml")]);
    await untilEstablished(lab);
    await lab.kubectl(["create", file("extension-crds.yaml")]);
    await lab.kubectl(["apply", "--server-side", file("base.yaml")]);
    await untilEstablished(lab);
    // Filters that are installed with the operator are admitted, because the webhook is not registered yet.
    await apply([filter("early", good), filter("early-and-bad", bad)], file("install.yaml"));
    await rollout();
    await isRegistered();
    const script = path.join(import.meta.dirname, "support/filter-writer.ts");
    const options: WriterOptions = { kubeconfig: lab.kubeconfig, namespace: "default" };
    writer = await startAskedProgram<WriterCommand, WriterReport>(lab, script, options);
  });
  after(async () => {
    await writer?.close();
    await removeLab();
  });

  it("refuses invalid TrafficExtensions, leaves Istio's alone, and reports on its own", async () => {
    const store = (namespace: string, spec: object) =>
      apply([manifest("TrafficExtension", { name: "x", namespace }, { spec })]);
    const dynamicModule = { url: "file:///absent.so", sha256: "a".repeat(64), filterName: "f" };
    assert.match(
      await refusalOf(store("default", { dynamicModule })),
      /must be created in root namespace "gatewright-system"/,
    );
    assert.match(await refusalOf(store("default", {})), /exactly one of wasm, lua or dynamicModule/);
    const targetRefs = [{ kind: "Service", name: "absent" }];
    const broken = { targetRefs, lua: { inlineCode: "if" } };
    assert.match(await refusalOf(store(systemNamespace, broken)), /syntax error in line 1/);
    await store("default", broken);
    await store(systemNamespace, { targetRefs, dynamicModule });
    await poll("an event", async () => {
      const events = await lab.kubectl(["get", "events", `--namespace=${systemNamespace}`]);
      return /TargetNotFound +trafficextension\/x/.test(events) ? true : undefined;
    });
    assert.equal(
      await lab.kubectl(["get", "trafficextension/x", "--namespace=default", "--output=jsonpath={.status}"]),
      "",
    );
  });

  it("rejects configuration that Envoy would reject, with each invalid field", async () => {
    const refusal = await refusalOf(apply([filter("bad", bad)]));
    assert.match(refusal, /The HTTPFilter "bad" is invalid/);
    assert.match(refusal, /spec\.typedConfig\.mutations\.requestMutations\[0\]\.append\.header\.key: must be/);
    assert.match(refusal, /spec\.typedConfig\.mutations\.requestMutations\[1\]\.append\.header\.key: /);
    await apply([filter("good", good)]);
    const log = { telemetry: { accessLog: { format: "%NO_SUCH_COMMAND%" } } };
    const mesh = { ...meshConfig(), metadata: { name: "bad", namespace: "default" }, spec: log };
    assert.match(await refusalOf(apply([mesh])), /spec\.telemetry\.accessLog\.format/);
  });

  it("reports a stored filter that is invalid in its status, an event and a metric", async () => {
    const shows = (args: readonly string[], pattern: RegExp) =>
      poll(String(pattern), async () => (pattern.test(await lab.kubectl(args)) ? true : undefined));
    await shows(["get", "htf"], /early-and-bad +envoy\.filters\.http\.header_mutation +False/);
    await shows(["get", "events"], /Warning +Invalid +httpfilter\/early-and-bad/);
    const [pod = ""] = await operators();
    const port = await lab.kubectl([
      "get",
      pod,
      `--namespace=${systemNamespace}`,
      '--output=jsonpath={..ports[?(@.name=="metrics")].containerPort}',
    ]);
    const metrics = `/api/v1/namespaces/${systemNamespace}/pods/${path.basename(pod)}:${port}/proxy/metrics`;
    await shows(["get", `--raw=${metrics}`], /^gatewright_httpfilters_rejected\{reason="Invalid"\} 1$/m);
  });

  it("lets labels and finalizers of a stored object change, and refuses another spec", async () => {
    await lab.kubectl(["label", "httpfilter/early-and-bad", "team=a"]);
    const other = JSON.stringify({ spec: mutation(["", "other"]) });
    await refusalOf(lab.kubectl(["patch", "httpfilter/early-and-bad", "--type=merge", `--patch=${other}`]));
    await lab.kubectl(["delete", "httpfilter/early-and-bad"]);
  });

  it("serves a filter whose keys are in an older Secret, also after a restart", async () => {
    await lab.kubectl(["create", "secret", "generic", "keys", "--from-literal=billing=first"]);
    const keys = filter("keys", { apiKeyAuth: { keysFrom: { name: "keys" } }, targetRefs: [{ name: "echo" }] });
    await apply([
      ...backend("echo", 1),
      meshConfig({ replicas: 1 }),
      gateway("web"),
      route("keys", { gateway: "web" }),
      keys,
    ]);
    const statusWith = async (key: string) => {
      const address = await lab.kubectl(["get", "gateway/web", "--output=jsonpath={.status.addresses[0].value}"]);
      const curl = [
        "curl",
        "--silent",
        "--noproxy",
        "*",
        "--max-time",
        "5",
        "--output",
        "/dev/null",
        "--write-out",
        "%{http_code}",
      ];
      return (await lab.run([...curl, "-H", "host: keys.example", "-H", `x-api-key: ${key}`, `http://${address}/`]))
        .stdout;
    };
    const passes = (key: string) =>
      poll(`the key ${key} passes`, async () => ((await statusWith(key)) === "200" ? true : undefined));
    await passes("first");
    await scale(0);
    await lab.kubectl(["patch", "secret/keys", '--patch={"stringData":{"billing":"second"}}']);
    await scale(2);
    await passes("second");
    assert.equal(await statusWith("first"), "401");
  });

  slow.it("refuses no good filter while the CA is replaced at once", async () => {
    const authority = makeCertificate({ dnsNames: ["another CA"], authority: true });
    const admitted = await steadily(async () => {
      // The old one is not kept beside it.
      const data = { ...secret("gatewright-ca", authority).data, "ca.crt": null };
      const patch = [`--patch=${JSON.stringify({ data })}`, "--type=merge", `--namespace=${systemNamespace}`];
      await lab.kubectl(["patch", "secret/gatewright-ca", ...patch]);
      await poll("API servers know the new CA", async () =>
        (await caBundle()).startsWith(authority.certificate) ? true : undefined,
      );
      // Replicas present certificates of the new CA to new connections only.
      await new Promise((resolve) => setTimeout(resolve, 10_000));
      await lab.kubectl(["rollout", "restart", "deployment/gatewright", `--namespace=${systemNamespace}`]);
      await rollout();
    });
    tell(`      ${admitted} admitted while the CA was replaced and all replicas were restarted`);
  });

  slow.it("refuses no good filter while a replica goes", async () => {
    const admitted = await steadily(async () => {
      const [one = ""] = await operators();
      await lab.kubectl(["delete", one, `--namespace=${systemNamespace}`]);
      await rollout();
    });
    tell(`      ${admitted} admitted while a replica went`);
  });

  slow.it("rejects new filters while the operator is down, and blocks nothing else", async () => {
    await lab.kubectl(["create", "namespace", "ending"]);
    await apply([filter("held", good, { namespace: "ending", finalizers: ["example.com/held"] })]);
    await scale(0);
    assert.match(await refusalOf(apply([filter("late", good)])), /failed calling webhook "admission\.gatewright\.dev"/);
    await apply([route("other", { gateway: "none" })], "--namespace=default");
    await lab.kubectl(["label", "httpfilter/good", "team=b"]);
    await lab.kubectl(["delete", "httpfilter/good"]);
    await lab.kubectl(["delete", "namespace", "ending", "--wait=false"]);
    await poll("the filter is being deleted", async () => {
      const since = "--output=jsonpath={.metadata.deletionTimestamp}";
      return (await lab.kubectl(["get", "httpfilter/held", "--namespace=ending", since])) === "" ? undefined : true;
    });
    const release_ = JSON.stringify({ metadata: { finalizers: null } });
    await lab.kubectl(["patch", "httpfilter/held", "--namespace=ending", "--type=merge", `--patch=${release_}`]);
    await lab.kubectl(["wait", "--for=delete", "namespace/ending", "--timeout=60s"]);
    await scale(2);
    await poll("filters are admitted again", () => apply([filter("late", good)]));
  });

  slow.it("admits 1,000 filters without delaying endpoint changes", async () => {
    assert.ok(writer);
    const namespace = "moving";
    await lab.kubectl(["create", "namespace", namespace]);
    const service = bareManifest("Service", "moving", { ports: [{ port: 8080 }] });
    const slice = manifest(
      "EndpointSlice",
      { name: "moving-1", labels: { "kubernetes.io/service-name": "moving" } },
      { addressType: "IPv4", ports: [{ port: 3000 }], endpoints: [] },
    );
    const proxies = meshConfig({ replicas: 1, drainSeconds: 1 });
    const items = [
      ...backend("echo"),
      proxies,
      gateway("web"),
      service,
      slice,
      route("moving", { gateway: "web", backend: "moving" }),
    ];
    await apply(items, `--namespace=${namespace}`);
    await lab.kubectl(["rollout", "status", "deployment/echo", `--namespace=${namespace}`, "--timeout=120s"]);
    await lab.kubectl([
      "wait",
      "--for=condition=Programmed",
      "gateway/web",
      `--namespace=${namespace}`,
      "--timeout=240s",
    ]);
    const field = (what: string, jsonpath: string, ...args: readonly string[]) =>
      lab.kubectl(["get", what, `--namespace=${namespace}`, `--output=jsonpath=${jsonpath}`, ...args]);
    const pods = await field(
      "pods",
      '{range .items[*]}{.metadata.name} {.status.podIP}{"\\n"}{end}',
      "--selector=app=echo",
    );
    const options: MoverOptions = {
      kubeconfig: lab.kubeconfig,
      slice: `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices/moving-1`,
      pods: pods
        .trim()
        .split("\n")
        .map((line) => {
          const [name = "", ip = ""] = line.split(" ");
          return { name, ip };
        }),
      gateway: await field("gateway/web", "{.status.addresses[0].value}"),
      host: "moving.example",
    };
    const script = path.join(import.meta.dirname, "support/endpoint-mover.ts");
    const mover = await startAskedProgram<MoverCommand, MoverReport>(lab, script, options);
    try {
      await mover.ask({ moves: 10 });
      const quiet = await mover.ask({ moves: 100 });
      const [{ admitted, failures, durationsMs }, busy] = await Promise.all([
        writer.ask({ store: 1_000 }),
        mover.ask({ moves: 100 }),
      ]);
      assert.deepEqual([failures, admitted], [[], 1_000]);
      tell(`      filters: ${figures(durationsMs)}`);
      tell(`      endpoint changes alone: ${figures(quiet.durationsMs)}, meanwhile: ${figures(busy.durationsMs)}`);
    } finally {
      await mover.close();
    }
  });

  slow.it("is removed by hand for good, and comes back with the release's file", async () => {
    await lab.kubectl(["delete", configuration]);
    // The API server learns of changes to webhooks by a watch.
    await poll("the webhook is not called", () => apply([filter("bad", bad)]));
    await lab.kubectl(["apply", "--server-side", `--filename=${path.join(folder, "install.yaml")}`]);
    await isRegistered();
    await poll("the webhook is called", () => refusalOf(apply([filter("worse", bad)], "--dry-run=server")));
    await refusalOf(apply([filter("worse", bad)]));
    // The stored object is unchanged.
    assert.match(await lab.kubectl(["get", "httpfilter/bad", "--output=jsonpath={.spec.filter}"]), /header_mutation/);
  });
}

/** Figures are only printed, because they depend on the machine. */
const tell = (line: string): boolean => process.stdout.write(`${line}\n`);

function figures(durationsMs: readonly number[]): string {
  const sorted = durationsMs.toSorted((left, right) => left - right);
  const at = (share: number) =>
    (sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? 0).toFixed(0);
  return `p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, most ${at(1)} ms`;
}
