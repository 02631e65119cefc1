// The version and purpose of each npm dependency, for `.projenrc.ts`.
const versions = {
  "@biomejs/biome": "2.6.13", // formatter
  "@bufbuild/cel": "0.6.2", // CEL rules of CRDs
  "@bufbuild/protobuf": "2.17.0", // Envoy's messages
  "@bufbuild/protoc-gen-es": "2.17.0", // generates their types
  "@bufbuild/protovalidate": "1.3.2", // Envoy's rules for what users write
  "@exodus/bytes": "1.16.0", // decodes text by its byte order mark
  "@grpc/grpc-js": "1.14.7", // the agent's xDS client
  "@kubernetes/client-node": "2.0.3", // kubeconfigs, their credentials and TLS settings
  "@noble/ciphers": "2.5.0", // opens cosign's encrypted keys, whose cipher Node lacks
  "@peculiar/x509": "3.2.0", // issues certificates, which Node cannot
  "@sigstore/bundle": "5.0.1", // reads and writes signatures of modules
  "@sigstore/core": "4.0.2", // checks signatures by a key
  "@sigstore/protobuf-specs": "0.5.3", // reads trust roots
  "@sigstore/tuf": "5.0.2", // only its copy of the public trust root
  "@sigstore/verify": "4.1.5", // checks keyless signatures
  "@grafana/grafana-foundation-sdk": "0.0.21", // dashboards of charts
  "@types/luaparse": "0.2.13",
  "@types/mocha": "10.0.10",
  "@types/node": "26.6.13", // follows the major version of Node in the image
  "@types/ws": "8.18.2",
  "axe-core": "4.14.2", // accessibility tests of the dashboard
  ajv: "8.21.0", // tests of explain's JSON schema
  "apache-md5": "1.1.8", // the example that verifies the hashes of htpasswd
  bcryptjs: "3.0.3", // the same
  "fast-check": "4.11.0", // property tests; test/oracle draws its recorded inputs with the synchronous `sample`, which 5 lacks
  cdk8s: "2.70.154", // base of constructs and charts
  "cdk8s-plus-28": "2.5.6", // workloads and roles of charts
  "cdk8s-plus-33": "2.5.63", // tests of constructs with a recent cdk8s-plus
  commander: "15.1.0", // command line
  constructs: "10.8.1", // peer of cdk8s
  esbuild: "0.28.2", // bundles the operator, the dashboard and the handlers of apps
  hono: "5.0.10", // optional peer of the package middleware
  "js-yaml": "5.7.1", // reads manifests fast
  knip: "6.63.0", // finds unused files and exports
  luaparse: "0.3.1", // finds syntax errors before Envoy does
  mocha: "12.0.3", // test runner
  "modern-tar": "0.8.7", // layers of OCI images
  oxlint: "1.101.0", // linter
  "oxlint-tsgolint": "7.1.2003", // its type-aware rules
  pino: "10.4.0", // logs
  "oidc-provider": "9.18.0", // tests of logins
  "@types/oidc-provider": "9.16.1",
  "playwright-core": "1.66.1", // browser tests
  preact: "11.3.1", // the dashboard's page
  "prom-client": "15.1.3", // metrics
  projen: "0.105.31", // writes package.json files and settings
  re2js: "2.11.0", // matches as Envoy's RE2 and the API server do; 2.12 to 2.14 refuse over 250 nested groups, which they accept
  "reflect-metadata": "0.2.2", // required by @peculiar/x509
  "ts-morph": "29.1.1", // writes and verifies generated code
  typescript: "7.1.2", // compiler
  undici: "8.14.1", // leads the fetch of tests to the local Envoy
  ws: "8.23.4", // port forwarding for the dashboard
  yaml: "2.9.1", // writes YAML
} as const;

export const pick = (...names: (keyof typeof versions)[]): Record<string, string> =>
  Object.fromEntries(names.toSorted().map((name) => [name, versions[name]]));
