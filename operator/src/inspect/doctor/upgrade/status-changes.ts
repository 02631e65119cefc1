// Compares the statuses that the running release has stored with those that this release would write. Only the
// conditions count that say what is served, and that depend neither on Envoy nor on a fetch.
import { fieldOf, type Fields, fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { isStoredKind, type StoredKind, storedKinds } from "../../../core/store/index.ts";
import type { RequestChange, TranslatedCluster } from "./change.ts";

const comparedTypes = ["Accepted", "ResolvedRefs", "PartiallyInvalid", "Conflicted", "DefaultGateway"];
/** A status leaves these out while they are False. */
const absentIfFalse = new Set(["PartiallyInvalid", "Conflicted"]);

/** The conditions of an object itself, or those at one of its listeners, parents or ancestors. */
type Place = { readonly conditions: readonly Fields[]; readonly isParent?: boolean };

type Options = {
  readonly controllerName: string;
  /** If so, a route without a status may be outside of the operator's namespaces. */
  readonly watchesSomeNamespaces: boolean;
};

export function findStatusChanges(translated: TranslatedCluster, options: Options): readonly RequestChange[] {
  const { store, statuses } = translated;
  const { controllerName, watchesSomeNamespaces } = options;
  function changesOf(kind: StoredKind, key: string): readonly string[] {
    const object = store.objects[kind].get(key);
    const placesOf = (status: unknown) => placesIn(status, controllerName, object?.metadata.namespace);
    const [stored, wanted] = [fieldOf(object, "status"), statuses.get(`${kind} ${key}`)?.status];
    const [before, after] = [placesOf(stored), placesOf(wanted)];
    const generation = object?.metadata.generation;
    const isOutdated = ({ observedGeneration = generation }: Fields) => observedGeneration !== generation;
    if (before.values().some(({ conditions }) => conditions.some(isOutdated))) return [];
    return [...new Set([...before.keys(), ...after.keys()])].flatMap((name) => {
      const [was, will] = [before.get(name), after.get(name)];
      if (was && will) return conditionChanges(was, will).map((each) => `${name && `at ${name}, `}${each}`);
      if (was?.isParent && isAccepted(was)) return `it would no longer attach to ${name}`;
      return will?.isParent && isAccepted(will) && !watchesSomeNamespaces ? `it would attach to ${name}` : [];
    });
  }
  return Object.keys(storedKinds)
    .filter(isStoredKind)
    .flatMap((kind) =>
      [...store.objects[kind].keys()].flatMap((key) => changesOf(kind, key).map((what) => ({ kind, key, what }))),
    );
}

function placesIn(status: unknown, controllerName: string, namespace?: string): ReadonlyMap<string, Place> {
  const placeOf = (entry: unknown): Place => ({ conditions: listOf(fieldOf(entry, "conditions")).map(fieldsOf) });
  const ours = (field: string) =>
    listOf(fieldOf(status, field)).filter(
      (each) => (fieldOf(each, "controllerName") ?? controllerName) === controllerName,
    );
  return new Map<string, Place>([
    ["", placeOf(status)],
    ...ours("listeners").map((each) => [`listener ${textOf(fieldOf(each, "name"))}`, placeOf(each)] as const),
    ...ours("ancestors").map((each) => [formatRef(fieldOf(each, "ancestorRef"), namespace), placeOf(each)] as const),
    ...ours("parents").map(
      (each) => [formatRef(fieldOf(each, "parentRef"), namespace), { ...placeOf(each), isParent: true }] as const,
    ),
  ]);
}

function formatRef(ref: unknown, ownNamespace: string | undefined): string {
  const { kind = "Gateway", namespace = ownNamespace, name, sectionName, port } = fieldsOf(ref);
  const join = (parts: readonly unknown[], separator: string) => parts.filter(Boolean).map(String).join(separator);
  return `${textOf(kind)} ${join([join([namespace, name], "/"), sectionName, port], ":")}`;
}

const isAccepted = ({ conditions }: Place): boolean =>
  conditions.some(({ type, status }) => type === "Accepted" && status === "True");

function conditionChanges(before: Place, after: Place): readonly string[] {
  return comparedTypes.flatMap((type) => {
    const [was, will] = [before, after].map(({ conditions }) => conditions.find((each) => each["type"] === type));
    const [from, to] = [was, will].map((each) => stateOf(type, each));
    if (from === undefined || to === undefined || from === to) return [];
    const why = textOf(will?.["message"]);
    return `${type} would go from ${from} to ${to}${why && ` (${why})`}`;
  });
}

/** Undefined if the status does not say. */
function stateOf(type: string, condition: Fields | undefined): string | undefined {
  const { status = absentIfFalse.has(type) ? "False" : "Unknown", message } = condition ?? {};
  // The Gateway API prescribes this start of the message.
  const dropped = type === "PartiallyInvalid" ? /^Dropped Rules? ([\d, ]+)/.exec(textOf(message))?.[1] : undefined;
  return status === "Unknown" ? undefined : `${textOf(status)}${dropped ? ` for rule ${dropped.trim()}` : ""}`;
}
