import assert from "node:assert/strict";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import { manifest, manifestText } from "../../../../test/support/manifest.ts";
import { check, type CheckOptions, type CheckResult } from "./check.ts";
import { formatIdentity } from "./finding.ts";

const usual: CheckOptions = {
  channel: "experimental",
  isComplete: false,
  controllerName: "gatewright.dev/gateway-controller",
  gatewayClass: "gatewright",
  rootNamespace: "gatewright-system",
  nowMs: Date.parse("2026-06-21T12:00:00Z"),
};

const judge = (text: string | Uint8Array, options: Partial<CheckOptions> = {}): CheckResult =>
  check([{ name: "a.yaml", bytes: typeof text === "string" ? Buffer.from(text) : text }], { ...usual, ...options });

/**
 * `error 3:5 BackendNotFound HTTPRoute a/b spec.rules[0].backendRefs[0]`. Many routes here are too short to have a
 * backend, so that warning is left out; it has tests of its own.
 */
const told = (text: string | Uint8Array, options?: Partial<CheckOptions>): readonly string[] =>
  judge(text, options)
    .findings.filter(({ rule }) => rule !== "no-backend")
    .map((finding) =>
      [finding.severity, `${finding.line}:${finding.column}`, finding.rule, formatIdentity(finding), finding.field]
        .filter((part) => part !== "")
        .join(" "),
    );

const gateway = (listener = "{name: web, port: 80, protocol: HTTP}") => `apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw, namespace: a}
spec:
  gatewayClassName: gatewright
  listeners:
  - ${listener}
---
`;
const route = (spec: string, name = "r", namespace = "a") => `apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: ${name}, namespace: ${namespace}}
spec:
  ${spec.trim().replaceAll("\n", "\n  ")}
---
`;
const service = (name = "app") => `apiVersion: v1
kind: Service
metadata: {name: ${name}, namespace: a}
spec: {ports: [{port: 80}]}
---
`;
const parent = "parentRefs: [{name: gw, namespace: a}]\n";

describe("check()", () => {
  it("checks TrafficExtensions in either spelling, with or without their Gateway", () => {
    const head =
      "apiVersion: extensions.istio.io/v1alpha1\nkind: TrafficExtension\nmetadata: {name: x, namespace: a}\nspec:\n";
    const messages = (text: string) => judge(text).findings.map(({ severity, message }) => `${severity} ${message}`);
    assert.deepEqual(told(`${head}  lua:\n    inlineCode: if`), [
      "error 6:5 Invalid TrafficExtension a/x spec.lua.inlineCode",
    ]);
    assert.deepEqual(messages(`${head}  dynamicModule: {name: m, filter_config: {log_level: 1}}`), [
      "warning write filterConfig; a cluster rejects this spelling",
    ]);
    assert.deepEqual(messages(`${head}  lua: {inline_code: return, inlineCode: return}`), [
      "error is also set as inlineCode",
    ]);
    assert.match(
      messages(`${gateway()}${head}  lua: {inlineCode: return}`).join(),
      /warning namespace a .*luaNamespaces/,
    );
  });

  it("finds nothing in valid manifests", () => {
    const result = judge(gateway() + service() + route(`${parent}rules: [{backendRefs: [{name: app, port: 80}]}]`));
    assert.deepEqual(result.findings, []);
    assert.equal(result.objects.length, 3);
    assert.deepEqual(judge("").findings, []);
  });

  describe("an object that is missing from the files", () => {
    const alone = route(`${parent}rules: [{backendRefs: [{name: app, port: 80}]}]`);
    const missing = [
      "5:16 not-among-files HTTPRoute a/r spec.parentRefs[0]",
      "6:26 not-among-files HTTPRoute a/r spec.rules[0].backendRefs[0]",
    ];

    it("is a warning, because a cluster may have it", () =>
      assert.deepEqual(
        told(alone),
        missing.map((each) => `warning ${each}`),
      ));

    it("is an error where the files are complete", () =>
      assert.deepEqual(
        told(alone, { isComplete: true }),
        missing.map((each) => `error ${each}`),
      ));

    it("assumes addresses that a cluster can assign, and reports impossible ones", () => {
      const asking = (addresses: string) =>
        gateway().replace("gatewright\n  listeners", `gatewright\n  addresses: ${addresses}\n  listeners`);
      const cluster = "{routability: Cluster}";
      const possible = `[${cluster}, ${cluster}, {routability: Cluster, value: 10.96.0.9}, {}, {}, {type: Hostname}, {value: 192.0.2.1}]`;
      assert.deepEqual(told(asking(possible)), []);
      const partly = told(asking(`[${cluster}, {routability: example.com/wan}]`));
      assert.deepEqual(partly, ["error 6:3 PartiallyAssigned Gateway a/gw spec.addresses"]);
      const none = told(asking("[{type: Hostname, routability: Cluster}]"));
      assert.deepEqual(none, ["error 6:3 NotAssigned Gateway a/gw spec.addresses"]);
    });

    it("takes no port from a ListenerSet", () => {
      const spec = "{parentRef: {name: gw}, listeners: [{name: http, port: 80, protocol: HTTP}]}";
      const set = `{apiVersion: gateway.networking.k8s.io/v1, kind: ListenerSet, metadata: {name: s}, spec: ${spec}}`;
      assert.deepEqual(
        judge(set).findings.map(({ rule }) => rule),
        ["not-among-files"],
      );
    });

    it("does not keep the rest from being checked", () => {
      const refs = "rules: [{backendRefs: [{name: app, port: 81}]}]";
      for (const kind of ["Gateway", "ListenerSet"])
        assert.deepEqual(told(service() + route(`parentRefs: [{name: gw, kind: ${kind}}]\n${refs}`)), [
          `warning 10:16 not-among-files HTTPRoute a/r spec.parentRefs[0]`,
          `error 11:26 BackendNotFound HTTPRoute a/r spec.rules[0].backendRefs[0]`,
        ]);
      const other = gateway().replace("gatewayClassName: gatewright", "gatewayClassName: other");
      assert.deepEqual(told(other + service() + route(parent + refs)), [
        "warning 5:3 not-among-files Gateway a/gw spec.gatewayClassName",
        "error 19:26 BackendNotFound HTTPRoute a/r spec.rules[0].backendRefs[0]",
      ]);
    });

    it("differs from an invalid object, which is reported once at its own line", () => {
      const broken = service().replace("port: 80", "port: 0");
      const rules = "rules: [{backendRefs: [{name: app, port: 80}]}]";
      assert.deepEqual(told(gateway() + broken + route(parent + rules)), [
        "error 12:17 builtin Service a/app spec.ports[0].port",
      ]);
      assert.deepEqual(told(gateway().replace("port: 80", "port: 0") + service() + route(parent + rules)), [
        "error 7:17 schema Gateway a/gw spec.listeners[0].port",
      ]);
    });

    it("may be a grant, where nothing of its namespace is in the files", () => {
      const rules = "rules: [{backendRefs: [{name: app, port: 80}]}]";
      const foreign = gateway() + route(parent + rules.replace("app,", "app, namespace: b,"));
      assert.deepEqual(told(foreign), ["warning 14:26 RefNotPermitted HTTPRoute a/r spec.rules[0].backendRefs[0]"]);
      assert.deepEqual(told(foreign, { isComplete: true }), [
        "error 14:26 RefNotPermitted HTTPRoute a/r spec.rules[0].backendRefs[0]",
      ]);
      assert.deepEqual(told(foreign + service().replace("namespace: a", "namespace: b")), [
        "error 14:26 RefNotPermitted HTTPRoute a/r spec.rules[0].backendRefs[0]",
      ]);
    });

    it("may be labels of a namespace", () => {
      const listener =
        "{name: web, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: Selector, selector: {matchLabels: {x: z}}}}}";
      const text = gateway(listener) + route(parent, "r", "b");
      const finding = "13:16 NotAllowedByListeners HTTPRoute b/r spec.parentRefs[0]";
      assert.deepEqual(told(text), [`warning ${finding}`]);
      assert.deepEqual(told(text, { isComplete: true }), [`error ${finding}`]);
      const namespace = "apiVersion: v1\nkind: Namespace\nmetadata: {name: b}\n";
      assert.deepEqual(told(text + namespace), [`error ${finding}`]);
    });

    it("may be a MeshConfig that allows a filter, whose configuration is checked all the same", () => {
      const filter = (config: string) => `apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: f, namespace: a}
spec:
  filter: envoy.filters.http.buffer
  typedConfig:
    "@type": type.googleapis.com/envoy.extensions.filters.http.buffer.v3.BufferPerRoute
    ${config}
---
`;
      const user = route(
        `${parent}rules:\n- filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: f}}]`,
      );
      const of = (text: string, options?: Partial<CheckOptions>) => told(gateway() + user + text, options);
      const place = "15:36 NotAllowed HTTPRoute a/r spec.rules[0].filters[0].extensionRef";
      const good = filter("disabled: true");
      assert.deepEqual(of(good), [`warning ${place}`]);
      assert.deepEqual(of(good, { isComplete: true }), [`error ${place}`]);
      const mesh = (allowed: string) => `apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: m, namespace: gatewright-system}
spec: {extensionFilters: {allowed: [${allowed}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: m, namespace: gatewright-system}
`;
      assert.deepEqual(of(good + mesh("envoy.filters.http.buffer")), []);
      assert.deepEqual(of(good + mesh("envoy.filters.http.csrf")), [`error ${place}`]);
      assert.deepEqual(of(filter("disabled: false")), ["error 24:5 envoy HTTPFilter a/f spec.typedConfig.disabled"]);
      const other = good.replace("envoy.filters.http.buffer", "envoy.filters.http.lua");
      assert.deepEqual(of(other), ["error 21:3 NotAllowed HTTPFilter a/f spec.filter"]);
    });
  });

  describe("reachability", () => {
    it("reports hostnames that match no listener, all or some", () => {
      const one = gateway('{name: web, port: 80, protocol: HTTP, hostname: "*.example.com"}');
      assert.deepEqual(told(`${one}${route(`${parent}hostnames: [a.example.org]`)}`), [
        "error 13:16 NoMatchingListenerHostname HTTPRoute a/r spec.parentRefs[0]",
      ]);
      assert.deepEqual(told(`${one}${route(`${parent}hostnames: [a.example.com, a.example.org]`)}`), [
        "warning 14:30 unmatched-hostname HTTPRoute a/r spec.hostnames[1]",
      ]);
    });

    it("reports routes that no listener accepts, and missing listeners", () => {
      assert.deepEqual(told(gateway() + route(parent, "r", "b")), [
        "error 13:16 NotAllowedByListeners HTTPRoute b/r spec.parentRefs[0]",
      ]);
      assert.deepEqual(told(gateway() + route("parentRefs:\n- {name: gw, sectionName: none}")), [
        "error 14:5 NoMatchingParent HTTPRoute a/r spec.parentRefs[0]",
      ]);
    });

    it("reports routes without a Gateway", () =>
      assert.deepEqual(told(route("hostnames: [a.example.com]")), [
        "warning 4:1 no-effect HTTPRoute a/r spec.parentRefs",
      ]));

    it("accepts a Service as parent without its cluster IP, and warns if the files lack the mesh or the Service", () => {
      const meshRoute = route('parentRefs: [{group: "", kind: Service, name: s}]');
      const mesh =
        "\n---\napiVersion: gateway.networking.x-k8s.io/v1alpha1\nkind: XMesh\nmetadata: {name: m}\nspec: {controllerName: gatewright.dev/gateway-controller}";
      const own =
        "\n---\napiVersion: v1\nkind: Service\nmetadata: {name: s, namespace: a}\nspec: {ports: [{port: 80}]}";
      assert.deepEqual(told(meshRoute + mesh + own), []);
      assert.deepEqual(told(meshRoute + own), ["warning 5:16 no-effect HTTPRoute a/r spec.parentRefs[0]"]);
      assert.deepEqual(told(meshRoute + mesh), ["warning 5:16 not-among-files HTTPRoute a/r spec.parentRefs[0]"]);
    });

    it("reports more problems than fit in a condition", () => {
      const refs = Array.from({ length: 9 }, (_, index) => `{name: s${index}, port: 80}`).join(", ");
      assert.equal(told(gateway() + route(`${parent}rules: [{backendRefs: [${refs}]}]`)).length, 9);
    });
  });

  describe("matches", () => {
    const match = (value: string) => `- matches: [{${value}}]\n`;
    const of = (...matches: readonly string[]) => `${parent}rules:\n${matches.map(match).join("")}`;

    it("are reported as duplicates, within a route and across routes", () => {
      const twice = of(
        'path: {value: /a}, headers: [{name: x, value: "1"}, {name: z, value: "2"}]',
        'path: {value: /a/}, headers: [{name: Z, value: "2"}, {name: X, value: "1"}]',
      );
      assert.deepEqual(told(gateway() + route(twice)), [
        "warning 16:15 duplicate-match HTTPRoute a/r spec.rules[1].matches[0]",
      ]);
      assert.deepEqual(told(gateway() + route(of("path: {value: /a}"), "z") + route(of("path: {value: /a}"), "b")), [
        "warning 15:15 duplicate-match HTTPRoute a/z spec.rules[0].matches[0]",
      ]);
    });

    it("are reported if they lead to no backend, or have a pattern that is none", () => {
      const messages = (rules: string) =>
        judge(gateway() + service() + route(parent + rules)).findings.map(
          ({ rule, hint, message }) => `${rule}: ${hint ?? message}`,
        );
      const backendRefs = "backendRefs: [{name: app, port: 80}]";
      const path = (value: string) => messages(`rules: [{matches: [{path: {value: "${value}"}}], ${backendRefs}}]`);
      assert.deepEqual(messages(""), ["no-backend: the route has no rule with a backend, so its requests get 500"]);
      assert.deepEqual(messages(`rules: [{${backendRefs}}, {matches: [{path: {value: /a}}]}]`), [
        "no-backend: the rule has no backend, and no filter that answers, so its requests get 500",
      ]);
      assert.deepEqual(messages("rules: [{filters: [{type: RequestRedirect, requestRedirect: {port: 81}}]}]"), []);
      assert.deepEqual(["/*", "/a/**", "/a/(.*)", "/a/*/b", "/a/:id/b", "/a:b"].flatMap(path), [
        "literal-path: the prefix / matches all paths below it",
        "literal-path: the prefix /a matches all paths below it",
        "literal-path: the prefix /a matches all paths below it",
        "literal-path: the regular expression /a/.*/b matches any text there",
        "literal-path: the regular expression /a/[^/]+/b matches any text there",
      ]);
      const regex = (value: string) =>
        messages(`rules: [{matches: [{path: {type: RegularExpression, value: "${value}"}}], ${backendRefs}}]`);
      assert.deepEqual(["/a/*", "api/.*", "/a/.*", ".*[.]css", "ab|/c"].flatMap(regex), [
        "literal-path: the prefix /a matches all paths below it",
        "literal-path: it matches no path: the regex must match the whole path, which starts with /",
      ]);
    });

    it("are reported in exceptions too, as are exceptions for everything and for hosts of no target", () => {
      const site = route(`${parent}hostnames: [a.b, "*.c.b"]\nrules: [{backendRefs: [{name: app, port: 80}]}]`);
      const about = (exception: object) => {
        const targetRefs = [{ kind: "HTTPRoute", name: "r" }];
        const spec = { targetRefs, localRateLimit: { requests: 1 }, except: [exception] };
        const metadata = { name: "f", namespace: "a" };
        const filter = manifestText("HTTPFilter", metadata, { spec });
        return judge(`${filter}\n---\n${gateway()}${service()}${site}`).findings.map(
          ({ rule, field }) => `${rule} ${field}`,
        );
      };
      assert.deepEqual(about({ path: { value: "/public/*" } }), ["literal-path spec.except[0].path.value"]);
      for (const path of [{ value: "/" }, { type: "RegularExpression", value: "/.*" }])
        assert.deepEqual(about({ path }), ["no-effect spec.except[0].path"]);
      assert.deepEqual(about({ hostnames: ["a.b", "x.c.b", "*.b", "b.a"] }), ["no-effect spec.except[0].hostnames[3]"]);
      assert.deepEqual(about({ path: { type: "Exact", value: "/" } }), []);
      assert.deepEqual(about({ path: { value: "/" }, methods: ["GET"] }), []);
    });

    it("of filters get a warning for a pattern in a plain path, and an error for an IPv4 prefix above 32", () => {
      const findings = (spec: string) =>
        judge(
          `apiVersion: config.aether.io/v1\nkind: HTTPFilter\nmetadata: {name: f, namespace: demo}\nspec: {${spec}}`,
        )
          .findings.map(({ hint, message }) => hint ?? message)
          .join("\n");
      const rbac = (cidr: string) => `rbac: {policies: [{name: a, principals: [{cidr: ${cidr}}]}]}`;
      assert.match(findings(`${rbac("10.0.0.0/8")}, except: [{path: {value: "/a/*"}}]`), /the prefix \/a matches all/);
      assert.match(findings(rbac("10.0.0.0/33")), /at most 32 bits, not 33/);
      assert.doesNotMatch(findings(rbac("10.0.0.0/32")), /32 bits/);
    });

    it("are distinct if hosts, methods or values differ", () => {
      const hosts = (host: string, name: string) => route(`${of("path: {value: /a}")}hostnames: [${host}]`, name);
      assert.deepEqual(told(gateway() + hosts("a.b", "one") + hosts("c.b", "two")), []);
      assert.deepEqual(
        told(
          gateway() +
            route(
              of("method: GET", "method: PUT", 'headers: [{name: x, value: "1"}]', 'headers: [{name: x, value: "2"}]'),
            ),
        ),
        [],
      );
    });

    it("are reported behind a catch-all, unless they are exact", () => {
      const all = "path: {type: RegularExpression, value: /.*}";
      assert.deepEqual(told(gateway() + route(of(all, "path: {value: /a}", "path: {type: Exact, value: /a}"))), [
        "warning 16:15 shadowed-rule HTTPRoute a/r spec.rules[1].matches[0]",
      ]);
      assert.deepEqual(told(gateway() + route(of(`${all}, method: GET`, "path: {value: /a}"))), []);
      assert.deepEqual(told(gateway() + route(of(`${all}, method: GET`, "path: {value: /a}, method: GET"))).length, 1);
    });
  });

  describe("connections", () => {
    const tls = (name: string, hostnames: string, kind = "TLSRoute", createdAt = "2026-01-02T00:00:00Z") =>
      `apiVersion: gateway.networking.k8s.io/v1
kind: ${kind}
metadata: {name: ${name}, namespace: a, creationTimestamp: "${createdAt}"}
spec: {parentRefs: [{name: gw}], ${hostnames === "" ? "" : `hostnames: [${hostnames}], `}rules: [{backendRefs: [{name: app, port: 80}]}]}
---
`;
    const passing = gateway("{name: t, port: 443, protocol: TLS, tls: {mode: Passthrough}}") + service();

    it("that go to another route are reported for each hostname", () => {
      const files = passing + tls("one", "a.test") + tls("two", "b.test, a.test");
      assert.deepEqual(told(files), ["warning 22:54 duplicate-match TLSRoute a/two spec.hostnames[1]"]);
      assert.equal(judge(files).findings[0]?.message, "connections to a.test at listener t go to TLSRoute a/one");
    });

    it("go to the oldest route, and to the one that states a host most closely", () => {
      const older = tls("z", "a.test", "TLSRoute", "2026-01-01T00:00:00Z");
      assert.deepEqual(told(passing + tls("one", "a.test") + older), [
        "warning 17:46 duplicate-match TLSRoute a/one spec.hostnames[0]",
      ]);
      assert.deepEqual(told(passing + tls("one", '"*.test"') + tls("two", "a.test")), []);
    });

    for (const [kind, protocol] of [
      ["TCPRoute", "TCP"],
      ["UDPRoute", "UDP"],
    ] as const)
      it(`have one ${kind} a listener`, () => {
        const listener = gateway(`{name: t, port: 53, protocol: ${protocol}}`);
        const findings = told(listener + tls("b", "", kind) + tls("a", "", kind));
        assert.ok(findings.includes(`warning 12:8 duplicate-match ${kind} a/b spec.parentRefs`), findings.join("; "));
        assert.ok(!findings.some((finding) => finding.includes(`duplicate-match ${kind} a/a`)));
      });
  });

  describe("certificates", () => {
    const certificate = makeCertificate({ dnsNames: ["a.example.com"] });
    const other = makeCertificate({ dnsNames: ["a.example.com"] });
    const listener = "{name: web, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: cert}]}}";
    const secret = (crt: string, key: string) =>
      `apiVersion: v1\nkind: Secret\nmetadata: {name: cert, namespace: a}\ntype: kubernetes.io/tls\nstringData: ${JSON.stringify({ "tls.crt": crt, "tls.key": key })}\n`;
    const place = "7:69 InvalidCertificateRef Gateway a/gw spec.listeners[0].tls.certificateRefs[0]";

    it("that fit their key are good", () =>
      assert.deepEqual(
        told(gateway(listener) + secret(certificate.certificate, certificate.privateKey)).filter(
          (line) => !line.includes(" certificate "),
        ),
        [],
      ));

    it("that do not are reported at the reference", () => {
      assert.deepEqual(told(gateway(listener) + secret(certificate.certificate, other.privateKey)), [`error ${place}`]);
      assert.deepEqual(told(gateway(listener) + secret("no PEM", other.privateKey)), [`error ${place}`]);
      assert.deepEqual(told(gateway(listener)), [
        "warning 7:69 not-among-files Gateway a/gw spec.listeners[0].tls.certificateRefs[0]",
      ]);
    });

    it("that have expired are a warning", () => {
      const nowMs = Date.parse("2126-01-01T00:00:00Z");
      const [finding] = judge(gateway(listener) + secret(certificate.certificate, certificate.privateKey), {
        nowMs,
      }).findings;
      assert.equal(finding?.rule, "certificate");
      assert.equal(finding.severity, "warning");
      assert.match(finding.message, /the certificate expired at/);
    });

    it("never shows a key", () => {
      const { findings } = judge(gateway(listener) + secret("x", "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n"));
      assert(findings.length > 0 && !JSON.stringify(findings).includes("c2VjcmV0"));
    });
  });

  describe("HTTPFilters", () => {
    const filter = (config: string) => `apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: f, namespace: a}
spec:
  filter: envoy.filters.http.header_mutation
  typedConfig:
    "@type": type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute
    mutations:
      ${config}
`;
    const user = route(
      `${parent}rules:\n- filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: f}}]`,
    );
    const envoy = (text: string) => told(gateway() + user + text).filter((line) => line.includes(" envoy "));

    it("get a finding at the user's field for everything that Envoy would reject", () => {
      const nothing = '{append: {header: {value: "1"}}}';
      assert.deepEqual(envoy(filter(`response_mutations: [${nothing}, ${nothing}]`)), [
        "error 25:38 envoy HTTPFilter a/f spec.typedConfig.mutations.response_mutations[0].append.header.key",
        "error 25:72 envoy HTTPFilter a/f spec.typedConfig.mutations.response_mutations[1].append.header.key",
      ]);
      assert.deepEqual(envoy(filter("responseMutation: []")), [
        "error 25:7 envoy HTTPFilter a/f spec.typedConfig.mutations.responseMutation",
      ]);
    });

    it("that nobody uses are a warning", () => {
      const good = filter('responseMutations: [{append: {header: {key: x, value: "1"}}}]');
      assert.deepEqual(told(good), ["warning 1:1 no-effect HTTPFilter a/f"]);
      assert.deepEqual(told(gateway() + user + good), []);
    });
  });

  describe("channels and releases", () => {
    const tcp = (version: string) =>
      `apiVersion: gateway.networking.k8s.io/${version}\nkind: TCPRoute\nmetadata: {name: t, namespace: a}\nspec: {parentRefs: [{name: gw}], rules: [{backendRefs: [{name: app, port: 80}]}]}\n`;
    const refused = (text: string, options?: Partial<CheckOptions>) =>
      told(text, options).filter((line) => !/ not-among-files | UnsupportedValue /.test(line));

    it("serve other versions", () => {
      const alpha = tcp("v1alpha2").replace("TCPRoute", "UDPRoute");
      assert.deepEqual(refused(alpha), []);
      assert.deepEqual(refused(alpha, { channel: "standard" }), ["error 1:1 unserved-version UDPRoute a/t apiVersion"]);
      assert.deepEqual(refused(tcp("v1"), { channel: "standard" }), []);
    });

    it("have other fields", () => {
      const retry = route("parentRefs: [{name: gw}]\nrules: [{sessionPersistence: {type: Cookie, cookie: {}}}]");
      assert.deepEqual(refused(retry), []);
      assert.deepEqual(refused(retry, { channel: "standard" }), [
        "error 6:12 unknown-field HTTPRoute a/r spec.rules[0].sessionPersistence",
      ]);
    });

    it("have other kinds", () => {
      const mesh =
        "apiVersion: gateway.networking.x-k8s.io/v1alpha1\nkind: XMesh\nmetadata: {name: m}\nspec: {controllerName: a.b/c}\n";
      assert.deepEqual(refused(mesh), []);
      assert.deepEqual(refused(mesh, { channel: "standard" })[0], "error 1:1 unserved-version XMesh m apiVersion");
    });

    it("of Kubernetes serve other versions of its kinds", () => {
      const bundle = (version: string) =>
        `apiVersion: certificates.k8s.io/${version}\nkind: ClusterTrustBundle\nmetadata: {name: b}\nspec: {trustBundle: ${JSON.stringify(makeCertificate({ dnsNames: ["ca"], authority: true }).certificate)}}\n`;
      assert.deepEqual(refused(bundle("v1")), []);
      assert.deepEqual(refused(bundle("v1"), { kubernetesMinor: 36 }), [
        "error 1:1 unserved-version ClusterTrustBundle b apiVersion",
      ]);
      assert.deepEqual(refused(bundle("v1beta1"), { kubernetesMinor: 36 }), []);
      assert.deepEqual(refused(bundle("v1beta1"), { kubernetesMinor: 32 }).length, 1);
    });
  });

  describe("custom kinds", () => {
    const definition = (schema: string) => `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  names: {kind: Widget, plural: widgets}
  scope: Cluster
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: ${schema}}}
---
`;
    const widget = (spec: string) =>
      `apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: w}\nspec: ${spec}\n---\n`;
    const sized =
      "{type: object, properties: {spec: {type: object, properties: {size: {type: integer, default: 1, maximum: 3}}}}}";

    it("are validated by their CRD, wherever it is in the files", () => {
      assert.deepEqual(told(definition(sized) + widget("{size: 2}")), []);
      assert.deepEqual(told(widget("{size: 4}") + definition(sized)), ["error 4:8 schema Widget w spec.size"]);
      assert.deepEqual(told(widget("{sze: 4}") + definition(sized)), ["error 4:8 unknown-field Widget w spec.sze"]);
      assert.equal(judge(widget("{size: 4}")).passedOver, 1);
    });

    it("with an unusable CRD are reported once", () => {
      for (const schema of [
        "{type: object, properties: {spec: {pattern: '('}}}",
        "null",
        "{properties: 7}",
        "{type: object, x-kubernetes-validations: [{rule: 'self.a +'}]}",
      ]) {
        const findings = told(definition(schema) + widget("{size: 4}")).filter((line) => line.includes(" crd "));
        assert.deepEqual(findings.length <= 1, true, schema);
      }
    });

    it("may have rules that only a cluster can judge", () => {
      const rule = "quantity(self.size).isGreaterThan(quantity('1'))";
      const schema = `{type: object, properties: {spec: {type: object, properties: {size: {type: string}}, x-kubernetes-validations: [{rule: "${rule}"}]}}}`;
      const findings = told(definition(schema) + widget('{size: "2"}'));
      assert.deepEqual(
        findings.filter((line) => line.startsWith("error")),
        [],
      );
    });
  });

  it("checks objects in memory, and locates findings by field", () => {
    const values = [
      manifest(
        "HTTPRoute",
        { name: "r", namespace: "a" },
        { spec: { parentRefs: [{ name: "gw" }], rules: [{ backendRefs: [{ name: "app", port: "80" }] }] } },
      ),
    ];
    const { findings } = check([{ name: "chart", values }], usual);
    assert.deepEqual(
      findings.map(({ file, line, field, rule }) => [file, line, field, rule]),
      [["chart", 1, "spec.rules[0].backendRefs[0].port", "schema"]],
    );
  });

  it("accepts fields that the API server fills in or removes", () => {
    const text = `apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: edge, namespace: default}
spec: {controllerName: gatewright.dev/gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: edge
  annotations:
    cert-manager.io/cluster-issuer:
  labels: {app: }
spec:
  gatewayClassName: edge
  listeners: [{name: http, port: 80, protocol: HTTP}]
`;
    const { findings, objects } = judge(text, { isComplete: true });
    assert.deepEqual([findings, objects.map(formatIdentity)], [[], ["GatewayClass edge", "Gateway default/edge"]]);
  });

  it("reports only the type of a mistyped value", () =>
    assert.deepEqual(told('apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec: {ports: [{port: "80"}]}\n'), [
      "error 4:17 schema Service default/a spec.ports[0].port",
    ]));
});

describe("check: ConfigMaps", () => {
  it("accepts keys that are members of every object in JavaScript", () => {
    const data = "{constructor: a, toString: b}";
    assert.deepEqual(told(`{apiVersion: v1, kind: ConfigMap, metadata: {name: c, namespace: a}, data: ${data}}`), []);
  });
});
