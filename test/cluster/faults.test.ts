// Injects faults around an operator in a real cluster, one at a time, while a Gateway gets constant traffic. Unaffected
// requests must never fail, and after each fault changes must be served and reported again.
import assert from "node:assert/strict";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { makeCertificate } from "../support/certificates.ts";
import { bareManifest, filterRef } from "../support/manifest.ts";
import { poll } from "../support/wait.ts";
import { describeAccidents } from "./support/accidents.ts";
import { describeEnvoyFaults } from "./support/envoy-faults.ts";
import { type FaultLab, openFaultLab } from "./support/fault-lab.ts";
import { wholeLife } from "./support/life.ts";
import {
  backend,
  gateway,
  gatewayClass,
  meshConfig,
  operatorRole,
  route,
  secret,
  systemNamespace,
} from "./support/manifests.ts";

describeInLab("faults around an operator", function () {
  this.timeout(600_000);
  describeFaults();
});

const routesPath = "/apis/gateway.networking.k8s.io/v1/namespaces/faults/httproutes";
const deploymentPath = "/apis/apps/v1/namespaces/faults/deployments/steady-gatewright";

function describeFaults(): void {
  let faults: FaultLab;
  before(async function () {
    this.timeout(30 * 60_000);
    faults = await openFaultLab("faults");
  });
  after(() => faults?.close());

  const proxyPods = async (name: string): Promise<readonly string[]> => {
    const selector = `app.kubernetes.io/component=proxy,gateway.networking.k8s.io/gateway-name=${name}`;
    const names = await faults.kubectl("get", "pods", `--selector=${selector}`, "--output=name");
    return names.split("\n").flatMap((line) => line.split("/")[1] ?? []);
  };
  const scaleOperator = async (replicas: number) => {
    const deployment = ["deployment/gatewright", `--namespace=${systemNamespace}`];
    await faults.lab.kubectl(["scale", ...deployment, `--replicas=${replicas}`]);
    if (replicas > 0) return faults.rollout("deployment/gatewright", systemNamespace);
    await poll("no operator", async () => ((await faults.operators()).length === 0 ? true : undefined));
  };
  const restartOperator = async () => {
    await faults.lab.kubectl(["rollout", "restart", "deployment/gatewright", `--namespace=${systemNamespace}`]);
    await faults.rollout("deployment/gatewright", systemNamespace);
  };
  const lists = (kind: string) => faults.metric("gatewright_source_lists_total", new RegExp(`kind="${kind}"`));
  const makeRoutes = async (count: number, name: (i: number) => string, parent = "steady") => {
    const routes = Array.from({ length: count }, (_, i) => route(name(i), { gateway: parent }));
    await faults.apply(...routes);
    return routes.map(({ metadata }) => metadata.name);
  };

  describe("in normal operation", () => {
    it("the charts' roles suffice for the whole lifecycle of every kind", () =>
      faults.steadily(async () => {
        await faults.apply(...wholeLife());
        for (const kind of ["httproute", "grpcroute", "tlsroute", "tcproute", "udproute"])
          await faults.says(`${kind}/life`, { Accepted: "True", ResolvedRefs: "True" });
        for (const what of ["gateway/life", "listenerset/life"])
          await faults.says(what, { Accepted: "True", Programmed: "True" });
        for (const what of ["httpfilter/life", "meshconfig/life"]) await faults.says(what, { Accepted: "True" });
        await faults.becomes("servicepolicy/life", ".status.ancestors[0].conditions[*].status", /^True$/);
        await faults.becomes("backendtlspolicy/life", ".status.ancestors[0].conditions[*].status", /^True True$/);
        await faults.becomes("events.events.k8s.io", ".items[*].regarding.name", /troubled/);
        const made = await faults.kubectl("get", "horizontalpodautoscalers,poddisruptionbudgets", "--output=name");
        assert.match(made, /autoscaler.*life-gatewright\n.*budget.*life-gatewright/s);
        const kinds =
          "grpcroute,tlsroute,tcproute,udproute,backendtlspolicy,referencegrant,listenerset,httpfilter,servicepolicy";
        await faults.remove(kinds, "--all");
        await faults.says("httproute/life", { ResolvedRefs: "False" });
        await faults.apply(meshConfig());
        await faults.apply(gateway("life"));
        await poll("no autoscaler", async () =>
          (await faults.kubectl("get", "horizontalpodautoscalers", "--output=name")) === "" ? true : undefined,
        );
        await faults.remove(
          "gateway/life",
          "meshconfig/life",
          "secret/life",
          "configmap/life",
          "service/secure",
          "service/datagrams",
        );
        await faults.remove("httproute/life", "httproute/secure", "httproute/troubled");
        await faults.takesChanges("after-a-life");
        const { forbidden } = await faults.command();
        assert.deepEqual(forbidden, []);
        assert.doesNotMatch(await faults.log(), /forbidden/i);
      }));

    it("garbage-collected objects of deleted Gateways are not recreated", () =>
      faults.steadily(async () => {
        const names = Array.from({ length: 6 }, (_, i) => `brief-${i}`);
        const corrections = await faults.metric("gatewright_infra_corrections_total");
        await faults.apply(...names.map((name) => gateway(name)));
        for (const name of names) await faults.says(`gateway/${name}`, { Programmed: "True" });
        // A deletion gets a conflict, and is tried again, if the object's status has just changed.
        const countWrites = () => faults.metric("gatewright_infra_writes_total", /outcome="(?!conflict)/);
        const writes = await countWrites();
        await faults.remove("gateway", ...names);
        const kinds = "services,deployments,secrets,configmaps,serviceaccounts,poddisruptionbudgets";
        await poll("all is gone", async () => {
          const left = await faults.kubectl("get", kinds, "--output=name");
          return /brief-/.test(left) ? undefined : true;
        });
        await faults.takesChanges("after-deletion");
        assert.equal(await faults.metric("gatewright_infra_corrections_total"), corrections);
        // Nothing but what it may have deleted itself.
        const deletions = (await countWrites()) - writes;
        assert.ok(deletions <= names.length * 6, `${deletions} writes`);
      }));

    // The gate deletes namespaces in cases/lives.ts.
    slow.it("deleting namespaces with all their objects causes no errors", () =>
      faults.steadily(async () => {
        const names = Array.from({ length: 4 }, (_, i) => `doomed-${i}`);
        for (const name of names) {
          await faults.lab.kubectl(["create", "namespace", name]);
          const more = [meshConfig(), gateway("web"), route("web", { gateway: "web" })];
          await faults.applyTo(name, ...backend("echo", 1), ...more);
        }
        for (const name of names) {
          const programmed = ["--for=condition=Programmed", "gateway/web", `--namespace=${name}`];
          await faults.lab.kubectl(["wait", "--timeout=120s", ...programmed]);
        }
        await faults.lab.kubectl(["delete", "namespace", ...names, "--timeout=240s"]);
        await faults.takesChanges("after-namespaces");
        const errors = (await faults.log()).match(/^.*(doomed.*(cannot|reverted)|(WARN|ERROR).*doomed).*$/gm);
        assert.deepEqual(errors, null);
        assert.equal(await faults.metric("gatewright_infra_troubled"), 0);
      }),
    );
  });

  slow.describe("at the API server", () => {
    it("an API server that is killed and restarted", () =>
      faults.steadily(async () => {
        await faults.operators();
        await faults.lab.stop("kube-apiserver", "SIGKILL");
        await faults.counts("gatewright_source_troubled", /kind="HTTPRoute"/, (sum) => sum === 2);
        await faults.lab.start("kube-apiserver");
        await faults.takesChanges("after-restart");
      }));

    it("operators that are killed while there is no API server, and wait for it", () =>
      faults.steadily(async () => {
        const pods = await faults.operators();
        await faults.lab.stop("kube-apiserver", "SIGKILL");
        for (const { pod } of pods) await faults.killProcesses(pod);
        for (const { pod } of pods)
          await poll(`${pod} runs again`, async () => ((await faults.isRunning(pod)) ? true : undefined));
        await faults.lab.start("kube-apiserver");
        await faults.rollout("deployment/gatewright", systemNamespace);
        await faults.takesChanges("after-both");
      }));

    it("an API server that hangs until the lease expires, and then resumes", () =>
      faults.steadily(async () => {
        await faults.leader();
        await faults.lab.signal("kube-apiserver", "SIGSTOP");
        try {
          await faults.counts("gatewright_leader", /^/, (sum) => sum === 0);
        } finally {
          await faults.lab.signal("kube-apiserver", "SIGCONT");
        }
        await faults.takesChanges("after-hanging");
        await faults.counts("gatewright_leader", /^/, (sum) => sum === 1);
      }));

    it("an API server that responds three seconds late causes no loss of leadership", () =>
      faults.steadily(async () => {
        await faults.counts("gatewright_leader", /^/, (sum) => sum === 1);
        const elections = await faults.metric("gatewright_leader_elections_total");
        await faults.command({ delayMs: 3_000 });
        try {
          await faults.takesChanges("slow");
        } finally {
          await faults.command({ delayMs: 0 });
        }
        assert.equal(await faults.metric("gatewright_leader_elections_total"), elections);
      }));

    it("watches that break in the middle of an event are followed by a new list", () =>
      faults.steadily(async () => {
        const before = await lists("HTTPRoute");
        const { cuts } = await faults.command({ cutWatches: true });
        await makeRoutes(3, (i) => `cut-${i}`);
        await poll("both operators' watches are cut", async () =>
          (await faults.command()).cuts >= cuts + 2 ? true : undefined,
        );
        for (const i of [0, 1, 2]) await faults.answers(`cut-${i}.example`, "200");
        await faults.takesChanges("after-cut");
        assert.ok((await lists("HTTPRoute")) >= before + 2);
        await faults.remove("httproute", "cut-0", "cut-1", "cut-2");
      }));

    it("expired resource versions (410) while objects are created and deleted", () =>
      faults.steadily(async () => {
        await makeRoutes(1, () => "leaves");
        await faults.allAnswer("leaves.example", "200");
        const before = await lists("HTTPRoute");
        const { expired } = await faults.command({ holdWatches: true });
        await poll("the lists after the cut", async () =>
          (await lists("HTTPRoute")) >= before + 2 ? true : undefined,
        );
        await faults.remove("httproute", "leaves");
        await makeRoutes(1, () => "comes");
        await faults.command({ holdWatches: false, expireWatches: true });
        await poll("all have heard of it", async () => ((await faults.command()).expired > expired ? true : undefined));
        await faults.answers("leaves.example", "404");
        await faults.answers("comes.example", "200");
        // The held events may have arrived before the watch got its 410, so the relist can come a moment later.
        await poll("HTTPRoutes are read anew", async () =>
          (await lists("HTTPRoute")) > before + 2 ? true : undefined,
        );
        await faults.command({ expireWatches: false });
        await faults.takesChanges("after-410");
        await faults.remove("httproute", "comes");
      }));
  });

  slow.describe("at single Envoys", () => describeEnvoyFaults(() => faults));

  slow.describe("among writers", () => {
    it("conflict storms: others write objects and their statuses all the time", () =>
      faults.steadily(async () => {
        const names = await makeRoutes(8, (i) => `storm-${i}`);
        const paths = names.map((name) => `${routesPath}/${name}`);
        const controllerName = "example.com/rival";
        await faults.against({ paths, does: { kind: "report", controllerName } }, (reports) =>
          faults.against({ paths, does: { kind: "annotate" } }, async (annotates) => {
            for (const name of names) await faults.says(`httproute/${name}`, { ResolvedRefs: "True" });
            const isStorm = async () =>
              (((await reports()).outcomes["200"] ?? 0) > 100 && (await annotates()).writes > 200) || undefined;
            // The slower the API server is, the more of the reports meet a conflict.
            await poll("a storm", isStorm, 300_000);
            const written = await faults.metric("gatewright_status_writes_total", /kind="HTTPRoute"/);
            await faults.apply(...names.map((name) => route(name, { gateway: "steady", backend: "missing" })));
            for (const name of names) await faults.says(`httproute/${name}`, { ResolvedRefs: "False" });
            for (const name of names) await faults.answers(`${name}.example`, "500");
            // Changes by other clients must not trigger writes.
            const writes = (await faults.metric("gatewright_status_writes_total", /kind="HTTPRoute"/)) - written;
            assert.ok(writes >= names.length && writes < 10 * names.length, `${writes} writes`);
          }),
        );
        for (const name of names) {
          const reporters = await faults.field(`httproute/${name}`, ".status.parents[*].controllerName");
          assert.deepEqual(reporters.split(" ").toSorted(), [controllerName, "gatewright.dev/gateway-controller"]);
        }
        await faults.takesChanges("after-storm");
        await faults.remove("httproute", ...names);
      }));

    it("a leader that is killed in the middle of writes", () =>
      faults.steadily(async () => {
        const leader = await faults.leader();
        const isReported = async () => {
          const found = await faults.kubectl(
            "get",
            "httproutes",
            "--selector=of=crowd",
            "--output=jsonpath={range .items[*]}{.status.parents[0].conditions[0].type} {end}",
          );
          return found.split(" ").filter((type) => type !== "").length;
        };
        const routes = Array.from({ length: 150 }, (_, i) => route(`crowd-${i}`, { gateway: "crowd" }));
        const labelled = routes.map((each) => ({ ...each, metadata: { ...each.metadata, labels: { of: "crowd" } } }));
        const making = faults.apply(gateway("crowd"), ...labelled);
        await poll("some are reported", async () => ((await isReported()) > 10 ? true : undefined));
        assert.ok((await isReported()) < 150, "it was too quick for this test");
        await faults.killProcesses(leader);
        await making;
        await poll("all are reported", async () => ((await isReported()) === 150 ? true : undefined), 120_000);
        await faults.says("gateway/crowd", { Accepted: "True", Programmed: "True" });
        const address = await faults.field("gateway/crowd", ".status.addresses[0].value");
        for (const i of [0, 75, 149]) await faults.answers(`crowd-${i}.example`, "200", { address });
        await faults.rollout("deployment/gatewright", systemNamespace);
        await faults.takesChanges("after-leader");
        await faults.remove("gateway/crowd");
        await faults.remove("httproutes", "--selector=of=crowd");
      }));

    it("another controller fights over a label: the operator backs off, and restores it afterwards", () =>
      faults.steadily(async () => {
        const corrections = await faults.metric("gatewright_infra_corrections_total");
        const pods = (await proxyPods("steady")).toSorted();
        const [name, value] = ["app.kubernetes.io/name", "rival"];
        await faults.against({ paths: [deploymentPath], does: { kind: "label", name, value } }, async (rival) => {
          await poll("a fight", async () => {
            const { writes } = await rival();
            const done = (await faults.metric("gatewright_infra_corrections_total")) - corrections;
            return writes > 300 && done >= 3 ? true : undefined;
          });
          const { writes } = await rival();
          const done = (await faults.metric("gatewright_infra_corrections_total")) - corrections;
          assert.ok(done <= 8, `${done} corrections for ${writes} writes`);
          await faults.takesChanges("amid-a-fight");
        });
        await faults.becomes(
          "deployment/steady-gatewright",
          ".metadata.labels.app\\.kubernetes\\.io/name",
          /^gatewright-proxy$/,
        );
        assert.deepEqual((await proxyPods("steady")).toSorted(), pods, "no Envoy was replaced");
      }));
  });

  describe("at operators and proxies", () => {
    it("backend pods and an Envoy move while the operator is down", () =>
      faults.steadily(async () => {
        await faults.apply(...backend("moved", 1), route("moved", { gateway: "steady", backend: "moved" }));
        await faults.rollout("deployment/moved");
        await faults.answers("moved.example", "200");
        await scaleOperator(0);
        await faults.kubectl("rollout", "restart", "deployment/moved");
        await faults.rollout("deployment/moved");
        const [first = ""] = await proxyPods("steady");
        await faults.remove(`pod/${first}`);
        assert.equal(await faults.ask("steady.example"), "200");
        await scaleOperator(2);
        await faults.answers("moved.example", "200");
        await faults.rollout("deployment/steady-gatewright");
        await faults.takesChanges("after-absence");
        await faults.remove("httproute/moved", "deployment/moved", "service/moved");
      }));

    it("the CA's Secret, deleted and broken, is restored with its last content", () =>
      faults.steadily(async () => {
        const inSystem = (...args: readonly string[]) =>
          faults.lab.kubectl([...args, `--namespace=${systemNamespace}`]);
        const authority = "secret/gatewright-ca";
        const held = async () => inSystem("get", authority, "--ignore-not-found", "--output=jsonpath={.data}");
        const before = await held();
        const isBack = async () => ((await held()) === before ? true : undefined);
        await inSystem("delete", authority);
        await poll("its last content was restored", isBack);
        await inSystem("patch", authority, "--type=merge", `--patch={"data":{"tls.key":"${btoa("broken")}"}}`);
        await poll("it is mended", isBack);
        await poll("an event says so", async () =>
          /AuthorityRestored/.test(await inSystem("get", "events.events.k8s.io", "--output=jsonpath={..reason}"))
            ? true
            : undefined,
        );
        // Newly started operators and Envoys trust the same CA.
        await restartOperator();
        await faults.kubectl("rollout", "restart", "deployment/steady-gatewright");
        await faults.rollout("deployment/steady-gatewright");
        await faults.takesChanges("after-authority");
      }));

    it("an Envoy that is killed: others do not notice, and it serves again", () =>
      faults.steadily(async () => {
        await faults.apply(gateway("victim"), route("victim", { gateway: "victim" }));
        await faults.says("gateway/victim", { Programmed: "True" });
        await faults.rollout("deployment/victim-gatewright");
        const address = await faults.field("gateway/victim", ".status.addresses[0].value");
        await faults.answers("victim.example", "200", { address });
        const pods = await proxyPods("victim");
        for (const pod of pods) await faults.killProcesses(pod);
        for (const pod of pods)
          await faults.becomes(`pod/${pod}`, ".status.containerStatuses[0].restartCount", /^[1-9]/);
        await faults.answers("victim.example", "200", { address });
        await faults.rollout("deployment/victim-gatewright");
        await faults.says("gateway/victim", { Programmed: "True" });
        await faults.remove("gateway/victim", "httproute/victim");
      }));

    it("Envoys that are replaced, added and removed: no request fails", () =>
      faults.steadily(async () => {
        await faults.kubectl("rollout", "restart", "deployment/steady-gatewright");
        await faults.rollout("deployment/steady-gatewright");
        for (const replicas of [4, 1, 2]) {
          await faults.apply(meshConfig({ replicas }));
          await faults.becomes("deployment/steady-gatewright", ".spec.replicas", new RegExp(`^${replicas}$`));
          await faults.rollout("deployment/steady-gatewright");
          await poll(
            `${replicas} pods`,
            async () => ((await proxyPods("steady")).length === replicas ? true : undefined),
            120_000,
          );
        }
        await faults.takesChanges("after-scaling");
      }));
  });

  slow.describe("in the operator's inputs", () => {
    const crd = "httpfilters.config.aether.io";
    const filter = bareManifest("HTTPFilter", "tenant", {
      headerToMetadata: { rules: [{ header: "x-tenant", metadataNamespace: "demo", metadataKey: "tenant" }] },
    });

    it("a definition (CRD) that is missing at the start, and is added later", () =>
      faults.steadily(async () => {
        const definition = await faults.lab.kubectl(["get", "crd", crd, "--output=json"]);
        await faults.lab.kubectl(["delete", "crd", crd]);
        await restartOperator();
        await faults.takesChanges("without-a-kind");
        const filters = [filterRef("tenant")];
        await faults.apply(route("filtered", { gateway: "steady", filters }));
        await faults.answers("filtered.example", "500");
        await faults.says("httproute/filtered", { ResolvedRefs: "False" });
        await faults.lab.kubectl(["create", "--filename=-"], withoutServerFields(definition));
        await poll("established CRDs", () =>
          faults.lab.kubectl(["wait", "--for=condition=Established", `crd/${crd}`, "--timeout=60s"]),
        );
        await poll("discovery has the kind", () => faults.apply(filter));
        await faults.answers("filtered.example", "200");
        await faults.says("httproute/filtered", { ResolvedRefs: "True" });
        await faults.remove("httproute/filtered", "httpfilter/tenant");
      }));

    it("a CRD that drops routability does not expose an internal Gateway", () =>
      faults.steadily(async () => {
        const gateways = "crd/gateways.gateway.networking.k8s.io";
        const setVersions = async (versions: string) => {
          const current = JSON.parse(await faults.lab.kubectl(["get", gateways, "--output=json"])) as {
            spec: { versions: unknown };
          };
          current.spec.versions = JSON.parse(versions);
          await faults.lab.kubectl(["replace", "--filename=-"], JSON.stringify(current));
        };
        const internal = gateway("internal");
        await faults.apply({ ...internal, spec: { ...internal.spec, addresses: [{ routability: "Cluster" }] } });
        await faults.says("gateway/internal", { Programmed: "True" });
        const versions = await faults.field(gateways, ".spec.versions");
        const isDropped = (key: string) => key === "routability" || key === "x-kubernetes-validations";
        await setVersions(
          JSON.stringify(JSON.parse(versions), (key, value: unknown) => (isDropped(key) ? undefined : value)),
        );
        try {
          await poll("the operator warns", async () => /has dropped routability/.exec(await faults.log()) ?? undefined);
          await restartOperator();
          await faults.takesChanges("without-routability");
          assert.equal(await faults.field("gateway/internal", ".spec.addresses[0].routability"), "");
          assert.equal(await faults.field("service/internal-gatewright", ".spec.type"), "ClusterIP");
          const listeners = [{ name: "http", port: 8080, protocol: "HTTP" }];
          await faults.apply({ ...internal, spec: { ...internal.spec, listeners, addresses: [{}] } });
          await faults.becomes("service/internal-gatewright", ".spec.ports[0].port", /^8080$/);
          assert.equal(await faults.field("service/internal-gatewright", ".spec.type"), "ClusterIP");
          await faults.apply(internal);
          await faults.becomes("service/internal-gatewright", ".spec.type", /^LoadBalancer$/);
        } finally {
          await faults.remove("gateway/internal");
          await setVersions(versions);
        }
      }));

    it("misspelled and deleted parameters: Gateways keep serving, even after an operator restart", () =>
      faults.steadily(async () => {
        const parameters = { group: "config.aether.io", kind: "MeshConfig", namespace: systemNamespace };
        const pointTo = async (name: string) => {
          const patch = { spec: { parametersRef: { ...parameters, name } } };
          await faults.lab.kubectl([
            "patch",
            `gatewayclass/${gatewayClass}`,
            "--type=merge",
            `--patch=${JSON.stringify(patch)}`,
          ]);
        };
        const reason = (what: string) =>
          faults.field(what, ".status.conditions[?(@.type=='Accepted')]['status','reason']");
        const standing = () =>
          Promise.all([
            faults.field("gateway/steady", ".status.addresses[0].value"),
            faults.field("deployment/steady-gatewright", ".metadata['uid','generation']"),
            faults.field("service/steady-gatewright", ".metadata.uid"),
          ]);
        const before = await standing();
        const stands = async () => assert.deepEqual(await standing(), before);
        await faults.applyTo(systemNamespace, {
          ...meshConfig(),
          metadata: { name: "of-class" },
          spec: {},
        });
        try {
          await pointTo("of-class");
          await faults.says(`gatewayclass/${gatewayClass}`, { Accepted: "True" });
          await pointTo("misspelled");
          await faults.says(`gatewayclass/${gatewayClass}`, { Accepted: "False" });
          assert.match(await reason(`gatewayclass/${gatewayClass}`), /InvalidParameters/);
          await faults.takesChanges("amid-a-misspelling");
          await stands();
          await restartOperator();
          await faults.takesChanges("after-a-restart-amid-it");
          await stands();
          await pointTo("of-class");
          await faults.takesChanges("after-a-misspelling");
        } finally {
          await pointTo("default");
        }
        await faults.lab.kubectl(["delete", "meshconfig/of-class", `--namespace=${systemNamespace}`]);
        await faults.takesChanges("with-the-first-parameters");
        await faults.remove("meshconfig/proxies");
        await faults.says("gateway/steady", { Accepted: "False" });
        await restartOperator();
        await faults.apply(route("amid-a-deletion", { gateway: "steady" }));
        await faults.answers("amid-a-deletion.example", "200");
        await stands();
        await faults.apply(meshConfig());
        await faults.remove("httproute/amid-a-deletion");
        await faults.takesChanges("after-a-deletion");
        await stands();
      }));

    it("permissions for one kind that are revoked and restored", () =>
      faults.steadily(async () => {
        await makeRoutes(1, () => "read-before");
        await faults.answers("read-before.example", "200");
        const role = await faults.lab.kubectl(["get", "clusterrole", operatorRole, "--output=json"]);
        await faults.lab.kubectl(["replace", "--filename=-"], withoutServerFields(role, "httproutes"));
        // The API server checks permissions when a watch starts.
        await faults.command({ endWatches: true });
        await faults.counts("gatewright_source_troubled", /kind="HTTPRoute"/, (sum) => sum === 2);
        await poll("the log says why", async () => /HTTPRoute.*forbidden/i.exec(await faults.log()) ?? undefined);
        await makeRoutes(1, () => "not-read");
        // Changes of all other kinds are still applied.
        const certificate = makeCertificate({ dnsNames: ["spare.example"] });
        await faults.apply(secret("spare", certificate), gateway("other"));
        await faults.says("gateway/other", { Programmed: "True" });
        assert.equal(await faults.ask("read-before.example"), "200");
        assert.equal(await faults.ask("not-read.example"), "404");
        // An operator that starts now cannot read these objects, and must not remove them from running Envoys.
        const pods = await faults.operators();
        for (const { pod } of pods) await faults.killProcesses(pod);
        for (const { pod } of pods)
          await poll(`${pod} says that it waits`, async () =>
            /HTTPRoute cannot be read/.test(await faults.logOf(pod)) ? true : undefined,
          );
        assert.equal(await faults.ask("read-before.example"), "200");
        await faults.lab.kubectl(["replace", "--filename=-"], withoutServerFields(role));
        await faults.answers("not-read.example", "200");
        await faults.counts("gatewright_source_troubled", /^/, (sum) => sum === 0);
        await faults.takesChanges("after-rights");
        await faults.remove("gateway/other", "httproute/read-before", "httproute/not-read");
      }));

    for (const [resource, kind] of [
      ["secrets", "Secret"],
      ["gateways", "Gateway"],
      ["endpointslices", "EndpointSlice"],
    ] as const)
      it(`rights for ${resource} that are withdrawn and given back: what was read stays in effect`, () =>
        faults.steadily(async () => {
          const ofKind = new RegExp(`kind="${kind}"`);
          const role = await faults.lab.kubectl(["get", "clusterrole", operatorRole, "--output=json"]);
          await faults.lab.kubectl(["replace", "--filename=-"], withoutServerFields(role, resource));
          try {
            await faults.command({ endWatches: true });
            await faults.counts("gatewright_source_troubled", ofKind, (sum) => sum === 2);
            // The listeners of a Gateway can have guards, so a new route waits while Gateways cannot be read.
            if (kind === "Gateway") {
              await makeRoutes(1, () => "waits");
              await faults.counts("gatewright_source_current", /^/, (sum) => sum === 0);
              assert.equal(await faults.ask("waits.example"), "404");
              await faults.remove("httproute/waits");
            } else await faults.takesChanges(`without-${resource}`);
            await faults.answers("spare.example", "200", { tls: true });
          } finally {
            await faults.lab.kubectl(["replace", "--filename=-"], withoutServerFields(role));
          }
          await faults.counts("gatewright_source_troubled", /^/, (sum) => sum === 0);
        }));

    it("a Secret with a broken key affects only its listener, until it is repaired", () =>
      faults.steadily(async () => {
        const reason = ".status.listeners[?(@.name=='spare')].conditions[?(@.type=='ResolvedRefs')].reason";
        const good = makeCertificate({ dnsNames: ["spare.example"] });
        const other = makeCertificate({ dnsNames: ["spare.example"] });
        await faults.answers("spare.example", "200", { tls: true });
        for (const privateKey of ["no key", good.privateKey.replace(/[a-z]/g, "x"), other.privateKey]) {
          await faults.apply(secret("spare", { ...good, privateKey }));
          await faults.becomes("gateway/steady", reason, /^InvalidCertificateRef$/);
          await faults.answers("steady.example", "200", { tls: true });
          await faults.apply(secret("spare", good));
          await faults.becomes("gateway/steady", reason, /^ResolvedRefs$/);
          await faults.answers("spare.example", "200", { tls: true });
        }
        await faults.takesChanges("after-repair");
      }));
  });

  describeAccidents(() => faults);
}

/** Makes the output of `kubectl get` fit to be created again. For a role, it can omit one resource. */
function withoutServerFields(text: string, resource?: string): string {
  type Rule = { readonly resources?: readonly string[] };
  type Shown = {
    readonly metadata: { readonly name: string; readonly labels?: object };
    readonly rules?: readonly Rule[];
  };
  const { metadata, rules, ...rest } = JSON.parse(text) as Shown & { status?: unknown };
  delete rest.status;
  const { name, labels, annotations } = metadata as Shown["metadata"] & { readonly annotations?: object };
  const kept = rules
    ?.map((rule) => ({ ...rule, resources: rule.resources?.filter((each) => each !== resource) }))
    .filter(({ resources }) => resources?.length !== 0);
  return JSON.stringify({ ...rest, metadata: { name, labels, annotations }, ...(kept && { rules: kept }) });
}
