// Changes one field at a time. If Envoy is then sent something else, `diff` must not say that no request changes. The
// fields come from the schemas, so a new one joins by itself.
import assert from "node:assert/strict";
import { createPublicKey, hash } from "node:crypto";
import { schemas } from "@gatewright/crd-types/schemas";
import { deepEqual, type Fields, fieldsOf, isFields } from "../../operator/src/core/lib/index.ts";
import {
  diff,
  type ReviewVersion,
  sourceFromInputs,
  translateVersions,
} from "../../operator/src/inspect/review/index.ts";
import { xdsResourceTypes } from "../../operator/src/xds/index.ts";
import { filterRef } from "../support/manifest.ts";
import { allFeatures, diceOf, featuresOf } from "../e2e/support/features.ts";
import { randomFrom } from "../e2e/support/tenant-objects.ts";
import { makeCertificate } from "../support/certificates.ts";
import { fuzzSettings } from "../support/fuzz.ts";
import { options } from "./support/versions.ts";

/** The fields that change what Envoy is sent, or how it is run, but not what happens to a request. */
const withoutEffect = [
  /^MeshConfig\.telemetry\b/,
  /^MeshConfig\.proxy\.splitRouteTables\b/,
  // These fields are retired.
  /^MeshConfig\.(gatewayOverrides|extensionFilters\.ordering|clients\.(fastPath|errorPageSkipsPrograms|limitUnsentData))\b/,
  /^(?:listener|rule|HTTPFilter\.rbac\.policies)\.name$/,
];

/** Whether this is an `rbac` that only writes to the log, or that allows every request. */
function refusesNobody({ rbac }: Fields): boolean {
  const text = JSON.stringify(rbac ?? "DENY");
  return text.includes("AUDIT") || !/DENY|permissions|principals/.test(text);
}

const object = (kind: keyof typeof schemas, name: string, content: Fields, namespace = "shop") => {
  const group = /^(HTTPFilter|MeshConfig|ServicePolicy)$/.test(kind)
    ? "config.aether.io/v1"
    : "gateway.networking.k8s.io/v1";
  const others: Fields = {
    TrafficExtension: "extensions.istio.io/v1alpha1",
    XBackendTrafficPolicy: "gateway.networking.x-k8s.io/v1alpha1",
  };
  const apiVersion = /^(Secret|ConfigMap|Service)$/.test(kind) ? "v1" : (others[kind] ?? group);
  return { apiVersion, kind, metadata: { name, namespace }, ...content };
};

/** Each Secret and ConfigMap has a twin with other data, whose name ends in 2. So has each entry. */
const data = ["", "2"].flatMap((twin) => {
  const { certificate, privateKey } = makeCertificate({ dnsNames: ["shop.io"], authority: true });
  const keys = (kid: string) =>
    JSON.stringify({ keys: [{ ...createPublicKey(certificate).export({ format: "jwk" }), kid }] });
  return [
    object("Secret", `values${twin}`, { stringData: { key: `first${twin}`, key2: `second${twin}` } }),
    object("Secret", `users${twin}`, { stringData: { ".htpasswd": `ada:{SHA}${hash("sha1", twin, "base64")}` } }),
    object("Secret", `tls${twin}`, {
      type: "kubernetes.io/tls",
      stringData: { "tls.crt": certificate, "tls.key": privateKey },
    }),
    object("ConfigMap", `keys${twin}`, { data: { keys: keys("a"), keys2: keys("b"), "ca.crt": certificate } }),
  ];
});

/** A configuration in which the part `of` has these fields, and is in use. */
function configuration(of: string, fields: Fields): readonly object[] {
  const own = (part: string, usual: Fields = {}) => ({ ...usual, ...(of === part && fields) });
  const only = (kind: keyof typeof schemas, usual: Fields, namespace?: string) =>
    of === kind ? [object(kind, "own", { spec: own(kind, usual) }, namespace)] : [];
  const targetRefs = [{ group: "", kind: "Service", name: "app" }];
  const isCredential = of === "HTTPFilter" && "backendCredential" in fields;
  const filters = of === "filter" ? [fields] : of === "HTTPFilter" && !isCredential ? [filterRef("own")] : [];
  const backendRefs = "requestRedirect" in fields ? [] : [{ name: "app", port: 80 }];
  const parametersRef = {
    group: "config.aether.io",
    kind: "MeshConfig",
    name: "own",
    namespace: options.rootNamespace,
  };
  const listener = { name: "https", port: 443, protocol: "HTTPS", tls: { certificateRefs: [{ name: "tls" }] } };
  const allowed = typeof fields["filter"] === "string" ? { extensionFilters: { allowed: [fields["filter"]] } } : {};
  return [
    object(
      "MeshConfig",
      "own",
      { spec: own("MeshConfig", { trafficExtensions: { luaNamespaces: ["shop"] }, ...allowed }) },
      options.rootNamespace,
    ),
    object("GatewayClass", "own", { spec: { controllerName: options.controllerName, parametersRef } }),
    object("Gateway", "web", {
      spec: own("Gateway", { gatewayClassName: "own", listeners: [own("listener", listener)] }),
    }),
    object("HTTPRoute", "shop", {
      spec: { parentRefs: [{ name: "web" }], rules: [own("rule", { filters, backendRefs })] },
    }),
    ...only("HTTPFilter", isCredential ? { targetRefs } : {}),
    ...only("ServicePolicy", { targetRefs }),
    ...only("XBackendTrafficPolicy", { targetRefs }),
    ...only("BackendTLSPolicy", { targetRefs }),
    ...only("TrafficExtension", {
      targetRefs: [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "web" }],
      lua: { inlineCode: "function envoy_on_request(h) end" },
    }),
  ];
}

const authorities = { caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "keys" }] };
const fixed = (of: string, fields: Fields) => ({ of, name: "", draw: () => fields });

async function features() {
  const specOf = (kind: keyof typeof schemas) => schemas[kind].properties?.["spec"];
  return [
    ...(await allFeatures()),
    ...featuresOf("rule", specOf("HTTPRoute")?.properties?.["rules"]?.items, /^(?:filters|backendRefs)$/),
    ...featuresOf("MeshConfig", specOf("MeshConfig"), /^$/),
    ...featuresOf("Gateway", specOf("Gateway"), /^(?:gatewayClassName|listeners)$/),
    ...featuresOf("listener", specOf("Gateway")?.properties?.["listeners"]?.items, /^$/),
    ...featuresOf("TrafficExtension", specOf("TrafficExtension"), /^(?:target|except)/),
    // The schemas do not say which objects these references need.
    fixed("listener", { tls: { certificateRefs: [{ name: "tls" }] } }),
    fixed("Gateway", {
      tls: { frontend: { default: { validation: authorities } }, backend: { clientCertificateRef: { name: "tls" } } },
    }),
    fixed("BackendTLSPolicy", {
      validation: { ...authorities, hostname: "app.io", subjectAltNames: [{ type: "Hostname", hostname: "a.io" }] },
    }),
  ];
}

type Edit = { readonly field: string; readonly value: unknown };

/** The value with one of its fields changed or removed, for each field. `other` is a second value of the same schema. */
function* editsOf(value: unknown, other: unknown, field: string): Generator<Edit> {
  if (Array.isArray(value)) {
    const inner = editsOf(value[0], Array.isArray(other) ? other[0] : undefined, field);
    for (const edit of inner) yield { ...edit, value: [edit.value ?? [], ...value.slice(1)].flat() };
  } else if (isFields(value)) {
    for (const [name, item] of Object.entries(value))
      for (const edit of editsOf(item, fieldsOf(other)[name], `${field}.${name}`))
        yield { ...edit, value: { ...value, [name]: edit.value } };
  } else if (other !== undefined && other !== value) yield { field, value: other };
  else if (typeof value === "string") yield { field, value: /^\d+[a-zA-Z]+$/.test(value) ? `1${value}` : `${value}2` };
  else if (value !== undefined) yield { field, value: typeof value === "number" ? value + 1 : !value };
  if (value !== undefined && field.includes(".")) yield { field: `${field}-`, value: undefined };
}

const sentIn = ({ configuration: { xds } }: ReviewVersion) =>
  xdsResourceTypes.flatMap((type) => [...xds[type].keys()].toSorted().map((key) => [key, xds[type].get(key)?.version]));

const sourceOf = (values: readonly object[]) =>
  sourceFromInputs([{ name: "a", values: JSON.parse(JSON.stringify(values)) }]);

describe("diff, for an edit of a single field", function () {
  this.timeout(3_600_000);

  it("reports each one that changes what Envoy is sent, with and without the Secrets among the files", async () => {
    const { numRuns, seed } = fuzzSettings(40);
    // Each feature has its own random numbers, so that a new one leaves the edits of the others as they are.
    const numberOf = (name: string) => hash("sha256", `${seed} ${name}`, "buffer").readUInt32BE() >>> 1;
    const drawn = (await features()).flatMap(({ of, name, draw }) =>
      Array.from({ length: Math.ceil(numRuns / 300) }).flatMap((_, round) => {
        const dice = diceOf(randomFrom(numberOf(`${of} ${name} ${round}`)));
        const fields = draw(dice);
        return [...editsOf(fields, draw(dice), of)].map((edit) => ({
          of,
          fields,
          ...edit,
          rank: numberOf(edit.field),
        }));
      }),
    );
    // A reference to another object is the edit that is most easily missed, so a third of the edits are of this kind.
    const { names = [], others = [] } = Object.groupBy(
      drawn.toSorted((left, right) => left.rank - right.rank),
      ({ field }) => (/(From|Refs?)\.(name|key)$/.test(field) ? "names" : "others"),
    );
    const withData = sourceOf(data).changes;
    const [tried, missed] = [new Set<string>(), new Set<string>()];
    let effective = 0;
    for (const { of, fields, field, value } of [...names.slice(0, numRuns / 3), ...others]) {
      if (tried.size >= numRuns) break;
      if (tried.has(field) || withoutEffect.some((pattern) => pattern.test(field.replace(/-$/, "")))) continue;
      if (refusesNobody(fields) && refusesNobody(fieldsOf(value))) continue;
      const bare = [sourceOf(configuration(of, fields)), sourceOf(configuration(of, fieldsOf(value)))] as const;
      if (bare.some(({ manifests }) => manifests?.findings.some(({ severity }) => severity === "error"))) continue;
      tried.add(field);
      const complete = (side: 0 | 1) => ({ ...bare[side], changes: [...bare[side].changes, ...withData] });
      const whole = translateVersions([complete(0), complete(1)], options);
      if (deepEqual(sentIn(whole[0]), sentIn(whole[1]))) continue;
      effective++;
      for (const versions of [whole, translateVersions(bare, options)])
        if (Object.keys(diff(versions, 1).counts).length === 0)
          missed.add(
            `${field}${versions === whole ? "" : " without Secrets"}: ${JSON.stringify(fields)} to ${JSON.stringify(value)}`,
          );
    }
    assert.deepEqual([...missed], []);
    assert.ok(effective > tried.size / 4, `only ${effective} of ${tried.size} edits have an effect`);
  });
});
