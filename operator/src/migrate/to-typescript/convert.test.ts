import assert from "node:assert/strict";
import { type App, Yaml } from "cdk8s";
import fc from "fast-check";
import { parseAllDocuments } from "yaml";
import { convertToTypescript } from "./index.ts";

function converted(...files: readonly (string | object)[]) {
  const inputs = files.map((file, index) => ({
    name: `${index}.yaml`,
    bytes: Buffer.from(typeof file === "string" ? file : JSON.stringify(file)),
  }));
  const { text, result, notes } = convertToTypescript(inputs, 0);
  const findings = result.findings.map(
    ({ file, line, severity, field, message }) => `${file}:${line} ${severity} ${field}: ${message}`,
  );
  return { text, findings, notes };
}

/** Runs an app, which has no types to strip. */
async function appOf(text: string | undefined): Promise<App> {
  assert.ok(text !== undefined);
  const code = text
    .replaceAll(/(?<=^import .* from ")[^"]+/gm, (name) => import.meta.resolve(name))
    .replace(/app\.synth\(\);\n$/, "");
  const { app: root }: { app: App } = await import(`data:text/javascript,${encodeURIComponent(code)}`);
  return root;
}

const objectsOf = async (text: string | undefined): Promise<unknown[]> =>
  (await appOf(text)).charts.flatMap((chart) => chart.apiObjects.map((object) => object.toJson()));

/** Converts YAML, and asserts that the app has the same objects. Returns the app in one line. */
async function app(yaml: string): Promise<string> {
  const { text = "" } = converted(yaml);
  const written = parseAllDocuments(yaml).map((document) => document.toJS());
  assert.deepEqual(new Set(await objectsOf(text)), new Set(written));
  return text
    .replaceAll(/,\n *([}\]])/g, " $1")
    .replaceAll(/\s+/g, " ")
    .replaceAll("[ ", "[")
    .replaceAll(" ]", "]");
}

const assertHas = (text: string | undefined, ...parts: readonly string[]) => {
  for (const part of parts) assert.ok(text?.includes(part), `${part}\nis not in\n${text}`);
};

const object = (apiVersion: string, kind: string, name: string, rest: string, namespace = "shop") =>
  `---\n{apiVersion: ${apiVersion}, kind: ${kind}, metadata: {name: ${name}, namespace: ${namespace}}, ${rest}}\n`;
const ofGatewayApi = (kind: string, name: string, spec: string, namespace?: string) =>
  object("gateway.networking.k8s.io/v1", kind, name, `spec: ${spec}`, namespace);
const service = (name: string, ports = "{port: 80}", namespace?: string) =>
  object("v1", "Service", name, `spec: {ports: [${ports}]}`, namespace);
const gateway = ofGatewayApi(
  "Gateway",
  "web",
  "{gatewayClassName: gatewright, listeners: [{name: http, port: 80, protocol: HTTP}]}",
);
const route = (rule: string, parent = "{name: web}") =>
  ofGatewayApi("HTTPRoute", "cart", `{parentRefs: [${parent}], rules: [${rule}]}`);
const configMap = (data: object) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data });

describe("convert()", () => {
  it("declares an object before those that refer to it, and gives a variable only to such an object", async () =>
    assertHas(
      await app(route("{backendRefs: [{name: cart, port: 80}]}") + service("cart") + gateway),
      'const webGateway = new gw.Gateway(shopChart, "web", { metadata: { name: "web" }, listeners: { http: gw.Listener.http() } });',
      '; new gw.HttpRoute(shopChart, "cart", { metadata: { name: "cart" }, parents: [webGateway], rules: [{ backends: [cartService] }] });',
    ));

  it("keeps what a reference states beyond its target", async () => {
    const backends =
      "{name: two, port: 80}, {name: cart, kind: Service, port: 80, weight: 2}, {name: cart, namespace: other, port: 81}";
    const services =
      service("cart") +
      service("cart", "{port: 81}", "other") +
      service("two", "{name: a, port: 80}, {name: b, port: 81}");
    assertHas(
      await app(
        gateway + services + route(`{backendRefs: [${backends}]}`, "{name: web, namespace: shop, sectionName: http}"),
      ),
      'parents: [{ name: webGateway, namespace: "shop", sectionName: "http" }]',
      'backends: [{ name: twoService, port: 80 }, { name: cartService, kind: "Service", weight: 2 }, otherCartService]',
    );
  });

  it("leaves a reference as text if its target is missing, in another namespace or of another group", async () => {
    const others = service("cart", "{port: 80}", "other") + object("example.com/v1", "Service", "cart", "spec: {}");
    assertHas(
      await app(others + route("{backendRefs: [{name: cart, port: 80}]}")),
      'parents: [{ name: "web" }]',
      '[{ name: "cart", port: 80 }]',
    );
  });

  it("links the references of our own kinds, in filters too", async () => {
    const users = object("v1", "Secret", "users", 'stringData: {.htpasswd: "a:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ="}');
    const login = object("config.aether.io/v1", "HTTPFilter", "login", "spec: {basicAuth: {usersFrom: {name: users}}}");
    const filter = "{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: login}}";
    const yaml = gateway + route(`{filters: [${filter}]}`) + login + users;
    assertHas(
      await app(yaml),
      "filter: gw.FilterConfig.basicAuth({ usersFrom: usersSecret })",
      "filters: [loginFilter]",
    );
    assert.match(converted(yaml).notes.join(), /values of Secrets/);
  });

  it("gives a Certificate for its Secret, but only to a field that takes constructs", async () => {
    const listener = "{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: web-tls}]}}";
    const text = await app(
      ofGatewayApi("Gateway", "web", `{gatewayClassName: gatewright, listeners: [${listener}]}`) +
        object("cert-manager.io/v1", "Certificate", "web", "spec: {secretName: web-tls}") +
        object("example.com/v1", "Widget", "a", "secretName: web-tls"),
    );
    assertHas(text, "gw.Listener.https({ certificates: [webCertificate] })", '{ name: "a" }, secretName: "web-tls"');
  });

  it("uses a factory only where it gives the same value", async () => {
    const matches =
      "{path: {type: Exact, value: /a}, headers: [{name: x-a, value: b}]}, {path: {value: /b}}, {headers: [{name: '2', value: a}, {name: '1', value: b}]}";
    assertHas(
      await app(route(`{matches: [${matches}]}`)),
      '[gw.Match.exact("/a", { headers: { "x-a": "b" } }), { path: { value: "/b" } }, { headers: [{ name: "2"',
    );
  });

  it("writes the spec where the options would give another object", async () =>
    assertHas(await app(route("{}", "{name: elsewhere, namespace: shop}")), "spec: { parentRefs:"));

  it("keeps an older version of a kind", async () => {
    const spec =
      "spec: {from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: a}], to: [{group: '', kind: Service, name: cart}]}";
    const text = await app(service("cart") + object("gateway.networking.k8s.io/v1beta1", "ReferenceGrant", "a", spec));
    assertHas(text, "to: [cartService]", 'JsonPatch.replace("/apiVersion", "gateway.networking.k8s.io/v1beta1")');
  });

  it("writes other kinds as ApiObjects, with variables for their references, also in a cycle", async () => {
    const widget = (name: string, next: string) =>
      object("example.com/v1", "Widget", name, `spec: {next: {kind: Widget, name: ${next}}, secretName: key}`);
    const text = await app(widget("a", "b") + widget("b", "a") + object("v1", "Secret", "key", "type: Opaque"));
    assertHas(
      text,
      'new ApiObject(shopChart, "a", { apiVersion: "example.com/v1"',
      "name: bWidget.name }, secretName: keySecret.name",
    );
  });

  it("converts a long chain of references", async () => {
    const widgets = Array.from({ length: 100 }, (_, at) =>
      object("example.com/v1", "Widget", `w${at}`, `next: {kind: Widget, name: w${at + 1}}`),
    );
    assertHas(await app(widgets.join("")), "w1Widget.name");
  });

  it("puts a Namespace first into its chart, and has CRDs applied before all", async () => {
    const definition =
      "---\n{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: a}}\n";
    const text = await app(
      `${service("cart")}---\n{apiVersion: v1, kind: Namespace, metadata: {name: shop}}\n${definition}`,
    );
    assertHas(text, 'shopChart.addDependency(mainChart); new gw.Namespace(shopChart, "shop"');
  });

  it("keeps the nulls that can have a meaning, and the keys that cdk8s fails on", async () => {
    assertHas(
      await app(object("example.com/v1", "Release", "a", "values: {a/b: null, list: [null]}")),
      'JsonPatch.add("/values/a~1b", null)',
    );
    for (const key of ["constructor", "__proto__"]) {
      const whole = configMap(Object.fromEntries([[key, "a"]]));
      assert.deepEqual(await objectsOf(converted(whole).text), [whole]);
    }
  });

  it("leaves out what the cluster sets or drops, and writes quantities as it stores them", async () => {
    const pod = (metadata: object, more: object, cpu: unknown) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "a", ...metadata },
      spec: { containers: [{ name: "a", resources: { limits: { cpu } } }], ...more },
    });
    const annotations = { "kubectl.kubernetes.io/last-applied-configuration": "{}" };
    const stored = {
      ...pod({ uid: "1", labels: {}, annotations }, { affinity: null }, 1),
      status: { phase: "Running" },
    };
    const { text, notes } = converted({ apiVersion: "v1", kind: "List", items: [stored] });
    assert.deepEqual(await objectsOf(text), [pod({}, {}, "1")]);
    assert.match(notes.join(), /what the cluster sets/);
  });

  it("keeps an object with a mistake, says where the mistake is, and acknowledges only that", async () => {
    const yaml =
      "apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec:\n  ports: [{port: 80}]\n  selecter: {a: b}\n";
    assertHas(await app(yaml), "new ApiObject(", 'gw.acknowledge(aService, "unknown-field");');
    const { findings, notes } = converted(yaml);
    assert.match(
      findings.join("\n"),
      /^0\.yaml:6 error spec\.selecter: .*\n0\.yaml:6 warning spec\.selecter: .*plain ApiObject$/,
    );
    assert.match(notes.join(), /acknowledges them/);
    assert.doesNotMatch(await app(gateway), /acknowledge/);
  });

  it("writes an app that synthesizes despite the errors of its input, and still finds new ones", async () => {
    const { text = "" } = converted(
      gateway + service("a") + service("a") + route("{backendRefs: [{name: a, port: 81}]}"),
    );
    assert.equal(text.match(/gw\.acknowledge/g)?.length, 2);
    assert.equal((await appOf(text)).synthYaml().match(/^kind: Service$/gm)?.length, 2);
    const edited = await appOf(text.replace('name: "cart"', 'name: "Cart"'));
    assert.throws(() => edited.synthYaml(), /metadata\.name: Invalid value: "Cart"/);
  });

  it("has no name that says its kind twice, or that is a keyword", async () => {
    const text = await app(
      ofGatewayApi("GatewayClass", "class", "{controllerName: a.io/b}").replace(", namespace: shop", "") +
        ofGatewayApi(
          "Gateway",
          "gateway",
          "{gatewayClassName: class, listeners: [{name: a, port: 80, protocol: HTTP}]}",
        ) +
        service("service-a") +
        ofGatewayApi(
          "HTTPRoute",
          "r",
          "{parentRefs: [{name: gateway}], rules: [{backendRefs: [{name: service-a, port: 80}]}]}",
        ),
    );
    assertHas(text, "const myClass =", "const gateway =", "const serviceA =");
  });

  it("keeps duplicates, and links to the one in the same file", () => {
    const { text, findings } = converted(
      service("cart"),
      service("cart") + route("{backendRefs: [{name: cart, port: 80}]}"),
    );
    assertHas(text, "backends: [shopCartService]");
    assert.deepEqual(findings, ["1.yaml:2 error : duplicate of the object in 0.yaml:2"]);
  });

  it("warns of an integer that may be rounded", () =>
    assert.match(
      converted(object("example.com/v1", "Widget", "a", "id: 9007199254740993")).findings.join(),
      /warning id: .*round/,
    ));

  for (const [input, finding] of [
    ["a: [b\n", /^1\.yaml:\d error/],
    ["replicas: 2\n", /^1\.yaml:1 error/],
    [
      "apiVersion: batch/v1\nkind: Job\nmetadata:\n  generateName: a-\n",
      /^1\.yaml:\d error metadata\.name: .*needs a metadata\.name/,
    ],
    ["apiVersion: a/b/c\nkind: Job\nmetadata: {name: a}\n", /^1\.yaml:1 error/],
  ] as const)
    it(`gives no app, since it would lack ${JSON.stringify(input)}`, () => {
      const { text, findings } = converted(gateway, input);
      assert.equal(text, undefined);
      assert.match(findings.join("\n"), finding);
    });

  it("names the files of a folder that it skips, and gives no app without a broken guard", () => {
    const inFolder = (text: string) =>
      convertToTypescript(
        [gateway, text].map((each, index) => ({ name: `${index}.yaml`, bytes: Buffer.from(each), isFound: true })),
        0,
      );
    assert.deepEqual(inFolder("replicas: 2\n").notes, ["1.yaml was skipped: it contains no complete object"]);
    const { text, result, notes } = inFolder("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a\n");
    assert.match(`${notes.join()} ${text}`, /the app lacks the objects that cannot be parsed.*Gateway/s);
    assert.equal(inFolder("apiVersion: config.aether.io/v1\nkind: HTTPFilter\nmetadata: {name: a\n").text, undefined);
    assert.partialDeepStrictEqual(result.findings, [{ file: "1.yaml", severity: "error", rule: "yaml" }]);
  });

  it("keeps any text as text, in values, keys, names, namespaces and kinds", async () => {
    const pieces = [
      "`",
      "${",
      "}",
      "\\",
      '"',
      "'",
      "\n",
      "\r",
      "*/",
      "\u2028",
      "\u001B",
      "\u202E",
      "::",
      "class",
      "app",
      "1",
      " ",
      "/",
      "é",
      "x",
    ];
    const texts = fc.array(fc.constantFrom(...pieces), { minLength: 1, maxLength: 6 }).map((parts) => parts.join(""));
    const objects = fc
      .sample(fc.tuple(texts, texts, texts, texts), { seed: 1, numRuns: 200 })
      .flatMap(([kind, name, namespace, text]) => [
        {
          apiVersion: "example.com/v1",
          kind,
          metadata: { name, namespace },
          spec: { [text]: text, lines: `${text}\n${name}` },
        },
        { apiVersion: "example.com/v1", kind: "User", metadata: { name: text }, target: { kind, name, namespace } },
      ]);
    const { text = "" } = converted({ apiVersion: "v1", kind: "List", items: objects });
    const sorted = (all: readonly unknown[]) =>
      all
        .map((each) =>
          JSON.stringify(each, (_, value) =>
            value?.constructor === Object ? Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)) : value,
          ),
        )
        .toSorted();
    assert.deepEqual(sorted(await objectsOf(text)), sorted(objects));
    assert.doesNotMatch(text, /[^\P{Cc}\n]|[\p{Zl}\p{Zp}\p{Bidi_Control}]|^\s*::/mu);
  });
});

describe("the conversion of text that looks like a number", () => {
  it("warns of exactly the strings that cdk8s writes so that kubectl misreads them", async () => {
    const texts = "0o17 0O17 -0o7 0o1_7 0o8 0X1F 0x1F 0B1 0b1 017 08 1e3 1e_3 1e_999 +_1 ._5 .5 1:30 y No ~ .inf 1.2.3";
    const data = Object.fromEntries(texts.split(" ").map((text, index) => [`k${index}`, text]));
    const manifest = { apiVersion: "example.com/v1", kind: "Modes", metadata: { name: "a" }, data };
    // The command reads YAML as kubectl does.
    const [read] = (await objectsOf(converted(Yaml.stringify(manifest)).text)) as { data: object }[];
    const misread = Object.entries(read?.data ?? {}).filter(([, value]) => typeof value !== "string");
    const { findings } = converted(manifest);
    assert.match(findings[0] ?? "", /^0.yaml:1 warning data.k0: cdk8s writes this string without quotes/);
    assert.deepEqual(
      new Set(findings.map((finding) => /data\.(\w+)/.exec(finding)?.[1])),
      new Set(misread.map(([key]) => key)),
    );
  });
});
