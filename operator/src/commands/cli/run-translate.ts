// Runs `gatewright translate`, which prints the Envoy configuration of a Gateway from manifest files.
import { isIP } from "node:net";
import { Document, visit } from "yaml";
import { formatOrigin } from "../../core/ir/index.ts";
import { createLogger, printable, printableLines } from "../../core/lib/index.ts";
import { rewordMissingAsInvalid } from "../../gatewayapi/index.ts";
import {
  createDanglingReferences,
  createListenerLookup,
  type DisplayedProblem,
  formatDisplayedProblem,
  invalidObjects,
  type RowContext,
  statusToRow,
} from "../../inspect/overview/index.ts";
import type { ResourceType, XdsProblem } from "../../xds/index.ts";
import { renderEnvoyConfig } from "./envoy-output.ts";
import { type ExitCode, exitCodes, type Io } from "./io.ts";
import { loadManifests } from "./manifests.ts";
import { rootNamespace } from "./options.ts";
import { withoutSecretValues } from "./secret-values.ts";
import { type OfflineTranslation, translateObjects } from "./translation.ts";

export type TranslateCommandOptions = {
  readonly output: "yaml" | "json";
  readonly kind?: ResourceType;
  readonly gateway?: string;
  readonly bind: string;
  readonly showSecrets: boolean;
  readonly gatewayClass: string;
  readonly controllerName: string;
  readonly values?: string;
};

export async function runTranslate(
  paths: readonly string[],
  options: TranslateCommandOptions,
  io: Io,
): Promise<ExitCode> {
  const printError = (message: string): ExitCode => {
    io.err(`error: ${printable(message)}\n`);
    return exitCodes.failed;
  };
  if (isIP(options.bind) === 0) return printError(`--bind ${options.bind}: it must be an IP address`);
  const manifests = await loadManifests(paths, options, io);
  if (manifests.kind === "unreadable") return printError(manifests.message);
  const invalid = invalidObjects(manifests.problems);
  const translation = await translateObjects(manifests.changes, {
    invalid,
    settings: { controllerName: options.controllerName, rootNamespace },
    bindAddress: options.bind,
    logger: createLogger({ level: "warn", format: "text", write: io.err }),
  });
  try {
    const dangling = createDanglingReferences(options.controllerName, manifests.place);
    dangling.apply(manifests.changes);
    const { note, restore = <Report>(report: Report) => report } = manifests.unfilled ?? {};
    if (note !== undefined) io.err(`warning: ${printable(note)}\n`);
    const problems = restore([
      ...manifests.problems,
      ...collectProblems(translation, manifests.place),
      ...rewordMissingAsInvalid(dangling.problems(), (name) => invalid.has(name)),
    ]).filter(({ message }) => !manifests.unfilled?.isAboutSample(message));
    for (const problem of problems)
      io.err(`${problem.isWarning ? "warning: " : ""}${printable(formatDisplayedProblem(problem))}\n`);
    const gateway = chooseGateway(translation.gateways, problems, options);
    if (gateway.kind === "none") return printError(gateway.message);
    const { kind, showSecrets } = options;
    const output = renderEnvoyConfig(translation.xds, { gateway: gateway.key, kind, showSecrets });
    io.out(format(restore(showSecrets ? output : withoutSecretValues(output, translation.store)), options.output));
    return problems.some(({ isWarning }) => !isWarning) ? exitCodes.problems : exitCodes.ok;
  } finally {
    await translation.close();
  }
}

const format = (output: unknown, as: TranslateCommandOptions["output"]): string =>
  printableLines(as === "json" ? `${JSON.stringify(output, undefined, 2)}\n` : formatYaml(output));

function formatYaml(output: unknown): string {
  // Envoy reads YAML 1.1, in which `no` and `off` are booleans.
  const document = new Document(output, { aliasDuplicateObjects: false, compat: "yaml-1.1" });
  visit(document, {
    Scalar: (_, scalar) => {
      const { value } = scalar;
      // Unprintable characters are escaped later, and YAML understands escapes only within double quotes.
      if (typeof value === "string" && printableLines(value) !== value) scalar.type = "QUOTE_DOUBLE";
    },
  });
  return document.toString({ lineWidth: 0 });
}

type GatewayChoice =
  { readonly kind: "one"; readonly key: string } | { readonly kind: "none"; readonly message: string };

function chooseGateway(
  gateways: readonly string[],
  problems: readonly DisplayedProblem[],
  { gateway, gatewayClass, controllerName }: TranslateCommandOptions,
): GatewayChoice {
  const list = gateways.join(", ");
  if (gateway !== undefined)
    return gateways.includes(gateway)
      ? { kind: "one", key: gateway }
      : {
          kind: "none",
          message:
            findRejectionMessage(problems, (object) => object === `Gateway ${gateway}`) ??
            `no Gateway ${gateway} to translate${list === "" ? "" : `, only ${list}`}`,
        };
  const [first, second] = gateways;
  if (first === undefined)
    return {
      kind: "none",
      message:
        findRejectionMessage(problems, (object) => object.startsWith("Gateway ")) ??
        findRejectionMessage(problems, (object) => object.startsWith("GatewayClass ")) ??
        `no Gateway to translate: the input has none with the gatewayClassName ${gatewayClass}, or of a GatewayClass with the controllerName ${controllerName}`,
    };
  return second === undefined
    ? { kind: "one", key: first }
    : { kind: "none", message: `several Gateways; select one with --gateway: ${list}` };
}

/** Says why an object that `isSelected` selects is not served. Undefined if no such object has an error. */
function findRejectionMessage(
  problems: readonly DisplayedProblem[],
  isSelected: (object: string) => boolean,
): string | undefined {
  const found = problems.find(({ object = "", isWarning }) => !isWarning && isSelected(object));
  return found && `${found.object} is invalid: ${found.message}`;
}

/** The problems in the objects' statuses, and the configuration that Envoy would reject. */
function collectProblems(
  { statuses, store, xds }: OfflineTranslation,
  place: RowContext["place"],
): readonly DisplayedProblem[] {
  const context: RowContext = {
    member: () => undefined,
    listeners: createListenerLookup(store),
    hostnames: () => [],
    place,
  };
  const statusProblems = [...statuses.keys()].flatMap((key) => {
    const status = statuses.get(key);
    return status === undefined ? [] : statusToRow(status, context).problems;
  });
  const envoyProblems = [...xds.problems.keys()].flatMap((key) => {
    const problem = xds.problems.get(key);
    return problem === undefined ? [] : describeXdsProblem(problem, place);
  });
  const byText = new Map(
    [...statusProblems, ...envoyProblems].map((problem) => [formatDisplayedProblem(problem), problem]),
  );
  return [...byText.keys()].toSorted().flatMap((text) => byText.get(text) ?? []);
}

function describeXdsProblem(
  { type, resource, origin, effect, violations }: XdsProblem,
  place: RowContext["place"],
): readonly DisplayedProblem[] {
  const object = origin === undefined ? `${type} ${resource}` : formatOrigin(origin);
  const at = origin === undefined ? undefined : place(origin.kind, `${origin.namespace}/${origin.name}`);
  const outcome = effect === "answers-500" ? "its requests are answered 500" : "it is left out";
  return violations.map(({ path, message }) => ({
    object,
    ...(at === undefined ? {} : { place: at }),
    message: `${path === "" ? "" : `${path}: `}${message}; ${outcome}`,
  }));
}
