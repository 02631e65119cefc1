// Reads from a real API server.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { createInterface } from "node:readline";
import { kinds } from "@gatewright/crd-types";
import { isStoredKind, type StoredKind, storedKinds } from "../../operator/src/core/store/index.ts";
import { gatewayApiCrds, inferencePoolCrd, multiclusterCrds } from "../lab/gateway-api.ts";
import { addresses } from "../lab/index.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { poll } from "../support/wait.ts";
import type { Told } from "../support/cluster-observer.ts";
import { manifest } from "../support/manifest.ts";

describeInLab("reading a cluster", function () {
  this.timeout(10 * 60_000);
  describeReading();
});

/** An observer and its messages. */
type Observer = {
  readonly told: Told[];
  readonly objects: Map<string, string>;
  readonly process: ChildProcess;
  readonly end: () => Promise<void>;
};

function describeReading(): void {
  const { lab, folder, startLab, removeLab } = ownLab("reader");
  const observers: Observer[] = [];

  before(async function () {
    this.timeout(30 * 60_000);
    await startLab();
  });
  afterEach(async () => {
    for (const observer of observers.splice(0)) await observer.end();
  });
  after(removeLab);

  const apply = (...objects: readonly object[]) =>
    lab.kubectl(
      ["apply", "--server-side", "--filename=-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items: objects }),
    );

  function observe(env: NodeJS.ProcessEnv = lab.environment): Observer {
    const script = path.resolve(import.meta.dirname, "../support/cluster-observer.ts");
    const [program = "", ...args] = lab.inside([process.execPath, "--conditions=source", script]);
    const child = spawn(program, args, { env, stdio: ["ignore", "pipe", "inherit"] });
    const told: Told[] = [];
    const objects = new Map<string, string>();
    createInterface(child.stdout).on("line", (line) => {
      const one = JSON.parse(line) as Told;
      told.push(one);
      if (one.tell !== "object") return;
      const name = `${one.kind} ${one.key}`;
      if (one.version === undefined) objects.delete(name);
      else objects.set(name, one.version);
    });
    const observer: Observer = {
      told,
      objects,
      process: child,
      end: async () => {
        if (child.exitCode !== null || child.signalCode !== null) return;
        child.kill("SIGKILL");
        await once(child, "exit");
      },
    };
    observers.push(observer);
    return observer;
  }

  /** The killed process may hold the port for a moment. */
  const startApiServer = () => poll("the API server", () => lab.start("kube-apiserver").then(() => true));

  const last = <K extends Told["tell"]>({ told }: Observer, kind: K) =>
    told.findLast((one): one is Extract<Told, { tell: K }> => one.tell === kind);
  const isSynced = (observer: Observer) => poll("synced", () => Promise.resolve(last(observer, "synced")));
  const logs = ({ told }: Observer) => told.flatMap((one) => (one.tell === "log" ? [one.line] : []));

  /** All objects of the stored kinds, by kubectl, with their resourceVersion. */
  async function truth(): Promise<ReadonlyMap<string, string>> {
    const served = new Set((await lab.kubectl(["api-resources", "--output=name"])).trim().split("\n"));
    const names = Object.keys(storedKinds)
      .filter(isStoredKind)
      .map((kind) => ({ kind, name: [kinds[kind].plural, kinds[kind].group].filter((part) => part !== "").join(".") }))
      .filter(({ kind, name }) => kind !== "Pod" && served.has(name));
    const format =
      "{range .items[*]}{.kind} {.metadata.namespace}/{.metadata.name} {.metadata.resourceVersion}{'\\n'}{end}";
    const text = await lab.kubectl([
      "get",
      names.map(({ name }) => name).join(","),
      "--all-namespaces",
      `--output=jsonpath=${format}`,
    ]);
    return new Map(
      text
        .trim()
        .split("\n")
        .map((line) => line.split(" "))
        .map(([kind = "", key = "", version = ""]) => [`${kind} ${key.replace(/^\//, "")}`, version]),
    );
  }

  const agrees = (observer: Observer) =>
    poll("the observer knows what kubectl knows", async () => {
      const there = await truth();
      const { objects } = observer;
      const differing = [...there].filter(([name, version]) => objects.get(name) !== version);
      if (differing.length > 0 || objects.size !== there.size)
        throw new Error(`${objects.size} of ${there.size}; ${JSON.stringify(differing.slice(0, 3))}`);
      return true;
    });

  const routeOf = (name: string, hostname = "a.example") =>
    manifest(
      "HTTPRoute",
      { name, namespace: "default" },
      { spec: { hostnames: [hostname], rules: [{ backendRefs: [{ name: "s", port: 80 }] }] } },
    );

  it("starts without the Gateway API's CRDs, and reads them once they are installed", async () => {
    // The regular probe must not be what finds the CRDs.
    const observer = observe({ ...lab.environment, PROBE_MS: "3600000" });
    await isSynced(observer);
    assert.match(last(observer, "reachable")?.version ?? "", /^v1\.38/);
    const core: readonly StoredKind[] = [
      "ClusterTrustBundle",
      "ConfigMap",
      "EndpointSlice",
      "Namespace",
      "Pod",
      "Secret",
      "Service",
    ];
    assert.deepEqual(Object.keys(last(observer, "served")?.kinds ?? {}).toSorted(), core);
    await agrees(observer);
    const crds = [...(await gatewayApiCrds("experimental")), await multiclusterCrds(), await inferencePoolCrd()];
    await lab.kubectl(["apply", "--server-side", ...crds.map((file) => `--filename=${file}`)]);
    const own = path.resolve(import.meta.dirname, "../../crd-types/src/generated/crds");
    await lab.kubectl(["apply", "--server-side", `--filename=${own}/gatewright`, `--filename=${own}/istio`]);
    await poll("all kinds", () =>
      Promise.resolve(
        Object.keys(last(observer, "served")?.kinds ?? {}).length === Object.keys(storedKinds).length || undefined,
      ),
    );
    await apply(routeOf("first"));
    await agrees(observer);
    assert.ok(observer.objects.has("HTTPRoute default/first"));
  });

  it("knows what kubectl knows, with many objects and edits", async () => {
    await apply(...Array.from({ length: 700 }, (_, i) => routeOf(`route-${i}`)));
    const observer = observe();
    await isSynced(observer);
    await agrees(observer);
    await apply(...Array.from({ length: 50 }, (_, i) => routeOf(`route-${i}`, "b.example")));
    await lab.kubectl(["delete", "httproute", ...Array.from({ length: 20 }, (_, i) => `route-${i * 3}`)]);
    await agrees(observer);
    assert.deepEqual(logs(observer), []);
  });

  it("catches up after its resource version has expired", async () => {
    const observer = observe();
    await isSynced(observer);
    await agrees(observer);
    const node = pidInside(observer);
    process.kill(node, "SIGSTOP");
    await lab.kubectl(["delete", "httproute", "route-101", "route-102"]);
    await apply(routeOf("route-103", "c.example"), routeOf("new"));
    await lab.stop("kube-apiserver", "SIGKILL");
    await startApiServer();
    await apply(routeOf("newer"));
    process.kill(node, "SIGCONT");
    await agrees(observer);
    // The restarted API server lacks the missed events, so the source must have listed again.
    process.kill(node, "SIGUSR2");
    const { lists } = await poll("lists", () => Promise.resolve(last(observer, "lists")));
    assert.ok((lists["HTTPRoute"] ?? 0) >= 2);
  });

  it("recovers from an outage of the API server, and logs it once", async () => {
    const observer = observe();
    await isSynced(observer);
    await lab.stop("kube-apiserver", "SIGKILL");
    const outages = () => logs(observer).filter((line) => /cannot be reached.*; trying again/.test(line));
    // By then, every watch has failed several times.
    await poll("the view is stale", () =>
      Promise.resolve(logs(observer).find((line) => line.includes("may miss changes"))),
    );
    assert.equal(outages().length, 1, logs(observer).join("\n"));
    await startApiServer();
    await apply(routeOf("after"));
    await lab.kubectl(["delete", "httproute", "route-110"]);
    await agrees(observer);
    // On a busy machine, the new server may end or stall while it starts, which is another outage.
    await poll("one recovery is logged for each outage", () => {
      const recoveries = logs(observer).filter((line) => line.includes("is reachable again"));
      return Promise.resolve(recoveries.length === outages().length || undefined);
    });
    assert.equal(Object.keys(last(observer, "served")?.kinds ?? {}).length, Object.keys(storedKinds).length);
  });

  it("runs with a pod's credentials, and follows changes of its permissions", async () => {
    const account = { kind: "ServiceAccount", apiVersion: "v1", metadata: { name: "reader", namespace: "default" } };
    const rights = (...rules: readonly object[]) => ({
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRole",
      metadata: { name: "reader" },
      rules: rules.map((rule) => ({ ...rule, verbs: ["get", "list", "watch"] })),
    });
    const common = [
      { apiGroups: [""], resources: ["configmaps", "namespaces", "services"] },
      { apiGroups: ["discovery.k8s.io", "gateway.networking.k8s.io", "config.aether.io"], resources: ["*"] },
      {
        apiGroups: ["certificates.k8s.io", "extensions.istio.io", "networking.istio.io", "gateway.networking.x-k8s.io"],
        resources: ["*"],
      },
    ];
    const secrets = { apiGroups: [""], resources: ["secrets"] };
    const binding = {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRoleBinding",
      metadata: { name: "reader" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "reader" },
      subjects: [{ kind: "ServiceAccount", name: "reader", namespace: "default" }],
    };
    const secret = manifest("Secret", { name: "cert", namespace: "default" }, { stringData: { a: "b" } });
    await apply(account, rights(...common), binding, secret);
    const at = path.join(folder, "account");
    await mkdir(at);
    await writeFile(path.join(at, "token"), await lab.kubectl(["create", "token", "reader"]));
    const authority = ["get", "configmap", "kube-root-ca.crt", "--output=jsonpath={.data.ca\\.crt}"];
    await poll("the cluster's authority", async () => (await lab.kubectl(authority)) || undefined);
    await writeFile(path.join(at, "ca.crt"), await lab.kubectl(authority));
    await writeFile(path.join(at, "namespace"), "default");
    const observer = observe({
      PATH: process.env["PATH"],
      KUBERNETES_SERVICE_HOST: addresses.apiServerService,
      KUBERNETES_SERVICE_PORT: "443",
      SERVICE_ACCOUNT_FOLDER: at,
    });
    await poll("rights for Secrets are missed", () =>
      Promise.resolve(
        logs(observer).some((line) => /Secret cannot be read: 403 Forbidden: secrets is forbidden/.test(line)) ||
          undefined,
      ),
    );
    assert.equal(last(observer, "reachable")?.namespace, "default");
    assert.equal(last(observer, "synced"), undefined);
    await apply(rights(...common, secrets));
    await isSynced(observer);
    await agrees(observer);
    assert.ok(observer.objects.has("Secret default/cert"));
    await apply(rights(secrets));
    await lab.stop("kube-apiserver", "SIGKILL");
    await startApiServer();
    await poll("rights are missed", () =>
      Promise.resolve(logs(observer).some((line) => line.includes("HTTPRoute cannot be read: 403")) || undefined),
    );
    const { size } = observer.objects;
    await apply({ ...secret, metadata: { name: "other", namespace: "default" } });
    await poll("others go on", () => Promise.resolve(observer.objects.has("Secret default/other") || undefined));
    assert.equal(observer.objects.size, size + 1);
    await apply(rights(...common, secrets));
    await agrees(observer);
  });

  it("says what is wrong with its credentials", async () => {
    const config = JSON.parse(await lab.kubectl(["config", "view", "--raw", "--output=json"])) as {
      users: { user: object }[];
    };
    const file = path.join(folder, "wrong");
    await writeFile(
      file,
      JSON.stringify({ ...config, users: config.users.map((one) => ({ ...one, user: { token: "wrong" } })) }),
    );
    const observer = observe({ ...lab.environment, KUBECONFIG: file });
    const problem = await poll("a problem", () => Promise.resolve(last(observer, "problem")));
    assert.match(problem.message, /answered 401 Unauthorized/);
  });

  it("drops a kind whose CRD is removed", async () => {
    const route = {
      ...routeOf("tcp"),
      kind: "TCPRoute",
      spec: { rules: [{ backendRefs: [{ name: "s", port: 80 }] }] },
    };
    await apply(route);
    const observer = observe();
    await isSynced(observer);
    assert.ok(observer.objects.has("TCPRoute default/tcp"));
    await lab.kubectl(["delete", "crd", "tcproutes.gateway.networking.k8s.io"]);
    await poll("it is gone", () =>
      Promise.resolve("TCPRoute" in (last(observer, "served")?.kinds ?? {}) ? undefined : true),
    );
    assert.ok(!observer.objects.has("TCPRoute default/tcp"));
    await agrees(observer);
  });

  /** `nsenter` becomes the program that it starts: the number is the same. */
  function pidInside({ process: { pid } }: Observer): number {
    assert.ok(pid !== undefined);
    return pid;
  }
}
