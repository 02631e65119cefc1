// One run of the import: reads decisions, converts, writes, proves, and returns the report.
import { join } from "node:path";
import { collectInputs, type Input } from "../../inspect/check/index.ts";
import { resolveEnvoy } from "../../serve/envoy/index.ts";
import { ownNamespace } from "./convert/gateway.ts";
import { readIfPresent, readIndex, replaceFile, updateFolder } from "./folder.ts";
import { ImportError } from "./import-error.ts";
import {
  closedHosts,
  type Imported,
  importObjects,
  type ImportOptions,
  lacksIngresses,
  streamsHost,
} from "./import.ts";
import { parseInputs, type Sources } from "./input/objects.ts";
import { formatPlan, parsePlan } from "./prove/kept-probes.ts";
import { type Plan, planProof } from "./prove/trials.ts";
import { parseDecisions, withQuestions } from "./report/decisions.ts";
import { unusedDecisions } from "./report/notes.ts";
import { entriesOf, hostStates, type Report } from "./report/report.ts";

export type RunOptions = Pick<ImportOptions, "channel" | "tidy" | "controllerName" | "rootNamespace"> & {
  readonly out?: string;
  readonly class?: string;
  readonly host?: readonly string[];
  readonly gatewayNamespace?: string;
  readonly decisions?: string;
  readonly check: boolean;
  readonly prove: boolean;
  readonly log?: string;
  readonly against?: readonly URL[];
  readonly envoy?: string;
  readonly env: NodeJS.ProcessEnv;
  /** Gets progress and warnings. */
  readonly tell: (line: string) => void;
  /** Gets the objects if there is no folder for them. */
  readonly print: (text: string) => void;
};

const probesFile = "probes.jsonl";

export async function runImport(sources: Sources, options: RunOptions): Promise<Report> {
  const { objects, unreadable } = sources;
  const { out, check } = options;
  const decisionsFile = options.decisions ?? (out && join(out, "decisions.txt"));
  const imported = convert(sources, options, decisionsFile);
  const isIncomplete = unreadable.length > 0 || lacksIngresses(imported.notes);
  const mode = check ? "check" : isIncomplete ? "add" : "update";
  const files = out === undefined ? [] : updateFolder(out, { files: imported.files, hosts: hostsOf(imported), mode });
  if (out === undefined) options.print([...imported.files.values()].join("---\n"));
  const inputs = async () =>
    out === undefined
      ? [...imported.files].map(([name, text]) => ({ name, bytes: Buffer.from(text) }))
      : readFolder(out);
  const plan = options.prove && imported.sites.length > 0 ? await planProof(imported, objects, options.log) : undefined;
  const { proof, kept = [] } = plan ? await runProof(await inputs(), plan, options) : {};
  if (plan && out !== undefined && mode === "update")
    replaceFile(join(out, probesFile), formatPlan({ ...plan, trials: kept }));
  const notes = entriesOf(imported.notes);
  const hosts = hostStates(
    hostsOf(imported).filter((host) => host !== streamsHost),
    notes,
    [...closedHosts(imported), ...(proof?.mismatches ?? []).map(({ host }) => host)],
  );
  return {
    hosts,
    notes,
    unreadable,
    files,
    ...(proof && { proof }),
    nextSteps: check ? [] : nextSteps(imported, options, decisionsFile),
  };
}

const hostsOf = ({ sites }: Imported): readonly string[] =>
  sites.flatMap(({ chosen, hasStreams }) => [...chosen.map(({ host }) => host), ...(hasStreams ? [streamsHost] : [])]);

function convert({ objects, unreadable }: Sources, options: RunOptions, decisionsFile = ""): Imported {
  const { out, host, gatewayNamespace = ownNamespace } = options;
  const text = readIfPresent(decisionsFile) ?? "";
  const decisions = parseDecisions(decisionsFile, text);
  // `--host` adds to the hosts that earlier runs have imported into the folder.
  const hosts = host && new Set([...host, ...(out === undefined ? [] : readIndex(out).hosts)]);
  const imported = importObjects(objects, { ...options, className: options.class, gatewayNamespace, hosts, decisions });
  const known = new Set([...hostsOf(imported), ...imported.notes.flatMap((note) => note.hosts ?? [])]);
  const unknown = host?.find((each) => !known.has(each));
  if (unknown !== undefined) throw new ImportError(`--host ${unknown}: no Ingress has this host`);
  if (imported.notes.length === 0)
    throw new ImportError(
      ["the input has no Ingress", ...unreadable.map(({ file, line, message }) => `${file}:${line}: ${message}`)].join(
        "\n",
      ),
    );
  for (const line of host ? [] : unusedDecisions(decisions, imported.notes))
    options.tell(`warning: ${decisionsFile}: "${line}" answers no question`);
  const extended = withQuestions(text, imported.notes);
  if (decisionsFile !== "" && !options.check && extended !== text) replaceFile(decisionsFile, extended);
  return imported;
}

/** Replays the probes that an earlier proof has kept, for CI when the Ingresses are gone. */
export async function runKeptProbes(folder: string, options: RunOptions): Promise<Report> {
  const file = join(folder, probesFile);
  const text = readIfPresent(file);
  if (text === undefined) throw new ImportError(`${file} does not exist: run --prove with the Ingresses first`);
  const { proof } = await runProof(await readFolder(folder), parsePlan(file, text), options);
  return { hosts: [], notes: [], unreadable: [], files: [], proof, nextSteps: [] };
}

async function readFolder(folder: string): Promise<readonly Input[]> {
  const read = await collectInputs([folder], async () => new Uint8Array());
  if (read.kind === "unreadable") throw new ImportError(read.message);
  return read.inputs;
}

async function runProof(inputs: readonly Input[], plan: Plan, options: RunOptions) {
  const { env, tell, controllerName, rootNamespace, against = [] } = options;
  const envoy = await resolveEnvoy({ path: options.envoy, env, report: tell });
  if (envoy.kind === "unavailable") throw new ImportError(envoy.message);
  const { prove } = await import("./prove/prove.ts");
  const { objects, unreadable } = parseInputs(inputs);
  tell(`Sending ${plan.trials.length} requests through Envoy ${envoy.version}`);
  const onProgress = (sent: number, total: number) => {
    if (sent % 2000 === 0) tell(`${sent} of ${total} sent`);
  };
  const { proof, kept } = await prove(objects, plan, {
    envoy: envoy.path,
    env,
    settings: { controllerName, rootNamespace },
    against,
    onProgress,
  });
  return {
    kept,
    proof: {
      ...proof,
      problems: [...unreadable.map(({ file, line, message }) => `${file}:${line}: ${message}`), ...proof.problems],
    },
  };
}

function nextSteps(
  { sites: [site], notes }: Imported,
  { out, channel }: RunOptions,
  decisionsFile: string | undefined,
): readonly string[] {
  const isOpen = notes.some(({ question, verdict }) => question && verdict !== "decided");
  const deciding = isOpen
    ? [`Answer the open decisions in ${decisionsFile ?? "a file for --decisions"}, and import again.`]
    : [];
  if (site === undefined) return deciding;
  const [namespace, name] = site.gateway.split("/");
  return [
    ...deciding,
    ...(channel === "experimental"
      ? ["Install the Gateway API's experimental CRDs, or import with --channel standard."]
      : []),
    `Run both side by side: kubectl apply ${out === undefined ? "-f -" : `-R -f ${out}`}`,
    `Find the new address: kubectl get gateway -n ${namespace} ${name}`,
    "Try a host: curl --connect-to ::ADDRESS: https://HOST/",
    "Shift traffic: lower the TTL of the host's DNS record, then point it to the new address.",
    "To go back, point it to ingress-nginx again. No Ingress has changed.",
  ];
}
