// Runs `gatewright import`, which migrates from ingress-nginx or Envoy Gateway: reads the user's decisions, converts,
// writes the manifests, tests them in a real Envoy (`--prove`), and returns the report.
import { join } from "node:path";
import { readPaths, type Input } from "../../inspect/check/index.ts";
import { resolveSupportedEnvoy } from "../../serve/envoy/index.ts";
import { defaultGatewayNamespace } from "./convert/gateway.ts";
import { hasEnvoyGateway, importEnvoyGateway } from "./envoy-gateway/import.ts";
import { attachScriptName } from "./envoy-gateway/routes.ts";
import { readIfPresent, readImportIndex, replaceFile, updateFolder } from "./folder.ts";
import { ImportError } from "./import-error.ts";
import {
  fullyBlockedHosts,
  hasOmittedIngresses,
  type ImportedIngresses,
  importObjects,
  type ImportOptions,
  streamsPseudoHost,
} from "./import.ts";
import { type ImportInput, parseInputs, type UnreadableDocument } from "./input/objects.ts";
import { formatProofPlan, parseProofPlan, planProof, type ProofPlan } from "./prove/plan.ts";
import { appendOpenQuestions, parseDecisions } from "./report/decisions.ts";
import { type Decisions, type Note, unusedDecisions } from "./report/notes.ts";
import { hostStates, type ImportReport, objectStates, toReportEntries } from "./report/report.ts";

const installCrdsStep = "Install the Gateway API's experimental CRDs, or import with --channel standard.";

export type ImportRunOptions = Pick<ImportOptions, "channel" | "tidy" | "controllerName" | "rootNamespace"> & {
  /** Default: ingress-nginx, unless the input has objects of Envoy Gateway and no Ingress. */
  readonly from?: "ingress-nginx" | "envoy-gateway";
  readonly inPlace?: boolean;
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

const decisionsFileOf = ({ decisions, out }: ImportRunOptions) => decisions ?? (out && join(out, "decisions.txt"));
const formatUnreadable = ({ file, line, message }: UnreadableDocument) => `${file}:${line}: ${message}`;

export async function runImport(sources: ImportInput, options: ImportRunOptions): Promise<ImportReport> {
  const hasPolicies = hasEnvoyGateway(sources.objects);
  const { from = hasPolicies && !hasIngress(sources) ? "envoy-gateway" : "ingress-nginx" } = options;
  if (from === "envoy-gateway") return runEnvoyGatewayImport(sources, options);
  if (options.inPlace) throw new ImportError("--in-place is only for --from envoy-gateway");
  if (hasPolicies && options.from === undefined)
    options.tell("warning: the objects of Envoy Gateway are not imported without --from envoy-gateway");
  return runIngressImport(sources, options);
}

export const hasIngress = ({ objects }: ImportInput): boolean => objects.some(({ kind }) => kind === "Ingress");

/** Converts with the user's answers, and adds the open questions to their file. */
function convertWithDecisions<T extends { readonly notes: readonly Note[] }>(
  { unreadable }: ImportInput,
  options: ImportRunOptions,
  emptyInputMessage: string,
  convert: (decisions: Decisions) => T,
): T {
  const file = decisionsFileOf(options) ?? "";
  const text = readIfPresent(file) ?? "";
  const decisions = parseDecisions(file, text);
  const imported = convert(decisions);
  if (imported.notes.length === 0)
    throw new ImportError([emptyInputMessage, ...unreadable.map(formatUnreadable)].join("\n"));
  for (const line of options.host ? [] : unusedDecisions(decisions, imported.notes))
    options.tell(`warning: ${file}: "${line}" answers no question`);
  const extended = appendOpenQuestions(text, imported.notes);
  if (file !== "" && !options.check && extended !== text) replaceFile(file, extended);
  return imported;
}

/** Updates the folder, or else prints the manifests. */
function writeManifests(
  files: ReadonlyMap<string, string>,
  hosts: readonly string[],
  isIncomplete: boolean,
  options: ImportRunOptions,
) {
  const { out, check, print } = options;
  if (out !== undefined)
    return updateFolder(out, { files, hosts, mode: check ? "check" : isIncomplete ? "add" : "update" });
  print([...files].flatMap(([name, text]) => (name.endsWith(".yaml") ? text : [])).join("---\n"));
  return [];
}

function runEnvoyGatewayImport(sources: ImportInput, options: ImportRunOptions): ImportReport {
  const { objects, unreadable } = sources;
  const { out, check, inPlace: isInPlace = false } = options;
  const unsupportedFlag = Object.entries({
    "--host": options.host,
    "--prove": options.prove,
    "--tidy": options.tidy,
    "--gateway-namespace": options.gatewayNamespace,
  }).find(([, value]) => value);
  if (unsupportedFlag !== undefined) throw new ImportError(`${unsupportedFlag[0]} is only for Ingresses`);
  // A policy that cannot be read may be a guard, and we cannot tell what it targets.
  const unreadablePolicies = unreadable.filter(({ isOfEnvoyGateway }) => isOfEnvoyGateway).map(formatUnreadable);
  if (unreadablePolicies.length > 0) throw new ImportError([...unreadablePolicies, "nothing is imported"].join("\n"));
  const imported = convertWithDecisions(
    sources,
    options,
    "the input has no Gateway or policy of Envoy Gateway",
    (decisions) => importEnvoyGateway(objects, { ...options, className: options.class, isInPlace, decisions }),
  );
  const files = writeManifests(imported.files, [], unreadable.length > 0, options);
  const notes = toReportEntries(imported.notes);
  const script = out !== undefined && imported.files.has(attachScriptName) ? `: sh ${join(out, attachScriptName)}` : "";
  const steps = isInPlace
    ? [
        `Replace the Gateways, whose addresses may change: ${applyCommand(options)}`,
        "To go back, apply the old Gateways and routes.",
      ]
    : [
        `Run both side by side: ${applyCommand(options)}`,
        `Add the new Gateway to the parentRefs of each route${script}`,
        ...trafficSwitchSteps(imported.gateways, "Envoy Gateway again. Its objects have not changed."),
      ];
  const closed = [...new Set(notes.flatMap(({ object, answer }) => (answer === "deny" ? (object ?? []) : [])))];
  const replacing = closed.map((object) => `Write a replacement for ${object}: until then, its requests get 403.`);
  const preparing = [
    ...decisionSteps(imported.notes, options),
    ...replacing,
    ...(imported.hasSessions ? [installCrdsStep] : []),
  ];
  const nextSteps = check ? [] : [...preparing, ...steps];
  return { hosts: [], objects: objectStates(notes), notes, unreadable, files, nextSteps };
}

async function runIngressImport(sources: ImportInput, options: ImportRunOptions): Promise<ImportReport> {
  const { objects, unreadable } = sources;
  const { out, check } = options;
  const imported = convertWithDecisions(
    sources,
    options,
    "the input has no Ingress, and no object of Envoy Gateway",
    (decisions) => convertIngresses(sources, options, decisions),
  );
  const isIncomplete = unreadable.length > 0 || hasOmittedIngresses(imported.notes);
  const files = writeManifests(imported.files, hostsOf(imported), isIncomplete, options);
  const inputs = async () =>
    out === undefined
      ? [...imported.files].map(([name, text]) => ({ name, bytes: Buffer.from(text) }))
      : readFolder(out);
  const plan = options.prove && imported.sites.length > 0 ? await planProof(imported, objects, options.log) : undefined;
  const { proof, kept = [] } = plan ? await proveWithEnvoy(await inputs(), plan, options) : {};
  if (plan && out !== undefined && !check && !isIncomplete)
    replaceFile(join(out, probesFile), formatProofPlan({ ...plan, testCases: kept }));
  const notes = toReportEntries(imported.notes);
  const hosts = hostStates(
    hostsOf(imported).filter((host) => host !== streamsPseudoHost),
    notes,
    [...fullyBlockedHosts(imported), ...(proof?.mismatches ?? []).map(({ host }) => host)],
  );
  return {
    hosts,
    notes,
    unreadable,
    files,
    ...(proof && { proof }),
    nextSteps: check ? [] : nextStepsForNginx(imported, options),
  };
}

const hostsOf = ({ sites }: ImportedIngresses): readonly string[] =>
  sites.flatMap(({ chosen, hasStreams }) => [
    ...chosen.map(({ host }) => host),
    ...(hasStreams ? [streamsPseudoHost] : []),
  ]);

function convertIngresses(
  { objects }: ImportInput,
  options: ImportRunOptions,
  decisions: Decisions,
): ImportedIngresses {
  const { out, host, gatewayNamespace = defaultGatewayNamespace } = options;
  // `--host` adds to the hosts that earlier runs have imported into the folder.
  const hosts = host && new Set([...host, ...(out === undefined ? [] : readImportIndex(out).hosts)]);
  const imported = importObjects(objects, { ...options, className: options.class, gatewayNamespace, hosts, decisions });
  const known = new Set([...hostsOf(imported), ...imported.notes.flatMap((note) => note.hosts ?? [])]);
  const unknown = host?.find((each) => !known.has(each));
  if (unknown !== undefined) throw new ImportError(`--host ${unknown}: no Ingress has this host`);
  return imported;
}

/** Sends the test requests that an earlier `--prove` has saved, for CI when the Ingresses are gone. */
export async function replaySavedProbes(folder: string, options: ImportRunOptions): Promise<ImportReport> {
  const file = join(folder, probesFile);
  const text = readIfPresent(file);
  if (text === undefined) throw new ImportError(`${file} does not exist: run --prove with the Ingresses first`);
  const { proof } = await proveWithEnvoy(await readFolder(folder), parseProofPlan(file, text), options);
  return { hosts: [], notes: [], unreadable: [], files: [], proof, nextSteps: [] };
}

async function readFolder(folder: string): Promise<readonly Input[]> {
  const read = await readPaths([folder], async () => new Uint8Array());
  if (read.kind === "unreadable") throw new ImportError(read.message);
  return read.inputs;
}

async function proveWithEnvoy(inputs: readonly Input[], plan: ProofPlan, options: ImportRunOptions) {
  const { env, tell, controllerName, rootNamespace, against = [] } = options;
  const envoy = await resolveSupportedEnvoy({ path: options.envoy, env, report: tell });
  if (envoy.kind === "unavailable") throw new ImportError(envoy.message);
  const { runProof } = await import("./prove/prove.ts");
  const { objects, unreadable } = parseInputs(inputs);
  tell(`Sending ${plan.testCases.length} requests through Envoy ${envoy.version}`);
  const onProgress = (sent: number, total: number) => {
    if (sent % 2000 === 0) tell(`${sent} of ${total} sent`);
  };
  const { proof, kept } = await runProof(objects, plan, {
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
      problems: [...unreadable.map(formatUnreadable), ...proof.problems],
    },
  };
}

const decisionSteps = (notes: readonly Note[], options: ImportRunOptions): readonly string[] =>
  notes.some(({ question, verdict }) => question && verdict !== "decided")
    ? [`Answer the open decisions in ${decisionsFileOf(options) ?? "a file for --decisions"}, and import again.`]
    : [];

const applyCommand = ({ out }: ImportRunOptions): string =>
  `kubectl apply ${out === undefined ? "-f -" : `-R -f ${out}`}`;

const trafficSwitchSteps = (gateways: readonly string[], back: string): readonly string[] => [
  ...gateways.map((gateway) => `Find the new address: kubectl get gateway -n ${gateway.replace("/", " ")}`),
  "Try a host: curl --connect-to ::ADDRESS: https://HOST/",
  "Shift traffic: lower the TTL of the host's DNS record, then point it to the new address.",
  `To go back, point it to ${back}`,
];

function nextStepsForNginx({ sites: [nginx], notes }: ImportedIngresses, options: ImportRunOptions): readonly string[] {
  if (nginx === undefined) return decisionSteps(notes, options);
  return [
    ...decisionSteps(notes, options),
    ...(options.channel === "experimental" ? [installCrdsStep] : []),
    `Run both side by side: ${applyCommand(options)}`,
    ...trafficSwitchSteps([nginx.gateway], "ingress-nginx again. No Ingress has changed."),
  ];
}
