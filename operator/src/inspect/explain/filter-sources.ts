// Traces the Envoy filters that `explain` has simulated back to their HTTPFilters and TrafficExtensions.
import { create } from "@bufbuild/protobuf";
import { type Any, AnySchema } from "@bufbuild/protobuf/wkt";
import { type Cause, parseExtensionName, type RequestFilter } from "../../core/ir/index.ts";
import {
  contextOf,
  finalScriptNames,
  hostWideResponse,
  inChainForm,
  pickerHeaderFilter,
  respond,
  skipMarkOfFilter,
} from "../../filters/index.ts";
import { buildRequestFilter, withFewClients } from "../../xds/index.ts";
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

const excepted = "is skipped: the request matches one of its exceptions";

/** Whether a step names a filter or an extension only to say that it does not run. */
export const isSkipped = ({ label, text }: { readonly label: string; readonly text: string }): boolean =>
  label === "skipped" || text.endsWith(excepted);

export type FilterSources = {
  readonly isSecret: (config: Any) => boolean;
  /** Why one of these events refuses all requests in place of invalid filters. */
  readonly causesIn: (events: readonly ReplayEvent[]) => readonly Cause[];
  /** Adds the event with the object that causes it. */
  readonly explainEvent: (draft: ExplanationDraft, event: ReplayEvent) => void;
};

/** Whether Gatewright has added a filter only in support of others. */
const isAuxiliary = (name: string, source: RequestFilter | undefined): boolean =>
  name === "set_filter_state" && source?.filter.endsWith(name) !== true;

/** The HTTPFilter behind a Lua script that runs last in the chain. Filters share it, so only its context tells. */
function ownerOfScript(config: Any, name = ""): ObjectFieldRef | undefined {
  const key = finalScriptNames.includes(name) ? contextOf(config)["filter"] : undefined;
  return typeof key === "string" ? { kind: "HTTPFilter", key } : undefined;
}

/** The configurations in which Envoy can get a filter. A rate limit has several. */
function formsOf(filter: RequestFilter): readonly (Any | undefined)[] {
  const own = buildRequestFilter(filter).map(({ typedConfig }) => create(AnySchema, typedConfig));
  return filter.counter === undefined ? own : [...own, ...own.map(withFewClients), inChainForm(filter)];
}

/** Traces the filters that Envoy is sent back to their objects. `holder` is the listener or rule that has them. */
export function traceFilters(
  context: ExplainContext,
  sent: SentResources,
  filters: readonly RequestFilter[],
  holder: ObjectFieldRef,
): FilterSources {
  const built = filters.flatMap((filter) => formsOf(filter).map((config) => ({ filter, config })));
  const find = ({ typeUrl, value }: Any) =>
    built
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
    isSecret: (config) => find(config).map(objectOf).some(hasSecrets),
    causesIn: (events) =>
      events
        .flatMap(({ filter }) => (filter ? find(filter) : []))
        .flatMap((filter) => (isVisible(context, objectOf(filter)) && filter.causes) || []),
    explainEvent: (draft, event) => {
      if (event.filter === undefined) return addEvent(draft, event);
      const skipped = filters.find((each) => each.except && skipMarkOfFilter(each) === event.name);
      if (skipped !== undefined) {
        // The filter's main gate reports the same.
        if (skipped.config === hostWideResponse) return;
        const ref = objectOf(skipped);
        const text = `${displayName(context, ref)} ${excepted}`;
        return addEvent(draft, { ...event, text }, stepSourceOf(context, ref));
      }
      const [filter] = find(event.filter);
      if (isAuxiliary(filterTypeName(event.filter), filter) || event.name === pickerHeaderFilter) return;
      const extension = parseExtensionName(event.name?.replace(/@.*/, "") ?? "");
      const ref =
        extension === undefined
          ? (ownerOfScript(event.filter, event.name) ?? objectOf(filter))
          : { kind: "TrafficExtension", key: extension };
      if (!isVisible(context, ref))
        return addEvent(draft, {
          ...event,
          text: event.on
            ? `${event.status ?? "another response"}, if that filter rejects the request`
            : displayName(context, ref),
        });
      if (event.on !== undefined) return addEvent(draft, event);
      const text = filter?.filter === respond.name ? "an invalid filter blocks all requests" : event.text;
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
