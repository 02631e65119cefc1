// Finds out where each form of HTTPFilter can attach, by translating it in each place.
import assert from "node:assert/strict";
import { generateKeyPairSync, hash } from "node:crypto";
import { schemas } from "@gatewright/crd-types/schemas";
import { extensionFilterNames } from "../../operator/src/filters/index.ts";
import { createTranslation } from "../../operator/src/gatewayapi/index.ts";
import { checkExtension } from "../../operator/src/xds/index.ts";
import { allFeatures, diceOf, type Feature, isValid } from "../e2e/support/features.ts";
import { randomFrom } from "../e2e/support/tenant-objects.ts";
import { schemaAt, withValue } from "./fields.ts";
import { filterRef, type Manifest } from "./manifest.ts";
import { admit, controllerName, createWorld, rootNamespace } from "./translation.ts";

const [config, gatewayApi] = ["config.aether.io/v1", "gateway.networking.k8s.io/v1"];

/** All objects are in the root namespace, where every form is allowed. */
const object = (apiVersion: string, kind: string, name: string, fields: object): Manifest =>
  admit({
    apiVersion,
    kind,
    metadata: { name, ...(kind !== "GatewayClass" && { namespace: rootNamespace }) },
    ...fields,
  });

const key = generateKeyPairSync("ed25519").publicKey.export({ format: "jwk" });

/** The class, and what the filters refer to. */
const neighbours = [
  object(gatewayApi, "GatewayClass", "gatewright", {
    spec: {
      controllerName,
      parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "class", namespace: rootNamespace },
    },
  }),
  object(config, "MeshConfig", "class", {
    spec: {
      extensionFilters: { allowed: extensionFilterNames },
      geoIP: { countryDatabase: { url: "https://databases.invalid/countries.mmdb" } },
      modules: { enabled: true },
      rateLimitService: { name: "limits", port: 80 },
    },
  }),
  ...["app", "helper", "limits", "processor"].map((name) =>
    object("v1", "Service", name, { spec: { ports: [{ name: "http", port: 80 }] } }),
  ),
  object("extensions.istio.io/v1alpha1", "TrafficExtension", "x-sample", {
    spec: { dynamicModule: { url: "oci://registry.invalid/sample", filterName: "sample" } },
  }),
  object("v1", "Secret", "values", { data: { key: btoa("value") } }),
  object("v1", "Secret", "users", { data: { ".htpasswd": btoa(`ann:{SHA}${hash("sha1", "word", "base64")}`) } }),
  object("v1", "ConfigMap", "keys", { data: { keys: JSON.stringify({ keys: [key] }) } }),
];

const filters = [filterRef("it")];

type Place = {
  readonly rule?: object;
  readonly backendRef?: object;
  readonly listener?: object;
  readonly filter?: object;
};

const target = (kind: string): Place => ({ filter: { targetRefs: [{ kind, name: "app" }] } });

const places: Readonly<Record<string, Place>> = {
  "listed by a rule": { rule: { filters } },
  "listed by a backendRef": { backendRef: { filters } },
  "listed by a listener": { listener: { filters: { requests: filters } } },
  "targets a route": target("HTTPRoute"),
  "targets a Gateway": target("Gateway"),
  "targets a Service": target("Service"),
};

const objectsOf = (form: object, { rule, backendRef, listener, filter }: Place): readonly Manifest[] => [
  object(gatewayApi, "Gateway", "app", {
    spec: { gatewayClassName: "gatewright", listeners: [{ name: "web", port: 80, protocol: "HTTP", ...listener }] },
  }),
  object(gatewayApi, "HTTPRoute", "app", {
    spec: {
      parentRefs: [{ name: "app" }],
      rules: [{ backendRefs: [{ name: "app", port: 80, ...backendRef }], ...rule }],
    },
  }),
  object(config, "HTTPFilter", "it", { spec: { ...form, ...filter } }),
];

const isRed = /"(?:Accepted|ResolvedRefs)","status":"False"|"PartiallyInvalid"/;

/** Specs of a form: first one with only its required fields, then random ones. */
const specsOf = ({ draw }: Feature): readonly object[] =>
  [() => 0.99, ...[1, 2, 3, 4, 5].map(randomFrom)]
    .map((random) => draw(diceOf(random)))
    .filter((spec) => isValid(schemas.HTTPFilter.properties?.["spec"] ?? {}, spec));

/** A table of Markdown, with a row for the forms that attach alike. */
export async function attachmentTable(): Promise<string> {
  const world = createWorld((graph, inputs) => createTranslation(graph, { ...inputs, checkExtension }));
  world.apply(neighbours);
  /** The statuses of the last filter that a rule has listed, for the message of a failure. */
  let said = "";
  const cellsOf = (form: object): readonly string[] =>
    Object.values(places).map((place) => {
      const objects = objectsOf(form, place);
      world.apply(objects);
      const statuses = objects.map(({ kind, metadata }) => `${kind} ${rootNamespace}/${metadata.name}`);
      const text = JSON.stringify(statuses.map((name) => world.statuses.get(name)?.status));
      if (place.rule) said = text;
      return isRed.test(text) ? "no" : "yes";
    });

  const features = (await allFeatures()).filter(({ of }) => of === "HTTPFilter");
  const rows = features.flatMap((feature) => {
    const { name } = feature;
    const { form, cells } =
      specsOf(feature)
        .values()
        .map((spec) => ({ form: spec, cells: cellsOf(spec) }))
        .find((tried) => tried.cells.includes("yes")) ??
      assert.fail(`${name} attaches nowhere: it may need samples in test/e2e/support/features.ts\n${said}`);
    const row = { title: `\`${name}\``, isOpaque: "filter" in form, cells };
    if (schemaAt("HTTPFilter", ["spec", name, "allowPathChange"]).type === undefined) return [row];
    const changing = withValue(form, [name, "allowPathChange"], true);
    return [row, { ...row, title: `${row.title} with \`allowPathChange\``, cells: cellsOf(changing) }];
  });
  const groups = Map.groupBy(rows, ({ isOpaque, cells }) => `${isOpaque} ${cells.join()}`).values();
  return [
    ["form", ...Object.keys(places)],
    ["---", ...Object.keys(places).fill("---")],
    ...groups.map((group) => [
      `${group[0]?.isOpaque ? "opaque: " : ""}${group.map(({ title }) => title).join(", ")}`,
      ...(group[0]?.cells ?? []),
    ]),
  ]
    .map((cells) => `| ${cells.join(" | ")} |`)
    .join("\n");
}
