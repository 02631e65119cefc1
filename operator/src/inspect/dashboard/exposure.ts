// Serves the dashboard's table of `gatewright exposure`: which requests reach which backends, past which checks.
import { namespaceOf, type ObjectFieldRef } from "../overview/index.ts";
import { buildExposureTable, type Exposure, type ExposureEntry, listExposureEntries } from "../review/index.ts";
import type { ModelOptions } from "./model/model.ts";
import { redactText } from "./redact.ts";
import type { MayRead, Viewer } from "./viewer.ts";

/** The maximum number of lines that a page gets. */
const maxLines = 10_000;

/** All viewers share one computation, and each gets the lines that they may see. */
export function createExposureHandler({
  reconciler,
}: Pick<ModelOptions, "reconciler">): (viewer: Viewer) => Promise<Exposure> {
  const { translation, store, xds, ir, read } = reconciler;
  const inputs = [ir.virtualHosts, ir.listeners, ir.clusters, translation.rules].map((table) => table.watch());
  let served: readonly ExposureEntry[] | undefined;
  let isOutdated = false;
  let nextRunMs = 0;
  reconciler.onRound(() => {
    if (inputs.filter((changes) => changes.take().size > 0).length > 0) isOutdated = true;
  });

  // After a computation, the result is reused for nine times as long as that took, so this takes at most a tenth of the
  // operator's time.
  function currentEntries(): readonly ExposureEntry[] {
    const startMs = performance.now();
    if (served !== undefined && (!isOutdated || startMs < nextRunMs)) return served;
    served = listExposureEntries({ ...translation, store, xds });
    isOutdated = false;
    nextRunMs = startMs + 10 * (performance.now() - startMs);
    return served;
  }

  return async (viewer) => {
    const all = await read(currentEntries);
    const visible = await viewer.see((mayRead) => all.flatMap((each) => redactExposureEntry(each, mayRead) ?? []));
    return { ...buildExposureTable(visible, maxLines), gaps: [], notes: [] };
  };
}

/** Undefined if the viewer may not see the line's rule. Otherwise hides the names of other namespaces' objects. */
export function redactExposureEntry(served: ExposureEntry, mayRead: MayRead): ExposureEntry | undefined {
  const { line, rule, named, backends } = served;
  // A line without a rule may concern routes of any namespace. So may the host of a fallback rule.
  const namespace = namespaceOf(rule?.key ?? "");
  if (!mayRead(rule?.kind ?? "HTTPRoute", namespace) || (served.isFallback && !mayRead("HTTPRoute", "")))
    return undefined;
  const maySeeName = ({ kind, key }: ObjectFieldRef) =>
    namespaceOf(key) === namespace || mayRead(kind, namespaceOf(key));
  const hiddenNames = [...named].flatMap(([name, ref]) => (ref === undefined || maySeeName(ref) ? [] : name));
  const redactNames = (text: string) =>
    hiddenNames.reduce((rest, name) => rest.replaceAll(name, "another namespace"), text);
  const redactCause = (cause: string) =>
    redactText(cause, ({ kind, ...object }) => maySeeName({ kind, key: `${object.namespace}/${object.name}` }));
  const { gateway = "", remark, ...rest } = line;
  return {
    ...served,
    backends: backends.filter(maySeeName),
    line: {
      ...rest,
      ...(maySeeName({ kind: "Gateway", key: gateway }) && { gateway }),
      // Both may quote the matches of other namespaces' rules.
      ...(remark && { remark: "gatewright exposure says why" }),
      except: [],
      when: mayRead("HTTPFilter", "")
        ? line.when
        : line.when.map((text) => text.replaceAll(/from [\da-f.:]+\/\d+/g, "from some addresses")),
      answer: redactNames(line.answer),
      backends: line.backends.map(redactNames),
      guards: line.guards.map(redactNames),
      otherGuards: line.otherGuards.map(redactNames),
      ...(line.causes && { causes: line.causes.map(redactCause) }),
      ...(line.errorPages && { errorPages: line.errorPages.map(redactNames) }),
    },
  };
}
