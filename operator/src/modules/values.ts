// Fills the `valuesFrom` of an extension, from Secrets and ConfigMaps, into its module's settings. Stored settings name
// only the fields and a version of the values, so a changed value makes a new revision of the module, which is tested
// again. Only memory holds the earlier values.
import { fillField, stepsOfField } from "../core/lib/index.ts";
import type { ModuleFailure, ModuleValues, WantedModule } from "./types.ts";

type FilledFields = { readonly fields: readonly string[]; readonly version: string };
type StoredSettings = { readonly config?: string; readonly filled?: FilledFields };

/** Parses only the settings that have such fields. Few do, and this runs at each event of a module. */
const parseSettings = (settings: string): StoredSettings =>
  settings.includes('"filled":') ? JSON.parse(settings) : {};

/** Returns what settings store in place of the values. */
export const toFilledFields = ({ version, byVersion }: ModuleValues): FilledFields => ({
  fields: Object.keys(byVersion[version] ?? {}),
  version,
});

/** A process that has never seen the values of a revision gives it the current ones. */
const availableValuesVersion = ({ version }: FilledFields, values: ModuleValues): string =>
  version in values.byVersion ? version : values.version;

const fieldValueOf = (field: string, filled: FilledFields, values: ModuleValues | undefined) =>
  values?.byVersion[availableValuesVersion(filled, values)]?.[field];

/** Whether there is a value for each field that these settings leave open. */
export function hasAllValues(settings: string, values: ModuleValues | undefined): boolean {
  const { filled } = parseSettings(settings);
  return filled?.fields.every((field) => fieldValueOf(field, filled, values) !== undefined) ?? true;
}

/** The settings with the version of the values that they would get. */
export function effectiveSettings(settings: string, values: ModuleValues | undefined): string {
  const { filled, ...rest } = parseSettings(settings);
  if (filled === undefined || values === undefined) return settings;
  return JSON.stringify({ ...rest, filled: { ...filled, version: availableValuesVersion(filled, values) } });
}

/** Adds to the current values those earlier ones that any of these settings need. */
export function withEarlierValues(
  values: ModuleValues,
  earlier: ModuleValues | undefined,
  settings: readonly string[],
): ModuleValues {
  const needed = new Set(settings.map((each) => parseSettings(each).filled?.version));
  const kept = Object.entries(earlier?.byVersion ?? {}).filter(([version]) => needed.has(version));
  return { ...values, byVersion: { ...Object.fromEntries(kept), ...values.byVersion } };
}

/** The settings as an Envoy gets them. */
export function filledSettings({ settings = "{}", values }: Pick<WantedModule, "settings" | "values">): string {
  const { filled, ...rest } = parseSettings(settings);
  if (filled === undefined) return settings;
  const config: object = JSON.parse(rest.config || "{}");
  for (const field of filled.fields)
    fillField(config, "", stepsOfField(field), fieldValueOf(field, filled, values)?.reveal() ?? "");
  return JSON.stringify({ ...rest, config: JSON.stringify(config) });
}

const redactedError = "the error is not shown, since it may quote a Secret of valuesFrom; run gatewright module test";

/** Removes the module's own output from a failure, since it may contain a secret in any encoding. */
export const redactModuleFailure = (failure: ModuleFailure, { values }: WantedModule): ModuleFailure =>
  values?.hasSecrets && ["Rejected", "Crashed", "CrashedInTraffic"].includes(failure.reason)
    ? { ...failure, message: failure.message.replace(/: .*/s, `: ${redactedError}`) }
    : failure;
