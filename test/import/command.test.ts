import assert from "node:assert/strict";
import { existsSync, statSync } from "node:fs";
import { users } from "./support/examples.ts";
import {
  configMap,
  deployment,
  ingress,
  objectsOf,
  secret,
  service,
  type TestIngress,
  toYaml,
  withSnippets,
} from "./support/ingresses.ts";
import { createWorkspace, gatewright, type Workspace } from "./support/workspace.ts";

const classOf = (name: string, controller: string, annotations = {}) => ({
  apiVersion: "networking.k8s.io/v1",
  kind: "IngressClass",
  metadata: { name, annotations },
  spec: { controller },
});
const having = (host: string, ingressClassName: string | undefined, annotations = {}) => {
  const object = ingress({ host, annotations });
  return { ...object, spec: { ...object.spec, ingressClassName } };
};

describe("gatewright import", function () {
  this.timeout(120_000);
  const [a, b] = [
    { host: "a.example", tls: true },
    { host: "b.example", tls: true },
  ];
  let space: Workspace;
  beforeEach(() => {
    space = createWorkspace();
    space.decide();
  });
  afterEach(() => space.remove());
  const give = (...ingresses: readonly TestIngress[]) => space.give(objectsOf({ ingresses }));
  const changes = async (...args: readonly string[]) =>
    (await space.report(...args)).files.map(({ file, change }) => `${file.replace(/.*\/out\//, "")} ${change}`);
  const verdicts = async () =>
    Object.fromEntries((await space.report()).notes.toReversed().map(({ topic, verdict }) => [topic, verdict]));

  it("names the Ingress that owns an alias, or the other name of a redirect", async () => {
    const annotations = { "server-alias": "b.example, free.example", "from-to-www-redirect": "true" };
    give({ ...a, annotations }, b, { host: "www.a.example", name: "www" });
    const { notes, hosts } = await space.report();
    assert.deepEqual(
      notes.filter(({ topic }) => topic in annotations).map(({ verdict, message }) => `${verdict}, ${message}`),
      [
        "not served, www.a.example: Ingress shop/www has this hostname, and takes precedence",
        "not served, b.example: Ingress shop/b has this hostname, and takes precedence",
      ],
    );
    assert.ok(hosts.some(({ host }) => host === "free.example"));
    assert.doesNotMatch((await gatewright(["import", space.path("in.yaml")])).err, /is not imported/);
  });

  it("says that files may lack other Ingresses of a host", async () =>
    assert.match(
      (await gatewright(["import", "-"], toYaml([ingress(a)]))).err,
      /other Ingresses of these hosts may be missing from the files/,
    ));

  it("prints the same bytes whatever the order of the input", async () => {
    const objects = objectsOf({ ingresses: [a, b, { ...a, name: "rival", paths: ["/ P other", "/x P other"] }] });
    const first = await gatewright(["import", "-"], toYaml(objects));
    assert.equal(
      (
        await gatewright(
          ["import", "-"],
          JSON.stringify({ apiVersion: "v1", kind: "List", items: objects.toReversed() }),
        )
      ).out,
      first.out,
    );
    assert.match(first.out, /^apiVersion: v1\nkind: Namespace/);
    assert.match(first.err, /not served, path \/: Ingress shop\/a has the same path.*Ingress shop\/rival/);
  });

  it("updates its folder, and keeps edited files", async () => {
    give(a);
    await space.run();
    assert.deepEqual([await changes(), (await space.run("--check")).code], [[], 0]);
    give(a, b);
    assert.deepEqual([(await space.run("--check")).code, existsSync(space.path("out/shop/b.yaml"))], [1, false]);
    assert.deepEqual(await changes(), ["gateway.yaml written", "shop/b.yaml written"]);
    space.edit("out/shop/a.yaml", "1Mi", "5Mi");
    assert.deepEqual([await changes(), (await space.run("--check")).code], [["shop/a.yaml edited"], 0]);
    give({ ...a, paths: ["/new P web"] });
    assert.deepEqual(await changes(), [
      "gateway.yaml written",
      "shop/a.yaml edited",
      "shop/a.yaml outdated",
      "shop/b.yaml removed",
    ]);
    assert.match(space.read("out/shop/a.yaml"), /5Mi/);
  });

  it("adds a host at a time", async () => {
    give(a, b, { host: "c.example", annotations: { "enable-modsecurity": "true" } });
    await space.run("--host", "a.example");
    const { hosts, code } = await space.report("--host", "b.example");
    assert.deepEqual([hosts.map(({ host }) => host), code], [["a.example", "b.example"], 0]);
    assert.doesNotMatch(space.result(), /c\.example/);
  });

  it("imports the objects beside a broken one, and loses no earlier result", async () => {
    give(a);
    await space.run();
    for (const broken of ["kind: [Ingress\n", toYaml([ingress({ ...a, paths: ["relative P web"] })])]) {
      space.write("in.yaml", `${broken}---\n${toYaml([ingress(b)])}`);
      const { code, out } = await space.run();
      assert.equal(code, 1);
      assert.match(out, /in\.yaml:\d+/);
      assert(existsSync(space.path("out/shop/a.yaml")) && existsSync(space.path("out/shop/b.yaml")));
      assert.match(space.read("out/gateway.yaml"), /a\.example/);
    }
  });

  it("writes and removes nothing if it cannot read an input to its end", async () => {
    give(a, b);
    await space.run();
    const before = space.result();
    const large = `${toYaml([ingress({ host: "c.example" })])}---\n${"#".repeat(64 * 2 ** 20)}\n`;
    space.write("in.yaml", large);
    for (const [input, name] of [
      ["-", "standard input"],
      [space.path("in.yaml"), "in.yaml"],
    ] as const)
      for (const out of [[], ["--out", space.path("out")]]) {
        const result = await gatewright(["import", input, ...out], large);
        assert.deepEqual([result.code, result.out, space.result()], [2, "", before]);
        assert.match(result.err, new RegExp(`${name}: the file is larger than 64 MiB`));
      }
  });

  it("asks about ssl-passthrough if the input lacks the controller's arguments", async () => {
    const passing = ingress({ ...a, annotations: { "ssl-passthrough": "true" } });
    for (const [others, answer, verdict, kinds] of [
      [[], undefined, "decide", []],
      [[], "passthrough", "decided", ["HTTPRoute", "TLSRoute"]],
      [[], "terminate", "decided", ["HTTPRoute"]],
      [[deployment([])], undefined, "no effect", ["HTTPRoute"]],
      [[deployment(["--enable-ssl-passthrough"])], undefined, "same", ["HTTPRoute", "TLSRoute"]],
    ] as const) {
      space.give([passing, ...others]);
      space.decide(...(answer ? [`shop/a/ssl-passthrough: ${answer}`] : []));
      const { code, notes } = await space.report();
      assert.deepEqual(
        [
          code,
          notes.find(({ topic }) => topic === "ssl-passthrough")?.verdict,
          [...new Set(space.result().match(/(?<=^kind: )\w+Route/gm))].toSorted(),
        ],
        [verdict === "decide" ? 1 : 0, verdict, kinds],
      );
    }
  });

  it("asks about a guard with another prefix if the input lacks the controller's arguments", async () => {
    const topic = "ingress.kubernetes.io/whitelist-source-range";
    const guarded = ingress({ ...a, annotations: { [topic]: "10.0.0.0/8" } });
    space.give([guarded]);
    assert.equal((await verdicts())[topic], "decide");
    space.give([guarded, deployment([])]);
    assert.equal((await verdicts())[topic], "no effect");
  });

  for (const className of ["nginx", undefined])
    it(`says in its headline and exit code that it leaves out Ingresses of the class ${className}`, async () => {
      const all = [having("own", "inner"), having("x", className), having("y", className)];
      space.give(all.slice(1));
      await space.run();
      space.give([classOf("inner", "k8s.io/ingress-nginx"), ...all]);
      const { code, out } = await space.run();
      assert.deepEqual(
        [code, out.split("\n")[0], existsSync(space.path("out/shop/x.yaml"))],
        [1, "1 of 3 hosts are ready, 2 need a decision; 2 Ingresses are not imported", true],
      );
      space.edit("decisions.txt", /^# (?=\S+: accept)/gm, "");
      const decided = await space.run();
      assert.deepEqual(
        [decided.code, decided.out.split("\n")[0]],
        [0, "1 of 1 host is ready; 2 Ingresses are not imported"],
      );
    });

  it("counts no host as ready that refuses everybody", async () => {
    const waf = { "enable-modsecurity": "true" };
    space.give(
      objectsOf({
        config: withSnippets,
        ingresses: [
          { ...a, annotations: waf },
          { ...b },
          { ...b, name: "admin", paths: ["/admin P web"], annotations: waf },
          { host: "c.example", annotations: { "denylist-source-range": "0.0.0.0/0" } },
          { host: "d.example", annotations: { "server-snippet": "return 403;" } },
          { host: "e.example", annotations: { "configuration-snippet": "deny all;" } },
          { host: "f.example", annotations: { "whitelist-source-range": "10.0.0.0/8" } },
        ],
      }),
    );
    space.decide("shop/a/enable-modsecurity: deny", "shop/admin/enable-modsecurity: deny");
    assert.deepEqual(
      (await space.report()).hosts.map(({ state }) => state),
      ["blocked", "ready", "decide", "decide", "decide", "ready"],
    );
  });

  it("writes its questions to a file, and exits 0 when they are answered", async () => {
    give({ ...a, annotations: { "enable-modsecurity": "true" } });
    space.write("decisions.txt", "escaped-slashes: kept\n");
    const { code, out, err } = await space.run();
    assert.equal(code, 1);
    assert.match(err, /"escaped-slashes: kept" answers no question/);
    assert.match(
      out,
      /^0 of 1 host is ready, 1 is blocked\na\.example {2}blocked {2}enable-modsecurity: .*in\.yaml:8\)/,
    );
    space.edit("decisions.txt", /^# (?=\S+: (?:keep|open)(?!-))/gm, "");
    assert.equal((await space.run()).code, 0);
    assert.match(space.result(), /KeepUnchanged[^]*name: web/);
  });

  it("gives a verdict for each annotation and key", async () => {
    const annotations = {
      "rate-limit": "1",
      "cors-allow-origin": "*",
      "rewrite-target": "/",
      "proxy-read-timeout": "60s",
      "nginx.org/rewrites": "a",
      "proxy-body-size": "8m",
      "limit-connections": "5",
      affinity: "cookie",
    };
    space.give(
      objectsOf({
        ingresses: [{ ...a, annotations }],
        config: { hsts: "false", "worker-processes": "2", "ssl-early-data": "true" },
      }),
    );
    const ignored = [
      "rate-limit",
      "cors-allow-origin",
      "rewrite-target",
      "proxy-read-timeout",
      "nginx.org/rewrites",
      "worker-processes",
    ].map((topic) => [topic, "no effect"]);
    assert.partialDeepStrictEqual(await verdicts(), {
      ...Object.fromEntries(ignored),
      "proxy-body-size": "differs",
      hsts: "same",
      "limit-connections": "decide",
      affinity: "differs",
      "ssl-early-data": "differs",
    });
    assert.match((await space.run()).out, /experimental CRDs, or import with --channel standard/);
    assert.match((await space.run("--channel", "standard")).out, /the standard channel has no session persistence/);
  });

  it("imports a snippet only if the controller served it", async () => {
    const snippet = ingress({ ...a, annotations: { "configuration-snippet": "more_set_headers 'x-a: b';" } });
    const config = (data: object) => configMap("ingress-nginx-controller", data);
    for (const [others, verdict, hasRoute] of [
      [[], "decide", false],
      [[config({})], "not served", false],
      [[config(withSnippets)], "same", true],
      [[config({}), deployment([], "1.11.0")], "no effect", true],
      [[config({}), deployment([], "1.8.0")], "same", true],
    ] as const) {
      space.give([snippet, ...others]);
      assert.deepEqual(
        [(await verdicts())["configuration-snippet"], space.result().includes("HTTPRoute")],
        [verdict, hasRoute],
      );
    }
  });

  it("selects Ingresses by class, and reads the controller's prefix", async () => {
    space.give([
      classOf("outer", "k8s.io/ingress-nginx", { "ingressclass.kubernetes.io/is-default-class": "true" }),
      classOf("inner", "example.com/inner"),
      classOf("nginx", "example.com/other"),
      deployment(["--controller-class", "example.com/inner", "--annotations-prefix=own.example"]),
      having("classless", undefined),
      having("old", undefined, { "kubernetes.io/ingress.class": "outer" }),
      having("own", "inner", { "own.example/proxy-body-size": "7m" }),
      having("other", "nginx"),
    ]);
    assert.deepEqual(
      (await space.report()).hosts.map(({ host }) => host),
      ["classless", "old", "own"],
    );
    assert.match(space.read("out/shop/own.yaml"), /7Mi[^]*name: inner/);
  });

  it("resolves a named port, or asks for its number", async () => {
    const text = toYaml([ingress(a)]).replace("number: 80", "name: main");
    space.write("in.yaml", text);
    assert.equal((await verdicts())["port-web-main"], "blocked");
    space.write("in.yaml", `${text}---\n${toYaml([service("web", 8080)])}`);
    await space.run();
    assert.match(space.result(), /port: 8080/);
  });

  it("names users whose passwords Envoy cannot check, and shows no hash", async () => {
    space.give([
      ingress({ ...a, annotations: { "auth-type": "basic", "auth-secret": "users" } }),
      secret("users", { auth: users }),
    ]);
    const { out } = await space.run();
    assert.match(out, /1 of 2 passwords are apr1.* for alice/);
    assert.doesNotMatch(out, /\$apr1|\{SHA\}\w/);
    assert.doesNotMatch(space.result(), /alice/);
    assert.equal(statSync(space.path("out/shop/_secrets.yaml")).mode & 0o777, 0o600);
  });

  it("moves the annotations of external-dns, and says that those of cert-manager would not work", async () => {
    give({
      ...a,
      annotations: { "cert-manager.io/cluster-issuer": "acme", "external-dns.alpha.kubernetes.io/ttl": "60" },
    });
    assert.match((await space.run()).out, /cluster-issuer: differs, not imported: .*deletes its Certificate.*HTTP-01/);
    assert.doesNotMatch(space.result(), /cluster-issuer/);
    assert.match(space.read("out/shop/a.yaml"), /io\/ttl/);
  });

  it("keeps a load balancer private, and asks about its other annotations", async () => {
    const spec = { type: "LoadBalancer", loadBalancerSourceRanges: ["10.0.0.0/8"] };
    const internal = {
      "service.beta.kubernetes.io/aws-load-balancer-scheme": "internal",
      "service.beta.kubernetes.io/azure-load-balancer-internal": "true",
      "networking.gke.io/load-balancer-type": "Internal",
    };
    const runWith = (annotations: object) => {
      const metadata = { name: "ingress-nginx-controller", namespace: "ingress-nginx", annotations };
      space.give(objectsOf({ ingresses: [a], others: [{ ...service(metadata.name, 80), metadata, spec }] }));
      return space.run();
    };
    assert.doesNotMatch((await runWith(internal)).out, /load-balancer: to decide/);
    for (const kept of [...Object.keys(internal), "10.0.0.0/8"]) assert.ok(space.result().includes(kept), kept);
    const { out } = await runWith({ ...internal, "metallb.io/loadBalancerIPs": "10.0.0.1" });
    assert.match(out, /load-balancer: to decide, .* may be public: metallb/);
  });

  it("quotes a snippet as text in Markdown", async () => {
    space.give(
      objectsOf({
        ingresses: [{ ...a, annotations: { "configuration-snippet": "sub_filter '<b>|' '\u001B[2J';" } }],
        config: withSnippets,
      }),
    );
    const { out } = await space.run("-o", "markdown");
    assert.match(out, /^\| a\.example \| decide \| .*sub\\_filter '\\<b\\>\\\|'.*in the application/m);
    assert(!out.includes("\u001B"));
  });

  for (const [args, stdin, message] of [
    [[], "", /give files/],
    [["missing.yaml"], "", /no such file/],
    [["-", "--check"], "a: b", /needs --out/],
    [["-"], "a: b", /no Ingress/],
    [["-"], "{{- if .Values.ingress }}\nkind: Ingress\n{{- end }}", /render first/],
    [["-"], "kind: Ingress\nmetadata:\n  name: {{ .Release.Name }}", /render first/],
    [["-", "--host", "c.example"], toYaml([ingress(a)]), /no Ingress has this host/],
    [["-", "--log", "missing.log"], toYaml([ingress(a)]), /missing\.log/],
  ] as const)
    it(`exits 2 and says ${message.source}`, async () => {
      const { code, err } = await gatewright(["import", ...args], stdin);
      assert.match(err, message);
      assert.equal(code, 2);
    });

  it("is named by check", async () =>
    assert.match((await gatewright(["check", "-"], toYaml([ingress(a)]))).err, /gatewright import converts Ingresses/));
});
