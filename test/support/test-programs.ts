// The Go programs of the tests that need no lab. Each is built once for a machine, and again when its sources change.
import path from "node:path";
import { goBuildFlags, goEnvironment } from "../../codegen/src/go/go.ts";
import { buildPrograms } from "../lab/build.ts";
import { type GoProgram, rateLimitProgram } from "../lab/programs.ts";
import { needProgram } from "./needs.ts";

const own = (name: string, folder: string): GoProgram => ({
  name,
  module: path.join(import.meta.dirname, folder),
  package: ".",
  own: true,
  // With codegen's flags and toolchain, so that all share Go's cache.
  flags: ["-ldflags=-s -w", "-buildvcs=false", ...goBuildFlags],
  environment: goEnvironment,
  coldMinutes: 1,
});

export const testPrograms = {
  /** The OTLP receiver of the OpenTelemetry Collector. */
  collector: own("collector", "collector"),
  /** Validates Envoy's messages with Go's `ValidateAll()`. */
  oracle: own("oracle", "../oracle"),
  /** Reads files with kubectl's code. */
  manifestFiles: own("manifest-files", "../oracle/manifest-files"),
  /** Connects to servers with the defaults of Go's TLS client. */
  tlsClient: own("go-tls-client", "go-tls-client"),
  /** Makes a CA as programs in Go do, such as cert-manager. */
  goAuthority: own("go-authority", "go-authority"),
  wasmPlugin: {
    ...own("wasm-plugin", "wasm-plugin"),
    flags: ["-buildmode=c-shared", "-buildvcs=false", ...goBuildFlags],
    environment: { ...goEnvironment, GOOS: "wasip1", GOARCH: "wasm" },
  },
  rateLimit: rateLimitProgram,
} as const satisfies Readonly<Record<string, GoProgram>>;

/** Returns the path of a program. The runner has built it before the tests; under `npx mocha`, this call builds it. */
export async function testProgram(name: keyof typeof testPrograms): Promise<string> {
  needProgram("go");
  const [file = ""] = Object.values(await buildPrograms([testPrograms[name]], { report: console.error }));
  return file;
}
