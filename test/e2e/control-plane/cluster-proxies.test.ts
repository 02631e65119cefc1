// The proxies of Gateways in a cluster, from the image and the charts to the last request.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import { text } from "node:stream/consumers";
import { untilEachEnvoyServes } from "../../cluster/support/each-envoy.ts";
import { installGatewright } from "../../conformance/installation.ts";
import { describeInLab } from "../../lab/testing/lab-mode.ts";
import { ownLab } from "../../lab/testing/own-lab.ts";
import { poll } from "../../support/wait.ts";
import { bareManifest, manifest } from "../../support/manifest.ts";
import type { LoadResult } from "../../support/request-load.ts";

describeInLab("proxies in a cluster", function () {
  this.timeout(180_000);
  describeProxies();
});

const name = "web-gatewright";

const gateway = (more = {}) =>
  bareManifest("Gateway", "web", {
    gatewayClassName: "gatewright",
    listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
    ...more,
  });
const parameters = (parameterName: string) => ({
  infrastructure: { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: parameterName } },
});
const meshConfig = (proxy: object) => bareManifest("MeshConfig", "proxies", { proxy });
const backend = [
  bareManifest("Deployment", "echo", {
    selector: { matchLabels: { app: "echo" } },
    template: {
      metadata: { labels: { app: "echo" } },
      spec: {
        securityContext: { runAsNonRoot: true, runAsUser: 65_532, seccompProfile: { type: "RuntimeDefault" } },
        containers: [
          {
            name: "echo",
            image: "gateway-api/conformance/echo-basic:v1",
            env: [
              { name: "POD_NAME", value: "echo" },
              { name: "NAMESPACE", value: "shop" },
            ],
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
          },
        ],
      },
    },
  }),
  bareManifest("Service", "echo", { selector: { app: "echo" }, ports: [{ port: 8080, targetPort: 3000 }] }),
  bareManifest("HTTPRoute", "web", {
    parentRefs: [{ name: "web" }],
    rules: [{ backendRefs: [{ name: "echo", port: 8080 }] }],
  }),
];

function describeProxies(): void {
  const { lab, folder, startLab, removeLab } = ownLab("deployer");

  before(async function () {
    this.timeout(30 * 60_000);
    await startLab();
    const { signal } = new AbortController();
    await installGatewright(lab, { folder, report: () => undefined, signal, replicas: 2, version: "test" });
  });
  after(removeLab);

  const apply = (namespace: string, ...items: readonly object[]) =>
    lab.kubectl(
      ["apply", "--server-side", `--namespace=${namespace}`, "--filename=-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    );
  const show = (namespace: string, what: string, format: string) =>
    lab.kubectl(["get", what, `--namespace=${namespace}`, `--output=jsonpath=${format}`]);
  const waitFor = (namespace: string, what: string, condition: string) =>
    lab.kubectl(["wait", `--for=${condition}`, what, `--namespace=${namespace}`, "--timeout=90s"]);
  const rollout = async (namespace: string, deployment: string) => {
    await lab.kubectl(["rollout", "restart", `deployment/${deployment}`, `--namespace=${namespace}`]);
    await lab.kubectl(["rollout", "status", `deployment/${deployment}`, `--namespace=${namespace}`, "--timeout=120s"]);
  };
  const messageOf = (namespace: string, wanted: RegExp) =>
    poll(`a message like ${wanted}`, async () => {
      const message = await show(namespace, "gateway/web", "{.status.conditions[?(@.type=='Programmed')].message}");
      return wanted.test(message) ? message : undefined;
    });

  /** A namespace in which nothing runs that could do harm. */
  const makeNamespace = (namespace: string) =>
    apply(
      "default",
      manifest("Namespace", { name: namespace, labels: { "pod-security.kubernetes.io/enforce": "restricted" } }),
    );

  async function serve(namespace: string, proxy: object): Promise<string> {
    await makeNamespace(namespace);
    await apply(namespace, ...backend, meshConfig(proxy), gateway(parameters("proxies")));
    await waitFor(namespace, "gateway/web", "condition=Programmed");
    await waitFor(namespace, "deployment/echo", "condition=Available");
    await untilEachEnvoyServes(lab, { namespace, name: "web" }, "web.example");
    const address = await show(namespace, "gateway/web", "{.status.addresses[0].value}");
    const curl = ["curl", "--silent", "--fail", "--max-time", "5", `http://${address}/`];
    await poll("the Service leads to the Envoys", async () => (await lab.run(curl)).code === 0 || undefined);
    return address;
  }

  /** Asks the address all the time while something is done. */
  async function loadWhile(address: string, work: () => Promise<unknown>): Promise<LoadResult> {
    const script = path.resolve(import.meta.dirname, "../../support/request-load.ts");
    const [program = "", ...args] = lab.inside([process.execPath, "--conditions=source", script, address]);
    const child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
    const exit = once(child, "exit");
    try {
      await work();
    } finally {
      child.stdin.end();
    }
    const output = await text(child.stdout);
    await exit;
    return JSON.parse(output) as LoadResult;
  }

  /** The versions of all generated objects in a namespace. */
  const versions = (namespace: string) =>
    lab.kubectl([
      "get",
      "deployments,services,secrets,configmaps,serviceaccounts,poddisruptionbudgets",
      `--namespace=${namespace}`,
      "--selector=app.kubernetes.io/managed-by=gatewright",
      "--output=jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.resourceVersion}{'\\n'}{end}",
    ]);

  it("fail no request when they are replaced, all of them or one", async () => {
    const address = await serve("rolling", { replicas: 2, drainSeconds: 5 });
    const pods = () =>
      show("rolling", "pods", "{.items[?(@.metadata.labels.app\\.kubernetes\\.io/component=='proxy')].metadata.name}");
    const { answered, failures } = await loadWhile(address, async () => {
      await rollout("rolling", name);
      await poll("the old ones are gone", async () => ((await pods()).split(" ").length === 2 ? true : undefined));
      const [first = ""] = (await pods()).split(" ");
      // Waits until it is gone.
      await lab.kubectl(["delete", "pod", first, "--namespace=rolling"]);
    });
    assert.deepEqual(failures, []);
    assert.ok(answered > 100, `${answered} answers`);
  });

  it("are unchanged by a restart of the operator", async () => {
    const address = await serve("quiet", { replicas: 2 });
    await waitFor("quiet", `poddisruptionbudget/${name}`, "jsonpath={.status.currentHealthy}=2");
    const before = await poll("peace", async () => {
      const first = await versions("quiet");
      await lab.kubectl(["rollout", "status", `deployment/${name}`, "--namespace=quiet", "--timeout=60s"]);
      return first === (await versions("quiet")) ? first : undefined;
    });
    assert.equal(before.trim().split("\n").length, 6, before);
    const { answered, failures } = await loadWhile(address, () => rollout("gatewright-system", "gatewright"));
    // A write of the new leader to another object: by then it has looked at all of them.
    await apply("quiet", { ...gateway(parameters("proxies")), metadata: { name: "later" } });
    await waitFor("quiet", "gateway/later", "condition=Programmed");
    const later = (await versions("quiet")).split("\n").filter((line) => !line.includes("later-"));
    assert.equal(later.join("\n"), before);
    assert.deepEqual(failures, []);
    assert.ok(answered > 100, `${answered} answers`);
  });

  it("are restored when somebody changes or deletes their objects", async () => {
    await serve("mended", { replicas: 2 });
    await lab.kubectl(["scale", `deployment/${name}`, "--replicas=5", "--namespace=mended"]);
    await poll("two are wanted again", async () =>
      (await show("mended", `deployment/${name}`, "{.spec.replicas}")) === "2" ? true : undefined,
    );
    const uid = await show("mended", `service/${name}`, "{.metadata.uid}");
    await lab.kubectl(["delete", "service", name, "--namespace=mended"]);
    await poll("there is another Service", async () =>
      (await show("mended", `service/${name}`, "{.metadata.uid}")) === uid ? undefined : true,
    );
  });

  it("keep address and pods while their Gateway has a mistake, and go when it goes", async () => {
    const address = await serve("mistaken", {});
    await apply("mistaken", gateway(parameters("missing")));
    await messageOf("mistaken", /MeshConfig mistaken\/missing does not exist/);
    await apply("mistaken", gateway(parameters("proxies")));
    await waitFor("mistaken", "gateway/web", "condition=Programmed");
    assert.equal(await show("mistaken", "gateway/web", "{.status.addresses[0].value}"), address);
    await lab.kubectl(["delete", "gateway", "web", "--namespace=mistaken"]);
    await poll("nothing is left", async () => ((await versions("mistaken")) === "" ? true : undefined));
  });

  it("have their problems reported in the Gateway's status", async () => {
    for (const namespace of ["limited", "taken", "imageless"]) await makeNamespace(namespace);
    await apply("limited", {
      apiVersion: "v1",
      kind: "ResourceQuota",
      metadata: { name: "none" },
      spec: { hard: { "services.loadbalancers": "0" } },
    });
    // A quota limits nothing until its controller has written its status.
    await poll(
      "the quota applies",
      async () => (await show("limited", "resourcequota/none", "{.status.hard}")) || undefined,
    );
    await apply("taken", bareManifest("Service", name, { ports: [{ port: 1 }] }));
    await apply("imageless", meshConfig({ image: "example.com/no-such-image" }), gateway(parameters("proxies")));
    for (const namespace of ["limited", "taken"]) await apply(namespace, gateway());
    await messageOf("limited", /Service limited\/web-gatewright cannot be applied: 403 Forbidden: .*exceeded quota/);
    await messageOf("taken", /Service taken\/web-gatewright exists already, and Gatewright has not created it/);
    await messageOf("imageless", /^0 of 1 proxies are ready: (ErrImagePull|ImagePullBackOff)/);
    assert.equal(await show("taken", `service/${name}`, "{.spec.ports[0].port}"), "1");
  });

  it("are all that the operator may touch", async () => {
    await makeNamespace("guarded");
    await apply("guarded", manifest("Secret", { name: "theirs" }, { data: { key: "eA==" } }));
    const asOperator = (...args: readonly string[]) =>
      lab.kubectl([...args, "--namespace=guarded", "--as=system:serviceaccount:gatewright-system:gatewright"]);
    const refused = /denied request: Gatewright may only/;
    await assert.rejects(asOperator("delete", "secret", "theirs"), refused);
    const marked = JSON.stringify({ metadata: { labels: { "app.kubernetes.io/managed-by": "gatewright" } } });
    await assert.rejects(asOperator("patch", "secret", "theirs", "--type=merge", `--patch=${marked}`), refused);
    await assert.rejects(asOperator("create", "secret", "generic", "unmarked"), refused);
    await assert.rejects(asOperator("create", "clusterrole", "more", "--verb=get", "--resource=pods"), /cannot create/);
  });
}
