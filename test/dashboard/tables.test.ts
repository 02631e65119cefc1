import assert from "node:assert/strict";
import { inspect } from "node:util";
import { schemas } from "@gatewright/crd-types/schemas";
import { changesOf } from "../e2e/support/control-plane.ts";
import { makeCertificate } from "../support/certificates.ts";
import { controllerName, placed } from "../support/translation.ts";
import {
  createGraph,
  fieldOf,
  fieldsOf,
  type Graph,
  listOf,
  Sensitive,
  silentLogger,
} from "../../operator/src/core/lib/index.ts";
import { isStoredKind, storedKinds } from "../../operator/src/core/store/index.ts";
import { createReconciler, type Reconciler } from "../../operator/src/serve/reconcile/index.ts";
import { checkExtension } from "../../operator/src/xds/index.ts";
import { opaqueFields } from "../../operator/src/inspect/dashboard/table-values.ts";
import { queryTables } from "../../operator/src/inspect/dashboard/tables.ts";
import { unrestrictedViewer, type Viewer } from "../../operator/src/inspect/dashboard/viewer.ts";

type Tables = Pick<Reconciler, "read" | "inspectTables">;

const ask = async (tables: Tables, query: Record<string, string>, viewer = unrestrictedViewer) =>
  fieldsOf(JSON.parse(JSON.stringify(await queryTables(new URLSearchParams(query), viewer, tables))));

function tablesOf(graph: Graph): Tables {
  graph.settle();
  return { read: async (look) => look(), inspectTables: graph.inspect };
}

function shop(routeCount = 1) {
  const graph = createGraph();
  const routes = graph.source<{ readonly backend: string }>("routes");
  const ports = graph.source<number>("ports");
  const rules = graph.map("rules", { from: routes, compute: ({ backend }) => ports.get(backend) });
  const users = graph.index("users", routes, ({ backend }) => [backend]);
  graph.join("users", { keysOf: [users], compute: () => true });
  graph.map("used", { from: users, compute: (keys) => [...keys].map((key) => ({ name: key, port: rules.get(key) })) });
  for (let index = 0; index < routeCount; index++) routes.set(`cart-${index}`, { backend: "app" });
  routes.set("lost", { backend: "gone" });
  ports.set("app", 80);
  return { graph, tables: tablesOf(graph) };
}

describe("queryTables()", () => {
  it("lists tables and keys, and computes nothing", async () => {
    const { graph, tables } = shop();
    const before = graph.computations();
    assert.deepEqual(await ask(tables, { contains: "users" }), {
      tables: [
        { name: "users", kind: "index", size: 2 },
        { name: "users 2", kind: "derived", size: 2 },
      ],
    });
    assert.deepEqual(await ask(tables, { table: "routes", contains: "lo" }), {
      table: "routes",
      keys: ["lost"],
      total: 1,
    });
    await ask(tables, { table: "rules", key: "unknown" });
    graph.settle();
    assert.equal(graph.computations(), before);
  });

  it("shows the value, the inputs and the readers of an entry", async () =>
    assert.deepEqual(await ask(shop().tables, { table: "rules", key: "cart-0" }), {
      table: "rules",
      key: "cart-0",
      value: 80,
      inputs: [
        { table: "routes", key: "cart-0", value: { backend: "app" } },
        { table: "ports", key: "app", value: 80 },
      ],
      totalInputs: 2,
      readers: [{ table: "used", key: "app" }],
      totalReaders: 1,
    }));

  it("shows the absent input of an absent value, and where an index or a key comes from", async () => {
    const { tables } = shop();
    const lost = await ask(tables, { table: "rules", key: "lost" });
    assert.deepEqual([lost["value"], listOf(lost["inputs"])[1]], [undefined, { table: "ports", key: "gone" }]);
    const index = await ask(tables, { table: "users", key: "gone" });
    assert.deepEqual(
      [index["value"], index["inputs"]],
      [["lost"], [{ table: "routes", key: "lost", value: { backend: "gone" } }]],
    );
    const joined = await ask(tables, { table: "users 2", key: "gone" });
    assert.deepEqual(joined["inputs"], [{ table: "users", key: "gone", value: ["lost"] }]);
  });

  it("cuts long lists and large values, and says so", async () => {
    const { tables } = shop(20_000);
    const list = await ask(tables, { table: "routes" });
    assert.deepEqual([listOf(list["keys"]).length, list["total"]], [1_000, 20_001]);
    const entry = await ask(tables, { table: "used", key: "app" });
    assert.deepEqual([listOf(entry["inputs"]).length, entry["totalInputs"]], [100, 20_001]);
    assert.equal(listOf(entry["value"]).at(-1), "[cut]");
    assert.ok(JSON.stringify(entry).length < 300_000);
  });

  it("cuts long texts and deep values", async () => {
    const graph = createGraph();
    const loop: Record<string, unknown> = { name: "x".repeat(100_000) };
    loop["next"] = loop;
    graph.source("odd").set("a", loop);
    assert.ok(JSON.stringify(await ask(tablesOf(graph), { table: "odd", key: "a" })).length < 40_000);
  });

  it("says what is wrong with a question", async () => {
    const { tables } = shop();
    await assert.rejects(ask(tables, { table: "rulse" }), { status: 404, message: /did you mean rules/ });
    await assert.rejects(ask(tables, { key: "a" }), { status: 400, message: /needs the parameter table/ });
    await assert.rejects(ask(tables, { tabel: "a" }), { status: 400, message: /unknown parameter tabel/ });
  });

  it("refuses a viewer who may list any one kind only in some namespaces", async () => {
    const { tables } = shop();
    for (const lacking of Object.keys(storedKinds)) {
      const viewer: Viewer = {
        user: "ann",
        see: async (look) => look((kind, namespace) => kind !== lacking || namespace !== ""),
      };
      await assert.rejects(ask(tables, {}, viewer), { status: 403, message: new RegExp(`ann lacks for ${lacking}$`) });
    }
  });
});

const { certificate, privateKey } = makeCertificate({ dnsNames: ["shop.example.com"] });
const object = (type: string, name: string, rest: string, metadata = "") =>
  `{${type}, metadata: {name: ${name}, namespace: a, ${metadata}}, ${rest}}`;
const ofApi = (kind: string) => `apiVersion: gateway.networking.k8s.io/v1, kind: ${kind}`;
const secretType = "apiVersion: v1, kind: Secret";
const envoyType = "type.googleapis.com/envoy.extensions.filters.http";

const filters = {
  keys: `filter: envoy.filters.http.api_key_auth, typedConfig: {"@type": ${envoyType}.api_key_auth.v3.ApiKeyAuth,
    credentials: [{key: PLANTED-api-key, client: PLANTED-client}], keySources: [{header: x-key}]}`,
  credential:
    "backendCredential: {header: {name: Authorization, valueFrom: {name: values, key: token}}}, targetRefs: [{name: app}]",
  login: `oidc: {issuer: "https://id.example.com", clientID: a, clientSecretFrom: {name: values, key: client},
    authorizationEndpoint: "https://id.example.com/a?k=PLANTED-endpoint", tokenEndpoint: "https://id.example.com/t"}`,
  script: `lua: {inlineCode: "function envoy_on_request(handle) local key = 'PLANTED-script' end"}`,
  allow: "rbac: {policies: [{name: a, permissions: [{header: {name: x-key, value: PLANTED-rbac}}]}]}",
  ask: `forwardAuth: {backendRef: {name: app, port: 80}, path: /PLANTED-auth-path}`,
  invalid: `filter: envoy.filters.http.fault, typedConfig: {"@type": ${envoyType}.fault.v3.HTTPFault,
    abort: {httpStatus: PLANTED-in-a-message}, name: PLANTED-invalid, pin: 918273645}`,
};

const planted = [
  `{${ofApi("GatewayClass")}, metadata: {name: own}, spec: {controllerName: ${controllerName},
    parametersRef: {group: config.aether.io, kind: MeshConfig, name: own, namespace: a}}}`,
  object("apiVersion: config.aether.io/v1, kind: MeshConfig", "own", "spec: {proxy: {env: {name: PLANTED-env}}}"),
  object(
    ofApi("Gateway"),
    "gw",
    "spec: {gatewayClassName: own, listeners: [{name: web, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}}]}",
  ),
  object(
    "apiVersion: v1, kind: Service",
    "app",
    "spec: {ports: [{port: 80}]}",
    "annotations: {name: PLANTED-annotation}",
  ),
  object(
    secretType,
    "tls",
    `type: kubernetes.io/tls, data: {tls.crt: "${btoa(certificate)}", tls.key: "${btoa(privateKey)}"}`,
  ),
  object(secretType, "values", "stringData: {token: PLANTED-token, client: PLANTED-oidc, name: PLANTED-unused}"),
  object("apiVersion: v1, kind: ConfigMap", "values", "data: {name: PLANTED-config-map}"),
  object(
    "apiVersion: extensions.istio.io/v1alpha1, kind: TrafficExtension",
    "plugin",
    `spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: gw}], wasm: {url: "https://modules.example.com/a.wasm?k=PLANTED-url",
      pluginConfig: {name: PLANTED-plugin}, vmConfig: {env: [{name: KEY, value: PLANTED-vm}]}}}`,
  ),
  ...Object.entries(filters).map(([name, spec]) =>
    object("apiVersion: config.aether.io/v1, kind: HTTPFilter", name, `spec: {${spec}}`),
  ),
  object(
    ofApi("HTTPRoute"),
    "shop",
    `spec: {parentRefs: [{name: gw}], hostnames: [shop.example.com], rules: [
      {matches: [{path: {value: /cart}, headers: [{name: x-key, value: PLANTED-match}], queryParams: [{name: k, value: PLANTED-query}]}],
       backendRefs: [{name: app, port: 80}], filters: [
        {type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: x-token, value: PLANTED-header}]}},
        {type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: /PLANTED-rewrite}}}]},
      ${Object.keys(filters)
        .filter((name) => name !== "credential")
        .map(
          (name) => `{matches: [{path: {value: /${name}}}], backendRefs: [{name: app, port: 80}],
          filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: ${name}}}]}`,
        )
        .join()}]}`,
  ),
].join("\n---\n");

describe("queryTables(): the operator's tables", () => {
  let reconciler: Reconciler;
  before(async () => {
    const settings = { controllerName, rootNamespace: "a", sessionKey: new Sensitive("PLANTED-session") };
    reconciler = createReconciler({ logger: silentLogger, settings, checkExtension });
    reconciler.useSessionKey(settings.sessionKey);
    reconciler.place("a/gw", placed("127.0.0.1"));
    reconciler.apply(changesOf(planted));
    reconciler.synced();
    await reconciler.settled();
  });
  after(() => reconciler.close());

  it("show no secret in any key, value or input", async () => {
    const { filters: views } = reconciler.translation;
    assert.deepEqual(
      [...views.keys()].filter((key) => views.get(key)?.kind === "invalid"),
      ["a/invalid"],
    );
    const answers: unknown[] = [];
    const values: unknown[] = [];
    for (const { name, keys, get } of reconciler.inspectTables())
      for (const key of keys()) {
        answers.push(await ask(reconciler, { table: name, key }));
        values.push(get(key));
      }
    // The tables do hold each planted text, so that the check below proves something.
    const held = inspect(values, {
      depth: 40,
      maxArrayLength: Infinity,
      maxStringLength: Infinity,
      breakLength: Infinity,
    });
    for (const [text] of planted.matchAll(/PLANTED[\w-]+/g))
      assert.ok(held.includes(text) || held.includes(btoa(text)), text);
    const encodings = ["", "a", "ab"].map((prefix) => btoa(`${prefix}PLANTED-`).slice(prefix ? 3 : 0, 10));
    const forbidden = [
      "planted",
      "918273645",
      "PRIVATE KEY",
      privateKey.slice(40, 80),
      btoa(privateKey).slice(60, 100),
      ...encodings,
    ];
    const shown = JSON.stringify(answers).toLowerCase();
    for (const text of forbidden) {
      const at = shown.indexOf(text.toLowerCase());
      assert.equal(at, -1, shown.slice(at - 200, at + 50));
    }
  });

  it("show what a route has read, and where it forwards", async () => {
    const entry = await ask(reconciler, { table: "rules", key: "a/shop" });
    assert.match(JSON.stringify(entry["value"]), /"\/cart".*"a\/app\|80/);
    const inputs = listOf(entry["inputs"]).map(
      (input) => `${String(fieldOf(input, "table"))} ${String(fieldOf(input, "key"))}`,
    );
    assert.ok(inputs.includes("HTTPRoute a/shop") && inputs.includes("filters a/keys"), inputs.join());
  });

  it("hide each field of a CRD in which users choose the names", () => {
    const free = new Set<string>();
    function visit(schema: unknown, name: string): void {
      const { properties = {}, items, ...rest } = fieldsOf(schema);
      if (opaqueFields.has(name) || schema === undefined) return;
      if (rest["additionalProperties"] || rest["x-kubernetes-preserve-unknown-fields"]) free.add(name);
      for (const [field, part] of Object.entries(fieldsOf(properties))) visit(part, field);
      visit(items, name);
    }
    for (const [kind, schema] of Object.entries(schemas)) if (isStoredKind(kind)) visit(schema, kind);
    const ofLabels = ["deprecatedTopology", "labels", "matchLabels", "nodeSelector", "podLabels", "selector"];
    const ofEnvoyFilterMatches = ["match", "route", "routeConfiguration", "vhost"];
    const harmless = new Set([...ofLabels, ...ofEnvoyFilterMatches, "limits", "requests"]);
    assert.ok(free.has("matchLabels"));
    const unhidden = [...free.difference(harmless)];
    assert.deepEqual(unhidden, [], `Add to opaqueFields in table-values.ts: ${unhidden.join(", ")}`);
  });
});
