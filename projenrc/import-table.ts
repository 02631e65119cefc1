// Who may import what: data for the linter, written into its configuration by .projenrc.ts.
import { libraries, type Library } from "./libraries.ts";

/** The folders after these may import all of them if their row names `lib`. */
const basics = ["lib", "regex", "envoy-facts", "kubernetes-facts"] as const;

// Imports go one way: a folder may import what its row names, and a row may name only folders that stand before it here.
// `operator/src/main.ts` and `api` may import everything.
const layout = [
  { group: "core", folders: basics },
  { group: "core", folders: ["text", "ir", "store", "telemetry", "proto", "replay", "conditions"] },
  { folders: ["modules", "providers", "filters", "access", "stored", "gatewayapi", "xds"] },
  { group: "cluster", folders: ["kubernetes", "source", "discovery", "lease", "identity", "infra", "writer"] },
  { group: "serve", folders: ["reconcile", "ads", "relay", "delivery", "agent", "admission", "envoy"] },
  { group: "mesh", folders: ["node-identity", "keys", "nodes", "node"] },
  { group: "inspect", folders: ["overview", "explain", "check", "request-classes", "review", "dashboard", "doctor"] },
  { folders: ["standalone", "operator"] },
  { group: "migrate", folders: ["import", "to-typescript"] },
  { group: "commands", folders: ["capture-test", "init", "dev", "module", "cli"] },
] as const;
const groups = [...new Set(layout.flatMap((row) => ("group" in row ? [row.group] : [])))];
const operatorFolders = layout.flatMap(({ folders }) => folders);
type OperatorFolder = (typeof operatorFolders)[number];
/** Where a folder is, below `operator/src`. */
function pathOf(folder: OperatorFolder): string {
  const row = layout.find(({ folders }) => folders.some((name) => name === folder));
  return row !== undefined && "group" in row ? `${row.group}/${folder}` : folder;
}

/** The subfolders of `gatewayapi`. Each may import those before it, and the files beside them, which import none. */
const translationSteps = [
  "refs",
  "trust",
  "policies",
  "backends",
  "attach",
  "filters",
  "order",
  "routes",
  "budgets",
  "gateway",
  "mesh",
  "mtls",
  "observability",
  "extensions",
  "holds",
  "warnings",
  "status",
];

/** The subfolders of `gatewayapi/routes`, in the same kind of order. */
const routeParts = ["matches", "rule-filters", "forwarding", "guards", "rules", "hosts"];

const importTable: Record<OperatorFolder, { folders: readonly OperatorFolder[]; libraries: readonly Library[] }> = {
  lib: { folders: [], libraries: ["pino"] },
  regex: { folders: ["lib"], libraries: ["re2js"] },
  "envoy-facts": { folders: [], libraries: [] },
  "kubernetes-facts": { folders: ["lib"], libraries: [] },
  ir: { folders: ["lib"], libraries: ["@gatewright/crd-types"] },
  store: { folders: ["lib"], libraries: ["@gatewright/crd-types"] },
  text: { folders: [], libraries: ["js-yaml"] },
  kubernetes: { folders: ["lib", "text"], libraries: ["@gatewright/crd-types", "@kubernetes/client-node"] },
  source: {
    folders: ["kubernetes", "lib", "store", "stored", "text"],
    libraries: ["@gatewright/crd-types", "@bufbuild/cel"],
  },
  discovery: { folders: ["kubernetes", "lib", "store"], libraries: ["@gatewright/crd-types"] },
  modules: {
    folders: ["lib"],
    libraries: [
      "@noble/ciphers",
      "@sigstore/bundle",
      "@sigstore/core",
      "@sigstore/protobuf-specs",
      "@sigstore/tuf",
      "@sigstore/verify",
      "modern-tar",
      "yaml",
    ],
  },
  providers: { folders: ["ir", "lib", "modules", "telemetry"], libraries: [] },
  proto: { folders: ["lib"], libraries: ["@gatewright/crd-types", "@bufbuild/protobuf"] },
  replay: { folders: ["lib"], libraries: ["@gatewright/crd-types", "@bufbuild/protobuf", "re2js"] },
  conditions: { folders: ["ir", "lib", "replay"], libraries: ["@gatewright/crd-types"] },
  filters: {
    folders: ["conditions", "ir", "lib", "proto", "replay"],
    libraries: ["@gatewright/crd-types", "@bufbuild/protobuf"],
  },
  access: {
    folders: ["conditions", "filters", "ir", "lib", "replay"],
    libraries: ["@gatewright/crd-types", "@bufbuild/protobuf"],
  },
  gatewayapi: {
    folders: ["access", "conditions", "filters", "ir", "lib", "modules", "store", "stored"],
    libraries: ["@gatewright/crd-types"],
  },
  xds: {
    folders: ["access", "filters", "ir", "lib", "proto"],
    libraries: ["@gatewright/crd-types", "@bufbuild/protobuf", "@bufbuild/protovalidate"],
  },
  stored: { folders: ["lib"], libraries: ["@gatewright/crd-types"] },
  // Its tests speak to it with the client of grpc-js.
  ads: { folders: ["lib"], libraries: ["@gatewright/crd-types", "@bufbuild/protobuf", "@grpc/grpc-js"] },
  infra: {
    folders: ["ir", "lib"],
    libraries: ["@gatewright/crd-types", "@gatewright/constructs", "cdk8s", "constructs"],
  },
  identity: {
    folders: ["ir", "kubernetes", "lib"],
    libraries: ["@gatewright/crd-types", "@peculiar/x509", "reflect-metadata"],
  },
  lease: { folders: ["kubernetes", "lib"], libraries: ["@gatewright/crd-types"] },
  telemetry: { folders: ["lib"], libraries: ["prom-client"] },
  relay: {
    folders: ["ads", "ir", "lib", "modules", "xds"],
    libraries: ["@gatewright/crd-types", "@bufbuild/protobuf"],
  },
  delivery: {
    folders: ["ads", "ir", "lib", "modules", "relay", "telemetry", "xds"],
    libraries: ["@gatewright/crd-types", "@bufbuild/protobuf"],
  },
  agent: {
    folders: ["ads", "delivery", "lib", "modules", "relay", "telemetry"],
    libraries: ["@gatewright/crd-types", "@bufbuild/protobuf", "@grpc/grpc-js"],
  },
  reconcile: {
    folders: ["ir", "lib", "modules", "providers", "store", "filters", "gatewayapi", "xds"],
    libraries: ["@gatewright/crd-types"],
  },
  writer: { folders: ["gatewayapi", "kubernetes", "lib", "store"], libraries: ["@gatewright/crd-types", "yaml"] },
  "node-identity": {
    folders: ["ads", "discovery", "identity", "ir", "kubernetes", "lease", "lib", "store"],
    libraries: ["@gatewright/crd-types", "@grpc/grpc-js"],
  },
  keys: {
    folders: ["ads", "identity", "ir", "kubernetes", "lib", "reconcile", "store", "xds"],
    libraries: ["@gatewright/crd-types"],
  },
  nodes: {
    folders: [
      "ads",
      "discovery",
      "gatewayapi",
      "ir",
      "kubernetes",
      "lib",
      "node-identity",
      "reconcile",
      "store",
      "xds",
    ],
    libraries: ["@gatewright/crd-types"],
  },
  overview: { folders: ["gatewayapi", "ir", "lib", "source", "store"], libraries: ["@gatewright/crd-types"] },
  explain: {
    folders: [
      "access",
      "discovery",
      "filters",
      "replay",
      "gatewayapi",
      "ir",
      "kubernetes",
      "lib",
      "overview",
      "source",
      "store",
      "text",
      "xds",
    ],
    libraries: ["@gatewright/crd-types", "@bufbuild/protobuf", "re2js"],
  },
  "request-classes": {
    folders: [
      "access",
      "conditions",
      "explain",
      "filters",
      "gatewayapi",
      "ir",
      "lib",
      "overview",
      "replay",
      "store",
      "xds",
    ],
    libraries: ["@gatewright/crd-types", "@bufbuild/protobuf", "re2js"],
  },
  review: {
    folders: ["check", "explain", "gatewayapi", "ir", "lib", "overview", "request-classes", "source", "store"],
    libraries: ["@gatewright/crd-types"],
  },
  envoy: { folders: ["lib"], libraries: [] },
  node: {
    folders: ["envoy", "ir", "lib", "node-identity", "telemetry", "xds"],
    libraries: ["@gatewright/crd-types", "@bufbuild/protobuf"],
  },
  doctor: {
    folders: [
      "access",
      "check",
      "discovery",
      "explain",
      "filters",
      "gatewayapi",
      "identity",
      "ir",
      "kubernetes",
      "lib",
      "modules",
      "overview",
      "providers",
      "store",
      "stored",
    ],
    libraries: ["@gatewright/crd-types"],
  },
  "capture-test": { folders: ["ir", "lib", "telemetry"], libraries: [] },
  admission: {
    folders: ["gatewayapi", "identity", "kubernetes", "lib", "source", "store", "xds"],
    libraries: ["@gatewright/crd-types"],
  },
  dashboard: {
    folders: [
      "ads",
      "check",
      "explain",
      "filters",
      "gatewayapi",
      "identity",
      "ir",
      "kubernetes",
      "lib",
      "overview",
      "reconcile",
      "review",
      "source",
      "store",
    ],
    libraries: ["@gatewright/crd-types", "ws"],
  },
  standalone: {
    folders: [
      "dashboard",
      "envoy",
      "filters",
      "ir",
      "lib",
      "modules",
      "providers",
      "store",
      "source",
      "gatewayapi",
      "xds",
      "ads",
      "delivery",
      "reconcile",
      "writer",
      "overview",
    ],
    libraries: ["@gatewright/crd-types", "yaml"],
  },
  init: { folders: ["lib"], libraries: [] },
  dev: {
    folders: ["envoy", "identity", "ir", "lib", "overview", "source", "standalone", "store"],
    libraries: ["@gatewright/crd-types", "cdk8s", "constructs", "undici"],
  },
  check: {
    folders: [
      "access",
      "filters",
      "ir",
      "lib",
      "modules",
      "store",
      "kubernetes",
      "source",
      "gatewayapi",
      "xds",
      "overview",
    ],
    libraries: ["@gatewright/crd-types", "js-yaml"],
  },
  import: {
    folders: [
      "check",
      "envoy",
      "filters",
      "gatewayapi",
      "identity",
      "ir",
      "kubernetes",
      "lib",
      "overview",
      "source",
      "standalone",
      "xds",
    ],
    libraries: ["@gatewright/crd-types", "js-yaml", "re2js"],
  },
  "to-typescript": {
    folders: ["check", "review", "lib"],
    libraries: ["@gatewright/crd-types", "@gatewright/constructs", "cdk8s", "yaml"],
  },
  module: {
    folders: ["envoy", "gatewayapi", "lib", "modules", "overview", "source", "standalone"],
    libraries: ["@gatewright/crd-types", "yaml"],
  },
  operator: {
    folders: operatorFolders
      .slice(0, operatorFolders.indexOf("operator"))
      .filter((name) => !["agent", "node", "check", "doctor", "standalone"].includes(name)),
    libraries: ["@gatewright/crd-types"],
  },
  cli: {
    folders: operatorFolders.filter((name) => name !== "cli"),
    libraries: ["@gatewright/crd-types", "commander", "yaml"],
  },
};

for (const [index, folder] of operatorFolders.entries()) {
  const later = importTable[folder].folders.find((other) => operatorFolders.indexOf(other) >= index);
  if (later !== undefined) throw new Error(`imports go one way: ${folder} may not import ${later}`);
}

const escape = (name: string) => name.replaceAll(/[/.]/g, (char) => `\\${char}`);
const restrict = (files: string, patterns: readonly { regex: string; message: string }[]) => ({
  files: [files],
  rules: { "no-restricted-imports": ["error", { patterns }] },
});
const anyOf = (names: readonly string[]) => `(${names.map(escape).join("|")})`;
const forbidLibraries = (place: string, allowed: readonly string[]) => ({
  regex: `^${anyOf(libraries.filter((name) => !allowed.includes(name)))}(/|$)`,
  message: `${place} may not import this library: see the import table`,
});

// Everything but `index.ts`, `testing/index.ts` and two entry points, spelled out: the linter's regular expressions lack look-ahead.
// Cluster code has its own entry point, so that the operator does not load the code for files. So has `xds/native`, for the agent.
const deviations = (name: string) =>
  Array.from({ length: name.length - 1 }, (_, at) => `${escape(name.slice(0, at + 1))}[^${name[at + 1] ?? ""}]`);
const entries = ["index.", "testing/index.", "kubernetes/index.", "native/index."];
const notIndex = `(${["[^itkn]", ...entries.flatMap(deviations)].join("|")}).*$`;

const upward = `^(\\.\\./)+(${anyOf(groups)}/)?`;

function mayImport(folder: OperatorFolder, other: OperatorFolder): boolean {
  const isBasic = (name: OperatorFolder) => basics.some((each) => each === name);
  return other === folder || importTable[folder].folders.includes(isBasic(other) && !isBasic(folder) ? "lib" : other);
}

const patternsOf = (folder: OperatorFolder) => [
  {
    regex: `${upward}${anyOf([...operatorFolders.filter((other) => !mayImport(folder, other)), "api"])}/`,
    message: `${folder} may not import this folder: see the import table`,
  },
  {
    regex: `${upward}(${operatorFolders.filter((other) => other !== folder && other !== "filters").join("|")})/${notIndex}`,
    message: "a folder is entered through its index.ts",
  },
  // Two folders have a subfolder of this name.
  { regex: `${upward}filters/([^/]+/|list)`, message: "a folder is entered through its index.ts" },
  forbidLibraries(folder, importTable[folder].libraries),
];

/** A later override replaces the patterns of an earlier one. */
const inTranslation = (files: string, ...patterns: readonly { regex: string; message: string }[]) =>
  restrict(`operator/src/gatewayapi/${files}`, [...patternsOf("gatewayapi"), ...patterns]);

/** `up` is the regex of the way from a file to the folder `gatewayapi`. */
const patternsOfStep = (step: string, up: string) => {
  const later = translationSteps.slice(translationSteps.indexOf(step) + 1).map((each) => `${each}/`);
  return [
    {
      regex: `^${up}${anyOf([...later, "index.ts", "translate.ts", "translate-gateways.ts", "translate-routes.ts"])}`,
      message: `${step} may import only the steps before it: see the import table`,
    },
    { regex: `^${up}${anyOf(translationSteps)}/${notIndex}`, message: "a step is entered through its index.ts" },
  ];
};

const translationBoundaries = [
  inTranslation("*.ts", { regex: "^\\./[^/]+/", message: "only translate*.ts and index.ts import the steps" }),
  ...translationSteps.map((step) => inTranslation(`${step}/*.ts`, ...patternsOfStep(step, "\\.\\./"))),
  ...routeParts.map((part, index) =>
    inTranslation(`routes/${part}/*.ts`, ...patternsOfStep("routes", "\\.\\./\\.\\./"), {
      regex: `^\\.\\./${anyOf([...routeParts.slice(index + 1).map((later) => `${later}/`), "index.ts"])}`,
      message: `${part} may import only the folders of routes before it: see the import table`,
    }),
  ),
  inTranslation("{index,translate,translate-gateways,translate-routes}.ts"),
  inTranslation("**/*.test.ts"),
];

const ofConstructs = [
  "@gatewright/check",
  "@gatewright/crd-types",
  "@bufbuild/protobuf",
  "cdk8s",
  "constructs",
  "esbuild",
  "yaml",
];

/** The table as rules of the linter. */
export const boundaries = [
  restrict("crd-types/src/**/*.ts", [forbidLibraries("crd-types", [])]),
  restrict("crd-types/src/schema/**/*.ts", [forbidLibraries("crd-types/schema", ["re2js"])]),
  restrict("crd-types/src/text/**/*.ts", [forbidLibraries("crd-types/text", ["@exodus/bytes"])]),
  restrict("crd-types/src/protobuf/**/*.ts", [forbidLibraries("crd-types/protobuf", ["@bufbuild/protobuf"])]),
  restrict("crd-types/src/rules/**/*.ts", [forbidLibraries("crd-types/rules", ["@bufbuild/cel"])]),
  restrict("constructs/src/**/*.ts", [forbidLibraries("constructs", ofConstructs)]),
  // Its tests combine our constructs with those of cdk8s-plus, as apps do.
  restrict("constructs/src/**/*.test.ts", [forbidLibraries("constructs", [...ofConstructs, "cdk8s-plus-28"])]),
  // `check` publishes the operator's validation without its dependencies.
  restrict("check/src/**/*.ts", [forbidLibraries("check", [])]),
  restrict("charts/src/**/*.ts", [
    forbidLibraries("charts", [
      "@gatewright/crd-types",
      "@gatewright/constructs",
      "cdk8s",
      "cdk8s-plus-28",
      "@grafana/grafana-foundation-sdk",
      "constructs",
      "yaml",
    ]),
  ]),
  restrict("middleware/src/**/*.ts", [
    forbidLibraries("middleware", ["@gatewright/crd-types", "@bufbuild/protobuf", "prom-client"]),
  ]),
  restrict("codegen/src/**/*.ts", [forbidLibraries("codegen", ["ts-morph", "yaml", "@bufbuild/protobuf"])]),
  // It needs crd-types to list unsupported CEL rules, but must not import its own generated output.
  restrict("codegen/src/anywhere/**/*.ts", [
    forbidLibraries("codegen", ["ts-morph", "yaml", "@gatewright/crd-types", "@bufbuild/cel"]),
  ]),
  ...operatorFolders.map((folder) => restrict(`operator/src/${pathOf(folder)}/**/*.ts`, patternsOf(folder))),
  restrict("operator/src/filters/*/*.ts", [
    ...patternsOf("filters"),
    {
      regex: "^\\.\\./([^.k]|k[^i]|ki[^t]|kit[^/]|kit/[^i])",
      message: "a filter imports no other filter, only kit/index.ts",
    },
  ]),
  ...translationBoundaries,
];
