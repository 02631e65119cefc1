// Options that several subcommands share. A concept has the same flag in all of them.
import { InvalidArgumentError, Option } from "commander";
import { logFormats, logLevels } from "../../core/lib/index.ts";

export const defaultController = "gatewright.dev/gateway-controller";
export const defaultClass = "gatewright";
export const rootNamespace = "gatewright-system";

export const controllerOption = (): Option =>
  new Option("--controller-name <name>", "the controllerName of Gatewright's GatewayClasses").default(
    defaultController,
  );

export const operatorNamespaceOption = (): Option =>
  new Option("-n, --operator-namespace <name>", "the operator's namespace").default(rootNamespace);

export const classOption = (): Option =>
  new Option("--gateway-class <name>", "a GatewayClass that is assumed to exist, even if no file defines it").default(
    defaultClass,
  );

export const logLevelOption = (byDefault = "info"): Option =>
  new Option("--log-level <level>", `the lowest level that is logged (default: ${byDefault})`).choices(logLevels);

export const logFormatOption = (): Option =>
  new Option("--log-format <format>", "text for people, json for programs").choices(logFormats).default("text");

/** Returns a parser of whole numbers in a range. */
export const wholeNumberParser =
  (min: number, max: number) =>
  (text: string): number => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`It must be a whole number from ${min} to ${max}.`);
  };

/** Collects the values of an option that may be repeated. */
export const collectRepeated = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value];

/** Parses an option of the form `namespace/name`. */
export function parseNamespacedName(text: string): string {
  if (/^[a-z0-9.-]+\/[a-z0-9.-]+$/.test(text)) return text;
  throw new InvalidArgumentError("It must be of the form namespace/name.");
}

export const valuesOption = (): Option =>
  new Option("--values <file>", "a YAML map with the values of variables that a GitOps tool fills in later");
