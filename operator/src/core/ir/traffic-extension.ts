// The IR of TrafficExtensions: users' Lua, wasm or dynamic modules in Envoy's filter chains. Those in the phase
// AUTHN or AUTHZ are guards.
import { objectKey } from "../kubernetes-facts/index.ts";
import type { ScriptFailClosedMode, ScriptLimitOverrides } from "./lua-sandbox.ts";
import type { Origin } from "./origin.ts";

/** The entries of every HTTP filter chain in which TrafficExtensions run, in their order. */
export const httpStages = ["authn", "authz", "last"] as const;

export type HttpStage = (typeof httpStages)[number];

/** A TrafficExtension as the proxies of one class run it. */
export type TrafficExtension = {
  readonly origin: Origin;
  readonly stage: HttpStage | "network";
  /**
   * Set for an extension of the network stage. `isGuard` means that its phase is AUTHN or AUTHZ: open connections must
   * then be drained when it changes.
   */
  readonly network?: { readonly isGuard: boolean; readonly failsOpen: boolean };
  /**
   * Set if a Gateway runs the extension for a Service. It then runs in the stage `last`, and only for requests whose
   * route has marked them with `key`, the key of the TrafficExtension.
   */
  readonly ofService?: { readonly key: string; readonly isGuard: boolean };
  /** Set if some requests skip the extension: the TrafficExtension's key, which their mark names. */
  readonly skipKey?: string;
  readonly code: ExtensionCode;
  /** Names of the clusters that the code may call. */
  readonly callouts: readonly string[];
};

export type ExtensionCode =
  /** `closesAt` is for a script that is not a guard. A guard fails closed at any error. `config` is JSON. */
  | ({
      readonly kind: "lua";
      readonly source: string;
      readonly closesAt?: ScriptFailClosedMode;
      readonly config?: string;
    } & ScriptLimitOverrides)
  | WasmCode
  | NativeCode
  /** The first download has just started, and a new listener waits for it. */
  | { readonly kind: "pending" }
  /** The code cannot run, so traffic passes, is denied, or gets 500. */
  | { readonly kind: "allow" | "deny" | "error" };

/** A module's file, which the operator has verified and serves to Envoys. */
export type ModuleFile = { readonly url: string; readonly cluster: string; readonly sha256: string };

export type WasmCode = {
  readonly kind: "wasm";
  readonly file: ModuleFile;
  readonly rootId: string;
  /** The plugin's configuration as JSON, or empty. */
  readonly config: string;
  /** Envoy restarts a plugin after a crash, unless it fails open. */
  readonly failStrategy: "FAIL_CLOSE" | "FAIL_OPEN" | "FAIL_RELOAD";
  readonly env: Readonly<Record<string, string>>;
  /** Variables that the plugin gets from Envoy's environment. */
  readonly hostEnv: readonly string[];
  /** Whether the code comes from the root namespace, which gives it more rights. */
  readonly isPrivileged: boolean;
};

export type NativeCode = {
  readonly kind: "native";
  readonly file: ModuleFile;
  readonly filterName: string;
  /** The module's configuration as JSON, or empty. */
  readonly config: string;
  readonly doNotClose: boolean;
  readonly loadGlobally: boolean;
};

/** A route's own configuration for a dynamic module. */
export type ModuleOverride = {
  /** The HTTPFilter or EnvoyFilter. */
  readonly origin: Origin;
  /** The `extensionName` of the TrafficExtension. */
  readonly extension: string;
  readonly config: string;
  /** The name of the filter within the module. By default it is the one that the extension names. */
  readonly filterName?: string;
  /** The builds of the module that get this configuration. Empty where the module does not run. */
  readonly builds: readonly NativeCode[];
};

const extensionNamePrefix = "extensions.istio.io/trafficextension/";

/** The name of a TrafficExtension's filter in Envoy, as in Istio. */
export const extensionName = ({ namespace, name }: Pick<Origin, "namespace" | "name">): string =>
  `${extensionNamePrefix}${namespace}.${name}`;

export const isGuardExtension = ({ stage, network, ofService }: TrafficExtension): boolean =>
  (network ?? ofService)?.isGuard ?? stage !== "last";

/** The key under which a filter chain's metadata has the version of a guard of the network stage. */
export const networkGuardMetadataKey = (filter: string): string => `guard ${filter}`;

/** The suffix of a dynamic module's filter name, which identifies its build. */
export const buildSuffix = ({ sha256 }: Pick<ModuleFile, "sha256">): string => `@${sha256.slice(0, 12)}`;

export const withoutBuildSuffix = (filter: string): string => filter.replace(/@\w+$/, "");

/** `namespace/name` of the TrafficExtension; undefined for the name of another filter. */
export function parseExtensionName(filter: string): string | undefined {
  if (!filter.startsWith(extensionNamePrefix)) return undefined;
  const [namespace = "", ...name] = filter.slice(extensionNamePrefix.length).split(".");
  return objectKey(namespace, name.join("."));
}

/**
 * The variable in a wasm plugin's environment that lists its `callouts`, separated by commas. `serve/relay` restricts
 * the plugin's calls to these clusters.
 */
export const calloutsVariable = "GATEWRIGHT_CLUSTERS";
