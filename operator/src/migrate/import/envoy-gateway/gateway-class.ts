// Writes the GatewayClass and MeshConfig for the Gateways imported from Envoy Gateway, with the permissions they need.
import { compareText } from "../../../core/lib/index.ts";
import { databaseKinds } from "../../../core/envoy-facts/index.ts";
import { defaultExtensionFilters } from "../../../filters/index.ts";
import { describeMaxMind, maxMindDatabase } from "../convert/geoip.ts";
import { configGroup, createManifest, gatewayFile } from "../convert/output.ts";
import type { ClassPermission, EnvoyGatewayConversion } from "./conversion.ts";
import { undefinedIfEmpty, withoutUndefined } from "./field.ts";

/** The imported Gateways get a class of their own, so that what it allows does not apply to other Gateways. */
export const importedClass = "gatewright-imported";

/** The order in which Envoy Gateway runs these filters. Here it holds within each phase. */
const envoyGatewayFilterOrder = [
  "health_check",
  "fault",
  "csrf",
  "api_key_auth",
  "basic_auth",
  "jwt_authn",
  "rbac",
  "local_ratelimit",
];

/** Envoy Gateway reads its GeoIP databases from volumes. The operator fetches them, so it needs their URLs. */
function askForGeoIPDatabases({ needs, options, notes }: EnvoyGatewayConversion) {
  const kinds = databaseKinds.filter((kind) => needs.some(([need, value]) => need === "databases" && value === kind));
  const entries = kinds.map((kind) => {
    const url = notes.ask(
      { topic: `class/geoip/${kind}` },
      `authorization needs a GeoIP database for the ${kind} of a client`,
      {
        accept: `use ${describeMaxMind(kind, options.rootNamespace)}`,
        URL: "fetch your own database from there",
      },
    );
    return [`${kind}Database`, url === undefined || url === "accept" ? maxMindDatabase(kind) : { url }];
  });
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}

export function addImportedGatewayClass(conversion: EnvoyGatewayConversion): void {
  const { needs, options, output, notes } = conversion;
  const needed = (need: ClassPermission) =>
    undefinedIfEmpty(
      [...new Set(needs.flatMap(([each, value]) => (each === need ? value : [])))].toSorted(compareText),
    );
  const filters = needed("filters")?.filter((name) => !defaultExtensionFilters.some((each) => each === name)) ?? [];
  const [luaNamespaces, wasmNamespaces, insecureHosts] = [
    needed("luaNamespaces"),
    needed("wasmNamespaces"),
    needed("insecureHosts"),
  ];
  const spec = {
    extensionFilters: {
      order: envoyGatewayFilterOrder.map((name) => `envoy.filters.http.${name}`),
      allowed: filters.length > 0 ? [...defaultExtensionFilters, ...filters] : undefined,
    },
    trafficExtensions: (luaNamespaces ?? wasmNamespaces) && { luaNamespaces, wasmNamespaces },
    geoIP: askForGeoIPDatabases(conversion),
    modules: insecureHosts && { fetch: { insecureHosts } },
    backends: needed("unverifiedTLS") && { unverifiedTLS: "Allow" },
  };
  if (filters.length > 0)
    notes.add({ topic: "class" }, "same", `the class ${importedClass} allows the filters ${filters.join(", ")}`);
  // Any team's policy may need these permissions, but only the owner of the class may grant them.
  const permissions = [
    ...(luaNamespaces ?? []).map((name) => [`lua/${name}`, `Lua in the namespace ${name}`]),
    ...(wasmNamespaces ?? []).map((name) => [`wasm/${name}`, `wasm in the namespace ${name}`]),
    ...(insecureHosts ?? []).map((name) => [
      `host/${name.replaceAll(":", "/")}`,
      `the operator to fetch from ${name} without TLS`,
    ]),
    ...(spec.backends ? [["unverifiedTLS", "TLS to backends without verification"]] : []),
  ];
  for (const [id, right] of permissions)
    notes.confirm({ topic: `class/${id}` }, `the class ${importedClass} allows ${right}`);
  const metadata = { name: importedClass, namespace: options.rootNamespace };
  const parametersRef = { group: configGroup, kind: "MeshConfig", ...metadata };
  output.add(gatewayFile, createManifest("MeshConfig", metadata, withoutUndefined(spec)));
  output.add(
    gatewayFile,
    createManifest("GatewayClass", { name: importedClass }, { controllerName: options.controllerName, parametersRef }),
  );
}
