// The settings of the linter.
import { boundaries } from "./import-table.ts";

export const lintSettings = {
  plugins: ["typescript", "import", "unicorn", "oxc", "node"],
  categories: { correctness: "error", suspicious: "error" },
  ignorePatterns: ["**/generated/**", "**/dist/**"],
  rules: {
    // Types too: who reads one file should not have to read both.
    "import/no-cycle": ["error", { ignoreTypes: false }],
    "import/no-default-export": "error",
    "typescript/no-explicit-any": "error",
    "typescript/no-floating-promises": "error",
    "typescript/no-misused-promises": "error",
    "typescript/await-thenable": "error",
    "typescript/switch-exhaustiveness-check": ["error", { considerDefaultExhaustiveForUnions: true }],
    "typescript/consistent-type-imports": "error",
    "no-console": "error",
    "max-lines": ["error", { max: 450, skipBlankLines: true, skipComments: true }],
    complexity: ["error", { max: 20 }],
    // Style that the formatter or the project's conventions settle otherwise.
    "no-underscore-dangle": "off",
    "import/no-unassigned-import": "off",
    "import/no-named-as-default-member": "off",
    "import/no-named-as-default": "off",
    "unicorn/consistent-function-scoping": "off",
    "unicorn/no-array-sort": "off",
    "unicorn/no-array-reverse": "off",
    // noImplicitReturns knows when a switch is exhaustive.
    "typescript/consistent-return": "off",
    // Reports true instances too: classes made of mixins (ts-morph), and the socket of an HTTPS request.
    "typescript/no-unsafe-class-instance-assignment": "off",
  },
  overrides: [
    ...boundaries,
    {
      files: [
        "examples/**",
        "test/demo/**",
        "test/bench/**",
        "test/lab/**",
        "test/conformance/**",
        "test/node/**",
        "test/runner/main.ts",
        "test/simulation/main.ts",
        "image/src/main.ts",
        "codegen/src/cli.ts",
        "codegen/src/main.ts",
        ".projenrc.ts",
        "test/support/**",
      ],
      rules: { "no-console": "off" },
    },
    // These take a copy of a Request for a GET, and any `use` or `all` for that of Express.
    {
      files: ["middleware/**", "examples/processor/**", "test/e2e/middleware/**"],
      rules: { "unicorn/no-invalid-fetch-options": "off", "oxc/no-async-endpoint-handlers": "off" },
    },
    {
      files: ["oxlint.config.ts", "test/support/reporter.ts", "examples/processor/*.ts", "examples/htpasswd.ts"],
      rules: { "import/no-default-export": "off" },
    },
    // A construct belongs to its scope from the moment it is made.
    {
      files: [
        ".projenrc.ts",
        "constructs/**",
        "examples/**",
        "charts/**",
        "operator/src/cluster/infra/**",
        "test/demo/app.ts",
        "test/packages/apps/**",
      ],
      rules: { "no-new": "off" },
    },
    // Tables of different types stand in one list there: their types are erased inside, and kept at the door.
    {
      files: [
        "operator/src/core/lib/incremental.ts",
        "operator/src/core/lib/sharing.ts",
        "operator/src/core/store/*.ts",
      ],
      rules: { "typescript/no-unsafe-type-assertion": "off" },
    },
    // A schema has said of what type an object is.
    {
      files: [
        "operator/src/cluster/source/files/catalog.ts",
        "operator/src/cluster/source/files/read-object.ts",
        "operator/src/xds/validate/*.ts",
      ],
      rules: { "typescript/no-unsafe-type-assertion": "off" },
    },
    // Tests take what a process or a server answered at its word; a wrong word fails them.
    { files: ["**/*.test.ts", "test/**"], rules: { "typescript/no-unsafe-type-assertion": "off" } },
    // These pass an unset variable, typed `never`, to each field.
    {
      files: ["constructs/src/guards.test.ts", "constructs/src/opaque-filters.test.ts"],
      rules: { "typescript/no-unsafe-never": "off" },
    },
    {
      files: ["**/*.test.ts"],
      rules: { "max-lines": ["error", { max: 900, skipBlankLines: true, skipComments: true }] },
    },
  ],
};
