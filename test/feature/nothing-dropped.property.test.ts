// Each object and field that we read is served, or fails closed and says so.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { formatPath, type Path, validate } from "@gatewright/crd-types/schema";
import fc from "fast-check";
import { desiredInfra } from "../../operator/src/cluster/infra/desired-infra.ts";
import { proxyFiles } from "../../operator/src/operator/proxy-files.ts";
import { xdsResourceTypes } from "../../operator/src/xds/index.ts";
import { eventsForStatusChange } from "../../operator/src/cluster/writer/kubernetes/events/transitions.ts";
import type { Proxy } from "../../operator/src/core/ir/index.ts";
import { isFields } from "../../operator/src/core/lib/index.ts";
import { leavesOf, schemaAt, valueAt, valuesOf, withValue } from "../support/fields.ts";
import { fuzzSettings } from "../support/fuzz.ts";
import { healthy, healthyObjects, nameOf, openHealthyCluster } from "../support/healthy-cluster.ts";
import { conditionsIn, dumpTable, dumpTranslation } from "../support/translation-dump.ts";
import { controllerName, rootNamespace } from "../support/translation.ts";
import { type Manifest } from "../support/manifest.ts";
import { readObjects } from "../../operator/src/cluster/source/index.ts";
import { check } from "../../operator/src/inspect/check/index.ts";
import { explain, parseQuestion } from "../../operator/src/inspect/explain/index.ts";
import { statusToRow } from "../../operator/src/inspect/overview/index.ts";

const pathsIn = (value: unknown, path: Path): readonly Path[] => [
  path,
  ...Object.entries(typeof value === "object" && value !== null ? value : {}).flatMap(([step, inner]) =>
    pathsIn(inner, [...path, Array.isArray(value) ? Number(step) : step]),
  ),
];

describe("An object from a CRD of another release", () => {
  const web = [
    "https://secure.test/",
    "https://a.test/",
    "http://a.test/",
    "tls://db.test:8443",
    "tcp://a.test:5432",
    "udp://a.test:53",
  ];
  const rules = ["admin", "filtered", "guarded", "pay", "tuned", "far", "pods"].map((path) => `http://a.test/${path}`);
  /** The traffic that depends on each object. Where it has rules or listeners, one entry for each. */
  const traffic: Readonly<Record<string, readonly string[]>> = {
    "GatewayClass gatewright": web,
    "MeshConfig gatewright-system/class": web,
    "MeshConfig shop/own": web,
    "Gateway shop/web": [...web, "https://set.test/"],
    "ListenerSet shop/more": ["https://set.test/"],
    "HTTPRoute shop/app": rules,
    "GRPCRoute shop/grpc": ["http://grpc.test"],
    "TLSRoute shop/tls": ["tls://db.test:8443"],
    "TCPRoute shop/tcp": ["tcp://a.test:5432"],
    "UDPRoute shop/udp": ["udp://a.test:53"],
    "HTTPFilter shop/of-rule": ["http://a.test/filtered"],
    "HTTPFilter shop/of-service": ["http://a.test/guarded"],
    "BackendTLSPolicy shop/pay": ["http://a.test/pay"],
    "ServicePolicy shop/tuned": ["http://a.test/tuned"],
    "XBackend shop/pods": ["http://a.test/pods"],
    "ReferenceGrant other/far": ["http://a.test/far"],
    "TrafficExtension gatewright-system/script": ["http://a.test:8081/"],
  };

  /** With another value in these fields, an object applies to other traffic or is not ours. */
  const selecting =
    /^spec$|ClassName|controllerName|(parent|target)Ref|hostname|matches|(rules|listeners)(\[\d+\](\.(port|protocol))?)?$/;

  const changes = fc
    .constantFrom(...Object.keys(traffic).map(healthy))
    .chain((object) =>
      fc.record({
        object: fc.constant(object),
        path: fc.constantFrom(...pathsIn(object["spec"], ["spec"])),
        value: fc.constantFrom<unknown>("New Value|", "", -1, 1e9, true, [], {}, [{}], undefined),
        isNewField: fc.boolean(),
      }),
    )
    // No release has ports beyond those of TCP.
    .filter(({ path, value }) => path.at(-1) !== "port" || typeof value !== "number")
    .map(({ object, path, value, isNewField }) =>
      // Labels can have any name.
      isNewField && isFields(valueAt(object, path)) && path.at(-1) !== "matchLabels"
        ? { object, path: [...path, "newField"], value: value ?? 1, isNewField }
        : { object, path, value, isNewField: false },
    );

  it("fails closed where it has a field or value that we cannot read, and names the field in a status and an event", function () {
    const settings = fuzzSettings(300);
    this.timeout(120_000 + settings.numRuns * 100);
    const cluster = openHealthyCluster();
    for (const url of Object.values(traffic).flat()) assert.ok(cluster.reaches(url), url);
    const judged = new Set<string>();
    const property = fc.property(changes, ({ object, path, value, isNewField }) => {
      const [name, field] = [nameOf(object), formatPath(path)];
      // A grant has no status, so the route reports it.
      const reporter = object.kind === "ReferenceGrant" ? "HTTPRoute shop/app" : name;
      const before = cluster.statuses.get(reporter)?.status;
      try {
        cluster.write(withValue(object, path, value));
        const isUnreadable =
          value !== undefined &&
          validate(schemaAt(object.kind, path), value).some(({ message }) => !message.includes("at least 1 items"));
        if (!isNewField && (!isUnreadable || selecting.test(field))) return;
        judged.add(name);
        const [, list, index] = path;
        const isOfItem = (list === "rules" || list === "listeners") && typeof index === "number";
        for (const [at, url] of (traffic[name] ?? []).entries())
          assert.equal(cluster.reaches(url), isOfItem && at !== index, `${url} after a change of ${field}`);
        const after = cluster.statuses.get(reporter)?.status;
        const warnings = eventsForStatusChange(before, after, controllerName).filter(({ type }) => type === "Warning");
        assert.ok(warnings.length > 0, `no event for ${name} ${field}`);
        if (reporter === name) assert.ok(JSON.stringify(after).includes(field), `${field} in ${JSON.stringify(after)}`);
      } finally {
        cluster.write(object);
      }
    });
    fc.assert(property, settings);
    assert.deepEqual([...judged].toSorted(), Object.keys(traffic).toSorted());
  });

  it("is served if it only exceeds a limit in which channels and releases differ", () => {
    const cluster = openHealthyCluster();
    const value = "default-src 'self';  img-src *";
    const filter = { type: "ResponseHeaderModifier", responseHeaderModifier: { set: [{ name: "csp", value }] } };
    cluster.write(
      withValue(healthy("HTTPRoute shop/app"), ["spec", "rules", 0, "filters"], [filter]),
      withValue(healthy("BackendTLSPolicy shop/pay"), ["spec", "validation", "caCertificateRefs"], []),
      withValue(healthy("TLSRoute shop/tls"), ["spec", "hostnames"]),
    );
    assert.ok(JSON.stringify(dumpTable(cluster.ir.virtualHosts)).includes(value));
    assert.match(JSON.stringify(dumpTable(cluster.ir.clusters)), /"serverName":"pay.test"/);
    for (const url of ["http://a.test/admin", "http://a.test/pay", "tls://other.test:8443"])
      assert.ok(cluster.reaches(url), url);
  });
});

/** Creates the parents of a field. */
const withParents = (object: Manifest, path: Path): Manifest =>
  path.slice(0, -1).reduce<Manifest>((grown, _, index) => {
    const parent = path.slice(0, index + 1);
    if (valueAt(grown, parent) !== undefined) return grown;
    return withValue(grown, parent, valuesOf(schemaAt(object.kind, parent))[0]);
  }, object);

const findingsFor = (objects: readonly Manifest[]) =>
  check([{ name: "cluster", values: objects }], {
    channel: "experimental",
    isComplete: true,
    controllerName,
    gatewayClass: "gatewright",
    rootNamespace,
    nowMs: Date.now(),
  }).findings;

const knownObjects = new WeakMap<Proxy, unknown>();

/** The Kubernetes objects that run a Gateway's Envoys, with their bootstrap configuration. */
function objectsOf(proxy: Proxy): unknown {
  if (!knownObjects.has(proxy))
    knownObjects.set(
      proxy,
      desiredInfra(proxy, {
        controllerName,
        files: proxyFiles(proxy, { name: "operator", port: 18_000 }),
        identity: {},
      }),
    );
  return knownObjects.get(proxy);
}

/** What leaves the operator. `text` has Envoy's resources and the statuses. A change of the IR alone does not count. */
type Outcome = { readonly text: string; readonly proxies: readonly Proxy[] };

const differ = (left: Outcome, right: Outcome): boolean =>
  left.text !== right.text ||
  (!isDeepStrictEqual(left.proxies, right.proxies) &&
    !isDeepStrictEqual(left.proxies.map(objectsOf), right.proxies.map(objectsOf)));

describe("Each field of the API", () => {
  /** Fields that are not meant to change anything, at least not in this cluster. */
  const inert: readonly RegExp[] = [
    /^GatewayClass .* spec\.description$/,
    // The API says to ignore it unless `from` is Selector.
    /namespaces\.selector\./,
    // Their other values are other spellings, or need another field.
    /(^HTTPFilter .* spec\.scope|\.tls\.mode|\.lifetimeType)$/,
    /^MeshConfig .* spec\.telemetry\.tracing\.mode$/,
    /^ServicePolicy .*targetRefs\[0\]\.kind$/,
    // This cluster has neither an access log nor metrics by route.
    /^MeshConfig .* spec\.telemetry\.(failureDetails|dropIdleMetrics)$/,
    // The Gateway of this MeshConfig has no tracing.
    /^MeshConfig shop\/own spec\.telemetry\.untracedRoutes\[0\]\.sectionName$/,
    // No listener has the port, which the status says.
    /perPort\[0\]\.tls\./,
    // Settings for what this cluster lacks: the mesh, modules, code of tenants, and special backends.
    /^MeshConfig .* spec\.(mesh\.(?!enabled)|modules\.|trafficExtensions\.|backends\.(externalNames|unverifiedTLS))/,
    // No Gateway of this cluster asks for ports of nodes.
    /^MeshConfig .* spec\.hostAccess\./,
    // All routes of this cluster are in the Gateway's namespace, which may use each host.
    /^MeshConfig .* spec\.hostOwners\[0\]\.(hostname|namespaces)$/,
    // Its schema has no fields, so all samples are empty.
    /^MeshConfig .* spec\.proxy\.patches\[0\]\.value$/,
    // This cluster has no globalRateLimit.
    /^MeshConfig .* spec\.rateLimitService\./,
    // The only rule or extension has no use for a name or a rank.
    /^(TLS|TCP|UDP)Route .*rules\[0\]\.name$|^TrafficExtension .* spec\.priority$/,
  ];

  /** Fields that change the IR, but that Envoy gets only together with something that this cluster lacks. */
  const endingInIr: readonly RegExp[] = [
    // No listener verifies client certificates, and no rule has sessions.
    /^MeshConfig .* spec\.clients\.(forwardClientCertificate|sessionCookies)\./,
    // The sample of a patch is empty, that of a node port names no listener, and that of `maxReplicas` is 1.
    /^MeshConfig .* spec\.proxy\.(patches\[0\]\.(kind|type)|service\.nodePorts\[0\]\.(nodePort|protocol))$/,
    /^MeshConfig shop\/own spec\.proxy\.autoscaling\.minReplicas$/,
    // No route table is large enough to be split.
    /^MeshConfig .* spec\.proxy\.splitRouteTables\.enabled$/,
    // No rule has several backends.
    /^ServicePolicy .*\.hashAcrossBackends$/,
  ];

  const subjects = healthyObjects.filter(
    (object) =>
      object.apiVersion.includes(".") &&
      object.kind !== "EndpointSlice" &&
      !/\/(all|scripted|default)$/.test(nameOf(object)),
  );

  for (const subject of subjects)
    it(`changes what is served or reported: ${nameOf(subject)}`, function () {
      this.timeout(120_000);
      const cluster = openHealthyCluster();
      const healthyStatuses = new Map(
        [...cluster.statuses.keys()].map((key) => [key, cluster.statuses.get(key)?.status]),
      );
      /** Undefined if an API server would reject the object. */
      function outcomeOf(object: Manifest, withIr: boolean): Outcome | undefined {
        if (readObjects(object).problems.length > 0) return undefined;
        cluster.write(object);
        const text = JSON.stringify([
          xdsResourceTypes.map((type) => dumpTable(cluster.xds[type], ({ version }) => version)),
          dumpTable(cluster.statuses, ({ status }) => status),
          dumpTable(cluster.mesh),
          dumpTable(cluster.databaseOrders),
          withIr && [dumpTranslation(cluster), dumpTable(cluster.classFilters)],
        ]);
        const { proxies } = cluster.ir;
        return { text, proxies: [...proxies.keys()].toSorted().flatMap((key) => proxies.get(key) ?? []) };
      }

      function reportsProblem(): boolean {
        const statuses = [...cluster.statuses.keys()].flatMap((key) => cluster.statuses.get(key) ?? []);
        return statuses.some(({ kind, key, status }) =>
          eventsForStatusChange(healthyStatuses.get(`${kind} ${key}`), status, controllerName).some(
            ({ type }) => type === "Warning",
          ),
        );
      }

      const remarked = new Set<string>();
      /** What a condition that is true remarks about a field also gets a line in standalone and a finding in `check`. */
      function assertToldForFiles(object: Manifest): void {
        const status = cluster.statuses.get(nameOf(object));
        if (status === undefined || reportsProblem()) return;
        for (const [, { message }] of conditionsIn(status)) {
          const [, field = "", words = ""] =
            /^([\w.[\]]+): ([^;]+)/.exec(message.replace(` (${controllerName})`, "")) ?? [];
          if (field === "" || remarked.has(field)) continue;
          remarked.add(field);
          const context = {
            member: () => undefined,
            listeners: () => undefined,
            hostnames: () => [],
            place: () => undefined,
          };
          assert.ok(
            statusToRow(status, context).problems.some((line) => line.message.includes(words)),
            `standalone: ${message}`,
          );
          const findings = findingsFor(healthyObjects.map((each) => (each === subject ? object : each)));
          assert.ok(
            findings.some((finding) => `${finding.message} (${finding.hint})`.includes(words)),
            `check: ${message}`,
          );
        }
      }

      /** `explain` gives up at a field of Envoy that `core/replay/known-fields.ts` does not list. */
      function assertExplained(field: string): void {
        for (const url of ["https://a.test/tuned", "tcp://a.test:5432"]) {
          const question = parseQuestion(url, {});
          assert.ok(question.kind === "request", url);
          const [unknown] = /Envoy's field [\w.]+/.exec(JSON.stringify(explain(cluster, question))) ?? [];
          assert.ok(unknown === undefined, `${field} sets ${unknown}, which known-fields.ts lacks`);
        }
      }

      // A field is ignored if several values have the same outcome, and no status reports a problem.
      const ignored = leavesOf(schemaAt(subject.kind, ["spec"]), ["spec"]).filter((path) => {
        const object = withParents(subject, path);
        const all = [...new Set([undefined, valueAt(object, path), ...valuesOf(schemaAt(subject.kind, path))])];
        const [values = []] = fc.sample(fc.shuffledSubarray(all, { minLength: all.length }), fuzzSettings(1));
        const mayEndInIr = endingInIr.some((pattern) => pattern.test(`${nameOf(subject)} ${formatPath(path)}`));
        const outcomes: Outcome[] = [];
        for (const value of values) {
          const outcome = outcomeOf(withValue(object, path, value), mayEndInIr);
          if (outcome === undefined) continue;
          outcomes.push(outcome);
          assertToldForFiles(withValue(object, path, value));
          if (path[1] !== "proxy") assertExplained(formatPath(path));
          if (differ(outcome, outcomes[0] ?? outcome) || reportsProblem()) return false;
        }
        return outcomes.length > 1;
      });
      const names = ignored.map((path) => `${nameOf(subject)} ${formatPath(path)}`);
      const unwired = names.filter((name) => !inert.some((pattern) => pattern.test(name)));
      assert.deepEqual(unwired, [], "these fields change nothing: wire them, or list them in `inert` or `endingInIr`");
    });
});

describe("A default Gateway", () => {
  const route = withValue(
    withValue(healthy("HTTPRoute shop/all"), ["spec", "parentRefs"]),
    ["spec", "useDefaultGateways"],
    "All",
  );

  it("serves the routes that ask for one and that its listeners allow", () => {
    const cluster = openHealthyCluster();
    cluster.write(withValue(route, ["metadata", "namespace"], rootNamespace));
    assert.ok(!cluster.reaches("http://a.test:8080/"));
    cluster.write(route);
    assert.ok(cluster.reaches("http://a.test:8080/"));
    assert.partialDeepStrictEqual(cluster.statuses.get(nameOf(route))?.status, {
      parents: [
        { parentRef: { namespace: "shop", name: "default" }, conditions: [{ type: "Accepted", status: "True" }] },
      ],
    });
    assert.partialDeepStrictEqual(cluster.statuses.get("Gateway shop/default")?.status, {
      conditions: [{ type: "DefaultGateway", status: "True" }],
    });
    assert.match(JSON.stringify(findingsFor([route])), /no Gateway has defaultScope: All/);
  });

  it("serves routes beside their own parents, and only while it is a default", () => {
    const cluster = openHealthyCluster();
    const tcp = withValue(healthy("TCPRoute shop/tcp"), ["spec", "useDefaultGateways"], "All");
    const urls = ["http://a.test:8080/", "tcp://a.test:9000"];
    cluster.write(route, tcp);
    assert.deepEqual([...urls, "tcp://a.test:5432"].map(cluster.reaches), [true, true, true]);
    cluster.write(withValue(healthy("Gateway shop/default"), ["spec", "defaultScope"], "None"));
    assert.deepEqual([...urls, "tcp://a.test:5432"].map(cluster.reaches), [false, false, true]);
    assert.doesNotMatch(JSON.stringify(cluster.statuses.get("Gateway shop/default")?.status), /DefaultGateway/);
    assert.doesNotMatch(JSON.stringify(cluster.statuses.get(nameOf(tcp))?.status), /"name":"default"/);
  });

  it("does not open a Service of another namespace that the route may use only in the mesh", () => {
    const cluster = openHealthyCluster();
    const far = { group: "", kind: "Service", namespace: "other", name: "far", port: 80 };
    cluster.remove("ReferenceGrant other/far");
    cluster.write(
      withValue(healthy("MeshConfig gatewright-system/class"), ["spec", "mesh"], {
        enabled: true,
        consumerRoutes: "Allow",
      }),
      {
        ...route,
        spec: { useDefaultGateways: "All", parentRefs: [far], rules: [{ backendRefs: [far] }] },
      },
    );
    assert.match(JSON.stringify(cluster.statuses.get(nameOf(route))?.status), /RefNotPermitted/);
    assert.ok(!cluster.reaches("http://a.test:8080/"));
  });
});
