import { type Change, isStoredKind, storedKinds } from "../../core/store/index.ts";
import { parseFieldPath } from "./documents.ts";
import type { Finding, ObjectIdentity } from "./finding.ts";
import { type Input, type ReadObjects, type ReadOptions, readInputs } from "./read.ts";
import { createAnyChannelKinds } from "./cluster-kinds.ts";
import { createFindingCollector } from "./collector.ts";

/** Objects as `check` reads them, before translation. */
export type Manifests = Pick<ReadObjects, "objects" | "written"> & {
  readonly inputs: readonly Input[];
  /** The valid objects of translated kinds. */
  readonly changes: readonly Change[];
  readonly findings: readonly Finding[];
  /** The number of other implementations' policies. */
  readonly foreignPolicies: number;
  /** `file:line` of an object or one of its fields. For an object in memory, it is the name of its input. */
  readonly place: (kind: string, key: string, field?: string) => string | undefined;
};

export const isTranslated = ({ kind, group }: ObjectIdentity): boolean =>
  isStoredKind(kind) && storedKinds[kind].group === group;

export function readManifests(inputs: readonly Input[], options?: ReadOptions): Manifests {
  const collector = createFindingCollector();
  const { objects, changes, written, foreign } = readInputs(inputs, createAnyChannelKinds(), collector, options);
  const inMemory = new Set(inputs.flatMap((input) => ("values" in input ? input.name : [])));
  function place(kind: string, key: string, field = ""): string | undefined {
    const { document, path = [] } = written.get(`${kind} ${key}`) ?? {};
    if (document === undefined || inMemory.has(document.file)) return document?.file;
    return `${document.file}:${document.locate([...path, ...parseFieldPath(field)]).line}`;
  }
  return { inputs, objects, written, changes, findings: collector.findings(), foreignPolicies: foreign.length, place };
}
