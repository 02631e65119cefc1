import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import type { CaseResult, ObjectExplanation } from "../../operator/src/inspect/explain/index.ts";
import { httpGateway, joinDocuments, service } from "../e2e/support/manifests.ts";
import { captureIo } from "../support/capture-io.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { run, runJson, shop, shopFile } from "./support/command.ts";
import { classWith, manifest } from "./support/tables.ts";

const lineOf = (text: string) => `${shopFile}:${shop.split("\n").findIndex((line) => line.includes(text)) + 1}`;
const base = joinDocuments(httpGateway(80), service("a", [{ port: 1 }]), service("b", [{ port: 2 }]));
const route = (...rules: readonly object[]) =>
  manifest("HTTPRoute", "team-a/r", { parentRefs: [{ name: "gw" }], rules });
const to = (name: string, match: object = {}) => ({ matches: [match], backendRefs: [{ name, port: 80 }] });
const cart = "http://shop.io:8080/cart";

describe("gatewright explain", () => {
  const folder = temporaryFolder("explain");

  it("names the lines of listeners and backends in a List", async () => {
    const { steps } = await runJson([cart, shopFile]);
    const placeOf = (label: string) => steps.find((step) => step.label === label)?.place;
    assert.deepEqual([placeOf("gateway"), placeOf("1 of 10")], [lineOf("port: 8080"), lineOf("name: gone")]);
  });

  it("answers nothing if standard input is too large to be read to its end", async () => {
    const { code, out, err } = await run(["http://shop.io:8080/", shopFile, "-"], "#".repeat(64 * 2 ** 20 + 1));
    assert.deepEqual([code, out], [2, ""]);
    assert.match(err, /standard input: the file is larger than 64 MiB/);
  });

  it("takes a pasted curl command, and does not print its credentials", async () => {
    const { text } = await run([
      "curl -sS 'http://shop.io:8080/api' \\\n -H 'Authorization: Bearer hush' -d a=1 | jq",
      shopFile,
    ]);
    assert.match(text, /method must be GET/);
    assert.doesNotMatch(text, /hush/);
  });

  const objects = {
    "httproute/lost": [false, /gets no requests.* listener team of Gateway demo\/web has precedence for that host/],
    "httproute/a-new": [false, /never reached, because demo\/z-old, rule 0 precedes it/],
    "HTTPRoutes/guest/guest": [false, /NotAllowedByListeners/],
    "grpcroute/rpc": [true, /gets requests for rpc.io/],
    "gateway/web": [true, /serves 6 routes on 3 listeners/],
    "svc/app": [true, /127.0.0.1:3000 .*used by HTTPRoute demo\/all/],
    "service/bank": [false, /used by HTTPRoute demo\/shop.* but no ReferenceGrant/],
  } as const;
  for (const [name, [inEffect, wanted]] of Object.entries(objects))
    it(`explains ${name}`, async () => {
      assert.equal((await runJson<ObjectExplanation>([name, shopFile])).inEffect, inEffect);
      assert.match((await run([name, shopFile])).text, wanted);
    });

  it("checks expectations, and says why the expected route lost", async () => {
    const codes = {
      "demo/shop/cart": 0,
      "demo/shop": 0,
      "demo/sho": 1,
      "demo/shop/car": 1,
      500: 1,
      none: 1,
      "Service/demo/app": 1,
    };
    for (const [expected, code] of Object.entries(codes))
      assert.equal((await run([cart, shopFile, "--expect", expected])).code, code, expected);
    assert.match(
      (await run(["http://two.io:8080", shopFile, "--expect", "demo/a-new"])).text,
      /but got: HTTPRoute demo\/z-old.* the older route wins/,
    );
  });

  it("runs a file of requests", async () => {
    const requests = `- {request: "http://shop.io:8080/pay", expect: [demo/shop/pay, 500]}
- {request: "http://a.io:8080", headers: {host: x.team.io}, expect: none}
- {request: "http://shop.io:8080/api", method: POST, expect: demo/shop/api}
- {request: "http://rpc.io:8080", grpc: shop.Cart/Get, expect: Service/demo/app}`;
    const { results } = await runJson<{ results: CaseResult[] }>(["--requests", "-", shopFile], requests);
    assert.deepEqual(
      results.filter(({ result }) => result !== "ok").map(({ place }) => place),
      ["standard input:3"],
    );
  });

  it("lists exactly the requests that swapping two rules changes", async () => {
    const [first, second] = [
      to("a", { queryParams: [{ name: "a", value: "1" }] }),
      to("b", { queryParams: [{ name: "b", value: "1" }] }),
    ];
    const [old, now] = [join(folder, "old.yaml"), join(folder, "new.yaml")];
    writeFileSync(old, base + route(first, second));
    writeFileSync(now, base + route(second, first));
    const paths = ["/?a=1", "/?a=1&b=1", "/?b=1", "/"];
    for (const lines of [
      paths.map((path) => `http://a.io${path}`),
      paths.map((path) => JSON.stringify({ method: "GET", authority: "a.io", path })),
    ]) {
      const { results } = await runJson<{ results: CaseResult[] }>(
        ["--requests", "-", "--old", old, now],
        lines.join("\n"),
      );
      assert.deepEqual(
        results.map(({ place }) => place),
        ["standard input:2"],
      );
    }
    assert.match(
      (await run(["http://a.io/?a=1&b=1", "--old", old, now])).text,
      /before .*team-a\/a:80.* now .*team-a\/b:80.* 1 changed/,
    );
  });

  it("exits with 3 if it cannot say, whatever is expected", async () => {
    for (const more of [[], ["--expect", "none"]])
      assert.equal((await run([cart, shopFile, "-X", "CONNECT", ...more])).code, 3);
  });

  it("says which objects it left out as invalid", async () => {
    assert.match(
      (await run(["http://a.io", "-"], base + route({ backend: 1 }))).text,
      /^404.* Left out as invalid: .*HTTPRoute team-a\/r/,
    );
  });

  it("computes the statuses for an answer that reads them", async () => {
    const gateways = ["192.0.2.1", "192.0.2.2"].map((value, index) =>
      manifest("Gateway", `team-a/gw-${index}`, {
        gatewayClassName: "gatewright",
        addresses: [{ value }],
        listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
      }),
    );
    assert.match((await run(["http://192.0.2.2/", "-"], gateways.join(""))).text, /^404.* team-a\/gw-1, listener http/);
  });

  it("follows a pod's request to a Service", async () => {
    const attached = (kind: string, key: string, name: string, rule: object) =>
      manifest(kind, key, {
        parentRefs: [{ group: "", kind: "Service", namespace: "team-a", name, port: 80 }],
        rules: [rule],
      });
    const routes =
      attached("HTTPRoute", "team-a/producer", "a", to("b")) +
      attached("HTTPRoute", "web/consumer", "a", {}) +
      attached("TCPRoute", "team-a/tcp", "b", { backendRefs: [{ name: "a", port: 80 }] });
    const filtered =
      service("c", []) +
      manifest("HTTPFilter", "team-a/limit", {
        targetRefs: [{ name: "c" }],
        localRateLimit: { requests: 1, per: "1s" },
      });
    const mesh = classWith("gatewright", { mesh: { enabled: true, consumerRoutes: "Allow" } });
    const from = (namespace: string, url: string, settings = mesh) =>
      runJson([url, "-", "--from-namespace", namespace], base + routes + filtered + settings);
    assert.equal((await from("team-a", "http://a")).route, "team-a/producer/0/0");
    const consumer = await from("web", "http://a.team-a.svc.cluster.local");
    assert.deepEqual(
      [consumer.route, consumer.lost.find(({ label }) => label === "team-a/producer")?.by],
      ["web/consumer/0/0", "client"],
    );
    assert.equal((await from("web", "tcp://b.team-a:80")).route, "team-a/tcp");
    const limited = await from("web", "http://c.team-a");
    assert.deepEqual([limited.summary, limited.branches[0]?.status], ["The default route of Service team-a/c", 429]);
    assert.match(
      (await from("web", "http://a.team-a", "")).summary,
      /Directly to Service team-a\/a.*no MeshConfig enables the mesh/,
    );
  });

  const url = `https://modules.invalid/a`;
  const programs = {
    lua: { lua: { inlineCode: "function envoy_on_request(handle) end" } },
    wasm: { phase: "AUTHN", wasm: { url } },
    "network wasm": { wasm: { url, type: "NETWORK" } },
  };
  for (const [title, program] of Object.entries(programs))
    it(`depends on a TrafficExtension with ${title}, which it does not fetch`, async () => {
      const extension = manifest("TrafficExtension", "gatewright-system/code", {
        targetRefs: [{ group: "gateway.networking.k8s.io", kind: "GatewayClass", name: "gatewright" }],
        ...program,
      });
      const all = base + route(to("a")) + extension;
      const { on, backends, steps } = await runJson(["http://a.io", "-"], all);
      assert.deepEqual([on, backends[0]?.cluster], [["program"], "team-a/a|80"]);
      assert.deepEqual(
        steps.filter(({ label }) => label === "filter").map(({ object }) => object),
        ["TrafficExtension gatewright-system/code"],
      );
      assert.equal((await runJson<ObjectExplanation>(["trafficextension/code", "-"], all)).inEffect, true);
    });

  const mistakes: readonly (readonly [RegExp, readonly string[], string?])[] = [
    [/expected a URL/, []],
    [/name either files/, [cart]],
    [/no such file/, [cart, "absent.yaml"]],
    [/write a space as %20/, [`${cart}?q=a b`, shopFile]],
    [/needs a port/, ["tcp://a.io", shopFile]],
    [/header 1 must have the form/, [cart, shopFile, "-H", "x"]],
    [/from must be an IP address/, [cart, shopFile, "--from", "me"]],
    [/HTTPRoute nope was not found/, ["httproute/nope", shopFile]],
    [/pod is not one of the kinds/, ["pod/a", shopFile]],
    [/applies to requests/, ["gateway/web", shopFile, "--expect", "none"]],
    [/Gateway a\/b does not exist/, [cart, shopFile, "-g", "a/b"]],
    [/cannot expect "cart"/, [cart, shopFile, "--expect", "cart"]],
    [/option --proxy is not supported/, [`curl --proxy x ${cart}`, shopFile]],
    [
      /standard input:2: unknown field expects/,
      ["--requests", "-", shopFile],
      `- ${cart}\n- {request: "${cart}", expects: none}`,
    ],
    [/has no requests/, ["--requests", "-", shopFile], "# nothing"],
  ];
  for (const [message, args, stdin] of mistakes)
    it(`exits with 2 and says: ${message.source}`, async () => {
      const { code, err, out } = await run(args, stdin);
      assert.match(err, message);
      assert.deepEqual([code, out], [2, ""]);
    });
});

describe("gatewright check finds dead ends", () => {
  async function deadEnds(manifests: string) {
    const io = captureIo(manifests);
    await runCli(["check", "-"], io);
    return [...io.written().matchAll(/HTTPRoute (\S+) .*\[(owned-hostname|redirect-loop)\]/g)].map(
      ([, name, rule]) => `${name} ${rule}`,
    );
  }

  it("in the shop", async () => {
    assert.deepEqual(await deadEnds(shop), ["demo/hop redirect-loop", "demo/lost owned-hostname"]);
  });

  it("but not if the route is attached to the host's owner too", async () => {
    assert.ok(!(await deadEnds(shop.replace(", sectionName: http", ""))).includes("demo/lost owned-hostname"));
  });

  it("only in redirects that lead to themselves", async () => {
    const redirect = (requestRedirect: object, match = {}) =>
      deadEnds(base + route({ matches: [match], filters: [{ type: "RequestRedirect", requestRedirect }] }));
    for (const loop of [{}, { scheme: "http" }, { port: 80 }]) assert.equal((await redirect(loop)).length, 1);
    for (const fine of [{ scheme: "https" }, { port: 81 }, { hostname: "elsewhere.io" }])
      assert.deepEqual(await redirect(fine), []);
    assert.deepEqual(await redirect({ statusCode: 303 }, { method: "POST" }), []);
  });
});
