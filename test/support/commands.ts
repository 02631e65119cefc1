// The commands that tests start as processes. They run from the sources, unless the runner has built the packages:
// `gatewright standalone` starts from its bundle with half the CPU, and tests start it hundreds of times.
import path from "node:path";

/** The runner sets this variable once the packages are built. */
export const builtVariable = "GATEWRIGHT_TEST_BUILT";

const root = path.resolve(import.meta.dirname, "../..");

/** Node's arguments to run the command of a package from the sources of a checkout. */
export const fromSources = (name: "operator" | "charts", checkout = root): readonly string[] => [
  "--conditions=source",
  path.join(checkout, name, "src/main.ts"),
];

const argumentsOf = (name: "operator" | "charts") =>
  process.env[builtVariable] === undefined ? fromSources(name) : [path.join(root, name, "dist/main.js")];

/** Node's arguments to run `gatewright`. */
export const gatewrightMain = argumentsOf("operator");

/** Node's arguments to run `gatewright-charts`. */
export const chartsMain = argumentsOf("charts");
