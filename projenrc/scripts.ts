// The npm scripts of the repository. CONTRIBUTING.md describes them.
import { typedocCommand } from "./api-reference.ts";

export const scripts = {
  projen: "node .projenrc.ts",
  generate: "node codegen/src/main.ts",
  "gatewright-codegen": "node --conditions=source codegen/src/cli.ts",
  gatewright: "node test/support/generated.ts && node --conditions=source operator/src/main.ts",
  demo: "npm run --silent generate && node --conditions=source test/demo/demo.ts",
  format: "biome format --write .",
  lint: "oxlint --type-aware --deny-warnings",
  typecheck: "tsc --noEmit --incremental --tsBuildInfoFile .cache/typecheck.json && tsc -p operator/page",
  check:
    "npm run -s generate && npm run -s lint && npm run -s typecheck && npm run -s unused && biome format . && npm run -s check:go",
  unused: "knip --no-progress",
  "check:go": "node test/support/go-vet.ts",
  test: "npm run --silent generate && node --conditions=source test/runner/main.ts",
  "test:cluster":
    "bash test/support/system-packages.sh && npm run --silent generate && GATEWRIGHT_LAB=1 node --conditions=source test/runner/main.ts --labs-only",
  "test:apps": "bash test/support/system-packages.sh && mocha test/apps/quick.test.ts test/apps/others.ts",
  "test:controllers":
    "bash test/support/system-packages.sh && npm run --silent generate && mocha 'test/controllers/*.ts'",
  "test:gitops": "mocha test/gitops/health.ts test/gitops/syncs.ts",
  "test:hydra": "mocha test/providers/hydra.ts",
  "test:keycloak": "mocha test/providers/keycloak.ts",
  "test:node": "npm run --silent generate && node --conditions=source test/node/main.ts",
  simulate: "node test/support/generated.ts && node --conditions=source test/simulation/main.ts",
  "test:unit": "mocha 'operator/src/**/*.test.ts' 'codegen/src/**/*.test.ts' 'crd-types/src/**/*.test.ts'",
  golden: "npm run --silent generate && UPDATE_GOLDEN=1 mocha 'test/golden/*.test.ts'",
  charts: "npm run --silent generate && node --conditions=source charts/src/main.ts",
  image: "node --conditions=source image/src/main.ts",
  deploy: "node --conditions=source image/src/deploy/main.ts",
  lab: "node test/support/generated.ts && node --conditions=source test/lab/main.ts",
  conformance: "node test/support/generated.ts && node --conditions=source test/conformance/main.ts",
  bench: "npm run --silent generate && node --conditions=source test/bench/main.ts",
  "docs:api": `npm run --silent generate && ${typedocCommand}`,
  "docs:site": "npm ci --prefix site --ignore-scripts && npm run --prefix site build",
  "envoy:update": "node packaging/src/update-envoy.ts",
  build: "node packaging/src/main.ts build",
  pack: "node packaging/src/main.ts tarballs",
  ...Object.fromEntries(
    ["build", "try", "publish", "verify"].map((step) => [
      `release:${step}`,
      `node --conditions=source packaging/src/release/main.ts ${step}`,
    ]),
  ),
  "release:kind": "bash packaging/src/release/kind.sh",
  predemo: "node packaging/requirements.js envoy",
  pretest: "node packaging/requirements.js envoy",
  predeploy: "node packaging/requirements.js",
  prepare: "node packaging/prepare.js",
};
