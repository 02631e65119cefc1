import path from "node:path";
import { parseArgs } from "node:util";
import { envoySides, isEnvoySide, type SideName } from "./sides/side.ts";
import { workloads as known } from "./workload-list.ts";

const workloadNames = ["W1", ...known.map(({ name }) => name)];
const outFolder = path.resolve(import.meta.dirname, "../out/cluster");
const reportFolder = path.resolve(import.meta.dirname, "../../../docs/performance");

export const usage = `Usage: npm run bench -- cluster [options]
       npm run bench -- cluster --report [FOLDER…]

Compares implementations of the Gateway API: a Kubernetes API server without a cluster, the same objects, one real Envoy.
Needs Linux, and root or unprivileged user namespaces. Programs are built once, from their sources. An interrupted run resumes
if it is started again with the same options. Without options, it measures all figures of README.md and docs/performance/README.md,
in about 25 minutes on two cores.

  --impl LIST       any of ${envoySides.join(", ")} (default all)
  --n LIST          numbers of routes (default 100,1000,10000)
  --rounds N        how often the largest measurement is made (default 3)
  --workloads LIST  replaces the default workloads at each number of routes
  --probes N        the maximum number of changes of each kind (default 50)
  --repeat N        how often to repeat a measurement that other processes disturbed (default 2)
  --soak-minutes N  for W13, which runs only if it is asked for (default 30)
  --smoke           a short run of Gatewright alone, for the tests
  --sources         measure the sources of this checkout, not the packages built from its commit
  --node-flags TEXT flags of Node for our operator, for profiles
  --out FOLDER      where results are kept (default test/bench/out/cluster)
  --fresh           delete existing results
  --report          replace the published figures with those of such folders, or of a results.json
  --to FOLDER       another place for the report
  --help            print this help

Workloads: W1 routes are loaded, ${known.map(({ name, title }) => `${name} ${title}`).join(", ")}.
`;

export type RunArguments = {
  readonly sides: readonly SideName[];
  readonly counts: readonly number[];
  readonly rounds: number;
  readonly mostChanges: number;
  readonly repeats: number;
  readonly soakMs: number;
  readonly workloads?: readonly string[];
  readonly isSmoke: boolean;
  readonly ofSources: boolean;
  readonly nodeFlags: readonly string[];
  readonly out: string;
  readonly isFresh: boolean;
};

export type Arguments =
  | { readonly kind: "run"; readonly run: RunArguments }
  | { readonly kind: "report"; readonly folders: readonly string[]; readonly to: string }
  | { readonly kind: "help" }
  | { readonly kind: "wrong"; readonly problem: string };

/** The tests' run: large enough to show growth in counts, without relying on times. */
const smoke = {
  impl: "ours",
  n: "100,1000",
  rounds: "1",
  probes: "8",
  repeat: "0",
  workloads: "W1,W2,W3,W4,W16,W8-checked,W12",
} as const;

const texts = {
  impl: envoySides.join(","),
  n: "100,1000,10000",
  rounds: "3",
  probes: "50",
  repeat: "2",
  workloads: "",
};

export function parseArguments(args: readonly string[]): Arguments {
  const text = { type: "string" } as const;
  const flag = { type: "boolean", default: false } as const;
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        impl: text,
        n: text,
        rounds: text,
        probes: text,
        repeat: text,
        workloads: text,
        smoke: flag,
        sources: flag,
        fresh: flag,
        report: flag,
        help: flag,
        "soak-minutes": { ...text, default: "30" },
        "node-flags": { ...text, default: "" },
        out: { ...text, default: outFolder },
        to: { ...text, default: reportFolder },
      },
    });
    if (values.help) return { kind: "help" };
    if (values.report)
      return { kind: "report", folders: positionals.length === 0 ? [outFolder] : positionals, to: values.to };
    if (positionals.length > 0) return wrong(`${positionals.join(" ")} is no option`);
    const given = { ...(values.smoke ? smoke : texts), ...values };
    const workloads = list(given.workloads);
    const unknown = workloads.find((name) => !workloadNames.includes(name));
    if (unknown !== undefined) return wrong(`there is no workload ${unknown}`);
    const sides = list(given.impl).filter(isEnvoySide);
    const stranger = list(given.impl).find((name) => !isEnvoySide(name));
    if (stranger !== undefined) return wrong(`there is no implementation ${stranger}`);
    const counts = list(given.n).map(wholeNumber);
    const [rounds, mostChanges, repeats] = [given.rounds, given.probes, given.repeat].map(wholeNumber);
    if (sides.length === 0 || counts.length === 0) return wrong("nothing to measure");
    const soakMinutes = Number(values["soak-minutes"]);
    if (counts.includes(0) || !rounds || !mostChanges || repeats === undefined || !(soakMinutes > 0))
      return wrong("routes, rounds, probes and minutes are at least 1");
    return {
      kind: "run",
      run: {
        sides,
        counts,
        rounds,
        mostChanges,
        repeats,
        soakMs: soakMinutes * 60_000,
        ...(workloads.length > 0 && { workloads }),
        isSmoke: values.smoke,
        ofSources: values.sources,
        nodeFlags: values["node-flags"].split(" ").filter(Boolean),
        out: values.out,
        isFresh: values.fresh,
      },
    };
  } catch (error) {
    return wrong(error instanceof Error ? error.message : String(error));
  }
}

const wrong = (problem: string): Arguments => ({ kind: "wrong", problem });

const list = (text: string): readonly string[] => text.split(",").filter((word) => word !== "");

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new Error(`${text} is no whole number`);
  return Number(text);
}
