// Finds the errors that placeholders such as `${DOMAIN}` cause, and the findings that only their samples cause.
import { isOfForm, isWithin, type Use, usesIn, type Values } from "@gatewright/crd-types/internal";
import { fieldOf, type Fields, textOf } from "../../core/lib/index.ts";
import type { CheckResult } from "./check.ts";
import type { Finding } from "./finding.ts";

/** Returns a function that gives the placeholders in the object of a finding. */
function indexUses({ objects }: CheckResult): (finding: Finding) => readonly Use[] {
  const byName = Map.groupBy(objects, ({ document, kind, name }) => `${document.file} ${kind} ${name}`);
  return ({ file, kind, name }) =>
    (byName.get(`${file} ${kind} ${name}`) ?? []).flatMap(({ value, unsampled = value }) =>
      usesIn({ name: "", object: unsampled }),
    );
}

/** An error in a field that has the placeholder `name`. */
type UnfilledError = { readonly error: Finding; readonly name: string };

export function unfilledErrorsIn(result: CheckResult): readonly UnfilledError[] {
  const errors = result.findings.filter(({ severity }) => severity === "error");
  if (errors.length === 0) return [];
  const usesOf = indexUses(result);
  return errors.flatMap((error) =>
    usesOf(error).flatMap(({ name, field }) => (field === error.field ? { error, name } : [])),
  );
}

/**
 * Returns a test whether a message only says that a Service lacks a port, while its own ports are placeholders or the
 * missing one is among `samples`. `objects` still have their placeholders.
 */
export function indexMadeUpPorts(objects: readonly Fields[], samples: Values = {}): (message: string) => boolean {
  const lateServices = objects
    .filter((object) => object["kind"] === "Service")
    .filter((object) => usesIn({ name: "", object }).some(({ field }) => field.endsWith("].port")))
    .map(
      ({ metadata }) => `${textOf(fieldOf(metadata, "namespace")) || "default"}/${textOf(fieldOf(metadata, "name"))}`,
    );
  return (message) =>
    lateServices.some((key) => message.includes(`Service ${key} has no port `)) ||
    Object.values(samples).includes(Number(/ has no port (\d+)/.exec(message)?.[1]));
}

/** Leaves out what real values could mend, such as that a Service lacks the port that was made up. */
export function findingsForAnyValues(result: CheckResult, samples: Values): readonly Finding[] {
  const usesOf = indexUses(result);
  const isAboutMadeUpPort = indexMadeUpPorts(
    result.objects.flatMap(({ unsampled, value }) => (unsampled ? { ...unsampled, metadata: value["metadata"] } : [])),
  );
  const quotesSample = (finding: Finding) =>
    usesOf(finding).some(
      ({ name, field }) =>
        Object.hasOwn(samples, name) &&
        isWithin(field, finding.field) &&
        new RegExp(`(?<!\\w)${RegExp.escape(String(samples[name]))}(?!\\w)`).test(finding.message),
    );
  return result.findings.filter(
    (finding) => isOfForm(finding) || !(quotesSample(finding) || isAboutMadeUpPort(finding.message)),
  );
}
