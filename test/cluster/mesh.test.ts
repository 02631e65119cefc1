// The mesh as the charts install it, in a lab with two nodes. Clients run on the second node, backends on the first.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { installGatewright } from "../conformance/installation.ts";
import { httpFilter, stamp } from "../e2e/support/filters.ts";
import { route } from "../e2e/support/mesh-shop.ts";
import { mustRun } from "../lab/index.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { podOf, shellImage } from "../lab/testing/pod.ts";
import { poll } from "../support/wait.ts";
import { manifestText } from "../support/manifest.ts";
import { systemNamespace } from "./support/manifests.ts";
import { ownLab } from "../lab/testing/own-lab.ts";

describeInLab("the mesh in a cluster", function () {
  this.timeout(10 * 60_000);
  describeMesh();
});

const nodes = `${systemNamespace}-mesh`;
const proxies = "--selector=app.kubernetes.io/component=node";

const client = (name: string, spec: object = {}, script = "sleep infinity") =>
  podOf({ name, script, spec: { nodeName: "node-2", terminationGracePeriodSeconds: 1, ...spec } });

const cart = `
${podOf({
  name: "cart",
  image: "gateway-api/conformance/echo-advanced",
  container: {
    args: ["--port=8080", "--grpc=7070", "--port=8443", "--tls=8443", "--crt=/cert.crt", "--key=/cert.key"],
  },
  spec: { nodeName: "node" },
})}
---
apiVersion: v1
kind: Service
metadata: { name: cart }
spec:
  selector: { app: cart }
  ports:
    - { name: http, port: 80, targetPort: 8080 }
    - { name: grpc, port: 7070 }
    - { name: https, port: 443, targetPort: 8443 }
    - { name: secured, port: 81, targetPort: 8443 }
`;

const edge = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: edge }
spec: { gatewayClassName: gatewright, listeners: [{ name: http, port: 80, protocol: HTTP }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: edge }
spec: { parentRefs: [{ name: edge }], rules: [{ backendRefs: [{ name: cart, port: 80 }] }] }
`;

/** The Service has no endpoints of its own. */
const passedThrough = `
apiVersion: v1
kind: Service
metadata: { name: front }
spec: { ports: [{ name: https, port: 443 }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: { name: front }
spec:
  hostnames: [front.shop]
  parentRefs: [{ group: "", kind: Service, name: front }]
  rules: [{ backendRefs: [{ name: cart, port: 443 }] }]
`;

const secured = (authority: string, hostname: string) => `
${manifestText("ConfigMap", { name: "ca" }, { data: { "ca.crt": authority } })}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: { name: secured }
spec:
  targetRefs: [{ group: "", kind: Service, name: cart, sectionName: secured }]
  validation: { hostname: ${hostname}, caCertificateRefs: [{ group: "", kind: ConfigMap, name: ca }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: secured }
spec:
  parentRefs: [{ group: "", kind: Service, name: cart, port: 81 }, { group: "", kind: Service, name: cart, port: 443 }]
  rules: [{ backendRefs: [{ name: cart, port: 81 }] }]
`;

const matches = (read: () => Promise<string>, pattern: RegExp) =>
  poll(String(pattern), async () => {
    const text = await read();
    assert.match(text, pattern);
    return text;
  });

const plain = /^HTTP\/1.1 200(?!.*x-route)/s;

function describeMesh(): void {
  const { lab, folder, startLab, removeLab } = ownLab("mesh");
  const kubectl = (namespace: string, ...args: readonly string[]) => lab.kubectl([`--namespace=${namespace}`, ...args]);
  const apply = (namespace: string, text: string) =>
    lab.kubectl([`--namespace=${namespace}`, "apply", "--filename=-"], `---\n${text}`);
  const field = (namespace: string, object: string, at: string) => () =>
    kubectl(namespace, "get", object, `--output=jsonpath={${at}}`);
  const curl =
    (namespace: string, url = "http://cart.shop/", pod = "client") =>
    () =>
      kubectl(namespace, "exec", pod, "--", "curl", "-sSik", "--http1.1", "--max-time", "5", url);
  const onNode = async (node: string, ...command: readonly string[]) => {
    const pod = await kubectl(nodes, "get", "pods", proxies, `--field-selector=spec.nodeName=${node}`, "--output=name");
    return await kubectl(nodes, "exec", pod.trim(), "--", ...command);
  };
  const rolledOut = (namespace: string, kind: string) =>
    kubectl(namespace, "rollout", "status", kind, "--timeout=180s");
  const nodesReplaced = async () => {
    await rolledOut(nodes, "daemonset");
    await matches(field(nodes, "pods", ".items[*].status.containerStatuses[0].ready"), /^true true true true$/);
  };
  const stopOperator = async () => {
    await kubectl(systemNamespace, "scale", "deployment/gatewright", "--replicas=0");
    await matches(field(systemNamespace, "pods", ".items[*].metadata.name"), /^$/);
  };
  const startOperator = async () => {
    await kubectl(systemNamespace, "scale", "deployment/gatewright", "--replicas=1");
    await rolledOut(systemNamespace, "deployment");
  };

  /** The distinct outcomes of the requests that blog's client sends during some work. */
  async function outcomesDuring(work: () => Promise<unknown>, timeoutSeconds = 5): Promise<readonly string[]> {
    const send = `curl -s -o /dev/null -m ${timeoutSeconds} -w '%{http_code} %header{x-route}\\n' http://cart.shop/`;
    const load = kubectl(
      "blog",
      "exec",
      "client",
      "--",
      "bash",
      "-c",
      `until [ -e /tmp/end ]; do ${send}; done; rm /tmp/end`,
    );
    try {
      await work();
    } finally {
      await kubectl("blog", "exec", "client", "--", "touch", "/tmp/end");
    }
    return [...new Set((await load).trim().split(/ *\n/))].toSorted();
  }

  before(async () => {
    await startLab({ secondNode: true });
    await lab.addImage(shellImage);
    // The operator and Gateways stay on the first node; the DaemonSet tolerates this.
    await lab.kubectl(["cordon", "node-2"]);
    await installGatewright(lab, { folder, replicas: 1, version: "v0", mesh: true });
    for (const namespace of ["shop", "blog"]) {
      await lab.kubectl(["create", "namespace", namespace]);
      await poll("the default account", () => apply(namespace, client("client")));
    }
    await apply("shop", cart);
    for (const namespace of ["shop", "blog"]) await matches(curl(namespace), plain);
  });

  after(removeLab);

  it("runs on both nodes with NET_ADMIN as its only capability", async () => {
    assert.equal(await field(nodes, "daemonset/gatewright-node", ".status.numberReady")(), "2");
    const script = "fs.readFileSync('/proc/1/status', 'utf8')";
    assert.match(
      await kubectl(nodes, "exec", "daemonset/gatewright-node", "--", "node", "-p", script),
      /CapEff:\s0+1000$/m,
    );
  });

  it("applies one HTTPFilter at the edge and in the mesh, and leaves gRPC and TLS working", async () => {
    await apply("shop", edge);
    await apply("shop", httpFilter("mark", stamp("x-mark", "cart"), { targets: ["cart"] }).replace("team-a", "shop"));
    const address = await matches(field("shop", "gateway/edge", ".status.addresses[0].value"), /\d/);
    await matches(curl("blog", `http://${address}/`), /x-mark: cart/);
    await matches(curl("blog"), /x-mark: cart/);
    await matches(() => kubectl("shop", "exec", "cart", "--", "client", "grpc://cart.shop:7070"), /x-mark:cart/i);
    assert.match(await curl("blog", "https://cart.shop/")(), /^HTTP\/1.1 200(?!.*x-mark)/s);
    await matches(
      field("shop", "httpfilter/mark", ".status.ancestors[*].ancestorRef.kind"),
      /^(Service Gateway|Gateway Service)$/,
    );
    await kubectl("shop", "delete", "gateway/edge", "httproute/edge", "httpfilter/mark");
  });

  it("routes each namespace by its own route to a pod on the other node, which sees the client's address", async () => {
    await apply("shop", route("shop", "cart", "producer"));
    await apply("blog", route("blog", "cart", "consumer"));
    for (const [namespace, mark] of Object.entries({ blog: /x-route: consumer/, shop: /x-route: producer/ })) {
      const response = await matches(curl(namespace), mark);
      assert.equal(/^IP=(.*)$/m.exec(response)?.[1], await field(namespace, "pod/client", ".status.podIP")());
      await matches(field(namespace, "httproute/cart", ".status.parents[*].conditions[*].status"), /^True True True$/);
    }
  });

  it("says in a route's status that a node's network plugin translates Services before the mesh captures them", async () => {
    const nft = (text: string) => mustRun(["ip", "netns", "exec", `gatewright-${lab.name}.2`, "nft", text]);
    const [service, backend, tested] = await Promise.all([
      field("shop", "service/cart", ".spec.clusterIP")(),
      field("shop", "pod/cart", ".status.podIP")(),
      field(nodes, "service/gatewright-capture-test", ".spec.clusterIP")(),
    ]);
    const status = field("shop", "httproute/cart", ".status.parents[*].conditions[?(@.type=='Programmed')]");
    await matches(status, /applies on 2 of 2 nodes/);
    await nft(`table ip plugin {
      chain services { type nat hook prerouting priority -150; ip daddr ${service} tcp dport 80 dnat to ${backend}:8080; };
      chain without-endpoints { type filter hook prerouting priority -300; ip daddr ${tested} reject; }; }`);
    try {
      assert.match(await curl("shop")(), plain);
      const failed = /1 of 2 nodes: the capture test fails on node-2.*"CaptureFailed","status":"False"/;
      await poll("the status", async () => failed.exec(await status()) ?? undefined, 120_000);
    } finally {
      await nft("delete table ip plugin");
    }
    await matches(status, /applies on 2 of 2 nodes/);
  });

  it("applies a consumer's route to the very first request of its new pods, and to no other namespace's", async () => {
    const script = "curl -si http://cart.shop/; echo done; sleep infinity";
    for (const name of ["first", "second", "third"])
      for (const [namespace, mark] of Object.entries({ blog: /x-route: consumer/, shop: /x-route: producer/ })) {
        await apply(namespace, client(name, {}, script));
        assert.match(await matches(() => kubectl(namespace, "logs", name), /done/), mark);
        await kubectl(namespace, "delete", "pod", name, "--wait=false");
      }
  });

  it("tells each node the addresses of its own pods only", async () => {
    const addresses = await Promise.all(
      ["cart", "client"].map((pod) => field("shop", `pod/${pod}`, ".status.podIP")()),
    );
    for (const [index, node] of ["node", "node-2"].entries()) {
      const known = (await onNode(node, "nft", "list", "set", "inet", "gatewright", "pods4")).split(/[\s,]+/);
      assert.deepEqual(
        addresses.filter((address) => known.includes(address)),
        [addresses[index]],
      );
    }
  });

  it("gives each node a certificate for its own name, by a token that the API server refuses", async () => {
    const read = (node: string, file: string, as: string) =>
      onNode(node, "node", "-p", `const text = fs.readFileSync("${file}", "utf8"); ${as}`);
    for (const node of ["node", "node-2"]) {
      const subject = "new (require('crypto').X509Certificate)(text).subject";
      assert.equal((await read(node, "/tmp/gatewright-node/identity/pair.pem", subject)).trim(), `CN=node:${node}`);
    }
    const token = (await read("node", "/etc/gatewright/token/token", "text")).trim();
    const review = JSON.stringify({ apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", spec: { token } });
    assert.match(await lab.kubectl(["create", "--filename=-", "--output=jsonpath={.status}"], review), /audience/);
  });

  it("writes rules that the node's own nft can read", async () => {
    assert.match(
      await mustRun(["ip", "netns", "exec", `gatewright-${lab.name}.2`, "nft", "list", "ruleset"]),
      /set pods4/,
    );
  });

  it("does not capture a pod in the node's network", async () => {
    await apply("blog", client("host", { hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" }));
    await matches(curl("blog", undefined, "host"), plain);
  });

  it("keeps the node's admin socket and key from other pods, also from those in the node's network", async () => {
    const files = [
      "/tmp/gatewright-node/envoy/admin.sock",
      "/etc/gatewright/identity/tls.key",
      "/tmp/gatewright-node/identity/pair.pem",
      "/etc/gatewright/token/token",
    ];
    assert.match(await onNode("node-2", "node", "-p", `${JSON.stringify(files)}.every(fs.existsSync)`), /true/);
    const address = await field("blog", "pod/client", ".status.hostIP")();
    for (const pod of ["client", "host"]) {
      const run = (...command: readonly string[]) => kubectl("blog", "exec", pod, "--", ...command);
      for (const file of files) await assert.rejects(run("ls", file), /No such file/);
      // An abstract socket needs no file, only the same network.
      assert.doesNotMatch(await run("cat", "/proc/net/unix"), /@.*(envoy|admin)/);
      for (const port of [15_020, 15_090])
        assert.match(await curl("blog", `http://${address}:${port}/config_dump`, pod)(), /^HTTP\/1.1 404/);
    }
    await assert.rejects(
      kubectl(nodes, "get", "secret/gatewright-node", "--as=system:serviceaccount:blog:default"),
      /Forbidden/,
    );
  });

  it("passes TLS through to the backend of a TLSRoute", async () => {
    await apply("shop", passedThrough);
    await matches(curl("blog", "https://front.shop/"), /ServicePort=8443/);
    await matches(field("shop", "tlsroute/front", ".status.parents[*].conditions[*].status"), /^True True True$/);
    await kubectl("shop", "delete", "tlsroute/front");
  });

  it("originates TLS by a BackendTLSPolicy, and reports each parent of a route", async () => {
    const authority = await readFile(path.join(lab.folder, "pki/echo.crt"), "utf8");
    await apply("shop", secured(authority, "echo"));
    await matches(curl("blog", "http://cart.shop:81/"), /ServicePort=8443/);
    await matches(field("shop", "backendtlspolicy/secured", ".status.ancestors[*].ancestorRef.name"), /^cart$/);
    const reasons = ".status.parents[*].conditions[?(@.type=='Accepted')].reason";
    await matches(field("shop", "httproute/secured", reasons), /^Accepted NoMatchingParent$/);
    await apply("shop", secured(authority, "another"));
    await matches(curl("blog", "http://cart.shop:81/"), /^HTTP\/1.1 503/);
  });

  slow.it("keeps a consumer's route while the operator stops and starts", async () => {
    // No status is rewritten either. https://github.com/istio/istio/issues/58865
    const version = field("shop", "httproute/secured", ".metadata.resourceVersion");
    const earlier = await version();
    const outcomes = await outcomesDuring(async () => {
      await stopOperator();
      await apply("shop", route("shop", "cart", "edited"));
      await startOperator();
      await matches(curl("shop"), /x-route: edited/);
      await matches(field("shop", "httproute/cart", ".status.parents[0].conditions[0].observedGeneration"), /^2$/);
    });
    assert.equal(await version(), earlier);
    assert.deepEqual(outcomes, ["200 consumer"]);
  });

  slow.it(
    "restores the nodes' Secret, and neither loses a request nor skips a route while the DaemonSet restarts",
    async () => {
      await kubectl(nodes, "delete", "secret/gatewright-node");
      const outcomes = await outcomesDuring(async () => {
        await kubectl(nodes, "rollout", "restart", "daemonset");
        await nodesReplaced();
      });
      assert.deepEqual(outcomes, ["200 consumer"]);
      assert.doesNotMatch(await kubectl(nodes, "logs", "daemonset/gatewright-node"), /cannot/);
    },
  );

  it("names the metrics port for PodMonitors", () =>
    matches(
      field(nodes, "daemonset/gatewright-node", ".spec.template..ports[?(@.name=='metrics')].containerPort"),
      /^15090$/,
    ));

  slow.it("neither loses a request nor skips a route while pods are deleted, if the mesh fails closed", async () => {
    const setMode = (failureMode: string) =>
      kubectl(
        systemNamespace,
        "patch",
        "meshconfig/mesh",
        "--type=merge",
        `--patch=${JSON.stringify({ spec: { mesh: { failureMode } } })}`,
      );
    const captures = () => onNode("node-2", "nft", "list", "set", "inet", "gatewright", "services4");
    await setMode("Closed");
    await matches(captures, /^(?!.* 80 timeout 5m).* \. 80\b/s);
    const outcomes = await outcomesDuring(async () => {
      await kubectl(nodes, "delete", "pods", "--all");
      await nodesReplaced();
    }, 60);
    assert.deepEqual(outcomes, ["200 consumer"]);
    await setMode("Open");
    await matches(captures, / 80 timeout 5m/);
  });

  slow.it("captures again after a node has lost all its processes and rules", async () => {
    await lab.stop("node-2", "SIGKILL");
    await mustRun([
      "ip",
      "netns",
      "exec",
      `gatewright-${lab.name}.2`,
      "sh",
      "-c",
      "nft delete table inet gatewright && ip rule delete priority 90",
    ]);
    await lab.start("node-2");
    await matches(curl("blog"), /x-route: consumer/);
    await matches(curl("shop"), /x-route: edited/);
  });

  slow.it("keeps its settings when the XMesh loses its MeshConfig", async () => {
    await kubectl(systemNamespace, "delete", "meshconfig/mesh");
    await matches(field("shop", "xmesh/gatewright", ".status.conditions"), /keeps its last valid.*InvalidParameters/);
    await apply("blog", route("blog", "cart", "kept"));
    await matches(curl("blog"), /x-route: kept/);
  });

  slow.it("releases Services and statuses if the XMesh was deleted while the operator was down", async () => {
    await stopOperator();
    await lab.kubectl(["delete", "xmesh/gatewright"]);
    await startOperator();
    for (const namespace of ["shop", "blog"]) {
      await matches(curl(namespace), plain);
      await matches(field(namespace, "httproute/cart", ".status.parents[*].controllerName"), /^$/);
    }
  });

  slow.it("is switched on and off as docs/reference/mesh.md says", async () => {
    const manual = await readFile(new URL("../../docs/reference/mesh.md", import.meta.url), "utf8");
    const [enabling = "", xmesh = "", split = ""] = manual.match(/(?<=```yaml\n)[^`]*/g) ?? [];
    const [removal = ""] = /(?<=`kubectl )[^`]* delete daemonset[^`]*/.exec(manual) ?? [];
    const captures = () => onNode("node-2", "nft", "list", "table", "inet", "gatewright");
    const second = { args: ["--port=8080"] };
    await apply("shop", podOf({ name: "cart-v2", image: "gateway-api/conformance/echo-advanced", container: second }));
    await kubectl("shop", "expose", "pod/cart-v2", "--port=80", "--target-port=8080");
    const hundred = curl("blog", "http://cart.shop/[1-100]");
    const [isSplit, isDirect] = [
      /^(?=.*Hostname=cart\n).*Hostname=cart-v2/s,
      /^(?!.*Hostname=cart-v2).*Hostname=cart\n/s,
    ];

    await apply(systemNamespace, enabling);
    await apply("shop", split);
    await matches(hundred, isSplit);
    assert.match(await captures(), / \. 80 timeout/);
    await apply(systemNamespace, enabling.replace("enabled: true", "enabled: false"));
    await matches(captures, /^(?!.* \. 80 timeout)/s);
    assert.match(await hundred(), isDirect);

    await apply(systemNamespace, xmesh);
    await matches(hundred, isSplit);
    await stopOperator();
    await lab.kubectl(removal.split(" "));
    await matches(() => kubectl(nodes, "get", "pods", proxies, "--output=name"), /^$/);
    assert.match(await hundred(), isDirect);
  });
}
