// Generated manifests and requests: `explain` must say what a real Envoy does. FUZZ_SEED generates others.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { join } from "node:path";
import fc from "fast-check";
import { explain, type RequestQuestion, type TranslationTables } from "../../operator/src/inspect/explain/index.ts";
import { joinDocuments, service } from "../e2e/support/manifests.ts";
import { hasCondition, startStandalone } from "../e2e/support/standalone.ts";
import { startHttpAuth } from "../support/auth-server.ts";
import { makeCertificate } from "../support/certificates.ts";
import { startEchoBackend } from "../support/echo-backend.ts";
import { freePort } from "../support/free-port.ts";
import { fuzzSettings } from "../support/fuzz.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { arbitraryRequest, arbitrarySite } from "./support/arbitraries.ts";
import { loadMutant } from "./support/mutant.ts";
import { compare, logFormat, type Observation, observe } from "./support/observe.ts";
import { classWith, manifest, tablesOf } from "./support/tables.ts";

const { seed, numRuns } = fuzzSettings(5_000);
const requestCount = Math.max(numRuns, 5_000);

/** One Gateway for each of these MeshConfigs. */
const classes = Object.entries({
  plain: {},
  hops: {
    paths: { repeatedSlashes: "KeepUnchanged" },
    clients: {
      trustedProxies: { hops: 1 },
      headersWithUnderscores: "Drop",
      requestID: "Preserve",
      customMethods: "Allow",
      headerCase: "Preserve",
      upgrades: ["DERP"],
    },
  },
  trusting: {
    paths: { escapedSlashes: "UnescapeAndRedirect" },
    virtualHostDiscovery: { threshold: 1_000 },
    clients: { trustedProxies: { addresses: ["127.0.0.2"] }, headersWithUnderscores: "Reject" },
  },
});

const filters = {
  mutate: {
    headerMutation: {
      request: { set: [{ name: "x-set", value: "listener" }], add: [{ name: "x-a", value: "1" }], remove: ["x-b"] },
    },
  },
  query: { headerMutation: { queryParameters: { set: [{ name: "q", value: "a b" }], remove: ["r"] } } },
  network: {
    rbac: {
      policies: [
        { name: "near", principals: [{ cidr: "127.0.0.2/32" }] },
        { name: "open", permissions: [{ pathPrefix: "/a", method: "GET" }] },
      ],
    },
  },
  guard: {
    targetRefs: [{ name: "guarded" }],
    rbac: { action: "DENY", policies: [{ name: "one", permissions: [{ header: { name: "x-a", value: "1" } }] }] },
  },
  password: { basicAuth: { usersFrom: { name: "users" } } },
  key: { apiKeyAuth: { keysFrom: { name: "keys" }, forwardClientHeader: "x-client" } },
  limit: { localRateLimit: { requests: 5, per: "1h" } },
  "forward-auth": { forwardAuth: { backendRef: { name: "auth", port: 80 }, responseHeaders: ["x-b"] } },
  regex: { pathRewrite: { pattern: "(?i)^/a(/|$)(.*)", replacement: "/c/$2" } },
};

async function generate(): Promise<{ readonly manifests: string; readonly questions: readonly RequestQuestion[] }> {
  const siteCount = 18;
  const free = await Promise.all(Array.from({ length: 2 * siteCount }, () => freePort()));
  const sites = fc.sample(arbitrarySite, { seed, numRuns: siteCount, unbiased: true }).map((site, index) => {
    const ports = { http: free[index], https: free[siteCount + index] };
    const listeners = (["http", "https"] as const).flatMap((scheme) =>
      site[scheme].map(({ hostname, filter }, at) => ({
        name: `${scheme}-${index}-${at}`,
        port: ports[scheme],
        protocol: scheme.toUpperCase(),
        hostname,
        ...(scheme === "https" && { tls: { certificateRefs: [{ name: "tls" }] } }),
        ...(filter && { filters: { requests: [filter] } }),
      })),
    );
    const gateway = classes[index % classes.length]?.[0];
    const routes = site.routes.map(({ body: { kind, rules }, hostnames, created, listener }, at) => {
      const parentRefs = listeners
        .filter((_, each) => listener === undefined || each === listener % listeners.length)
        .map(({ name }) => ({ name: gateway, sectionName: name }));
      return manifest(
        kind,
        `team-a/route-${index}-${at}`,
        { parentRefs, hostnames, rules },
        { creationTimestamp: created },
      );
    });
    return { gateway, ports, listeners, routes };
  });
  const { certificate, privateKey } = makeCertificate({ dnsNames: ["a.io"] });
  const manifests = [
    ...classes.map(([name, spec]) => classWith(name, { ...spec, telemetry: { accessLog: { json: logFormat } } })),
    ...classes.map(([name]) =>
      manifest("Gateway", `team-a/${name}`, {
        gatewayClassName: name,
        listeners: sites.filter(({ gateway }) => gateway === name).flatMap(({ listeners }) => listeners),
      }),
    ),
    ...sites.flatMap(({ routes }) => routes),
    manifest("TrafficExtension", "gatewright-system/idle", {
      targetRefs: [{ group: "gateway.networking.k8s.io", kind: "GatewayClass", name: "hops" }],
      lua: { inlineCode: "function envoy_on_request(handle) end" },
    }),
    ...Object.entries(filters).map(([name, spec]) => manifest("HTTPFilter", `team-a/${name}`, spec)),
    manifest("Secret", "team-a/tls", {
      type: "kubernetes.io/tls",
      stringData: { "tls.crt": certificate, "tls.key": privateKey },
    }),
    manifest("Secret", "team-a/users", {
      stringData: { ".htpasswd": `user:{SHA}${hash("sha1", "password", "base64")}` },
    }),
    manifest("Secret", "team-a/keys", { stringData: { client: "key" } }),
  ].join("");
  const questions = fc.sample(arbitraryRequest, { seed, numRuns: requestCount, unbiased: true }).map(
    ({ scheme, host, hostPort, sni, from, method, path, query = "", headers, preflight }, index): RequestQuestion => ({
      kind: "request",
      url: `${scheme}://${host}:${sites[index % sites.length]?.ports[scheme]}${path}${query}`,
      method: preflight ? "OPTIONS" : method,
      headers: [...(hostPort === undefined ? [] : [`host: ${host}${hostPort}`]), ...(preflight ?? headers)],
      from,
      ...(scheme === "https" && sni !== undefined && { sni }),
    }),
  );
  return { manifests, questions };
}

const mutations = {
  "prefixes ignore segments": ["route-match.ts", "`${specifier.value}/`", "specifier.value"],
  "exact paths are prefixes": ["route-match.ts", "path === specifier.value", "path.startsWith(specifier.value)"],
  "methods are ignored": ["route-match.ts", 'mismatchUnless(matches, "method"', 'mismatchUnless(true, "method"'],
  "the last query parameter counts": ["route-match.ts", "(request.path).find(", "(request.path).findLast("],
  "repeated headers are joined": [
    "../../../core/replay/matchers.ts",
    "values.map((line) =>",
    "(values.length > 1 ? [values.join()] : values).map((line) =>",
  ],
  "expressions match a part": [
    "../../../core/replay/matchers.ts",
    "regex.matches(bytesOf(text))",
    "regex.matcher(text).find()",
  ],
  "hosts are case-sensitive": ["http.ts", "name.toLowerCase()", "name"],
  "slashes are not merged": ["prepare.ts", "manager.mergeSlashes", "false"],
  "SNI has no wildcards": ["connection.ts", "hostnameLookupOrder(connection.sni)", "[connection.sni]"],
} as const;

describe(`explain against a real Envoy (seed ${seed})`, function () {
  this.timeout(240_000);
  let tables: TranslationTables;
  let observations: readonly Observation[];

  before(async () => {
    const [one, two, auth] = await Promise.all([
      startEchoBackend("one"),
      startEchoBackend("two"),
      startHttpAuth({ "x-b": "abc" }),
    ]);
    const folder = temporaryFolder("explain");
    const log = join(folder, "access.log");
    const { manifests, questions } = await generate();
    const all = joinDocuments(
      manifests,
      service("one", [one]),
      service("two", [one, two]),
      service("guarded", [two]),
      service("idle", []),
      service("auth", [auth]),
    );
    const product = await startStandalone({
      files: { "all.yaml": all },
      args: ["--access-log", log, "--drain-seconds", "0"],
    });
    try {
      tables = await tablesOf(all);
      for (const [name] of classes)
        await product.statusWhen("Gateway", "team-a", name, ({ status }) =>
          hasCondition(status.conditions, "Programmed", "True"),
        );
      observations = await observe(questions, log);
    } finally {
      await Promise.all([product, one, two, auth].map(({ close }) => close()));
    }
  });

  function judge(explainer: typeof explain, observation: Observation) {
    const explanation = explainer(tables, observation.question, { maxLost: 0 });
    return explanation.kind === "request" ? compare(explanation, observation) : explanation;
  }

  it(`agrees on ${requestCount} requests`, () => {
    const results = observations.map((observation) => judge(explain, observation));
    const different = results.filter((result) => typeof result === "object").map((result) => JSON.stringify(result));
    assert.ok(different.length === 0, `${different.length} differences:\n${different.slice(0, 20).join("\n")}`);
    assert.ok(
      results.filter((result) => result === "equal").length > requestCount * 0.9,
      "too many answers were only a branch",
    );
  });

  it("has covered each kind of outcome", () => {
    const seen = new Set(
      observations.map(({ line }) => (line ? `${line.status} ${String(line.details).replace(/\[.*/, "")}` : "closed")),
    );
    const wanted = [
      "closed",
      "200 via_upstream",
      "200 cors_response",
      "302 direct_response",
      "307 path_normalization_failed",
      "400 direct_response",
      "403 rbac_access_denied_matched_policy",
      "404 route_not_found",
      "421 direct_response",
      "500 cluster_not_found",
      "500 direct_response",
      "503 no_healthy_upstream",
    ];
    assert.deepEqual(
      wanted.filter((outcome) => !seen.has(outcome)),
      [],
    );
  });

  it("has covered rules that match a path only without its parameters", () => {
    const isCovered = observations.some(({ question }) => {
      const answer = question.url.includes(";") ? explain(tables, question, { maxLost: 0 }) : undefined;
      return (
        answer?.kind === "request" &&
        answer.path !== undefined &&
        answer.steps.some(({ text }) => text.includes("without its parameters"))
      );
    });
    assert.ok(isCovered);
  });

  it("finds a reason against each rule that loses", () => {
    for (const { question } of observations.slice(0, 200)) {
      const answer = explain(tables, question, { maxLost: Infinity });
      assert.ok(answer.kind === "request");
      assert.deepEqual(
        answer.lost.filter(({ by, route }) => by === "invalid" || route === answer.route),
        [],
        question.url,
      );
    }
  });

  // Other seeds need not contain a request for each of them.
  for (const [title, [file, original, replacement]] of seed === 1 ? Object.entries(mutations) : [])
    it(`fails if ${title}`, async () => {
      const mutant = await loadMutant(`replay/${file}`, original, replacement);
      assert.ok(
        observations.some(
          (observation) => typeof judge(mutant, observation) === "object" && judge(explain, observation) === "equal",
        ),
      );
    });
});
