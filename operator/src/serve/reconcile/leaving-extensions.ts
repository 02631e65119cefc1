// Decides which old TrafficExtensions keep running beside the new ones while Envoys apply an edit, so that no request
// misses a guard (an extension that authenticates or refuses). A stage is one ECDS resource with extensions.
import { extensionName, httpStages, isGuardExtension, type TrafficExtension } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";

type ExtensionList = readonly TrafficExtension[];

export type ExtensionEdit = {
  /** What was published last. */
  readonly before: ExtensionList;
  readonly next: ExtensionList;
  /** Whether no other change is in flight to the listener's Envoys. */
  readonly isAlone: boolean;
  /** Whether the edit also changes virtual hosts, which Envoy gets after their route table. */
  readonly changesHosts: boolean;
  /**
   * When routes override the extension's settings, relative to the edit. With `throughout`, the route table has its own
   * instance of the filter, so the old version can run beside the new one only under another name.
   */
  readonly overridden: (extension: TrafficExtension) => "never" | "before" | "after" | "throughout";
  readonly isRejected: (extension: TrafficExtension) => boolean;
};

export const withoutExtensions = (extensions: ExtensionList, others: ExtensionList): ExtensionList =>
  extensions.filter((each) => !others.some((other) => deepEqual(each, other)));

const hasSameName = (left: TrafficExtension, right: TrafficExtension): boolean =>
  extensionName(left.origin) === extensionName(right.origin);

const findCounterpart = (extension: TrafficExtension, extensions: ExtensionList): TrafficExtension | undefined =>
  extensions.find((each) => each.stage === extension.stage && hasSameName(each, extension));

/** Whether a dynamic module's default settings change, which apply to the routes without an override. */
const changesDefaultConfig = ({ code: old }: TrafficExtension, { code: next }: TrafficExtension): boolean =>
  old.kind === "native" && next.kind === "native" && (old.config !== next.config || old.filterName !== next.filterName);

/**
 * The extensions that a listener runs until its Envoys have applied an edit: the new ones, plus each old one that may
 * be a guard whose replacement is in another resource, and so may arrive later.
 */
export function extensionsDuringEdit(edit: ExtensionEdit): ExtensionList {
  const { before, isAlone, changesHosts, overridden, isRejected } = edit;
  const next = isAlone ? edit.next : deferNewModuleBuilds(edit);
  const outgoing = withoutExtensions(before, next).filter((old) => {
    if (old.code.kind === "allow" || old.code.kind === "pending") return false;
    const edited = findCounterpart(old, next);
    if (edited === undefined) return true;
    if (old.stage === "network" || isRejected(old)) return false;
    if (edited.code.kind !== old.code.kind) return true;
    if (overridden(old) === "throughout")
      return isGuardExtension(old) && changesHosts && changesDefaultConfig(old, edited);
    return overridden(old) !== "never" || isGuardExtension(old);
  });
  const added = withoutExtensions(next, before);
  // Envoy applies all changes of one stage at once, so an edit within one stage needs no overlap.
  const isAtomic = added.every(({ stage }) => stage !== "network" && outgoing.every((old) => old.stage === stage));
  if (outgoing.length === 0 || (isAlone && isAtomic)) return next;

  const isReplacedByTable = (old: TrafficExtension) =>
    overridden(old) === "after" ||
    (overridden(old) === "throughout" && findCounterpart(old, next)?.code.kind === "native");
  return [...httpStages, "network"].flatMap((stage) => {
    const inStage = (extensions: ExtensionList) => extensions.filter((each) => each.stage === stage);
    const merged = [...inStage(next)];
    let insertIndex = 0;
    for (const old of inStage(before))
      if (outgoing.includes(old))
        merged.splice(insertIndex++, 0, isReplacedByTable(old) ? withTemporaryName(old) : old);
      else insertIndex = merged.findIndex((each) => deepEqual(each, old)) + 1 || insertIndex;
    return merged;
  });
}

/**
 * Renames a module, so that its default holds for all routes. Under its own name, the new route table would replace it
 * before the virtual hosts with the overrides have arrived.
 */
const withTemporaryName = (extension: TrafficExtension): TrafficExtension =>
  extension.code.kind === "native"
    ? { ...extension, origin: { ...extension.origin, name: `${extension.origin.name}~` } }
    : extension;

/**
 * Keeps the earlier build of a module with overrides for now, if its stage has other changes too. The new build would
 * make the stage wait for the routes, but those other changes must arrive before the routes. A guard's new default is
 * such a change, since the routes may drop an override that it replaces. So it comes first, under another name.
 */
function deferNewModuleBuilds({ before, next, changesHosts, overridden }: ExtensionEdit): ExtensionList {
  const earlierBuildOf = (extension: TrafficExtension) => {
    const old = findCounterpart(extension, before);
    return extension.code.kind === "native" &&
      old?.code.kind === "native" &&
      old.code.file.sha256 !== extension.code.file.sha256 &&
      ["after", "throughout"].includes(overridden(old))
      ? old
      : undefined;
  };
  const others = withoutExtensions(next, before).filter((each) => earlierBuildOf(each) === undefined);
  return next.flatMap((each) => {
    const old = earlierBuildOf(each);
    if (old === undefined) return each;
    if (changesHosts && overridden(old) === "throughout" && isGuardExtension(old) && changesDefaultConfig(old, each))
      return [old, withTemporaryName(each)];
    return others.some(({ stage }) => stage === each.stage) ? old : each;
  });
}
