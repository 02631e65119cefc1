// Enrolled Services of `shop` beside the untrusted namespace `blog`, and faults that users of other meshes have reported. One real node.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { chmod, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { issueCertificate, validityFrom } from "../../../operator/src/cluster/identity/index.ts";
import { needNetworks, type PodResponse } from "../../../operator/src/mesh/node/testing/index.ts";
import { lifetimeMs } from "../../../operator/src/mesh/keys/issued-keys.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { poll } from "../../support/wait.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { account, createRoot, type MtlsNode, openMtlsNode, type PodName, type Root } from "../support/mesh-mtls.ts";
import { adsPort, eventually } from "../support/mesh-node.ts";
import { clusterIPs, settings } from "../support/mesh-shop.ts";
import { createTcpPeers } from "../support/tcp-peers.ts";

const ips = {
  store: "10.96.0.20",
  twin: "10.96.0.21",
  db: "10.96.0.22",
  long: "10.96.0.23",
  own: "10.96.0.30",
  front: "10.96.0.31",
};
const store = `http://${ips.store}/`;
/** This Service admits everybody. */
const [longName, long] = [`shop/${"s".repeat(63)}`, `http://${ips.long}/`];

/** `key` is `namespace/name`. */
function object(type: string, key: string, rest: string, metadata = ""): string {
  const [[apiVersion, kind], [namespace, name]] = [type.split(" "), key.split("/")];
  return `\n---\n{ apiVersion: ${apiVersion}, kind: ${kind}, metadata: { namespace: ${namespace}, name: ${name}, ${metadata} }, ${rest} }\n`;
}

const service = (key: string, clusterIP: string, app: string, ports: string) =>
  object("v1 Service", key, `spec: { clusterIP: ${clusterIP}, selector: { app: ${app} }, ports: [${ports}] }`);

const slice = (key: string, address: string, ports: string, label = "kubernetes.io/service-name") =>
  object(
    "discovery.k8s.io/v1 EndpointSlice",
    key,
    `addressType: IPv4, ports: [${ports}], endpoints: [{ addresses: [${address}] }]`,
    `labels: { ${label}: ${key.split("/")[1]} }`,
  );

const policy = (key: string, spec: string, year = 2020) =>
  object("config.aether.io/v1 ServicePolicy", key, `spec: { ${spec} }`, `creationTimestamp: "${year}-01-01T00:00:00Z"`);

const enrol = (key: string, mtls = "{}", more = "") =>
  policy(key, `targetRefs: [{ name: ${key.split("/")[1]} }], mtls: ${mtls}, ${more}`);

const filter = (key: string, targets: string, spec: string) =>
  object("config.aether.io/v1 HTTPFilter", key, `spec: { targetRefs: [${targets}], ${spec} }`);

const route = (key: string, parent: string, ...rules: readonly string[]) =>
  object(
    "gateway.networking.k8s.io/v1 HTTPRoute",
    key,
    `spec: { parentRefs: [{ group: "", kind: Service, ${parent} }], rules: [${rules.join()}] }`,
  );

const callers = (...list: readonly string[]) => `{ callers: [${list.join()}] }`;
const asNode = '{ type: SPIFFE, spiffe: "spiffe://cluster.local/node/node-1" }';
const ofStore = callers(account("web"), account("cart"), asNode);
const ejecting = "outlierDetection: { consecutiveErrors: 1, ejectionTime: 10m, maxEjectionPercent: 100 }";
const noAdmin = "rbac: { action: DENY, policies: [{ name: admin, permissions: [{ pathPrefix: /admin }] }] }";
const [http, toHttp] = ["{ name: http, port: 8080 }", "{ name: http, port: 80, targetPort: 8080 }"];
const postgres = "{ name: postgres, port: 5432 }";

const statusOf = (answer: PodResponse) =>
  answer.kind === "response" ? answer.status : answer.message.split(" ", 2).join(" ");
const has = (status: number | string) => (answer: PodResponse) => statusOf(answer) === status;
const callerOf = (answer: PodResponse) =>
  answer.kind === "response" ? String(answer.headers["x-caller"]).split("URI=spiffe://cluster.local/")[1] : undefined;
const refused = "connect ECONNREFUSED";

describe("mTLS on a node that two teams share", function () {
  this.timeout(180_000);
  let node: MtlsNode;
  let root: Root;
  const folder = temporaryFolder("neighbours");
  const peers = createTcpPeers();
  const pod = (name: PodName) => node.network.pod(name);
  const send = (from: PodName, url = store, timeoutMs = 30_000) => pod(from).send({ url, timeoutMs });
  const untilStatus = (from: PodName, url: string, status: number | string) =>
    eventually(() => send(from, url, 4_000), has(status), 60_000);
  const direct = (name: PodName, port = 8080) => `http://${pod(name).address}:${port}/`;
  const statusText = (key: string) => JSON.stringify(node.reconciler.statuses.get(key));

  /** Sends a text, closes the client's half, and resolves to all that the server has sent. */
  function exchange(from: PodName, text = "", host = ips.db, port = 5432): Promise<string> {
    const client = peers.dial(pod(from), host, port);
    client.write(text);
    client.end();
    return client.closed;
  }

  /** A port without endpoints is enforced at once. */
  async function enrolAtOnce(objects: string, slices: string): Promise<void> {
    node.apply(objects);
    await node.reconciler.settled();
    node.apply(slices);
    await node.untilApplied();
  }

  before(async () => {
    needNetworks();
    const envoy = join(folder, "envoy");
    await writeFile(envoy, `#!/bin/sh\nexec '${await envoyBinary()}' --drain-time-s 1 "$@"\n`);
    await chmod(envoy, 0o755);
    root = await createRoot();
    node = await openMtlsNode(root, false, "--envoy", envoy);
    // No kube-proxy knows these Services. An unanswered connection that is older than a capture would hold up the steps of mTLS.
    node.network.run("ip", "route", "add", "unreachable", "10.96.0.16/28");
    for (const name of ["web", "batch", "cart", "tax"]) node.locate(name, "shop");
    node.locate("blog", "blog");
    await Promise.all([peers.serve(pod("tax"), 5432), peers.serve(pod("blog"), 5432)]);
    const ofDb = `${postgres}, { name: redis, port: 6379 }`;
    await enrolAtOnce(
      settings() +
        service("shop/store", ips.store, "cart", "{ name: http, port: 80, targetPort: web }") +
        enrol("shop/store", ofStore) +
        service(longName, ips.long, "batch", toHttp) +
        enrol(longName) +
        service("shop/db", ips.db, "tax", ofDb) +
        enrol("shop/db", callers(account("web"))),
      slice("shop/store", pod("cart").address, http) +
        slice(longName, pod("batch").address, http) +
        slice("shop/db", pod("tax").address, ofDb),
    );
    await node.untilProgrammed("store");
    await node.untilProgrammed("db");
    await untilStatus("web", store, 200);
  });

  after(async () => {
    peers.close();
    await node?.close();
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  });

  describe("a listed caller", () => {
    it("reaches a named target port, also its own", async () => {
      assert.equal(callerOf(await send("web")), "ns/shop/sa/web");
      assert.equal(callerOf(await send("cart")), "ns/shop/sa/cart");
      assert.equal(statusOf(await send("web", direct("cart"))), refused);
    });

    it("gets the greeting of a server before it has sent anything", async () => {
      const client = peers.dial(pod("web"), ips.db, 5432);
      await client.untilReceived("hello ");
      client.end();
      assert.equal(await client.closed, "hello bye");
    });

    it("gets the answer to all that it has sent before it closed its half", async () => {
      for (const text of ["", "short", "long".repeat(50_000)])
        assert.ok((await exchange("web", text)) === `hello ${text}bye`, `${text.length} bytes`);
    });

    it("does not wait for a pod that does not listen", async () =>
      assert.equal(await peers.dial(pod("web"), ips.db, 6379).closed, ""));

    it("reaches a Service with the longest name", async () =>
      assert.equal(callerOf(await untilStatus("web", long, 200)), "ns/shop/sa/web"));
  });

  describe("the receiver", () => {
    /** Calls it as `web`, without the caller's Envoy. Resolves to the log of curl. */
    async function curl(lifetime: ReturnType<typeof validityFrom>, ...options: readonly string[]): Promise<string> {
      const subject = { commonName: "web", uris: ["spiffe://cluster.local/ns/shop/sa/web"], use: "client" } as const;
      const { certificate, privateKey } = await issueCertificate(root, subject, lifetime);
      const file = join(folder, "web.pem");
      await writeFile(file, certificate + privateKey.reveal());
      const name = "h80.store.shop.mesh:15002";
      const call = ["-vsk", "--noproxy", "*", "--cert", file, "--resolve", `${name}:${pod("cart").address}`];
      const args = ["netns", "exec", pod("web").namespace, "curl", ...call, ...options, `https://${name}/`];
      return await new Promise((resolve) => execFile("ip", args, (_error, _out, log) => resolve(log)));
    }

    it("speaks TLS 1.3 and nothing older", async () => {
      const valid = validityFrom(Date.now(), 3_600_000);
      assert.match(await curl(valid), /using TLSv1\.3.*< HTTP\/1\.1 200/s);
      assert.match(await curl(valid, "--tls-max", "1.2"), /alert protocol version/);
    });

    it("refuses a certificate that has expired", async () => {
      // The server's alert races with the request, so curl does not always show it.
      const log = await curl(validityFrom(Date.now() - 60_000, 1_000));
      assert.match(log, /using TLSv1\.3/);
      assert.doesNotMatch(log, /< HTTP/);
    });

    it("takes no connection once the node's keys have expired, until they are renewed", async () => {
      for (const [backdatedMs, expected] of [
        [lifetimeMs - 2_000, ""],
        [0, "hello bye"],
      ] as const) {
        node.backdateKeys(backdatedMs);
        await node.untilApplied();
        await poll(`the answer "${expected}"`, async () => (await exchange("web")) === expected || undefined);
      }
    });
  });

  describe("the other team", () => {
    const front = service("blog/front", ips.front, "none", toHttp);

    it("gains nothing by the label of the Service's pods, or the name of a listed ServiceAccount", async () => {
      const untilCalling = (id: string) =>
        eventually(
          () => send("blog", long, 4_000),
          (answer) => callerOf(answer) === id,
          60_000,
        );
      node.report("blog", "cart");
      await untilCalling("ns/blog/sa/cart");
      assert.equal(statusOf(await send("blog")), 403);
      node.apply(slice("shop/store", pod("blog").address, http));
      await untilStatus("web", store, 503);
      node.apply(slice("shop/store", pod("cart").address, http));
      node.report("blog");
      await untilCalling("ns/blog/sa/blog");
      await untilStatus("web", store, 200);
    });

    it("reaches the pod by none of its own backends", async () => {
      const { address } = pod("cart");
      const imports = "multicluster.x-k8s.io";
      const backends = {
        plain: "{ name: plain, port: 80 }",
        receiver: "{ name: receiver, port: 80 }",
        virtual: "{ name: virtual, port: 80 }",
        namesake: "{ name: store, port: 80 }",
        standby: "{ name: standby, port: 80 }",
        imported: `{ group: ${imports}, kind: ServiceImport, name: store.shop, port: 80 }`,
        selected: "{ group: gateway.networking.x-k8s.io, kind: XBackend, name: cart }",
        pool: "{ group: inference.networking.k8s.io, kind: InferencePool, name: cart }",
      };
      const services = ["plain", "receiver", "virtual", "store", "standby"];
      await enrolAtOnce(
        front +
          services.map((name, index) => service(`blog/${name}`, `10.96.1.${index + 1}`, "cart", toHttp)).join("") +
          enrol("blog/store") +
          policy("blog/standby", "targetRefs: [{ name: standby }], failover: [{ name: plain, port: 80 }]") +
          object(
            `${imports}/v1beta1 ServiceImport`,
            "blog/store.shop",
            "spec: { type: ClusterSetIP, ports: [{ name: http, port: 80 }] }",
          ) +
          policy(
            "blog/import",
            `targetRefs: [{ group: ${imports}, kind: ServiceImport, name: store.shop }], mtls: {}`,
          ) +
          object(
            "gateway.networking.x-k8s.io/v1alpha1 XBackend",
            "blog/cart",
            "spec: { type: EndpointSelector, endpointSelector: { matchLabels: { app: cart } }, port: { number: 8080 } }",
          ) +
          object(
            "inference.networking.k8s.io/v1 InferencePool",
            "blog/cart",
            "spec: { selector: { matchLabels: { app: cart } }, targetPorts: [{ number: 8080 }], " +
              "endpointPickerRef: { name: plain, port: { number: 80 }, failureMode: FailOpen } }",
          ) +
          route(
            "blog/front",
            "name: front",
            ...Object.entries(backends).map(
              ([path, ref]) => `{ matches: [{ path: { value: /${path} } }], backendRefs: [${ref}] }`,
            ),
          ),
        slice("blog/plain", address, http) +
          slice("blog/receiver", address, "{ name: http, port: 15002 }") +
          slice("blog/virtual", clusterIPs.cart, "{ name: http, port: 80 }") +
          slice("blog/store", address, http) +
          slice("blog/store.shop", address, http, "multicluster.kubernetes.io/service-name"),
      );
      await untilStatus("blog", `http://${ips.front}/`, 404);
      // An import always enrols in steps.
      const importing = "ServiceImport:blog/store.shop|80|mtls";
      await poll("mTLS for the import", async () => node.reconciler.ir.clusters.get(importing), 150_000);
      await node.untilApplied();
      // A listed caller lends its identity to the routes of the Services that it calls.
      for (const from of ["blog", "web"] as const)
        for (const path of Object.keys(backends))
          assert.equal(statusOf(await send(from, `http://${ips.front}/${path}`)), 503, `${from} ${path}`);
      assert.equal(statusOf(await send("blog")), 403);
      assert.equal(statusOf(await send("web")), 200);
      assert.equal(node.programmed("store")?.status, "True");
    });

    it("does not call as the node by a route's ExternalAuth", async () => {
      const target = "{ name: store, namespace: shop, port: 80 }";
      const asking = `{ type: ExternalAuth, externalAuth: { protocol: HTTP, backendRef: ${target}, http: { allowedResponseHeaders: [x-caller] } } }`;
      await enrolAtOnce(
        service("blog/own", ips.own, "blog", `${toHttp}, ${postgres}`),
        slice("blog/own", pod("blog").address, `${http}, ${postgres}`) +
          route(
            "blog/asking",
            "name: store, namespace: shop",
            `{ filters: [${asking}], backendRefs: [{ name: own, port: 80 }] }`,
          ),
      );
      const answer = await eventually(
        () => send("blog", store, 4_000),
        (each) => each.kind === "response" && each.status !== 403,
        60_000,
      );
      const status = statusText("HTTPRoute blog/asking");
      node.remove("HTTPRoute blog/asking");
      assert.deepEqual([statusOf(answer), callerOf(answer)], [500, undefined]);
      assert.match(status, /RefNotPermitted.*ServicePolicy shop\/store admits nodes/);
      await untilStatus("blog", store, 403);
    });

    it("uses up no limit of the Service, and gets none of its endpoints ejected", async () => {
      node.apply(filter("shop/limit", "{ name: store }", "localRateLimit: { requests: 2, per: 1h }"));
      node.apply(enrol("shop/db", callers(account("web")), ejecting));
      await node.untilApplied();
      for (let count = 0; count < 3; count++)
        assert.deepEqual([statusOf(await send("blog")), await exchange("blog")], [403, ""]);
      const statuses = [];
      for (let count = 0; count < 3; count++) statuses.push(statusOf(await send("web")));
      node.remove("HTTPFilter shop/limit");
      assert.deepEqual([statuses, await exchange("web")], [[200, 200, 429], "hello bye"]);
      await untilStatus("web", store, 200);
    });

    it("ends its own connections by an edit of its callers, and no others", async () => {
      const kept = peers.dial(pod("web"), ips.db, 5432);
      await kept.untilReceived("hello ");
      node.remove("EndpointSlice blog/own");
      await enrolAtOnce(enrol("blog/own"), slice("blog/own", pod("blog").address, `${http}, ${postgres}`));
      await untilStatus("batch", `http://${ips.own}/`, 200);
      const revoked = peers.dial(pod("batch"), ips.own, 5432);
      await revoked.untilReceived("hello ");
      node.apply(enrol("blog/own", callers(account("blog", "blog"))));
      assert.equal(await revoked.closed, "hello ");
      assert.equal(await exchange("batch", "", ips.own), "");
      kept.write("again ");
      kept.end();
      assert.equal(await kept.closed, "hello again bye");
    });

    it("does not keep nodes from a new pod of the operator by enrolling its port number", async () => {
      const other = adsPort + 1;
      await Promise.all([adsPort, other].map((port) => peers.serve(pod("late"), port)));
      const ports = `{ name: tcp-a, port: ${adsPort} }, { name: tcp-b, port: ${other} }`;
      node.apply(service("blog/numbers", "10.96.1.9", "none", ports) + enrol("blog/numbers"));
      await node.untilRules((rules) => new RegExp(`set mtls_held4 {[^}]*${other}`).test(rules));
      assert.equal(statusOf(await send("web", direct("late", other), 1_000)), "timeout");
      await peers.dial(pod("web"), pod("late").address, adsPort).untilReceived("hello ");
      assert.match(statusText("ServicePolicy blog/numbers"), /a new pod accepts plaintext on port 18000/);
    });

    it("leaves new pods their identity, however long the node's list of identities gets", async () => {
      const longest = "a".repeat(253);
      const crowd = Array.from({ length: 400 }, (_, index) =>
        object(
          "v1 Pod",
          `blog/crowd-${index}`,
          `spec: { nodeName: node-1, serviceAccountName: ${longest}, containers: [{ name: main }] },
           status: { podIP: 10.${index % 2 === 0 ? "0.9" : "1.9"}.${Math.floor(index / 2) + 1} }`,
        ),
      );
      node.apply(crowd.join(""));
      await node.untilApplied();
      node.report("late", "next");
      const overIPv6 = "fd00:96::23";
      assert.equal(callerOf(await send("late", long, 60_000)), "ns/shop/sa/next");
      node.apply(service(longName, `${ips.long}, clusterIPs: [${ips.long}, "${overIPv6}"]`, "batch", toHttp));
      for (const [from, url, id] of [
        ["web", `http://[${overIPv6}]/`, "shop/sa/web"],
        ["blog", long, "blog/sa/blog"],
      ] as const)
        assert.equal(callerOf(await untilStatus(from, url, 200)), `ns/${id}`);
    });
  });

  describe("several policies", () => {
    it("never cancel mtls", async () => {
      node.apply(
        policy("shop/older", "targetRefs: [{ name: store }]", 2010) +
          policy("shop/port", "targetRefs: [{ name: store, sectionName: http }]"),
      );
      await node.untilApplied();
      assert.equal(callerOf(await send("web")), "ns/shop/sa/web");
      assert.deepEqual([statusOf(await send("batch")), statusOf(await send("web", direct("cart")))], [403, refused]);
    });

    it("let the one for a port decide, until it is deleted", async () => {
      node.apply(policy("shop/port", "targetRefs: [{ name: store, sectionName: http }], mtls: { plaintext: Allow }"));
      await untilStatus("batch", store, 200);
      await untilStatus("batch", direct("cart"), 200);
      node.remove("ServicePolicy shop/port");
      await untilStatus("batch", store, 403);
      await untilStatus("batch", direct("cart"), refused);
    });

    it("serve a second Service for the pod's port only with the same policy and guards", async () => {
      const twin = `http://${ips.twin}/`;
      await enrolAtOnce(
        service("shop/twin", ips.twin, "cart", toHttp) +
          policy("shop/twin", "targetRefs: [{ name: twin }], mtls: {}", 2021) +
          filter("shop/guard", "{ name: store }", noAdmin),
        slice("shop/twin", pod("cart").address, http),
      );
      await untilStatus("batch", twin, 503);
      await node.untilProgrammed("twin", "Conflicted");
      node.apply(policy("shop/store", `targetRefs: [{ name: store }, { name: twin }], mtls: ${ofStore}`));
      await node.untilProgrammed("store", "Conflicted");
      await node.untilApplied();
      assert.deepEqual([statusOf(await send("web", `${twin}admin`)), statusOf(await send("web"))], [503, 200]);
      node.apply(filter("shop/guard", "{ name: store }, { name: twin }", noAdmin));
      await untilStatus("web", twin, 200);
      assert.deepEqual([statusOf(await send("web", `${twin}admin`)), statusOf(await send("batch", twin))], [403, 403]);

      // The node's Envoy still has an open connection for the second Service. Requests on it must not bypass the guard.
      node.apply(filter("shop/guard", "{ name: store }", noAdmin));
      await node.untilProgrammed("store", "Conflicted");
      await node.untilApplied();
      for (const url of [`${twin}admin`, twin]) assert.match(String(statusOf(await send("web", url))), /^[45]03$/);
      assert.equal(statusOf(await send("web")), 200);
      node.apply(filter("shop/guard", "{ name: store }, { name: twin }", noAdmin));
      await untilStatus("web", twin, 200);
    });

    it("close the port if one is invalid, also if it allows plaintext", async () => {
      const tax = `http://${clusterIPs.tax}/`;
      assert.equal(statusOf(await send("web", direct("tax"))), 200);
      await enrolAtOnce(
        service("shop/headless", "None", "tax", toHttp) +
          enrol("shop/headless", "{ plaintext: Allow }") +
          route("shop/tax", "name: tax, port: 80", "{ backendRefs: [{ name: headless, port: 80 }] }"),
        slice("shop/headless", pod("tax").address, http),
      );
      await node.untilProgrammed("headless", "Invalid");
      await untilStatus("web", direct("tax"), refused);
      await untilStatus("web", tax, 500);
    });
  });
});
