// Each object and field that we read is served, or fails closed and says so.
import assert from "node:assert/strict";
import { formatPath, type Path, type Schema, validate } from "@gatewright/crd-types/schema";
import { schemas } from "@gatewright/crd-types/schemas";
import fc from "fast-check";
import { happeningsIn } from "../../operator/src/cluster/writer/kubernetes/events/transitions.ts";
import { isFields } from "../../operator/src/core/lib/index.ts";
import { isStoredKind } from "../../operator/src/core/store/index.ts";
import { fuzzSettings } from "../support/fuzz.ts";
import { healthy, nameOf, openHealthyCluster } from "../support/healthy-cluster.ts";
import { dumpTable } from "../support/translation-dump.ts";
import { controllerName } from "../support/translation.ts";

const valueAt = (value: unknown, path: Path): unknown =>
  path.reduce((inner: unknown, step) => Reflect.get(Object(inner), step), value);

/** A copy with another value at the path; without one, the field is removed. */
function withValue<T>(whole: T, path: Path, value?: unknown): T {
  const copy = structuredClone(whole);
  const parent: object = Object(valueAt(copy, path.slice(0, -1)));
  if (value === undefined && Array.isArray(parent)) parent.splice(Number(path.at(-1)), 1);
  else if (value === undefined) Reflect.deleteProperty(parent, path.at(-1) ?? "");
  else Reflect.set(parent, path.at(-1) ?? "", value);
  return copy;
}

function schemaAt(kind: string, path: Path): Schema {
  assert.ok(isStoredKind(kind));
  return path.reduce<Schema>(
    (schema, step) => (typeof step === "number" ? schema.items : schema.properties?.[step]) ?? {},
    schemas[kind],
  );
}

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
  const rules = ["admin", "filtered", "guarded", "pay", "tuned", "far"].map((path) => `http://a.test/${path}`);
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
      isNewField && isFields(valueAt(object, path))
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
        const warnings = happeningsIn(before, after, controllerName).filter(({ type }) => type === "Warning");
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
