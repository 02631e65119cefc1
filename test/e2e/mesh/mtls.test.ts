// Enrolled Services on one node, which is both the caller's and the receiver's: real rules, Envoy, agent and testing pod.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { needNetworks, type PodResponse } from "../../../operator/src/mesh/node/testing/index.ts";
import { poll } from "../../support/wait.ts";
import {
  account,
  createRoot,
  type MtlsNode,
  openMtlsNode,
  type PodName,
  policy,
  type Root,
} from "../support/mesh-mtls.ts";
import { eventually } from "../support/mesh-node.ts";
import { clusterIPs, clusterIPv6, startLoad, url } from "../support/mesh-shop.ts";

const guard = `
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: guard, namespace: shop }
spec:
  targetRefs: [{ name: cart, sectionName: http }]
  rbac: { action: DENY, policies: [{ name: admin, permissions: [{ pathPrefix: /admin }] }] }
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: stamp, namespace: shop }
spec:
  targetRefs: [{ name: cart, sectionName: http }]
  filter: envoy.filters.http.header_mutation
  typedConfig:
    "@type": type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute
    mutations:
      requestMutations: [{ append: { header: { key: x-seen, value: "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%" } } }]
`;

const routeTo = (parent: string, rule: string) => `
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: ${parent}, namespace: shop }
spec:
  parentRefs: [{ group: "", kind: Service, name: ${parent}, port: 80 }]
  rules: [${rule}]
`;

const statusOf = (answer: PodResponse) =>
  answer.kind === "response" ? answer.status : answer.message.split(" ", 2).join(" ");
const has = (status: number | string) => (answer: PodResponse) => statusOf(answer) === status;
const refused = "connect ECONNREFUSED";

function headersOf(answer: PodResponse): Readonly<Record<string, string | undefined>> {
  assert.ok(answer.kind === "response" && answer.status === 200, JSON.stringify(answer));
  return JSON.parse(answer.body).headers;
}

const callerOf = (answer: PodResponse) =>
  headersOf(answer)["x-forwarded-client-cert"]?.split("URI=spiffe://cluster.local/")[1];

for (const [isBridged, source] of [
  [false, "node"],
  [true, "client"],
] as const)
  describe(`mTLS between ${isBridged ? "bridged" : "routed"} pods, with the ${source}'s address as the source`, function () {
    this.timeout(180_000);
    let node: MtlsNode;
    let root: Root;
    /** For what depends neither on the bridge nor on the source address. */
    const once = (title: string, body: () => Promise<void>) => isBridged || it(title, body);
    const send = (pod: PodName, order: Parameters<ReturnType<MtlsNode["network"]["pod"]>["send"]>[0] = url) =>
      node.network.pod(pod).send(order);
    const direct = (pod: PodName) => `http://${node.network.pod(pod).address}:8080/`;
    const inPod = (pod: PodName, ...command: readonly string[]) =>
      execFileSync("ip", ["netns", "exec", node.network.pod(pod).namespace, ...command], { encoding: "utf8" });
    const endpoints = (pods: readonly PodName[]) => `
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: cart-1, namespace: shop, labels: { kubernetes.io/service-name: cart } }
addressType: IPv4
ports: [{ name: http, port: 8080 }]
endpoints: [${pods.map((pod) => `{ addresses: [${node.network.pod(pod).address}] }`).join()}]
`;

    before(async () => {
      needNetworks();
      root = await createRoot();
      // A dual-stack node never keeps the client's address.
      const family = source === "client" ? ["--node-address=10.0.0.1"] : [];
      node = await openMtlsNode(root, isBridged, `--source-address=${source}`, ...family);
      node.apply(guard);
      await eventually(() => send("web", `${url}admin`), has(403), 60_000);
    });

    after(async () => node?.close());

    it("enrols a port without failing a request or skipping its guard", async () => {
      assert.equal(statusOf(await send("web", { url: direct("cart"), keepAlive: true })), 200);
      const loads = [
        startLoad(() => send("web")),
        startLoad(async () => {
          const answer = await send("web", `${url}admin`);
          return answer.kind === "response" ? { ...answer, status: answer.status === 403 ? 200 : 999 } : answer;
        }),
      ];
      node.apply(policy("cart", `{ callers: [${account("web")}] }`));
      await node.untilProgrammed("cart", "Enrolling");
      await node.untilProgrammed("cart");
      for (const { answered, failures } of await Promise.all(loads.map((each) => each.stop()))) {
        assert.deepEqual(failures, []);
        assert.ok(answered > 0);
      }
    });

    it("ends a direct connection that is older than the policy", async () => {
      assert.equal((await send("web", { url: direct("cart"), keepAlive: true })).kind, "failed");
    });

    it("tells the backend its caller, and runs the Service's filters once, with the client's address", async () => {
      const forged = {
        "x-forwarded-client-cert": "URI=spiffe://cluster.local/ns/shop/sa/admin",
        "x-forwarded-client_cert": "forged",
        "x-gatewright-client": "192.0.2.1",
      };
      const answer = await send("web", { url, headers: forged });
      const headers = headersOf(answer);
      const { address } = node.network.pod("web");
      assert.equal(callerOf(answer), "ns/shop/sa/web");
      assert.deepEqual(
        [headers["x-seen"], headers["x-forwarded-for"], headers["x-forwarded-proto"]],
        [address, address, "http"],
      );
      assert.doesNotMatch(JSON.stringify(headers), /admin|forged|192\.0\.2\.1|x-gatewright/);
    });

    it("returns 403 to an unlisted caller, and never lends it the connection of another", async () => {
      for (const [pod, status] of [
        ["web", 200],
        ["batch", 403],
        ["blog", 403],
        ["web", 200],
      ] as const)
        assert.equal(statusOf(await send(pod)), status, pod);
    });

    it("refuses plaintext to the pod's address, by a node port, and by another port of the Service", async () => {
      // The bridge has only IPv4.
      const overIPv6 = isBridged ? [] : [`http://[${node.network.pod("cart").address6}]:8080/`];
      for (const target of [direct("cart"), ...overIPv6])
        assert.equal(statusOf(await send("web", target)), refused, target);
      // On a bridge, the kernel does not translate the address of a reset back, so the client ignores it.
      for (const target of ["http://10.0.0.1:30080/", `http://${clusterIPs.cart}:9090/`])
        assert.equal(
          statusOf(await send("web", { url: target, timeoutMs: isBridged ? 1_500 : 60_000 })),
          isBridged ? "timeout" : refused,
          target,
        );
      assert.equal((await send("web", direct("cart").replace("8080", "15002"))).kind, "failed");
    });

    it("refuses a route of the node's Envoy to another Service with the pod's address", async () => {
      node.apply(`
apiVersion: v1
kind: Service
metadata: { name: side, namespace: shop }
spec: { ports: [{ name: http, port: 80 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: side, namespace: shop, labels: { kubernetes.io/service-name: side } }
addressType: IPv4
ports: [{ name: http, port: 8080 }]
endpoints: [{ addresses: [${node.network.pod("cart").address}] }]
---${routeTo("tax", "{ backendRefs: [{ name: side, port: 80 }] }")}`);
      await eventually(() => send("web", `http://${clusterIPs.tax}/`), has(503));
    });

    it("runs the guard after the rewrite of another Service's route", async () => {
      const rewrite = "{ type: URLRewrite, urlRewrite: { path: { type: ReplaceFullPath, replaceFullPath: /admin } } }";
      const backends = "backendRefs: [{ name: cart, port: 80 }]";
      node.apply(
        routeTo(
          "tax",
          `{ matches: [{ path: { value: /harmless } }], filters: [${rewrite}], ${backends} }, { ${backends} }`,
        ),
      );
      const answer = await eventually(() => send("web", `http://${clusterIPs.tax}/`), has(200));
      assert.equal(callerOf(answer), "ns/shop/sa/web");
      assert.equal(statusOf(await send("web", `http://${clusterIPs.tax}/harmless`)), 403);
      node.remove("HTTPRoute shop/tax");
    });

    once("lets no route of another namespace choose the address by which the Service's guards decide", async () => {
      const set =
        "{ name: x-forwarded-for, value: 192.0.2.1 }, { name: x-envoy-external-address, value: 192.0.2.1 }, { name: x-gatewright-client, value: 192.0.2.1 }, { name: x-own, value: kept }";
      node.apply(`
apiVersion: v1
kind: Service
metadata: { name: front, namespace: blog }
spec: { clusterIP: ${clusterIPs.loop}, ports: [{ name: http, port: 80 }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: { name: blog, namespace: shop }
spec: { from: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: blog }], to: [{ group: "", kind: Service }] }
---${routeTo(
        "front",
        `{ filters: [{ type: RequestHeaderModifier, requestHeaderModifier: { set: [${set}] } }],
           backendRefs: [{ name: cart, namespace: shop, port: 80 }] }`,
      ).replace("namespace: shop", "namespace: blog")}`);
      const headers = headersOf(await eventually(() => send("web", `http://${clusterIPs.loop}/`), has(200)));
      const { address } = node.network.pod("web");
      assert.deepEqual([headers["x-own"], headers["x-seen"], headers["x-forwarded-for"]], ["kept", address, address]);
      assert.doesNotMatch(JSON.stringify(headers), /192\.0\.2\.1/);
      assert.match(
        JSON.stringify(node.reconciler.statuses.get("HTTPRoute blog/front")),
        /changing x-forwarded-for has no effect/,
      );
      node.remove("HTTPRoute blog/front");
    });

    once("makes the calls of a filter as the node, which the callers must list", async () => {
      const asking =
        "{ type: ExternalAuth, externalAuth: { protocol: HTTP, backendRef: { name: cart, port: 80 }, http: { allowedResponseHeaders: [x-caller] } } }";
      node.apply(routeTo("tax", `{ filters: [${asking}], backendRefs: [{ name: tax, port: 80 }] }`));
      const tax = () => send("web", `http://${clusterIPs.tax}/`);
      await eventually(tax, has(403));
      node.apply(
        policy(
          "cart",
          `{ callers: [${account("web")}, { type: SPIFFE, spiffe: "spiffe://cluster.local/node/node-1" }] }`,
        ),
      );
      assert.match(
        headersOf(await eventually(tax, has(200)))["x-caller"] ?? "",
        /URI=spiffe:\/\/cluster.local\/node\/node-1$/,
      );
      node.remove("HTTPRoute shop/tax");
    });

    it("carries WebSockets", async () => {
      const answer = await send("web", { url, headers: { connection: "upgrade", upgrade: "websocket" } });
      assert.equal(statusOf(answer), 101);
      assert.match(JSON.stringify(answer), /sa\/web/);
    });

    it("sends no request to an endpoint that is not a pod of the Service", async () => {
      node.apply(endpoints(["tax"]));
      await eventually(() => send("web"), has(503));
      node.apply(endpoints(["cart"]));
      await eventually(() => send("web"), has(200));
    });

    it("lets the kubelet's probes pass", () => {
      assert.match(node.network.run("curl", "-sS", "--noproxy", "*", direct("cart")), /"pod":"cart"/);
    });

    it("applies an edit of the callers to the next request of an open connection", async () => {
      assert.equal(statusOf(await send("batch", { url, keepAlive: true })), 403);
      node.apply(policy("cart", `{ callers: [${account("*")}] }`));
      assert.equal(
        callerOf(await eventually(() => send("batch", { url, keepAlive: true }), has(200))),
        "ns/shop/sa/batch",
      );
      assert.equal(statusOf(await send("blog")), 403);
      node.apply(policy("cart", "{ callers: [] }"));
      await eventually(() => send("batch", { url, keepAlive: true }), has(403));
      node.apply(policy("cart", "{}"));
      assert.equal(callerOf(await eventually(() => send("blog"), has(200))), "ns/blog/sa/blog");
    });

    once("takes calls over IPv6", async () => {
      assert.equal(callerOf(await send("web", `http://[${clusterIPv6}]/`)), "ns/shop/sa/web");
    });

    it("holds a pod in both directions until it is reported", async () => {
      assert.equal(statusOf(await send("late", { url, timeoutMs: 1_500 })), "timeout");
      assert.equal(statusOf(await send("web", { url: direct("late"), timeoutMs: 1_500 })), "timeout");
      assert.match(node.network.run("curl", "-sS", "--noproxy", "*", direct("late")), /"pod":"late"/);
      node.report("late");
      assert.equal(callerOf(await send("late", { url, timeoutMs: 60_000 })), "ns/shop/sa/late");
      assert.equal(statusOf(await send("web", direct("late"))), 200);
      node.report("late", "cart");
      await eventually(() => send("web", direct("late")), has(refused));
      assert.equal(callerOf(await send("late")), "ns/shop/sa/cart");
    });

    it("tries another pod if one refuses the receiver's connection", async () => {
      inPod(
        "late",
        "nft",
        "table ip closing { chain input { type filter hook input priority 0; tcp dport 8080 counter reject with tcp reset; }; }",
      );
      node.apply(endpoints(["cart", "late"]));
      const statuses = new Set<unknown>();
      await poll("a refused connection", async () => {
        for (let count = 0; count < 10; count++) statuses.add(statusOf(await send("web")));
        return /packets [1-9]/.test(inPod("late", "nft", "list table ip closing")) || undefined;
      });
      inPod("late", "nft", "delete table ip closing");
      assert.deepEqual([...statuses], [200]);
    });

    it("lets the next pod with an address neither call as the last one, nor get its requests", async () => {
      const podOf = (answer: PodResponse) =>
        answer.kind === "response" && answer.status === 200 ? JSON.parse(answer.body).pod : undefined;
      node.apply(endpoints(["late"]));
      await node.untilApplied();
      assert.equal(podOf(await send("web")), "late");
      inPod("late", "ip", "link", "set", "eth0", "address", "02:00:00:00:00:99");
      // That has deleted its entry for the node.
      inPod(
        "late",
        "ip",
        "neigh",
        "replace",
        "169.254.1.1",
        "lladdr",
        "ee:ee:ee:ee:ee:ee",
        "dev",
        "eth0",
        "nud",
        "permanent",
      );
      node.network.run("ip", "neigh", "flush", "to", node.network.pod("late").address);
      assert.equal(statusOf(await send("late", { url, timeoutMs: 1_500 })), "timeout");
      node.report("late", "next");
      await eventually(() => send("web", direct("late")), has(200), 60_000);
      for (let count = 0; count < 4; count++) assert.equal(podOf(await send("web")), undefined);
      node.apply(endpoints(["cart"]));
      assert.equal(callerOf(await eventually(() => send("late"), has(200))), "ns/shop/sa/next");
    });

    const sendMany = () =>
      Promise.all(
        Array.from({ length: 16 }, () => send("web", { url, headers: { "x-delay-ms": "200" }, timeoutMs: 20_000 })),
      );
    const unanswered = (answers: readonly PodResponse[]) => answers.filter(({ kind }) => kind !== "response");

    async function restoreCart(): Promise<void> {
      node.apply(endpoints(["cart"]));
      await node.untilApplied();
      await eventually(() => send("web"), has(200));
    }

    async function removePod(): Promise<void> {
      const { address } = node.network.pod("late");
      node.remove("Pod shop/late");
      await node.untilRules((rules) => !/set mtls_refused4 {[^}]*}/.exec(rules)?.[0].includes(address));
    }

    async function addPod(): Promise<void> {
      node.report("late", "cart");
      node.apply(endpoints(["late"]));
      await eventually(() => send("web", direct("late")), has(refused));
      await eventually(
        () => send("web"),
        (answer) => answer.kind === "response" && answer.body.includes('"pod":"late"'),
      );
    }

    it("answers the requests that wait for a pod that goes, and lets new ones fail at once", async () => {
      await addPod();
      const rule = "tcp dport { 8080, 15002 } tcp flags syn counter drop";
      inPod("late", "nft", `table ip gone { chain input { type filter hook input priority 0; ${rule}; }; }`);
      // These are more requests than the receiver has open connections to the pod.
      const waiting = sendMany();
      await poll(
        "a lost SYN",
        async () => /packets [1-9]/.test(inPod("late", "nft", "list table ip gone")) || undefined,
      );
      await removePod();
      const answers = [await sendMany(), await waiting];
      inPod("late", "nft", "delete table ip gone");
      await restoreCart();
      assert.deepEqual(unanswered(answers.flat()), []);
      assert.doesNotMatch(JSON.stringify(answers[0]), /connection timeout/);
    });

    it("answers on open connections to a pod that has gone with its route", async () => {
      await addPod();
      await sendMany();
      node.network.run("ip", "route", "replace", "unreachable", node.network.pod("late").address);
      await removePod();
      // The rules can change before the receiver does, which would still use its own connections to the pod.
      await node.untilApplied();
      const answers = await sendMany();
      await restoreCart();
      assert.deepEqual(unanswered(answers), []);
    });

    it("checks the callers of a TCP port in the handshake", async () => {
      const tax = `http://${clusterIPs.tax}:9090/`;
      const target = "{ name: tax, sectionName: tcp }";
      node.apply(policy("tax", `{ callers: [${account("web")}] }`, target));
      assert.match((await node.untilProgrammed("tax")).message, /not declared as HTTP.*port 9090 of Service shop\/tax/);
      assert.equal(statusOf(await send("web", tax)), 200);
      inPod(
        "tax",
        "nft",
        "table ip seen { chain input { type filter hook input priority 0; tcp dport 8080 tcp flags syn counter; }; }",
      );
      const connections = () => /packets (\d+)/.exec(inPod("tax", "nft", "list table ip seen"))?.[1];
      assert.equal((await send("batch", tax)).kind, "failed");
      assert.equal(connections(), "0");
      assert.equal(statusOf(await send("web", tax)), 200);
      assert.notEqual(connections(), "0");
      node.apply(policy("tax", "{ callers: [] }", target));
      await eventually(
        () => send("web", tax),
        ({ kind }) => kind === "failed",
      );
    });

    const hashOf = async () => headersOf(await send("web"))["x-forwarded-client-cert"];

    once("renews the keys without failing a request", async () => {
      const load = startLoad(() => send("web"));
      const before = await hashOf();
      node.backdateKeys(2 * 3_600_000);
      await node.untilApplied();
      // More requests at once than there are connections make Envoy open new ones.
      const slowly = () => send("web", { url, headers: { "x-delay-ms": "500" }, timeoutMs: 60_000 });
      await poll("a new certificate", async () => {
        const answers = await Promise.all(Array.from({ length: 32 }, slowly));
        return answers.some((answer) => headersOf(answer)["x-forwarded-client-cert"] !== before) || undefined;
      });
      assert.deepEqual((await load.stop()).failures, []);
    });

    once("replaces the root without failing a request", async () => {
      const next = await createRoot();
      const load = startLoad(() => send("web"));
      const before = await hashOf();
      for (const roots of [[root, next], [next, root], [next]]) {
        node.useRoots(...roots);
        await node.untilApplied();
      }
      await poll("a new certificate", async () => (await hashOf()) !== before || undefined);
      assert.deepEqual((await load.stop()).failures, []);
    });

    if (isBridged)
      it("names the node in the status while a neighbour can dial the pod", async () => {
        node.network.run("sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=0");
        const { message } = await node.untilProgrammed("cart", "NotEnforced");
        node.network.run("sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=1");
        assert.match(message, /^on node-1, a pod can connect directly to port 80 of Service shop\/cart/);
        await node.untilProgrammed("cart");
      });

    it("takes both kinds of connections while plaintext is allowed", async () => {
      node.apply(policy("cart", "{ plaintext: Allow }"));
      await eventually(() => send("web", direct("cart")), has(200));
      assert.equal(callerOf(await send("web")), "ns/shop/sa/web");
      node.apply(policy("cart", "{}"));
      await eventually(() => send("web", direct("cart")), has(refused));
    });

    const untilLeft = (port: string) =>
      poll(
        "the last step",
        async () => (node.reconciler.translation.enrolments.ports.get(port) ? undefined : true),
        150_000,
      );

    once("lets a port leave without failing a request", async () => {
      const load = startLoad(() => send("web"));
      node.remove("ServicePolicy shop/cart");
      await untilLeft("shop/cart|80");
      await node.untilApplied();
      assert.deepEqual((await load.stop()).failures, []);
      assert.equal(callerOf(await send("web")), undefined);
      assert.equal(statusOf(await send("web", `${url}admin`)), 403);
      assert.equal(statusOf(await send("web", direct("cart"))), 200);
    });

    once("removes its rules after the last port, while the receiver still drains", async () => {
      node.remove("ServicePolicy shop/tax");
      await untilLeft("shop/tax|9090");
      await node.untilRules((rules) => /chain mtls_capture {\s*}/.test(rules));
    });

    it("serves a first call without the operator, and refuses plaintext without Envoy", async () => {
      const tax = `http://${clusterIPs.tax}:9090/`;
      node.apply(policy("tax", "{}", "{ name: tax, sectionName: tcp }"));
      node.report("batch", "unused");
      await node.untilProgrammed("tax");
      await eventually(() => send("web", tax), has(200));
      await node.untilApplied();
      await node.stopOperator();
      assert.equal(statusOf(await send("batch", { url: tax, timeoutMs: 60_000 })), 200);
      await node.killAgent();
      assert.equal(statusOf(await send("web", direct("tax"))), refused);
      // The socket of a killed Envoy may take a connection for a moment.
      await eventually(
        () => send("web", tax),
        (answer) => (answer.kind === "failed" ? has(refused)(answer) : assert.fail("a response without Envoy")),
      );
    });
  });
