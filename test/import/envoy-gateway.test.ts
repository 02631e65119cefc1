// `gatewright import` from Envoy Gateway as a command, and its output on a real Envoy.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { readEnvoyGatewayObjects } from "../../operator/src/migrate/import/index.ts";
import { type Standalone, startStandalone } from "../e2e/support/standalone.ts";
import { type EchoBackend, startEchoBackend } from "../support/echo-backend.ts";
import { freePort } from "../support/free-port.ts";
import { send, type SendOptions } from "../support/http-client.ts";
import { manifest } from "../support/manifest.ts";
import { importDocuments } from "./support/envoy-gateway.ts";
import { ingress, toYaml } from "./support/ingresses.ts";
import { createWorkspace, gatewright, type Workspace } from "./support/workspace.ts";

const ofGuide = (name: string) =>
  readFileSync(new URL(`../../docs/guides/from-envoy-gateway/${name}`, import.meta.url), "utf8");
const [old, app] = [ofGuide("envoy-gateway.yaml"), ofGuide("app.yaml")];
const example = `${old}---\n${app}`;
const decision = "SecurityPolicy/infra/login/replaced: except";

describe("gatewright import from Envoy Gateway", function () {
  this.timeout(60_000);
  let space: Workspace;
  beforeEach(() => {
    space = createWorkspace();
    space.write("in.yaml", example);
  });
  afterEach(() => space.remove());

  it("asks before a guard gets an exception, and then exits with 0", async () => {
    const first = await space.run();
    assert.equal(first.code, 1);
    assert.match(first.out, /^1 of 3 objects are ready, 1 differs, 1 needs a decision\n/);
    assert.match(first.out, /sh \S+attach-routes\.sh/);
    assert.doesNotMatch(space.result(), /except/);
    space.edit("decisions.txt", `# ${decision}`, decision);
    const { code, notes } = await space.report();
    assert.equal(code, 0);
    assert.equal(notes.find(({ topic }) => topic === "basicAuth.users.name")?.line, 14);
    assert.match(space.read("out/attach-routes.sh"), /-n infra app .*\[\{"name":"gw"\},\{"name":"gw-gatewright"\}\]/);
    assert.equal((await space.run("--check")).code, 0);
    assert.equal((await gatewright(["check", space.path("out")])).code, 0);
  });

  it("does not count a policy as ready that an answer has changed", async () => {
    space.write("decisions.txt", decision.replace("except", "both"));
    assert.match((await space.run()).out, /^1 of 3 objects are ready, 2 differ\n/);
  });

  it("prints the same manifests whatever the order of the input", async () => {
    const reversed = example.split("---\n").toReversed().join("---\n");
    const { out } = await gatewright(["import", "-"], example);
    assert.equal((await gatewright(["import", "-"], reversed)).out, out);
    assert.doesNotMatch(out, /kubectl|SHA/);
  });

  it("imports the Ingresses of a mixed input, unless --from says otherwise", async () => {
    const mixed = `${example}---\n${toYaml([ingress({ host: "a.example" })])}`;
    const { out, err } = await gatewright(["import", "-"], mixed);
    assert.match(out, /a\.example/);
    assert.match(err, /not imported without --from envoy-gateway/);
    assert.match((await gatewright(["import", "-", "--from", "envoy-gateway"], mixed)).out, /gw-gatewright/);
  });

  it("reads a cluster that serves some kinds only in older versions, and no Secret but those of API keys", async () => {
    const spec = {
      apiKeyAuth: { credentialRefs: [{ name: "keys" }] },
      basicAuth: { users: { name: "users" } },
      lua: [{ valueRef: { kind: "ConfigMap", name: "code" } }],
    };
    const named = (name: string) => ({ metadata: { name, namespace: "infra" } });
    const bodies: Readonly<Record<string, object>> = {
      "/apis/gateway.networking.k8s.io/v1/gatewayclasses": { items: [named("eg")] },
      "/apis/gateway.networking.k8s.io/v1alpha2/tcproutes": { items: [named("db")] },
      "/apis/gateway.envoyproxy.io/v1alpha1/envoyproxies": { items: [named("proxy")] },
      "/apis/gateway.envoyproxy.io/v1alpha1/securitypolicies": { items: [{ ...named("login"), spec }] },
      "/api/v1/namespaces": {},
      "/api/v1/services": { items: [named("app")] },
      "/api/v1/namespaces/infra/configmaps/code": named("code"),
      "/api/v1/namespaces/infra/secrets/keys": named("keys"),
      "/api/v1/namespaces/infra/secrets/users": named("users"),
    };
    const { objects } = await readEnvoyGatewayObjects({
      request: async ({ path }) => ({ status: path in bodies ? 200 : 404, body: bodies[path] }),
    });
    assert.deepEqual(
      objects.map(({ kind, name }) => `${kind} ${name}`),
      [
        "GatewayClass eg",
        "TCPRoute db",
        "SecurityPolicy login",
        "EnvoyProxy proxy",
        "ConfigMap code",
        "Secret keys",
        "Service app",
      ],
    );
  });

  for (const encoding of ["latin1", "utf16le"] as const)
    it(`imports nothing if a file with a policy is in ${encoding} without a mark`, async () => {
      writeFileSync(space.path("policies.yaml"), Buffer.from(`# für alle\n${old}`, encoding));
      const { code, out, err } = await gatewright(["import", space.path("in.yaml"), space.path("policies.yaml")]);
      assert.deepEqual([code, out], [2, ""]);
      assert.match(err, /policies\.yaml:1: .*UTF-8\nnothing is imported/);
    });

  for (const [args, text, message] of [
    [["--prove"], example, /--prove is only for Ingresses/],
    [[], `${example}---\napiVersion: gateway.envoyproxy.io/v1alpha1\nkind: [`, /nothing is imported/],
    [["--from", "envoy-gateway"], "a: b", /no Gateway or policy of Envoy Gateway/],
  ] as const)
    it(`exits with 2 and says ${message.source}`, async () => {
      const { code, out, err } = await gatewright(["import", "-", ...args], text);
      assert.deepEqual([code, out], [2, ""]);
      assert.match(err, message);
    });
});

const route = (name: string, path = `/${name}`) =>
  manifest(
    "HTTPRoute",
    { name, namespace: "infra" },
    {
      spec: {
        parentRefs: [{ name: "gw" }],
        rules: [{ matches: [{ path: { value: path } }], backendRefs: [{ name: "app", port: 80 }] }],
      },
    },
  );
const policy = (kind: string, name: string, spec: object) => ({
  apiVersion: "gateway.envoyproxy.io/v1alpha1",
  kind,
  metadata: { name, namespace: "infra" },
  spec: { targetRefs: [{ kind: "HTTPRoute", name }], ...spec },
});

describe("the exceptions of an imported Gateway's guard", () => {
  const namespaces = { from: "Selector", selector: { matchLabels: { public: "yes" } } };
  const infra = (labels: object) => manifest("Namespace", { name: "infra", labels });
  for (const [name, isExcepted, allowedRoutes, ...others] of [
    ["that the listener selects", true, { namespaces }, infra({ public: "yes" })],
    ["that the listener does not select", false, { namespaces }, infra({})],
    ["whose Namespace the input lacks", false, { namespaces }],
    ["of a kind that the listener refuses", false, { kinds: [{ kind: "GRPCRoute" }] }],
  ] as const)
    it(`${isExcepted ? "have" : "lack"} a route ${name}`, () => {
      const listeners = [{ name: "http", port: 80, protocol: "HTTP", allowedRoutes }];
      const { manifests } = importDocuments([
        { decisions: [decision] },
        { ...route("gw"), kind: "Gateway", spec: { gatewayClassName: "eg", listeners } },
        policy("SecurityPolicy", "login", {
          targetRefs: [{ kind: "Gateway", name: "gw" }],
          basicAuth: { users: { name: "users" } },
        }),
        route("docs"),
        policy("SecurityPolicy", "docs", {}),
        ...others,
      ]);
      assert.equal(JSON.stringify(manifests).includes('"except"'), isExcepted);
    });
});

describe("the import from Envoy Gateway on a real Envoy", function () {
  this.timeout(60_000);
  const team = (value: string) => ({ headers: [{ name: "x-team", values: [value] }] });
  const routes = [
    route("drafts", "/docs/drafts"),
    ...["ordered", "closed", "limited", "pages", "shared"].map((name) => route(name)),
  ];
  const withFilter = (name: string, filter: object) => {
    const { spec, ...others } = route(name);
    return { ...others, spec: { ...spec, rules: spec.rules.map((rule) => ({ ...rule, filters: [filter] })) } };
  };
  const set = [{ name: "x-method", value: "%REQ(:METHOD)%" }];
  const commands = withFilter("commands", { type: "ResponseHeaderModifier", responseHeaderModifier: { set } });
  const policies = [
    policy("BackendTrafficPolicy", "shared", {
      rateLimit: {
        local: {
          rules: [
            {
              clientSelectors: [{ methods: [{ value: "POST" }, { value: "PUT" }] }],
              limit: { requests: 1, unit: "Hour" },
            },
          ],
        },
      },
    }),
    policy("SecurityPolicy", "ordered", {
      authorization: {
        defaultAction: "Allow",
        rules: [
          { action: "Allow", principal: team("ops") },
          { action: "Deny", operation: { path: { value: "/ordered/admin" } } },
          { action: "Deny", principal: { clientCIDRs: ["127.0.0.2/32"] } },
        ],
      },
    }),
    policy("SecurityPolicy", "closed", { authorization: { defaultAction: "Allow" }, fingerprint: {} }),
    policy("BackendTrafficPolicy", "limited", {
      rateLimit: {
        local: {
          rules: [
            {
              clientSelectors: [{ headers: [{ name: "x-user", type: "Distinct" }] }],
              limit: { requests: 1, unit: "Hour" },
            },
          ],
        },
      },
    }),
    policy("BackendTrafficPolicy", "pages", {
      responseOverride: [
        {
          match: { statusCodes: [{ type: "Range", range: { start: 500, end: 503 } }] },
          response: { body: { inline: "later" } },
        },
      ],
    }),
  ];
  let backend: EchoBackend;
  let standalone: Standalone | undefined;
  let port: number;
  before(async () => {
    [backend, port] = [await startEchoBackend("app"), await freePort()];
    const space = createWorkspace();
    space.write(
      "in.yaml",
      `${example.replace("8080", String(port))}---\n${toYaml([...routes, commands, ...policies])}`,
    );
    space.write("decisions.txt", decision);
    await space.run("--in-place");
    const files = {
      "imported.yaml": space.result(),
      "app.yaml": app.replace("3001", String(backend.port)),
      "routes.yaml": toYaml([...routes, route("later")]),
    };
    space.remove();
    standalone = await startStandalone({ files, args: ["--drain-seconds=0"] });
    await standalone.statusWhen("Gateway", "infra", "gw", ({ status }) =>
      (status.conditions ?? []).some((each) => each.type === "Programmed" && each.status === "True"),
    );
  });
  after(() => Promise.all([standalone?.close(), backend.close()]));

  const login = { authorization: `Basic ${btoa("admin:secret")}` };
  const ask = (path: string, { from = "127.0.0.1", ...options }: SendOptions & { from?: string } = {}) =>
    send({ port, host: "shop.example", from }, path, options);
  const statuses = async (...requests: readonly Parameters<typeof ask>[]) => {
    const all: number[] = [];
    for (const request of requests) all.push((await ask(...request)).status);
    return all;
  };

  it("guards the routes without a policy of their own, also one that is written later", async () =>
    assert.deepEqual(await statuses(["/"], ["/later"], ["/later", { headers: login }]), [401, 401, 200]));

  it("replaces the Gateway's policy by that of a route", async () =>
    assert.deepEqual(await statuses(["/docs/a"], ["/docs/a", { method: "POST", headers: login }]), [200, 403]));

  it("keeps the Gateway's guard for a route below the excepted path", async () =>
    assert.deepEqual(await statuses(["/docs/drafts"], ["/docs/drafts", { headers: login }]), [401, 200]));

  it("lets the first rule of an authorization decide", async () => {
    const headers = { "x-team": "ops" };
    assert.deepEqual(
      await statuses(["/ordered"], ["/ordered/admin/a"], ["/ordered/admin", { headers }]),
      [200, 403, 200],
    );
    if (process.platform !== "linux") return;
    assert.deepEqual(
      await statuses(["/ordered", { from: "127.0.0.2" }], ["/ordered", { from: "127.0.0.2", headers }]),
      [403, 200],
    );
  });

  it("refuses all requests of a policy with an unknown field", async () =>
    assert.deepEqual(await statuses(["/closed"], ["/closed", { headers: login }]), [403, 403]));

  it("counts only the requests that a limit selects, each user by itself", async () => {
    const as = (user?: string): Parameters<typeof ask> => [
      "/limited",
      { headers: { ...login, ...(user && { "x-user": user }) } },
    ];
    assert.deepEqual(await statuses(as("ann"), as("ann"), as("bob"), as(), as()), [200, 429, 200, 200, 200]);
  });

  it("counts the methods of one rule together", async () => {
    const by = (method: string): Parameters<typeof ask> => ["/shared", { method, headers: login }];
    assert.deepEqual(await statuses(by("POST"), by("PUT"), by("GET")), [200, 429, 200]);
  });

  it("runs the commands in the headers of a rule", async () =>
    assert.equal((await ask("/commands", { headers: login })).headers["x-method"], "GET"));

  it("replaces the responses in a range of statuses", async () => {
    assert.equal((await ask("/pages?status=502", { headers: login })).body, "later");
    assert.notEqual((await ask("/pages?status=504", { headers: login })).body, "later");
  });

  it("refuses headers with underscores, as Envoy Gateway does by default", async () =>
    assert.deepEqual(await statuses(["/docs", { headers: { x_user: "a" } }]), [400]));
});
