// The values that a module gets from Secrets and ConfigMaps. Its settings are stored and compared, so they only name the
// fields. The values are filled in on the way to an Envoy, and every revision gets the current ones.
import { fillField, stepsOfField } from "../core/lib/index.ts";
import type { ModuleFailure, ModuleValues, WantedModule } from "./types.ts";

type Settings = { readonly config?: string; readonly filled?: readonly string[] };

/** Few settings have such fields, and each event of a module asks for them. */
const read = (settings: string): Settings => (settings.includes('"filled":') ? JSON.parse(settings) : {});

/** Whether there is a value for each field that these settings leave open. */
export function canFill(settings: string, values: ModuleValues | undefined): boolean {
  const { filled = [] } = read(settings);
  return filled.every((field) => values?.byField[field] !== undefined);
}

/** The settings as an Envoy gets them. */
export function filledSettings({ settings = "{}", values }: Pick<WantedModule, "settings" | "values">): string {
  const { filled, ...rest } = read(settings);
  if (filled === undefined) return settings;
  const config: object = JSON.parse(rest.config || "{}");
  for (const field of filled) fillField(config, "", stepsOfField(field), values?.byField[field]?.reveal() ?? "");
  return JSON.stringify({ ...rest, config: JSON.stringify(config) });
}

const unquoted = "the error is not shown, since it may quote a Secret of valuesFrom; run gatewright module test";

/** Leaves out what the code has said, which may have a secret in any encoding. */
export const withoutSecrets = (failure: ModuleFailure, { values }: WantedModule): ModuleFailure =>
  values?.hasSecrets && ["Rejected", "Crashed", "CrashedInTraffic"].includes(failure.reason)
    ? { ...failure, message: failure.message.replace(/: .*/s, `: ${unquoted}`) }
    : failure;
