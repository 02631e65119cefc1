// Walks every field of the Gateway API. `npm run golden` writes the table of docs/reference/gateway-api.md from the result.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { kinds } from "@gatewright/crd-types";
import { formatPath, type Path, type Schema } from "@gatewright/crd-types/schema";
import { readObjects } from "../../operator/src/cluster/source/index.ts";
import { eventsForStatusChange } from "../../operator/src/cluster/writer/kubernetes/events/transitions.ts";
import { addresses, examples, neighbours, subjectOf } from "../support/field-examples.ts";
import { leavesOf, schemaAt, valueAt, valuesOf, withValue } from "../support/fields.ts";
import { parseDocuments } from "../support/golden.ts";
import { nameOf, openHealthyCluster } from "../support/healthy-cluster.ts";
import { dumpTable } from "../support/translation-dump.ts";
import { controllerName } from "../support/translation.ts";
import { type Manifest } from "../support/manifest.ts";

type Verdict = "translated" | "reported as unsupported" | "without effect" | "not reached";

const ofBackend = "rules[].backendRefs[].filters[]";
/** Every other field must be translated. A field stands for those inside it too. */
const exceptions: readonly (readonly [kinds: RegExp, field: string, Verdict])[] = [
  [/^(GatewayClass|XMesh)$/, "description", "without effect"],
  [/^(TLS|TCP|UDP)Route$/, "rules[].name", "without effect"],
  [/^XBackendTrafficPolicy$/, "retryConstraint.budget.interval", "reported as unsupported"],
  [/^HTTPRoute$/, `${ofBackend}.cors`, "reported as unsupported"],
  [/^HTTPRoute$/, `${ofBackend}.externalAuth`, "reported as unsupported"],
  [/^(HTTP|GRPC)Route$/, `${ofBackend}.requestMirror`, "reported as unsupported"],
  [/^HTTPRoute$/, `${ofBackend}.requestRedirect`, "reported as unsupported"],
];

type Outcome = {
  readonly served: string;
  /** Whether the object's status names the field, or what it is part of. */
  readonly isNamed: boolean;
  /** Whether any status reports a problem. */
  readonly warns: boolean;
};

/** A problem that a neighbour had before is no objection to a value, even if its message now lists other listeners. */
const withoutMessages = <T>(status: T): T =>
  status && JSON.parse(JSON.stringify(status, (name, value: unknown) => (name === "message" ? "" : value)));

/** Returns what becomes of an object in a healthy cluster: undefined if an API server would reject it. */
function openTrials(subject: Manifest) {
  const cluster = openHealthyCluster();
  cluster.write(...neighbours, subject);
  for (const key of cluster.gateways.keys()) cluster.place(key, { addresses });
  const statuses = () =>
    [...cluster.statuses.keys()].map((key) => [key, withoutMessages(cluster.statuses.get(key)?.status)] as const);
  const before = new Map(statuses());
  return (object: Manifest, path: Path): Outcome | undefined => {
    if (readObjects(object).problems.length > 0) return undefined;
    cluster.write(object);
    const warns = statuses().some(([key, status]) =>
      eventsForStatusChange(before.get(key), status, controllerName).some(({ type }) => type === "Warning"),
    );
    const own = JSON.stringify(cluster.statuses.get(nameOf(object))?.status ?? {});
    const tables = [...Object.values(cluster.ir).map((table) => dumpTable<unknown>(table)), dumpTable(cluster.mesh)];
    const names = path.slice(1).map((_, index) => formatPath(path.slice(0, index + 2)));
    const isNamed = names.some((name) => own.includes(`${name}: `) || own.includes(`${name}.type: `));
    return { served: JSON.stringify(tables), isNamed, warns };
  };
}

const examplesAt = (kind: string, path: Path): readonly unknown[] => {
  const names = [kind, ...path.filter((step) => typeof step === "string")];
  return names.map((_, start) => examples[names.slice(start).join(".")]).find((values) => values !== undefined) ?? [];
};

/** Variants of an object that have the parents of a field: first those made from examples. */
function* contextsOf(object: Manifest, path: Path, depth = 1): Generator<Manifest> {
  const [parent, next] = [path.slice(0, depth), path[depth]];
  if (next === undefined) return yield object;
  const stated = examplesAt(object.kind, parent);
  const present = valueAt(object, parent) ?? stated[0] ?? valuesOf(schemaAt(object.kind, parent))[0];
  const wanted = path.slice(depth, depth + (typeof next === "number" ? 2 : 1));
  const fitting = stated.filter((example) => valueAt(example, wanted) !== undefined);
  for (const value of [...fitting, present]) yield* contextsOf(withValue(object, parent, value), path, depth + 1);
}

/** The type of a union changes only together with its member, so its values are compared across contexts. */
const unionType =
  /((filters|requests|Names)\[0\]|\.path|Persistence|spec)\.type$|Auth\.protocol$|sourceType$|(spec\.tls|tracing)\.mode$/;

/** A field is translated if it has a value that no status objects to, and another value changes what is served. */
function verdictOn(subject: Manifest, path: Path, outcomeOf: ReturnType<typeof openTrials>): Verdict {
  const schema = schemaAt(subject.kind, path);
  const values = [...examplesAt(subject.kind, path), undefined, ...valuesOf(schema)];
  const served = new Set<string>();
  const stated: Outcome[] = [];
  let isAccepted = false;
  for (const context of contextsOf(subject, path)) {
    if (!unionType.test(formatPath(path))) {
      served.clear();
      isAccepted = false;
    }
    for (const value of new Set([valueAt(context, path), ...values])) {
      const outcome = outcomeOf(withValue(context, path, value), path);
      if (outcome === undefined) continue;
      served.add(outcome.served);
      if (value !== undefined && value !== schema.default) stated.push(outcome);
      isAccepted ||= value !== undefined && !outcome.warns && !outcome.isNamed;
      if (isAccepted && served.size > 1) return "translated";
    }
  }
  if (stated.some(({ warns, isNamed }) => !warns && !isNamed)) return "without effect";
  return stated.length > 0 && stated.every(({ isNamed }) => isNamed) ? "reported as unsupported" : "not reached";
}

const fieldAt = (path: Path): string => formatPath(path.slice(1)).replaceAll("[0]", "[]");

/** The fields of each kind in the CRDs of a channel, over all versions. */
function fieldsIn(channel: string): ReadonlyMap<string, ReadonlySet<string>> {
  const directory = new URL(`../../crd-types/src/generated/crds/${channel}/`, import.meta.url);
  const definitions = readdirSync(directory).flatMap((file) =>
    parseDocuments(readFileSync(new URL(file, directory), "utf8")),
  ) as { spec: { names: { kind: string }; versions: { schema: { openAPIV3Schema: Schema } }[] } }[];
  return new Map(
    definitions.map(({ spec: { names, versions } }) => {
      const specs = versions.map(({ schema }) => schema.openAPIV3Schema.properties?.["spec"] ?? {});
      return [names.kind, new Set(specs.flatMap((spec) => leavesOf(spec, ["spec"]).map(fieldAt)))];
    }),
  );
}

describe("The fields of the Gateway API", function () {
  this.timeout(240_000);
  const walked = Object.values(kinds)
    .filter(({ source }) => source === "gateway")
    .map(({ kind }) => ({
      kind,
      paths: leavesOf(schemaAt(kind, ["spec"]), ["spec"]),
      expected: exceptions.filter(([pattern]) => pattern.test(kind)),
    }));

  for (const { kind, paths, expected } of walked)
    it(`are each translated or reported: ${kind}`, () => {
      const subject = subjectOf(kind);
      const outcomeOf = openTrials(subject);
      const surprises = paths.flatMap((path) => {
        const [, , wanted = "translated"] =
          expected.find(([, field]) => `${fieldAt(path)}.`.startsWith(`${field}.`)) ?? [];
        const verdict = verdictOn(subject, path, outcomeOf);
        return verdict === wanted ? [] : [`${fieldAt(path)} is ${verdict}, not ${wanted}`];
      });
      assert.deepEqual(surprises, []);
    });

  it("are also translated in the telemetry of a MeshConfig", () => {
    const logged = (namespace: string, name: string) => [{ kind: "HTTPRoute", namespace, name, sectionName: "0" }];
    const accessLog = { only: { routes: logged("shop", "roaming") }, exceptRoutes: logged("other", "foreign") };
    const telemetry = { accessLog, untracedRoutes: logged("shop", "roaming"), routeMetrics: true };
    const subject = withValue(subjectOf("MeshConfig"), ["spec", "telemetry"], telemetry);
    const outcomeOf = openTrials(subject);
    const paths = leavesOf(schemaAt(subject.kind, ["spec", "telemetry"]), ["spec", "telemetry"]);
    // Envoy's names of routes have no kind. So a reference's kind decides only whether its status says that it is missing.
    const onlyChecked = ["accessLog.exceptRoutes", "accessLog.only.routes", "untracedRoutes"].map(
      (list) => `telemetry.${list}[].kind`,
    );
    assert.deepEqual(
      paths.filter((path) => verdictOn(subject, path, outcomeOf) !== "translated").map(fieldAt),
      onlyChecked,
    );
  });

  it("are those of the CRDs of both channels, and of the table in docs/reference/gateway-api.md", () => {
    const [standard, experimental] = [fieldsIn("standard"), fieldsIn("experimental")];
    const inBoth = [...experimental, ...standard].map(
      ([kind, fields]) => [kind, new Set([...fields, ...(experimental.get(kind) ?? [])])] as const,
    );
    assert.deepEqual(new Map(walked.map(({ kind, paths }) => [kind, new Set(paths.map(fieldAt))])), new Map(inBoth));

    const rows = walked.map(({ kind, paths, expected }) => {
      const count = standard.get(kind)?.size ?? 0;
      const remarks = [...Map.groupBy(expected, ([, , verdict]) => verdict)]
        .map(([verdict, group]) => `${verdict}: ${group.map(([, field]) => `\`${field}\``).join(", ")}`)
        .join("; ");
      return `| ${kind} | ${count} | ${paths.length - count} | ${remarks || "none"} |\n`;
    });
    const page = new URL("../../operator/src/gatewayapi/fields.md", import.meta.url);
    const text = readFileSync(page, "utf8");
    const [, head, table] = /(\| Kind \| Standard fields .*\n.*\n)((?:\|.*\n)*)/.exec(text) ?? assert.fail("no table");
    if (process.env["UPDATE_GOLDEN"] === "1")
      writeFileSync(page, text.replace(`${head}${table}`, head + rows.join("")));
    else assert.equal(table, rows.join(""));
  });
});
