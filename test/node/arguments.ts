import { parseArgs } from "node:util";
import { messageOf } from "../lab/lab-error.ts";
import type { Family } from "./places.ts";

/** In the order in which they run. Each is a file in `scenarios`. */
export const scenarios = {
  install: "the chart installs under the restricted level, and a request gets through",
  "rolling-update": "Envoys and the operator are replaced under load",
  "hung-envoy": "a module blocks the workers, or aborts",
  "oom-killed-envoy": "the kernel kills an Envoy at its memory limit",
  modules: "a module arrives by the mirror, and by the agent",
  "split-tables": "running Envoys load the module of split route tables, and lose no request",
  mesh: "the capture test, a guard between pods, a stall, a handover and a kill",
  mtls: "a Service enrols, on a bridge and with probes; a handover and a kill",
  "operator-memory": "the operator serves many routes with the limit that the docs give",
  ipv6: "a request and the mesh in a cluster with IPv6 only",
} as const;

export type Scenario = keyof typeof scenarios;

export const familyOf = (scenario: Scenario): Family => (scenario === "ipv6" ? "IPv6" : "IPv4");

const defaultRoutes = 10_000;

export const usage = `Usage: npm run test:node -- [options] [SCENARIO…]

Runs Gatewright on a real kubelet and containerd, in a machine that QEMU emulates. See test/node/README.md.

Scenarios (default: all):
${Object.entries(scenarios)
  .map(([name, what]) => `  ${name.padEnd(18)}${what}`)
  .join("\n")}

Options:
  --keep            leave the cluster running; the next run uses it
  --down            only end a cluster that was kept
  --no-build        use the operator's image of the last run
  --routes N        the number of routes in operator-memory (default ${defaultRoutes})
  --help            print this help

Exit codes: 0 all passed, 1 a scenario failed, 2 could not run.
`;

export type Run = {
  readonly kind: "run";
  readonly scenarios: readonly Scenario[];
  readonly keeps: boolean;
  readonly builds: boolean;
  readonly routes: number;
};

export type Command = Run | { readonly kind: "help" | "down" } | { readonly kind: "wrong"; readonly message: string };

const isScenario = (name: string): name is Scenario => Object.hasOwn(scenarios, name);
const wrong = (message: string): Command => ({ kind: "wrong", message });

export function parseArguments(args: readonly string[]): Command {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        keep: { type: "boolean", default: false },
        down: { type: "boolean", default: false },
        "no-build": { type: "boolean", default: false },
        routes: { type: "string", default: String(defaultRoutes) },
        help: { type: "boolean", short: "h", default: false },
      },
    });
    if (values.help) return { kind: "help" };
    if (values.down) return args.length === 1 ? { kind: "down" } : wrong("--down takes no scenario or other option");
    const unknown = positionals.find((name) => !isScenario(name));
    if (unknown !== undefined) return wrong(`there is no scenario ${unknown}`);
    if (!/^[1-9]\d*$/.test(values.routes)) return wrong(`--routes ${values.routes}: it must be a positive number`);
    const all = Object.keys(scenarios).filter(isScenario);
    return {
      kind: "run",
      scenarios: positionals.length === 0 ? all : all.filter((name) => positionals.includes(name)),
      keeps: values.keep,
      builds: !values["no-build"],
      routes: Number(values.routes),
    };
  } catch (error) {
    // parseArgs throws on an unknown option.
    return wrong(messageOf(error));
  }
}
