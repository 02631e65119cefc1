// The API reference of the packages for apps.

export const typedocFile = "packaging/tsconfig.typedoc.json";

// TypeDoc needs the JavaScript API of TypeScript, which version 7 lacks. So npx installs it apart, with version 6.
const tools = ["typedoc@0.28.20", "typedoc-plugin-missing-exports@4.1.4", "typescript@6.0.2"];

export const typedocCommand = `npx --yes ${tools.map((tool) => `--package=${tool}`).join(" ")} typedoc --tsconfig ${typedocFile}`;

const entryPoints = [
  "constructs/src/index.ts",
  "constructs/src/assertions.ts",
  "charts/src/index.ts",
  "check/src/api.ts",
  "middleware/src/index.ts",
  "middleware/src/hono.ts",
  "middleware/src/testing.ts",
].map((file) => `../${file}`);

export const typedocSettings = {
  extends: "../tsconfig.json",
  include: entryPoints,
  typedocOptions: {
    name: "Gatewright",
    entryPoints,
    readme: "../constructs/README.md",
    out: "../release/api",
    // It adds the types that options and props are made of.
    plugin: ["typedoc-plugin-missing-exports"],
    excludeExternals: true,
    disableSources: true,
    // TypeDoc would warn about the comments of the API's types, which are not written for it.
    logLevel: "Error",
    skipErrorChecking: true,
  },
};
