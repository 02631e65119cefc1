// Reads the instruction and memory limits for users' Lua scripts from the MeshConfig of a GatewayClass.
import { hash } from "node:crypto";
import type { MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import { defaultScriptLimits, type ScriptLimitOverrides, type ScriptLimits } from "../../core/ir/index.ts";
import { bytesOfSize, type FilterClassSettings } from "../kit/index.ts";

export type ClassScriptLimits = ScriptLimits & { readonly exemptNamespaces?: readonly string[] };

export function scriptLimitsIn({
  trafficExtensions,
}: MeshConfigSpec): FilterClassSettings<ClassScriptLimits | undefined> {
  const configured = trafficExtensions?.luaLimits;
  if (configured === undefined) return { settings: undefined, problems: [] };
  const { instructions = defaultScriptLimits.instructions, memory = defaultScriptLimits.memoryBytes } = configured;
  const exempt = configured.exemptNamespaces && { exemptNamespaces: configured.exemptNamespaces };
  const memoryBytes = Math.floor(bytesOfSize(memory));
  if (memoryBytes >= 2 ** 20 && memoryBytes <= 2 ** 30)
    return { settings: { instructions, memoryBytes, ...exempt }, problems: [] };
  const message = `${memory} is not a size from 1Mi to 1Gi; the default applies`;
  return {
    settings: { ...defaultScriptLimits, instructions, ...exempt },
    problems: [{ field: "trafficExtensions.luaLimits.memory", message }],
  };
}

export function limitsOfNamespace(classLimits: ClassScriptLimits | undefined, namespace: string): ScriptLimitOverrides {
  if (classLimits === undefined) return {};
  const { exemptNamespaces = [], ...limits } = classLimits;
  return exemptNamespaces.includes("*") || exemptNamespaces.includes(namespace) ? { isExempt: true } : { limits };
}

/** A number above 0 that changes with a script's text and limits. Envoy reports it when it stops the script. */
export const scriptVersionOf = (source: string, { instructions, memoryBytes }: ScriptLimits): number =>
  1 + hash("sha256", `${instructions} ${memoryBytes} ${source}`, "buffer").readUIntBE(0, 3);
