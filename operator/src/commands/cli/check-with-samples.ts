// Lets `check` treat a placeholder without a value as `exposure` does, if it is invalid as it is written.
import { formatPlaceholder, usesIn } from "@gatewright/crd-types/internal";
import type { CheckOptions, CheckResult, Finding, Input } from "../../inspect/check/index.ts";

type Check = (options: CheckOptions) => Promise<CheckResult | undefined> | CheckResult;

export async function checkWithSamples(inputs: readonly Input[], options: CheckOptions, check: Check) {
  const asWritten = await check(options);
  const errors = asWritten?.findings.filter(({ severity }) => severity === "error") ?? [];
  if (asWritten === undefined || errors.length === 0) return asWritten;
  const objects = Map.groupBy(asWritten.objects, ({ document, kind, name }) => `${document.file} ${kind} ${name}`);
  const unfilled = errors.flatMap((error) =>
    (objects.get(`${error.file} ${error.kind} ${error.name}`) ?? [])
      .flatMap(({ value }) => usesIn({ name: "", object: value }))
      .filter(({ field }) => field === error.field)
      .map(({ name }) => ({ error, name })),
  );
  if (unfilled.length === 0) return asWritten;
  const { readSource, withPlaceholders } = await import("../../inspect/review/index.ts");
  const { samples = {} } = readSource(inputs, options);
  const sampled = unfilled.filter(({ name }) => Object.hasOwn(samples, name));
  const result = await check({ ...options, values: options.values ?? {}, samples });
  const [first] = sampled;
  if (result === undefined || first === undefined) return result;
  const names = [...new Set(sampled.map(({ name }) => formatPlaceholder(name)))].join(", ");
  const message = `a sample was checked in place of ${names}`;
  const hint = "give the real values with --values";
  const warning: Finding = { ...first.error, severity: "warning", rule: "not-rendered", message, hint };
  return { ...result, findings: [warning, ...withPlaceholders(result.findings, samples)] };
}
