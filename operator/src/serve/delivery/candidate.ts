// Describes the input and the result of a trial: a test load of a Wasm or dynamic module in an Envoy without traffic.
import { calloutsVariable, type NativeCode, type WasmCode } from "../../core/ir/index.ts";
import { messageOf } from "../../core/lib/index.ts";
import {
  filledSettings,
  type ModuleFailure,
  type ReadyModule,
  redactModuleFailure,
  type RouteSettings,
  type WantedModule,
} from "../../modules/index.ts";
import { buildCapabilities } from "../../xds/native/index.ts";
import type { Revision, TrialVerdict } from "./trial-record.ts";

/** A module that is ready for its trial: a verified file with its settings. */
export type TrialCandidate = (
  | Omit<NativeCode, "file" | "kind">
  | { readonly plugin: ReturnType<typeof pluginConfigForTrial> }
) & {
  readonly wanted: WantedModule;
  readonly use: Revision["use"];
  /** The CPU architecture that the file is for. Default: that of the policy. */
  readonly architecture?: string;
  readonly sha256: string;
  /** The module's file, in the cache of this process. */
  readonly path: string;
  readonly overrides?: readonly RouteSettings[];
  /** How many of its trials have timed out before. */
  readonly repeats?: number;
};

/**
 * Loads a module in an Envoy that serves no traffic. Resolves to undefined if the module loads, or else to the failure.
 * Rejects if no such Envoy can run. `onWait` is called with what keeps that Envoy from starting, or with "" if nothing
 * does.
 */
export type TryModule = (
  candidate: TrialCandidate,
  signal: AbortSignal,
  onWait?: (what: string) => void,
) => Promise<ModuleFailure | undefined>;

export function trialCandidateOf(wanted: WantedModule, build: ReadyModule, path: string): TrialCandidate {
  const { sha256, settings = "{}", startsThreads = false } = build;
  const code: Omit<NativeCode, "file"> | Omit<WasmCode, "file"> = JSON.parse(filledSettings({ ...wanted, settings }));
  const file = { wanted, use: wanted.request.use, sha256, path };
  if (code.kind === "wasm") return { ...file, plugin: pluginConfigForTrial(code, wanted) };
  return { ...code, doNotClose: code.doNotClose || startsThreads, ...file };
}

/**
 * Returns the verdict of a trial. One that could not run gives `untried` with the reason: that is not a failure, and
 * blocks nothing.
 */
export const trialVerdictOf = (trial: ReturnType<TryModule>, { wanted }: TrialCandidate): Promise<TrialVerdict> =>
  trial.then(
    (failure) => {
      if (failure === undefined) return {};
      return failedForLackOfBackends(failure, wanted)
        ? { untried: "it needs a backend to start" }
        : { failure: redactModuleFailure(failure, wanted) };
    },
    (error: unknown) => ({ untried: messageOf(error) }),
  );

/**
 * Envoy's PluginConfig for a trial, without the code. The plugin may make no calls, because a trial loads the original
 * file, into which `restrictCalls` has not put its checks.
 */
function pluginConfigForTrial(code: Omit<WasmCode, "file">, { request, callouts = [] }: WantedModule) {
  const { rootId, config, env, hostEnv, isPrivileged } = code;
  const keyValues = { ...env, ...(callouts.length > 0 && { [calloutsVariable]: callouts.join(",") }) };
  return {
    name: request.requester.replace(/^.* /, "").replace("/", "."),
    rootId,
    ...(config !== "" && {
      configuration: { "@type": "type.googleapis.com/google.protobuf.StringValue", value: config },
    }),
    capabilityRestrictionConfig: buildCapabilities({ call: false, isPrivileged }),
    vmConfig: { runtime: "envoy.wasm.runtime.v8", environmentVariables: { keyValues, hostEnvKeys: hostEnv } },
  };
}

/** Whether the plugin may have failed only because a trial has no backends. */
const failedForLackOfBackends = ({ message }: ModuleFailure, { callouts = [] }: WantedModule): boolean =>
  callouts.length > 0 && /restricted proxy-wasm capability: proxy_(http|grpc)_/.test(message);
