import type { Path } from "@gatewright/crd-types/schema";
import { createLocator } from "../../cluster/source/index.ts";
import type { AppliedFolder } from "./input.ts";

/** A document of a file, with the positions of its fields. */
export type ManifestDocument = {
  readonly file: string;
  /**
   * Returns the position of the field, or else of its nearest existing parent, with the source text of line and value.
   */
  readonly locate: (path: Path) => FieldPosition;
};

type FieldPosition = {
  readonly line: number;
  readonly column: number;
  readonly lineText: string;
  readonly source?: string;
};

/** Creates a document that parses `text` for positions only when the first field is located. */
export function createDocument(file: string, text: string, linesBefore: number): ManifestDocument {
  let locator: ReturnType<typeof createLocator> | undefined;
  return {
    file,
    locate: (path) => {
      locator ??= createLocator(text);
      const position = locator(path);
      return { ...position, line: linesBefore + position.line };
    },
  };
}

/** The document for an object in memory. It has no lines, so its findings have only a field path. */
export const inMemoryDocument = (file: string): ManifestDocument => ({
  file,
  locate: () => ({ line: 1, column: 1, lineText: "" }),
});

/** An object as it is written in the files. */
export type WrittenObject = {
  readonly document: ManifestDocument;
  /** The path in the document; the object may be an item of a List. */
  readonly path: Path;
  readonly value: Readonly<Record<string, unknown>>;
  /** Set if kustomize has made `value`. */
  readonly installation?: AppliedFolder;
  /** Set if the cluster may get it in another form, or not at all. It is validated, but not translated. */
  readonly isUnrendered?: true;
  /** The object with its placeholders, if `value` has samples for them. */
  readonly unsampled?: Readonly<Record<string, unknown>>;
  /** The names of the placeholders in the spec as it is written, with or without values. */
  readonly variables?: readonly string[];
  /** The entries of a Secret or ConfigMap whose data are encrypted or filled in later. `value` lacks them. */
  readonly unknownData?: Readonly<Record<string, unknown>>;
};

const pathSegment = /\.?([^.[\]]+)|\[(\d+)\]|\["((?:[^"\\]|\\.)*)"\]|\[([^\]]+)\]/y;

/** Parses `spec.rules[0].matches` and `metadata.labels[a/b]`. The path ends at the first part that cannot be parsed. */
export function parseFieldPath(text: string): Path {
  const path: (string | number)[] = [];
  pathSegment.lastIndex = 0;
  while (pathSegment.lastIndex < text.length) {
    const match = pathSegment.exec(text);
    if (match === null) break;
    const [, name, index, quoted, key] = match;
    path.push(index === undefined ? (name ?? quoted ?? key ?? "") : Number(index));
  }
  return path;
}
