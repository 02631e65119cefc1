// Validates the `%COMMAND%` operators in Envoy's format strings, for header values and access logs.
import { bodyCommands, formatCommands, logCommands, unsupportedCommands } from "./substitution-commands.ts";

const token = /%%|%([A-Z0-9_]+)(?:\(([^)]*)\))?(?::(\d+))?%|[^%]+/y;

/**
 * Where the text is used: in a header, which application teams write, or in an access log, which the admin configures. `body` is like
 * `header`, in a filter that has parsed a body.
 */
export type FormatContext = "header" | "body" | "log";

const extraCommandsByContext = { header: undefined, body: bodyCommands, log: logCommands };

export type FormatProblem = {
  readonly reason: "RefusedByEnvoy" | "NotSupported";
  readonly message: string;
};

/** Finds an invalid command, for which Envoy would reject the whole route table or listener. */
export function formatProblem(text: string, context: FormatContext = "header"): FormatProblem | undefined {
  const scan = new RegExp(token);
  while (scan.lastIndex < text.length) {
    const start = scan.lastIndex;
    const match = scan.exec(text);
    if (match === null)
      return envoyRejection(
        `has an invalid Envoy variable at ${JSON.stringify(text.slice(start, start + 20))}; write %% for a percent sign`,
      );
    const [, command, parameter, length] = match;
    const problem = command === undefined ? undefined : commandProblem(command, parameter, length, context);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function commandProblem(
  name: string,
  parameter: string | undefined,
  length: string | undefined,
  context: FormatContext,
): FormatProblem | undefined {
  const form = formatCommands.get(name) ?? extraCommandsByContext[context]?.get(name);
  if (form === undefined && (unsupportedCommands.has(name) || logCommands.has(name)))
    return { reason: "NotSupported", message: `may not use the variable %${name}%` };
  if (form === undefined) return envoyRejection(`has the unknown variable %${name}%`);
  if (length !== undefined && !form.length) return envoyRejection(`gives a length to %${name}%, which takes none`);
  if (form.parameter === "none") {
    return parameter === undefined ? undefined : envoyRejection(`gives a parameter to %${name}%, which takes none`);
  }
  const { pattern, required, form: expectedParameter } = form.parameter;
  const fits = parameter === undefined ? !required : pattern.test(parameter);
  return fits ? undefined : envoyRejection(`must give %${name}% ${expectedParameter}`);
}

const envoyRejection = (message: string): FormatProblem => ({ reason: "RefusedByEnvoy", message });
