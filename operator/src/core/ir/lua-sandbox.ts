// Describes the sandbox of users' Lua scripts: its globals and limits. Nothing leads to a file, process or native code.
import type { Origin } from "./origin.ts";

/** The globals that a script gets unchanged. */
export const plainLuaGlobals: readonly string[] =
  `_VERSION assert bit collectgarbage coroutine error gcinfo ipairs math next pairs pcall print rawequal
  rawget rawlen rawset select setmetatable string table tonumber tostring type unpack xpcall`.split(/\s+/);

/** The names of all globals that a script has. */
export const luaGlobals: readonly string[] = [
  ...plainLuaGlobals,
  ..."_G EnvoyTimestampResolution getmetatable load loadstring os require".split(" "),
];

export const luaOsFunctions: readonly string[] = ["clock", "date", "difftime", "time"];

export const luaModules: readonly string[] = "bit coroutine json math os string table table.clear table.new".split(" ");

/** Filter state that selects routes and addresses has these prefixes. */
export const reservedStatePrefixes: readonly string[] = ["envoy.", "gatewright."];

/** The name of an object's script in errors, logs and statistics. No namespace has a `_`, so the kinds share no name. */
export const scriptNameOf = ({ kind, namespace, name }: Origin): string =>
  `${kind === "HTTPFilter" ? "httpfilter_" : ""}${namespace}.${name}`;

/** Envoy stops a user's script if it exceeds this many instructions in one run, or this much memory in one thread. */
export type ScriptLimits = { readonly instructions: number; readonly memoryBytes: number };

export const defaultScriptLimits: ScriptLimits = { instructions: 10_000_000, memoryBytes: 64 * 2 ** 20 };

/** The limits of one script, if they are not the default ones. An exempt script has none, and gets LuaJIT's compiler. */
export type ScriptLimitOverrides = { readonly limits?: ScriptLimits; readonly isExempt?: true };

/** When a script's request gets 500: at any `error`, which includes a limit, or only at a `limit`. */
export type ScriptFailClosedMode = "error" | "limit";

/** An Envoy of the configuration `proxy` has stopped a script at one of its `limits`. */
export type ScriptLimitViolation = {
  readonly proxy: string;
  readonly limit: "instructions" | "memory";
  readonly limits: ScriptLimits;
};
