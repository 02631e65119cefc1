// Traces the Envoy filters that `explain` has simulated back to their HTTPFilters and TrafficExtensions.
import { create } from "@bufbuild/protobuf";
import { type Any, AnySchema } from "@bufbuild/protobuf/wkt";
import { type Cause, keyOfOrigin, parseExtensionName, type RequestFilter } from "../../core/ir/index.ts";
import {
  finalScriptNames,
  hostWideResponseGateKind,
  listenerLevelLimitConfig,
  luaFilterContextOf,
  pickerHeaderFilterName,
  respond,
  skipFlagOfFilter,
  withheldBy,
} from "../../filters/index.ts";
import { buildRequestFilter, shrinkClientTable } from "../../xds/index.ts";
import { describeServer } from "./backends.ts";
import {
  displayName,
  type ExplainContext,
  isVisible,
  type ObjectFieldRef,
  originToRef,
  stepSourceOf,
} from "./context.ts";
import { addEvent, type ExplanationDraft } from "./draft.ts";
import { failedConditions, problemStep } from "./problems.ts";
import { findReferences, getStoredObject } from "../overview/index.ts";
import { filterTypeName, type ReplayEvent, type SentResources } from "./replay/index.ts";

const skippedByExceptionText = "is skipped: the request matches one of its exceptions";

/** Whether a step names a filter or an extension only to say that it does not run. */
export const isSkipped = ({ label, text }: { readonly label: string; readonly text: string }): boolean =>
  label === "skipped" || text.endsWith(skippedByExceptionText);

export type FilterSources = {
  readonly isSecret: (config: Any) => boolean;
  /**
   * The errors of the invalid filters, if one of these events comes from a filter that replaces them and rejects all
   * requests.
   */
  readonly causesIn: (events: readonly ReplayEvent[]) => readonly Cause[];
  /** Adds the event with the object that causes it. */
  readonly explainEvent: (draft: ExplanationDraft, event: ReplayEvent) => void;
};

/** Whether Gatewright has added a filter only in support of others. */
const isAuxiliary = (name: string, source: RequestFilter | undefined): boolean =>
  name === "set_filter_state" && source?.filter.endsWith(name) !== true;

/** The HTTPFilter behind a Lua script that runs last in the chain. Filters share it, so only its context tells. */
function ownerOfScript(config: Any, name = ""): ObjectFieldRef | undefined {
  const key = finalScriptNames.includes(name) ? luaFilterContextOf(config)["filter"] : undefined;
  return typeof key === "string" ? { kind: "HTTPFilter", key } : undefined;
}

/** The typed configs that Envoy may be sent for a filter. A rate limit has several variants. */
function configVariantsOf(filter: RequestFilter): readonly (Any | undefined)[] {
  const baseConfigs = buildRequestFilter(filter).map(({ typedConfig }) => create(AnySchema, typedConfig));
  if (filter.counter === undefined) return baseConfigs;
  const inChain = [false, true].map((hasOnlyIpv4Clients) => listenerLevelLimitConfig(filter, hasOnlyIpv4Clients));
  return [...baseConfigs, ...baseConfigs.map(shrinkClientTable), ...inChain];
}

/**
 * Maps the Envoy filters of a simulation back to their objects, by building each of `filters` again and comparing the
 * bytes of its config. `holder` is the listener or rule that has them. The result's `isSecret` says whether a config
 * may hold data that the user must not see.
 */
export function traceFilters(
  context: ExplainContext,
  sent: SentResources,
  filters: readonly RequestFilter[],
  holder: ObjectFieldRef,
): FilterSources {
  const builtConfigs = filters.flatMap((filter) => configVariantsOf(filter).map((config) => ({ filter, config })));
  const filtersWithConfig = ({ typeUrl, value }: Any) =>
    builtConfigs
      .filter(({ config }) => config?.typeUrl === typeUrl && Buffer.from(config.value).equals(value))
      .map(({ filter }) => filter);
  const objectOf = (filter: RequestFilter | undefined): ObjectFieldRef =>
    filter?.origin ? originToRef(filter.origin) : holder;
  const hasSecrets = (ref: ObjectFieldRef) =>
    !isVisible(context, ref) ||
    (ref !== holder &&
      findReferences(ref, getStoredObject(context.store, ref)).some(
        ({ to }) => to.kind === "Secret" || (to.kind === "ConfigMap" && !isVisible(context, to)),
      ));
  return {
    isSecret: (config) => filtersWithConfig(config).map(objectOf).some(hasSecrets),
    causesIn: (events) =>
      events
        .flatMap(({ filter }) => (filter ? filtersWithConfig(filter) : []))
        .flatMap((filter) => (isVisible(context, objectOf(filter)) && filter.causes) || []),
    explainEvent: (draft, event) => {
      if (event.filter === undefined) return addEvent(draft, event);
      const skipped = filters.find((each) => each.except && skipFlagOfFilter(each) === event.name);
      if (skipped !== undefined) {
        // The filter's main gate reports the same.
        if (skipped.config === hostWideResponseGateKind) return;
        const ref = objectOf(skipped);
        const text = `${displayName(context, ref)} ${skippedByExceptionText}`;
        return addEvent(draft, { ...event, text }, stepSourceOf(context, ref));
      }
      const [filter] = filtersWithConfig(event.filter);
      if (isAuxiliary(filterTypeName(event.filter), filter) || event.name === pickerHeaderFilterName) return;
      const extension = parseExtensionName(event.name?.replace(/@.*/, "") ?? "");
      const ref =
        extension === undefined
          ? (ownerOfScript(event.filter, event.name) ?? objectOf(filter))
          : { kind: "TrafficExtension", key: extension };
      if (!isVisible(context, ref))
        return addEvent(draft, {
          ...event,
          refusal: undefined,
          text: event.on
            ? `${event.status ?? "another response"}, if that filter rejects the request`
            : displayName(context, ref),
        });
      if (event.on !== undefined) return addEvent(draft, event);
      const text = effectText(filter, event.text);
      const parts = [
        ref !== holder && displayName(context, ref),
        ...(filter?.servers ?? []).map(({ cluster }) => `asks ${describeServer(context, sent, cluster)}`),
        text,
      ];
      addEvent(draft, { ...event, text: parts.filter(Boolean).join(", ") }, stepSourceOf(context, ref));
      if (extension !== undefined)
        draft.steps.push(
          ...failedConditions(context, ref)
            .slice(0, 1)
            .map((problem) => problemStep(context, ref, problem)),
        );
    },
  };
}

function effectText(filter: RequestFilter | undefined, text: string | undefined): string | undefined {
  if (filter?.filter === respond.name) return "an invalid filter blocks all requests";
  const withheld = filter && withheldBy(filter);
  if (withheld === undefined || text === undefined) return text;
  return `${text}, since HTTPFilter ${keyOfOrigin(withheld)} lacks forwardPassword: true or forwardKey: true`;
}
