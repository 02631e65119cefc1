// Validates the raw Envoy filter configuration (`typedConfig`) that a user has written in an HTTPFilter.
import type { DescMessage, Message } from "@bufbuild/protobuf";
import { reflect } from "@bufbuild/protobuf/reflect";
import type { ExtensionProblem, ExtensionSpec, ExtensionResult } from "../../core/ir/index.ts";
import { fieldOf, more, nearestName, textOf } from "../../core/lib/index.ts";
import { defaultExtensionFilters, type KnownFilter, knownFilters, unwrapTypedStruct } from "../../filters/index.ts";
import { encode, protoRegistry, typeNameOf, typeUrl } from "../../core/proto/index.ts";
import { validateMessage } from "../validate/index.ts";
import { ignoredFieldChecks } from "./ignored-fields.ts";
import { isPlainObject, jsonSizeProblem } from "./json.ts";
import { nestedExtensionProblem, perRouteWrapperField, wrongTypeMessage } from "./wrong-type.ts";
import { extendLocation, formatLocation, jsonNameOf, withField } from "./config-path.ts";
import { type ConfigFinding, type ParsedConfig, readProtoJson, readType } from "./read-json.ts";
import { createRegexReader, regexChecks, regexStepsIn } from "./regex-check.ts";
import { removedHeadersCheck } from "./removed-headers.ts";
import { sharedChecks } from "./shared-checks.ts";
import { unavailableFilters } from "./unavailable-filters.ts";
import { visitMessages } from "./visit.ts";

/**
 * Checks as much as possible without Envoy, and encodes the configuration for routes. The bytes do not depend on the
 * order of keys. Reports all problems of the first stage that fails: parsing, field rules, or the checks in Envoy's
 * code.
 *
 * @param allowed the filters that the MeshConfig allows. Default: those that are safe everywhere.
 */
export function checkExtension(
  { filter, typedConfig, acknowledged = [] }: ExtensionSpec,
  allowed: readonly string[] = defaultExtensionFilters,
): ExtensionResult {
  const knownFilter = knownFilters.get(filter);
  if (knownFilter === undefined || !allowed.includes(filter)) {
    return { kind: "invalid", problems: [notAllowedProblem(filter, knownFilter, allowed)] };
  }
  const result = readConfig(knownFilter, typedConfig);
  if (result.kind === "message") {
    const completedMessage =
      knownFilter.server?.withStandIn(encode(knownFilter.perRoute, result.message)) ?? result.message;
    const { findings: codeProblems, regexProgramSize: explicitProgramSize } = codeFindings(knownFilter, result.message);
    const findings = [...ruleFindings(knownFilter.perRoute, completedMessage), ...codeProblems];
    const located = findings.map((each) => ({ ...each, location: each.location.slice(result.isHeld ? 1 : 0) }));
    if (located.length > 0) return toInvalidResult(located, typedConfig);
    knownFilter.complete?.(result.message, acknowledged);
    const value = encode(knownFilter.perRoute, result.message);
    const regexProgramSize = Math.max(
      explicitProgramSize,
      value.length > negligibleBytes ? regexStepsIn(knownFilter.prepare(value).typedConfig) : 0,
    );
    const programs = regexProgramSize > negligibleProgramSize && { regexProgramSize };
    return { kind: "valid", config: { typeUrl: typeUrl(knownFilter.perRoute), value, ...programs } };
  }
  return toInvalidResult(result.findings, typedConfig);
}

const negligibleProgramSize = 200;
const negligibleBytes = 512;

/** `isHeld` is set if the author wrote the filter's chain-level message, which we wrap in its per-route message. */
function readConfig(knownFilter: KnownFilter, typedConfig: unknown): ParsedConfig & { readonly isHeld?: true } {
  const { perRoute } = knownFilter;
  const invalid = (finding: ConfigFinding) => ({ kind: "invalid", findings: [finding] }) as const;
  if (typedConfig === undefined || typedConfig === null) {
    return invalid({ reason: "MissingField", location: [], message: "is missing" });
  }
  const tooLarge = jsonSizeProblem(typedConfig);
  if (tooLarge !== undefined) return invalid({ reason: "TooLarge", location: [], message: tooLarge });
  if (!isPlainObject(typedConfig)) {
    return invalid({ reason: "InvalidValue", location: [], message: "must be an object with @type" });
  }
  // The usual type needs no search among all of Envoy's.
  if (typedConfig["@type"] === typeUrl(perRoute)) return readProtoJson(perRoute, typedConfig);
  const type = readType(typedConfig, []);
  const typeName = typeNameIn(typedConfig);
  // An unknown type can be one of Envoy's that we do not need. A known type with a different prefix is merely
  // misspelled.
  const isOfEnvoy = typeName.startsWith("envoy.") && protoRegistry().getMessage(typeName) === undefined;
  if (type.kind === "invalid" && !(type.finding.reason === "UnknownType" && isOfEnvoy)) return invalid(type.finding);
  if (typeName === perRoute.typeName) return readProtoJson(perRoute, typedConfig);
  const wrapperField = perRouteWrapperField(perRoute, typeName);
  if (wrapperField?.message === undefined) {
    const reason = type.kind === "invalid" ? "UnknownType" : "WrongType";
    return invalid({
      reason,
      location: withField([], "@type"),
      message: wrongTypeMessage(knownFilter, typeName, typedConfig),
    });
  }
  const inner = readProtoJson(wrapperField.message, typedConfig);
  if (inner.kind === "invalid") return inner;
  const outer = reflect(perRoute);
  outer.set(wrapperField, reflect(wrapperField.message, inner.message));
  return { kind: "message", message: outer.message, isHeld: true };
}

const typeNameIn = (typedConfig: unknown): string =>
  typeNameOf(textOf(fieldOf(unwrapTypedStruct(typedConfig), "@type")));

/** Violations of the validation rules in Envoy's API. */
function ruleFindings(desc: DescMessage, message: Message): readonly ConfigFinding[] {
  const result = validateMessage(desc, message);
  if (result.kind === "valid") return [];
  return result.violations.map(({ segments, rule, message: text }) => ({
    reason: "RuleViolation",
    location: segments,
    // Names of fields are written as in proto-JSON.
    message: `${rule === "oneof.required" ? jsonNameOf(text) : text} (${rule})`,
  }));
}

/** Violations of the checks in Envoy's code, and of our own restrictions. */
function codeFindings({ perRoute, checks, nested, formatsBodies }: KnownFilter, message: Message) {
  let regexProgramSize = 0;
  const findings: ConfigFinding[] = [];
  const readRegex = createRegexReader();
  const messageChecks = [
    ...regexChecks(readRegex, (size) => (regexProgramSize += size)),
    removedHeadersCheck(readRegex),
    ...sharedChecks(formatsBodies ? "body" : "header"),
    ...ignoredFieldChecks,
    ...checks,
  ];
  visitMessages(perRoute, message, (found, location) => {
    const problem = nestedExtensionProblem(found, nested);
    if (problem !== undefined)
      findings.push({ reason: "NotSupported", location: withField(location, "@type"), message: problem });
    for (const { typeName, check } of messageChecks) {
      if (typeName !== found.$typeName) continue;
      check(found, (steps, text, reason = "RefusedByEnvoy") => {
        findings.push({ reason, location: extendLocation(location, steps), message: text });
      });
    }
  });
  return { findings, regexProgramSize };
}

/** The maximum number of problems that we report: more than a user will read, and few enough to fit in a status. */
const maxProblems = 50;

function toInvalidResult(findings: readonly ConfigFinding[], typedConfig: unknown): ExtensionResult {
  const problems = findings.slice(0, maxProblems).map(({ reason, location, message }) => ({
    reason,
    path: formatLocation(location, "typedConfig", typedConfig),
    message,
  }));
  const [first] = problems;
  const rest = findings.length - problems.length;
  if (first === undefined || rest === 0) return { kind: "invalid", problems };
  return {
    kind: "invalid",
    problems: [...problems, { reason: first.reason, path: "typedConfig", message: `has ${more(rest, "problem")}` }],
  };
}

function notAllowedProblem(
  filter: string,
  knownFilter: KnownFilter | undefined,
  allowed: readonly string[],
): ExtensionProblem {
  const name = JSON.stringify(filter);
  const choice = allowed.filter((each) => knownFilters.has(each)).toSorted();
  const options = choice.length > 0 ? `allowed are ${choice.join(", ")}` : "it allows none";
  const message =
    knownFilter === undefined
      ? `${name} cannot be used by an HTTPFilter${hintFor(filter)}`
      : `${name} is not allowed; ${options}`;
  return { reason: "NotAllowed", path: "filter", message };
}

function hintFor(filter: string): string {
  const reason = unavailableFilters.get(filter);
  if (reason !== undefined) return `: it ${reason}`;
  const suggestion = nearestName(filter, knownFilters.keys());
  return suggestion === undefined ? "; docs/reference/filters lists those that can" : `; did you mean ${suggestion}?`;
}
