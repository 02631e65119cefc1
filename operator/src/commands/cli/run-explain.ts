// Runs `gatewright explain` for one request or object, for a line of the access log, or for a file of test cases.
import { readFile, stat } from "node:fs/promises";
import { placeholdersIn } from "@gatewright/crd-types/internal";
import { decodeLeniently } from "@gatewright/crd-types/text";
import {
  agreesWithLog,
  assumptionsFor,
  caseOfLog,
  type CaseResult,
  expectationProblem,
  type ExplainCase,
  explainLogged,
  type ExplainRequest,
  formatCaseResult,
  formatExplanation,
  formatLine,
  type LoggedRequest,
  parseCases,
  parseQuestion,
  type Question,
  type QuestionOptions,
  readAccessLogFields,
  type RequestExplanation,
  type RequestQuestion,
  runCase,
  sendAndReadLog,
} from "../../inspect/explain/index.ts";
import { ApiUnreachableError, ClusterError } from "../../cluster/kubernetes/index.ts";
import { messageOf, parseJson, printable, printableJson } from "../../core/lib/index.ts";
import { maxFileBytes } from "../../cluster/source/index.ts";
import {
  createClusterExplainer,
  createFileExplainer,
  type Explainer,
  ExplainError,
  type ExplainSourceOptions,
} from "./explainers.ts";
import { type ExitCode, exitCodes, type Io } from "./io.ts";

export type ExplainCommandOptions = ExplainSourceOptions &
  Omit<QuestionOptions, "headers"> & {
    readonly header?: readonly string[];
    readonly claim?: readonly string[];
    readonly expect?: readonly string[];
    readonly requests?: string;
    readonly old?: readonly string[];
    readonly send?: true;
    readonly accessLog?: string;
    readonly sendTo?: string;
    readonly live?: true;
    readonly all: boolean;
    readonly output: "text" | "json";
  };

const missingHeadersNote =
  "The log records only the headers host and user-agent, so the requests are explained without other headers.";

type ExplainRun = {
  readonly options: ExplainCommandOptions;
  readonly io: Io;
  readonly now: Explainer;
  readonly before: Explainer | undefined;
};

export async function runExplain(args: readonly string[], options: ExplainCommandOptions, io: Io): Promise<ExitCode> {
  let current: Explainer | undefined;
  let before: Explainer | undefined;
  try {
    checkUsage(options);
    const logged = parseLogArgument(args);
    if (logged !== undefined) return await runForLogLine(logged, args.slice(1), options, io);
    const question = options.requests === undefined ? parseQuestionArgument(args[0] ?? "", options) : undefined;
    const namespace = question?.kind === "object" ? question.namespace : undefined;
    current = await openExplainer(
      question === undefined ? args : args.slice(1),
      { ...options, question, ...(namespace && { namespace }) },
      io,
    );
    before = options.old && (await createFileExplainer(options.old, { ...options, question }, io));
    const run = { options, io, now: current, before };
    if (question === undefined) return await runRequestsFile(options.requests ?? "", run);
    if (question.kind === "request" && (options.expect ?? before))
      return await runCases([{ kind: "case", questions: [question], expect: [] }], [], run);
    return await runSingleQuestion(question, run);
  } catch (error) {
    if (!(error instanceof ExplainError || error instanceof ClusterError || error instanceof ApiUnreachableError))
      throw error;
    io.err(`error: ${printable(error.message)}\n`);
    return exitCodes.failed;
  } finally {
    await current?.close();
    await before?.close();
  }
}

function checkUsage(options: ExplainCommandOptions): void {
  const problem = usageProblem(options);
  if (problem !== undefined) throw new ExplainError(problem);
}

function usageProblem({ expect = [], send, accessLog, sendTo }: ExplainCommandOptions): string | undefined {
  if (send && accessLog === undefined)
    return "--send needs --access-log with the file that gatewright standalone --access-log writes";
  if (!send && (accessLog ?? sendTo) !== undefined)
    return "--access-log and --send-to need --send; --requests reads the requests of a log";
  if (expect.some((expected) => /\.(ya?ml|json)$/.test(expected)))
    return "pass a file of requests and expectations with --requests";
  return expect.map(expectationProblem).find(Boolean);
}

const questionOptionsOf = (options: ExplainCommandOptions): QuestionOptions => ({
  ...options,
  headers: options.header ?? [],
  ...(options.claim && { claims: parseClaims(options.claim) }),
});

/** A name that is repeated gives a list. A value that is JSON, such as `true`, has that type. */
function parseClaims(pairs: readonly string[]): Readonly<Record<string, unknown>> {
  const claims = pairs.map((pair) => {
    const [, name, text = ""] = /^([^=]+)=(.*)$/s.exec(pair) ?? [];
    if (name === undefined) throw new ExplainError("--claim must have the form name=value, such as roles=admin");
    const json = parseJson(text);
    return { name, value: JSON.stringify(json) === text ? json : text };
  });
  return Object.fromEntries(
    [...Map.groupBy(claims, ({ name }) => name)].map(([name, own]) => [
      name,
      own.length === 1 ? own[0]?.value : own.map(({ value }) => value),
    ]),
  );
}

function parseQuestionArgument(text: string, options: ExplainCommandOptions): Question {
  const question = parseQuestion(text, questionOptionsOf(options));
  if (question.kind === "invalid") {
    // `exposure` prints such URLs.
    const hint = placeholdersIn(text).length > 0 ? "; ask with the placeholder's real value, and give --values" : "";
    throw new ExplainError(question.message + hint);
  }
  const requestOnlyOptions = [
    "method",
    "header",
    "claim",
    "grpc",
    "sni",
    "from",
    "fromNamespace",
    "gateway",
    "expect",
    "old",
    "send",
  ] as const;
  const misplaced = requestOnlyOptions.find((name) => options[name] !== undefined);
  if (question.kind === "object" && misplaced !== undefined)
    throw new ExplainError(`--${misplaced.replace("N", "-n")} applies to requests, not to objects`);
  return question;
}

const hasClusterOption = ({ context, kubeconfig, live }: ExplainCommandOptions) =>
  (context ?? kubeconfig ?? live) !== undefined;

async function openExplainer(paths: readonly string[], options: ExplainCommandOptions, io: Io): Promise<Explainer> {
  const isCluster = hasClusterOption(options);
  if (isCluster === paths.length > 0)
    throw new ExplainError("name either files and folders, or a cluster with --context or --live");
  if (options.live) return (await import("./explain-live.ts")).explainLive(options, io);
  return isCluster ? createClusterExplainer(options, io) : createFileExplainer(paths, options, io);
}

const maxRoutesListed = ({ all, output }: ExplainCommandOptions) => (all ? Infinity : { text: 3, json: 50 }[output]);

/** The parsed line, if the user's question is a line of an access log. */
function parseLogArgument([question = ""]: readonly string[]): LoggedRequest | undefined {
  const logged = readAccessLogFields(question.trim());
  if (logged.status !== "") return logged;
  if (!/^(\{|\[\d{4}-)/.test(question)) return undefined;
  throw new ExplainError("pass one whole line of the access log, in the default format or as JSON with a status");
}

/**
 * Explains a line of the access log. This works without a configuration; with one, it also shows how the request is
 * routed.
 */
async function runForLogLine(
  logged: LoggedRequest,
  paths: readonly string[],
  options: ExplainCommandOptions,
  io: Io,
): Promise<ExitCode> {
  if (options.expect ?? options.old ?? options.send ?? options.requests)
    throw new ExplainError("to test the requests of an access log, pass only its file, with --requests");
  const current = paths.length > 0 || hasClusterOption(options) ? await openExplainer(paths, options, io) : undefined;
  const explanation = explainLogged(
    logged,
    current && (await explainLogRequest(logged, current, options).finally(current.close)),
  );
  io.out(options.output === "json" ? printableJson(explanation) : formatExplanation(explanation));
  return explanation.certainty === "unknown" ? exitCodes.cannotSay : exitCodes.ok;
}

async function explainLogRequest(logged: LoggedRequest, current: Explainer, options: ExplainCommandOptions) {
  const defaults = { ...assumptionsFor(logged), ...questionOptionsOf(options) };
  const found = caseOfLog(logged, "", { defaults, ports: current.ports });
  if (found === undefined) return undefined;
  const ask = createExplainRequest(current, found);
  const { explanation } = await runCase(found, (question) => ask(question, maxRoutesListed(options)), undefined);
  return { ...explanation, notes: [...explanation.notes, missingHeadersNote, ...current.notes()] };
}

async function runSingleQuestion(question: Question, { options, io, now: current }: ExplainRun): Promise<ExitCode> {
  const explained = await current.ask(question, maxRoutesListed(options));
  if (explained.kind === "invalid") throw new ExplainError([explained.message, ...current.notes()].join(". "));
  const sent =
    options.send && question.kind === "request" && explained.kind === "request"
      ? await compareWithSentRequest(question, explained, options)
      : undefined;
  const explanation = {
    ...explained,
    steps: [...explained.steps, ...(sent ? [sent] : [])],
    notes: [...explained.notes, ...current.notes()],
  };
  io.out(options.output === "json" ? printableJson(explanation) : formatExplanation(explanation));
  if (explained.certainty === "unknown") return exitCodes.cannotSay;
  return sent?.isProblem ? exitCodes.problems : exitCodes.ok;
}

async function compareWithSentRequest(
  question: RequestQuestion,
  explained: RequestExplanation,
  { accessLog = "", sendTo }: ExplainCommandOptions,
) {
  const logged = await sendAndReadLog(question, accessLog, sendTo);
  if ("kind" in logged) throw new ExplainError(logged.message);
  const agrees = agreesWithLog(
    explained,
    logged,
    question.headers.some((header) => /^content-type: *application\/grpc($|\+)/i.test(header)),
  );
  const { status, details, route, endpoint, id } = logged;
  const facts = [
    `${status} ${details}`,
    route && `route ${route}`,
    endpoint && `endpoint ${endpoint}`,
    id && `request id ${id}`,
  ];
  return {
    label: "sent",
    text: `${agrees ? "as explained" : "NOT as explained"}: ${facts.filter(Boolean).join(", ")}`,
    ...(!agrees && { isProblem: true as const }),
  };
}

async function runRequestsFile(file: string, run: ExplainRun): Promise<ExitCode> {
  const { options, io, now: current, before } = run;
  const text = await readText(file, io).catch((error: unknown) => {
    throw new ExplainError(`cannot read ${file}: ${messageOf(error)}`);
  });
  const parsed = parseCases(text, {
    file: file === "-" ? "standard input" : file,
    defaults: questionOptionsOf(options),
    ports: (before ?? current).ports,
  });
  if (parsed.kind === "invalid") throw new ExplainError(parsed.message);
  const notes = [
    ...(parsed.cases[0]?.loggedRoute === undefined ? [] : [missingHeadersNote]),
    ...(parsed.skipped === 0 ? [] : [`Lines that are not valid HTTP requests were skipped: ${parsed.skipped}.`]),
  ];
  return await runCases(parsed.cases, notes, run);
}

async function readText(file: string, io: Io): Promise<string> {
  const found = file === "-" ? undefined : await stat(file);
  if (found?.isFile() === false) throw new Error("it is not a file; - reads standard input");
  const bytes = found === undefined ? await io.readStdin() : found.size <= maxFileBytes && (await readFile(file));
  if (!bytes || bytes.length > maxFileBytes) throw new Error(`it is larger than ${maxFileBytes / 2 ** 20} MiB`);
  return decodeLeniently(bytes);
}

const createExplainRequest =
  ({ ask }: Explainer, { place }: ExplainCase): ExplainRequest =>
  async (question, maxLost) => {
    const explained = await ask(question, maxLost);
    if (explained.kind === "request") return explained;
    throw new ExplainError([place, explained.kind === "invalid" && explained.message].filter(Boolean).join(": "));
  };

async function runCases(
  cases: readonly ExplainCase[],
  fileNotes: readonly string[],
  { options, io, now: current, before }: ExplainRun,
): Promise<ExitCode> {
  const results: CaseResult[] = [];
  const counts = { ok: 0, unexpected: 0, changed: 0, unknown: 0 };
  for (const each of cases) {
    const result = await runCase(
      { ...each, expect: [...each.expect, ...(options.expect ?? [])] },
      createExplainRequest(current, each),
      before && createExplainRequest(before, each),
    );
    counts[result.result]++;
    if (before !== undefined && result.result === "ok") continue;
    if (options.output === "json") results.push(result);
    else io.out(formatCaseResult(result));
  }
  const notes = [...fileNotes, ...current.notes(), ...(before?.notes() ?? [])];
  const totals = Object.entries(counts).flatMap(([name, count]) =>
    count === 0 ? [] : [`${count} ${before && name === "ok" ? "unchanged" : name}`],
  );
  if (options.output === "json") io.out(printableJson({ v: 1, kind: "results", counts, results, notes }));
  else io.out(`${notes.map((note) => formatLine("Note: ", note)).join("")}${totals.join(", ")}\n`);
  if (counts.unexpected + counts.changed > 0) return exitCodes.problems;
  return counts.unknown > 0 ? exitCodes.cannotSay : exitCodes.ok;
}
