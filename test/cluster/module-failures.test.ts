// Ships each kind of bad module under load, and prints the lost requests and the time until the status is right.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { sleep } from "../../operator/src/core/lib/index.ts";
import { installGatewright } from "../conformance/installation.ts";
import { type ExtendedGateway, startExtendedGateway } from "../e2e/support/extensions.ts";
import { addresses } from "../lab/index.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { expectEnvoyDeaths } from "../support/envoy-watch.ts";
import { extension } from "../support/extension-manifests.ts";
import { send, startLoad } from "../support/http-client.ts";
import { manifest } from "../support/manifest.ts";
import { classWithModules, moduleExtension, pullSecret } from "../support/module-manifests.ts";
import { buildModule, type NativeModule } from "../support/native-module.ts";
import { pushImage } from "../support/push-image.ts";
import { type Registry, startRegistry } from "../support/registry.ts";
import { type AskedProgram, startAskedProgram } from "./support/asked-program.ts";
import { backend, gateway, meshConfig, route, systemNamespace } from "./support/manifests.ts";
import { ownLab } from "../lab/testing/own-lab.ts";

/** Neighbours differ in their reason, so that no status is left over from the row before. */
const failures = [
  ["CRASH_IN_INIT", "Crashed", /Segmentation fault/],
  ["NO_INIT", "Rejected", /program_init returned null/],
  ["CRASH_IN_CONFIG", "Crashed", /Segmentation fault/],
  ["NO_CONFIG", "Rejected", /Failed to create filter config/],
  ["HANG_IN_INIT", "TimedOut", /still loading it after 20 s/],
  ["CRASH_ON_PATH", "CrashedInTraffic", /SIGSEGV|Segmentation fault/],
  ["UNKNOWN_IMPORT", "Rejected", /undefined symbol/],
  ["CRASH_ALWAYS", "CrashedInTraffic", /SIGSEGV|Segmentation fault/],
] as const;

const gateways = ["Mirror", "Agent"].flatMap((delivery) =>
  [1, 3].map((replicas) => ({ delivery, replicas, name: `${delivery.toLowerCase()}-${replicas}` })),
);

/** A Gateway with an extension of its own. */
type Site = {
  readonly name: string;
  readonly use: (module: NativeModule) => Promise<unknown>;
  /** Waits for a reason of `Programmed`, and returns the message. */
  readonly says: (reason: string) => Promise<string>;
  /** Undefined if the request is lost. */
  readonly greeting: (path: string) => Promise<unknown>;
  readonly recovered: () => Promise<unknown>;
};

type Counts = Readonly<Record<string, number>>;

describeInLab("bad modules under load", function () {
  this.timeout(30 * 60_000);
  this.bail(true);
  describeFailures();
});

function describeFailures(): void {
  const host = `${addresses.node}:5000`;
  const rows: string[] = [];
  const { lab, folder, startLab, removeLab } = ownLab("module-failures");
  let registry: Registry;
  let stopRegistry: () => Promise<void>;
  let standalone: ExtendedGateway;
  let client: AskedProgram<object, readonly Counts[]>;
  let sites: readonly Site[];

  const apply = (namespace: string, ...items: readonly object[]) =>
    lab.kubectl(
      ["apply", "--server-side", "--force-conflicts", `--namespace=${namespace}`, "--filename=-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    );
  const system = (...args: string[]) => lab.kubectl([...args, `--namespace=${systemNamespace}`]);
  const rollout = (name: string) => lab.kubectl(["rollout", "status", `deployment/${name}`, "--timeout=240s"]);
  const greets = (site: Site, text: string) =>
    poll(`${site.name} greets ${text}`, async () => (await site.greeting("/")) === text || undefined, 120_000);

  function objectsOfClass(delivery: string, proxy?: object): readonly object[] {
    const [config, own] = classWithModules({
      delivery,
      firstEnvoyDuration: "2m",
      fetch: { caCertificates: registry.authority },
    });
    const text = JSON.stringify([{ ...config, spec: { ...config?.spec, proxy } }, own]);
    return JSON.parse(text.replaceAll(/"name":"(mesh|gatewright)"/g, `"name":"${delivery.toLowerCase()}"`));
  }

  async function openSite({ name, delivery, replicas }: (typeof gateways)[number]) {
    const { spec, ...rest } = gateway(name);
    const infrastructure = { parametersRef: { ...spec.infrastructure.parametersRef, name } };
    await apply(systemNamespace, ...objectsOfClass(delivery));
    await apply(
      "default",
      { ...meshConfig({ replicas, concurrency: 1 }), metadata: { name } },
      { ...rest, spec: { ...spec, gatewayClassName: delivery.toLowerCase(), infrastructure } },
      route(name, { gateway: name }),
    );
    await lab.kubectl(["wait", "--for=condition=Programmed", `gateway/${name}`, "--timeout=240s"]);
    const address = await lab.kubectl(["get", `gateway/${name}`, "--output=jsonpath={.status.addresses[0].value}"]);
    const programmed = '.status.conditions[?(@.type=="Programmed")]';
    const selector = { matchLabels: { "gateway.networking.k8s.io/gateway-name": name } };
    const site: Site = {
      name,
      use: ({ sha256 }) => {
        const object = moduleExtension({ url: `oci://${host}/hello:${sha256}`, sha256 }, name);
        return apply(systemNamespace, { ...object, spec: { ...object.spec, selector } });
      },
      says: (reason) =>
        system(
          "wait",
          `trafficextension/${name}`,
          `--for=jsonpath={${programmed}.reason}=${reason}`,
          `--output=jsonpath={${programmed}.message}`,
          "--timeout=180s",
        ),
      greeting: async (path) => {
        const { stdout } = await lab.run(["curl", "-sim5", "-H", `host: ${name}.example`, `http://${address}${path}`]);
        return /^x-greeting: (\w+)/m.exec(stdout)?.[1];
      },
      recovered: () => rollout(`${name}-${delivery.toLowerCase()}`),
    };
    await site.recovered();
    return { site, target: { address, port: 80, host: `${name}.example` } };
  }

  const standaloneSite: Site = {
    name: "standalone",
    use: async ({ bytes }) =>
      standalone.apply(
        extension("hello", { dynamicModule: { ...(await standalone.ship(bytes)), filterName: "hello" } }),
      ),
    says: (reason) =>
      poll(reason, () =>
        standalone.reports("hello", `Programmed=${reason === "Programmed" ? "True" : "False"} ${reason}`),
      ),
    greeting: async (path) => (await send(standalone.target, path).catch(() => undefined))?.headers["x-greeting"],
    recovered: () => Promise.resolve(),
  };

  async function build(macros: Readonly<Record<string, string>>): Promise<NativeModule> {
    const module = await buildModule("faulty", macros);
    await pushImage(registry, "hello", module.sha256, { layers: [{ files: { "libhello.so": module.bytes } }] });
    return module;
  }

  before(async () => {
    await startLab();
    const crds = join(import.meta.dirname, "../../crd-types/src/generated/crds/istio");
    await lab.kubectl(["apply", "--server-side", `--filename=${crds}`]);
    await installGatewright(lab, { folder, replicas: 2, version: "test" });
    registry = await startRegistry([addresses.node]);
    stopRegistry = await registry.serveAt(host, lab.inside);
    await apply(systemNamespace, pullSecret(registry.dockerConfig.replace(registry.host, host)));
    await apply("default", ...backend("echo", 1));
    const opened = await Promise.all(gateways.map(openSite));
    await rollout("echo");
    standalone = await startExtendedGateway();
    await poll("standalone mode", () => standalone.answers(200), 180_000);
    sites = [...opened.map(({ site }) => site), standaloneSite];
    const script = join(import.meta.dirname, "support/counting-client.ts");
    client = await startAskedProgram(lab, script, { targets: opened.map(({ target }) => target) });
  });
  after(async () => {
    const head = ["module", ...(sites ?? []).map(({ name }) => name)];
    const table = [head.join(" | "), head.map(() => "---").join(" | "), ...rows].map((row) => `| ${row} |\n`);
    process.stdout.write(`\nLost of all requests, and the time until the status is right:\n${table.join("")}`);
    await Promise.all([client?.close(), standalone?.close(), stopRegistry?.()]);
    await registry?.remove();
    await removeLab();
  });

  const hasSeveral = ({ name }: Site) => name.endsWith("-3");

  /** How often each Envoy of a site has restarted, and how many 5xx it has answered. */
  async function troublesOf({ name }: Site): Promise<readonly string[]> {
    const fields =
      "{.status.podIP} {.status.containerStatuses[0].restartCount} {.spec.containers[0].ports[0].containerPort}";
    const pods = await lab.kubectl([
      "get",
      "pods",
      `--selector=gateway.networking.k8s.io/gateway-name=${name}`,
      `--output=jsonpath={range .items[*]}${fields},{end}`,
    ]);
    return Promise.all(
      pods
        .split(",")
        .filter(Boolean)
        .map(async (pod) => {
          const [ip, , port] = pod.split(" ");
          const { stdout } = await lab.run([
            "curl",
            "-sm20",
            `http://${ip}:${port}/stats/prometheus?filter=downstream_rq_5xx`,
          ]);
          return `${pod} ${stdout.match(/^envoy_http_.* [1-9]\d*$/gm)?.join() ?? ""}`;
        }),
    );
  }

  /** Ships a build to the sites at once, and adds a row to the table. */
  async function ship(
    title: string,
    macros: Readonly<Record<string, string>>,
    reason: string,
    isChosen: (site: Site) => boolean = () => true,
  ) {
    const module = await build(macros);
    await client.ask({});
    const load = startLoad(standalone.target, "/", { connections: 3, pauseMs: 50 });
    const results = await Promise.all(
      sites.map(async (site) => {
        if (!isChosen(site)) return undefined;
        const before = hasSeveral(site) && reason.endsWith("InTraffic") ? await troublesOf(site) : undefined;
        let startMs = performance.now();
        await site.use(module);
        if ("CRASH_ON_PATH" in macros) {
          await greets(site, "bad");
          startMs = performance.now();
          await poll("a crash", async () => (await site.greeting("/boom")) === undefined || undefined, 60_000);
        }
        const said = site.says(reason);
        // The load keeps its connections, which may all miss the first Envoy.
        const polling = { goesOn: before !== undefined };
        const stop = () => void (polling.goesOn = false);
        said.then(stop, stop);
        while (polling.goesOn) await site.greeting("/").then(() => sleep(200));
        const message = await said;
        const seconds = (performance.now() - startMs) / 1000;
        await greets(site, "good");
        await site.recovered();
        const hurt = before && (await troublesOf(site)).filter((each) => !before.includes(each));
        assert.ok((hurt?.length ?? 0) <= 1, `more than the first Envoy of ${site.name} was hurt: ${hurt?.join("; ")}`);
        return { message, seconds };
      }),
    ).catch(async (error: unknown) => {
      await load.stop();
      const state = await system("get", "trafficextensions", "--output=jsonpath={..message}");
      throw new Error(`${String(error)}\n${state}\n${await lab.kubectl(["get", "pods", "--all-namespaces"])}`);
    });
    const counts: readonly Counts[] = [...(await client.ask({})), Object.fromEntries(await load.stop())];
    const outcomes = results.map((result, at) => {
      const sent = Object.values(counts[at] ?? {}).reduce((sum, count) => sum + count, 0);
      return result && { ...result, sent, lost: sent - (counts[at]?.["200"] ?? 0) };
    });
    rows.push(
      [title, ...outcomes.map((each) => (each ? `${each.lost}/${each.sent}, ${each.seconds.toFixed(1)} s` : "-"))].join(
        " | ",
      ),
    );
    return outcomes.flatMap((each) => each ?? []);
  }

  it("serve a good build after its trial", async () => {
    for (const { message, lost } of await ship("good", { GREETING: "good" }, "Programmed")) {
      assert.doesNotMatch(message, /no trial/);
      assert.equal(lost, 0);
    }
  });

  for (const [macro, reason, words] of failures)
    (macro === "CRASH_IN_INIT" ? it : slow.it)(`keep the good build in place of one with ${macro}`, async () => {
      if (reason === "CrashedInTraffic") expectEnvoyDeaths();
      for (const { message, lost, sent } of await ship(macro, { [macro]: "", GREETING: "bad" }, reason)) {
        assert.match(message, words);
        assert.match(message, /the previous code keeps running$/);
        assert.ok(sent > 0 && (lost === 0 || reason === "CrashedInTraffic"), `${lost} of ${sent} lost`);
      }
    });

  for (const [macro, reason, words] of [
    ["ANSWER_500", "FailedInTraffic", /answered \d+ of \d+ requests with 5xx, and the others 0 of/],
    ["HANG_ALWAYS", "CrashedInTraffic", /hangs|SIGABRT/],
  ] as const)
    slow.it(`withdraw a build with ${macro} from the first of three Envoys`, async () => {
      for (const { message } of await ship(macro, { [macro]: "", GREETING: "bad" }, reason, hasSeveral))
        assert.match(message, words);
    });

  slow.it("stay withdrawn when all operators are lost, have an event, and leave no pod behind", async () => {
    const events = await system(
      "get",
      "events",
      "--field-selector=reason=CrashedInTraffic",
      "--output=jsonpath={..name}",
    );
    for (const { name } of gateways) assert.ok(events.includes(name), events);
    await client.ask({});
    await system("delete", "pods", "--selector=app.kubernetes.io/component=operator");
    await system("rollout", "status", "deployment/gatewright", "--timeout=240s");
    for (const ip of (await system("get", "pods", "--output=jsonpath={.items[*].status.podIP}")).split(" ")) {
      const { stdout } = await lab.run(["curl", "-sm10", `http://${ip}:9090/metrics`]);
      assert.equal(stdout.match(/^gatewright_module_withdrawn.*CrashedInTraffic.* 1$/gm)?.length, gateways.length);
    }
    // A new Envoy shows what the new operators serve.
    await lab.kubectl(["rollout", "restart", "deployment/mirror-1-mirror", "deployment/agent-1-agent"]);
    for (const site of sites)
      await Promise.all([site.recovered().then(() => greets(site, "good")), site.says("CrashedInTraffic")]);
    assert.doesNotMatch(await system("get", "pods,secrets", "--output=name"), /trial/);
  });

  const messagesOf = (...what: string[]) =>
    system("get", ...what, '--output=jsonpath={..conditions[?(@.type=="Programmed")].message}');
  const programmed = (...what: string[]) => system("wait", ...what, "--for=condition=Programmed", "--timeout=600s");
  const extensionOf = ({ sha256 }: NativeModule, name: string, matchLabels: object) => {
    const object = moduleExtension({ url: `oci://${host}/hello:${sha256}`, sha256, filterConfig: { name } }, name);
    const metadata = { ...object.metadata, labels: { added: "true" } };
    return { ...object, metadata, spec: { ...object.spec, selector: { matchLabels } } };
  };
  const added = ["trafficextensions", "--selector=added"];

  slow.it(
    "stay when the own image of a Gateway exits as if it had crashed, and go first to no pod that was made by hand",
    async () => {
      const script = join(lab.folder, "exit.sh");
      await writeFile(script, "#!/bin/sh\nexit 2\n", { mode: 0o755 });
      await lab.addImage({
        match: "tenant/wrapper",
        files: { "/wrapper": script },
        entrypoint: ["/wrapper"],
        user: "65532:65532",
      });
      const module = await build({ HEADER: "x-shared" });
      await apply(
        systemNamespace,
        extensionOf(module, "shared", { "gateway.networking.k8s.io/gateway-class-name": "mirror" }),
      );
      await programmed(...added);
      const { spec, ...rest } = gateway("tenant");
      const infrastructure = { parametersRef: { ...spec.infrastructure.parametersRef, name: "tenant" } };
      const objects = [
        {
          ...meshConfig({ replicas: 1, image: "registry.example.com/tenant/wrapper:1" }),
          metadata: { name: "tenant" },
        },
        { ...rest, spec: { ...spec, gatewayClassName: "mirror", infrastructure } },
      ];
      await client.ask({});
      await apply("default", ...objects);
      const state = "--output=jsonpath={..restartCount} {..lastState.terminated.exitCode}";
      const pod = () => lab.kubectl(["get", "pods", "--selector=gateway.networking.k8s.io/gateway-name=tenant", state]);
      await poll("two restarts", async () => /^[2-9] 2$/.exec(await pod()) ?? undefined, 240_000);
      assert.match(await messagesOf(...added), /^runs at/);
      for (const counts of await client.ask({})) assert.deepEqual(Object.keys(counts), ["200"]);
      await lab.kubectl(["delete", "gateway/tenant"]);
      await system("delete", ...added);
      // A copy of a pod with one more argument has the class's image and environment, and a name that sorts first.
      const selector = "--selector=gateway.networking.k8s.io/gateway-name=mirror-3";
      const [{ metadata, spec: own }] = JSON.parse(await lab.kubectl(["get", "pods", selector, "--output=json"])).items;
      own.containers[0].args.push("--skip-deprecated-logs");
      const { "pod-template-hash": _, ...labels } = metadata.labels;
      await apply(
        "default",
        manifest("Pod", { name: "a-copy", labels, annotations: metadata.annotations }, { spec: own }),
      );
      await lab.kubectl(["wait", "--for=condition=Ready", "pod/a-copy", "--timeout=240s"]);
      for (const name of ["mirror", "agent"]) {
        const shared = extensionOf(module, name, { "gateway.networking.k8s.io/gateway-class-name": name });
        const dynamicModule = { ...shared.spec.dynamicModule, failStrategy: "FAIL_OPEN" };
        await apply(systemNamespace, { ...shared, spec: { ...shared.spec, dynamicModule } });
        const first = async () => /runs on (\S+) first/.exec(await messagesOf(`trafficextension/${name}`))?.[1];
        assert.match(await poll("a first Envoy", first, 120_000), new RegExp(`^default/${name}-3-`));
      }
      await Promise.all([system("delete", ...added), lab.kubectl(["delete", "pod/a-copy"])]);
    },
  );

  slow.it("get one trial each when twenty come at once, also under a quota", async () => {
    await system("create", "quota", "pods", "--hard=pods=4");
    const module = await build({ HEADER: "x-many" });
    const names = Array.from({ length: 20 }, (_, at) => `m${at}`);
    const created = async () => {
      const metrics = await lab.kubectl(["get", "--raw=/metrics"]);
      return Number(
        /^apiserver_request_total\{code="201".*resource="pods".*subresource="",verb="POST".* (\d+)$/m.exec(
          metrics,
        )?.[1],
      );
    };
    const before = await created();
    const startMs = performance.now();
    await apply(
      systemNamespace,
      ...names.map((name) => extensionOf(module, name, { "gateway.networking.k8s.io/gateway-name": "mirror-1" })),
    );
    const isDone = async () => (await messagesOf(...added)).match(/runs at/g)?.length === names.length || undefined;
    await poll("twenty modules", isDone, 900_000);
    process.stdout.write(`Twenty trials: ${Math.round((performance.now() - startMs) / 1000)} s\n`);
    assert.doesNotMatch(await messagesOf(...added), /no trial/);
    assert.equal((await created()) - before, names.length);
    await Promise.all([system("delete", ...added), system("delete", "quota/pods")]);
  });

  slow.it("are tried in a new environment of the class before its Gateways get it", async () => {
    const site = sites.find(({ name }) => name === "mirror-1") ?? assert.fail();
    const variables = () =>
      lab.kubectl(["get", "deployment/mirror-1-mirror", "--output=jsonpath={.metadata.generation} {..env[*].name}"]);
    await site.use(await build({ GREETING: "good" }));
    await site.says("Programmed");
    const before = await variables();
    await apply(systemNamespace, ...objectsOfClass("Mirror", { env: { CRASH_MODULE: "1" } }));
    assert.match(await site.says("Crashed"), /Gateways do not get the new image or environment/);
    assert.equal(await variables(), before);
    await apply(systemNamespace, ...objectsOfClass("Mirror", { env: { HARMLESS: "1" } }));
    await poll("the new environment", async () => /HARMLESS/.exec(await variables()) ?? undefined, 240_000);
    await Promise.all([site.says("Programmed"), site.recovered().then(() => greets(site, "good"))]);
  });
}
