// Decides which TrafficExtensions run at each workload (a Gateway, or a Service in the mesh), in which order, and with
// which code or fail strategy.
import { hash } from "node:crypto";
import type { TrafficExtension as Stated, TrafficExtensionSpec } from "@gatewright/crd-types/extensions/v1alpha1";
import type {
  ConfigurationKey,
  ExtensionCode,
  FilterException,
  NativeCode,
  TrafficExtension,
} from "../../core/ir/index.ts";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { isScriptOverLimit } from "../../core/envoy-facts/index.ts";
import type { ModuleState, ModuleValues, ReadyModule, RouteSettings, WantedModule } from "../../modules/index.ts";
import { type Store, storeKeyOf } from "../../core/store/index.ts";
import { bytesOfSize, limitsOfNamespace, scriptLimitsIn } from "../../filters/index.ts";
import { createdAt } from "../created-at.ts";
import { objectVersionOf, quarantineKeyIn, type TranslationInputs } from "../inputs.ts";
import { failsClosedOn, hasGuardPhase, refusesWithoutPhase } from "./phase.ts";
import type { ExtensionPlan, ExtensionPlans } from "./plans.ts";
import { matchedPorts, portsForServices, type WorkloadSelection } from "./selection.ts";
import type { ExtensionWorkload } from "./workloads.ts";
import { valuesVersionOf } from "./values.ts";
import { extensionCodeOf } from "./wanted-module.ts";

export type RunningExtension = {
  readonly extension: TrafficExtension;
  /**
   * Set while the code is being downloaded. During the `first` download, `extension` applies the fail strategy; during
   * a `later` one, it runs the previous code.
   */
  readonly download: "first" | "later" | undefined;
  readonly isGuard: boolean;
  /**
   * Set for a Service's guard that the Gateway's class does not allow. The rules that forward to that Service fail
   * closed, and the listener stays as it is, so that a team without the right to run code cannot affect the requests of
   * others.
   */
  readonly closesRules?: boolean;
  /** Whether the extension's class requires signatures. */
  readonly needsSignature: boolean;
  readonly ports: readonly number[];
  /** The requests that skip the extension, also while its code cannot run. */
  readonly except: readonly FilterException[] | undefined;
  readonly bufferBytes: number;
  /**
   * The builds of a native module that must get the overrides of routes: the current build and, while Envoys switch,
   * earlier ones.
   */
  readonly builds: readonly NativeCode[];
  /** The overrides that a test Envoy has not yet loaded with each of the `builds`. */
  readonly withheld: readonly RouteSettings[];
};

const phases = ["AUTHN", "AUTHZ", "STATS", "UNSPECIFIED"];

export const servingModule = (state: ModuleState | undefined): ReadyModule | undefined =>
  state?.kind === "ready" ? state : state?.previous;

/**
 * Identifies the version of an extension to which a rejection refers (`RejectedConfig.content`). It includes the module's
 * code and values, so that new ones get another chance even if the extension was not edited.
 */
export function extensionVersionId(object: Stated, modules: TranslationInputs["modules"], store?: Store): string {
  const served = [...(modules?.get(storeKeyOf(object))?.values() ?? [])].flatMap((state) => servingModule(state) ?? []);
  const codeHashes = served.map(({ sha256, settings }) => hash("sha256", `${sha256}${settings}`).slice(0, 8));
  return [objectVersionOf(object), ...codeHashes.toSorted(), ...(store ? valuesVersionOf(object, store) : [])].join(
    "+",
  );
}

/**
 * The error with which the Envoys of `proxy` reject the current version of the extension, if they do. A rejection that
 * a replica of an earlier release has recorded names no configuration, and counts for all.
 */
export function extensionRejectionOf(
  object: Stated,
  proxy: ConfigurationKey,
  { quarantine, modules, store }: TranslationInputs,
): string | undefined {
  const key = `TrafficExtension ${storeKeyOf(object)}`;
  const rejections = [quarantineKeyIn(key, proxy), key].flatMap((each) => quarantine.get(each) ?? []);
  return rejections.find(({ content }) => content === extensionVersionId(object, modules, store))?.message;
}

/**
 * The fallback for code that cannot run. Lua has no fail strategy, so its phase and its text decide. After a
 * `rejection` by Envoy at a limit, a script fails as it would in a request.
 */
export function failStrategyOf(spec: TrafficExtensionSpec, rejection?: string): "allow" | "deny" | "error" {
  const module = spec.wasm ?? spec.dynamicModule;
  if (module !== undefined) return module.failStrategy === "FAIL_OPEN" ? "allow" : "deny";
  if (hasGuardPhase(spec) || refusesWithoutPhase(spec)) return "error";
  return rejection !== undefined && failsClosedOn(spec) && isScriptOverLimit(rejection) ? "error" : "allow";
}

/** Whether an extension is meant to refuse requests, and fails closed. */
export const isGuardingExtension = (spec: TrafficExtensionSpec): boolean =>
  (hasGuardPhase(spec) || refusesWithoutPhase(spec)) && failStrategyOf(spec) !== "allow";

/** An extension that its class does not allow is left out, unless it is a guard. */
export const isExtensionOmitted = ({ kind }: ExtensionPlan, spec: TrafficExtensionSpec): boolean =>
  kind === "forbidden" && !isGuardingExtension(spec);

function stageOf({ phase, wasm, dynamicModule }: TrafficExtensionSpec): TrafficExtension["stage"] {
  if ((wasm ?? dynamicModule)?.type === "NETWORK") return "network";
  return phase === "AUTHN" ? "authn" : phase === "AUTHZ" ? "authz" : "last";
}

const valuesOf = (state: ModuleState | undefined, wanted: WantedModule | undefined) => state?.values ?? wanted?.values;

const overridableBuilds = (module: ReadyModule | undefined, values: ModuleValues | undefined): readonly NativeCode[] =>
  [...(module?.replaced?.toReversed() ?? []), module]
    .map((build) => (build?.acceptsRouteConfig ? extensionCodeOf(build, values) : undefined))
    .filter((build) => build?.kind === "native");

const emptyPlan: ExtensionPlan & { kind: "valid" } = { kind: "valid", callouts: [] };

const bufferBytesOf = ({ spec: { bufferSize = "0" } }: Stated, plan: ExtensionPlan): number =>
  plan.kind === "valid" ? bytesOfSize(bufferSize) : 0;

export function createRunningExtensions(
  graph: Graph,
  inputs: TranslationInputs,
  {
    sites,
    bySite,
    plans,
  }: Pick<WorkloadSelection, "bySite"> & { readonly sites: Table<ExtensionWorkload>; readonly plans: ExtensionPlans },
): Table<readonly RunningExtension[]> {
  function codeFor(
    workload: ExtensionWorkload,
    object: Stated,
    plan: ExtensionPlan,
    state: ModuleState | undefined,
  ): ExtensionCode | undefined {
    if (plan.kind !== "valid") return undefined;
    const { metadata, spec } = object;
    const rejection = extensionRejectionOf(object, workload.proxy, inputs);
    if (rejection !== undefined) return { kind: failStrategyOf(spec, rejection) };
    if (spec.lua) {
      const { settings } = scriptLimitsIn({ trafficExtensions: workload.policy.trafficExtensions ?? {} });
      const [limits, closesAt] = [limitsOfNamespace(settings, metadata.namespace ?? ""), failsClosedOn(spec)];
      return {
        kind: "lua",
        source: spec.lua.inlineCode,
        ...limits,
        ...(closesAt && { closesAt }),
        ...(plan.config !== undefined && { config: plan.config }),
      };
    }
    const module = servingModule(state);
    return module && extensionCodeOf(module, valuesOf(state, plan.wanted));
  }

  function runningAt(workload: ExtensionWorkload, object: Stated): readonly RunningExtension[] {
    const plan = plans.get(storeKeyOf(object))?.get(workload.policy.className);
    if (plan === undefined || isExtensionOmitted(plan, object.spec)) return [];
    const { namespace = "", name = "" } = object.metadata;
    const state = inputs.modules?.get(storeKeyOf(object))?.get(workload.policy.className);
    const code = codeFor(workload, object, plan, state) ?? { kind: failStrategyOf(object.spec) };
    const { callouts, except, wanted } = plan.kind === "valid" ? plan : emptyPlan;
    const builds = code.kind === "native" ? overridableBuilds(servingModule(state), valuesOf(state, wanted)) : [];
    const origin = { kind: "TrafficExtension", namespace, name };
    const stage = stageOf(object.spec);
    const network = { isGuard: hasGuardPhase(object.spec), failsOpen: failStrategyOf(object.spec) === "allow" };
    const own = { origin, code, callouts };
    const extension = {
      ...own,
      stage,
      ...(stage === "network" && { network }),
      ...(except && { skipKey: storeKeyOf(object) }),
    };
    const download = state?.kind !== "pending" ? undefined : state.previous === undefined ? "first" : "later";
    const common = {
      download,
      except,
      isGuard: network.isGuard,
      needsSignature: workload.policy.delivery.signatures !== undefined,
      bufferBytes: bufferBytesOf(object, plan),
      builds,
      withheld: state?.withheld ?? [],
    } as const;
    const ofService = { key: storeKeyOf(object), isGuard: network.isGuard };
    const all: readonly RunningExtension[] = [
      { ...common, extension, ports: matchedPorts(object, workload) },
      {
        ...common,
        extension: { ...own, stage: "last", ofService },
        ports: portsForServices(object, workload),
        closesRules: plan.kind === "forbidden",
      },
    ];
    return all.filter(({ ports }) => ports.length > 0);
  }

  return graph.map("runningExtensions", {
    from: bySite,
    compute: (keys, key): readonly RunningExtension[] | undefined => {
      const workload = sites.get(key);
      const objects = keys.flatMap((each) => inputs.store.objects.TrafficExtension.get(each) ?? []);
      return (
        workload && objects.toSorted(compareExtensionsAt(workload)).flatMap((object) => runningAt(workload, object))
      );
    },
  });
}

const phaseOf = ({ spec }: Stated): number => phases.indexOf(spec.phase ?? "UNSPECIFIED");
const priorityOf = ({ spec }: Stated): number => spec.priority ?? -(2 ** 32);

const compareExtensionsAt =
  ({ namespace }: ExtensionWorkload) =>
  (left: Stated, right: Stated): number =>
    phaseOf(left) - phaseOf(right) ||
    priorityOf(right) - priorityOf(left) ||
    Number(right.metadata.namespace === namespace) - Number(left.metadata.namespace === namespace) ||
    compareText(createdAt(left), createdAt(right)) ||
    compareText(storeKeyOf(left), storeKeyOf(right));
