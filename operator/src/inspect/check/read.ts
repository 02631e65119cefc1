// Parses the files of `gatewright check` into objects, and validates each by itself, as the API server would.
import { dirname } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { groupOf, versionOf } from "@gatewright/crd-types";
import { formatPath, type Path } from "@gatewright/crd-types/schema";
import {
  type CustomProblem,
  decode,
  type DocumentText,
  type ForeignPolicy,
  guessObject,
  hintFor,
  itemsOfList,
  type LineMessage,
  maxFileBytes,
  objectCountProblem,
  type ObjectProblem,
  overlaidFieldsOf,
  overlayAdvice,
  parseDocument,
  readCustom,
  readObjects,
  splitDocuments,
} from "../../cluster/source/index.ts";
import { type Change, storedKindOf, storedKinds } from "../../core/store/index.ts";
import { type Fields, fieldsOf, isFields, textOf } from "../../core/lib/index.ts";
import { asApplied, type PlaceholderValues, withReleaseNamespaces } from "./as-applied.ts";
import { parseCrd, type ParsedCrd } from "./crds.ts";
import {
  createDocument,
  inMemoryDocument,
  type ManifestDocument,
  parseFieldPath,
  type WrittenObject,
} from "./documents.ts";
import { type Finding, noObject, type ObjectIdentity } from "./finding.ts";
import { type ClassifiedFiles, classifyFiles } from "./folder.ts";
import type { Input, RenderedObject } from "./input.ts";
import { withSourceDocuments } from "./rendered.ts";
import { replacementHint, withWellFormedHash } from "./istio.ts";
import type { RuleId } from "../../core/ir/index.ts";
import type { ClusterKinds, KnownKind } from "./cluster-kinds.ts";
import type { FindingCollector } from "./collector.ts";

export type { Input };

/** What the validation has made of each object in which it found no problem, by `kind key`. */
type Faultless = ReadonlyMap<string, { readonly value: Fields; readonly result: ReturnType<typeof readObjects> }>;

export type ReadOptions = PlaceholderValues & {
  /** From an earlier reading whose schemas are at least as strict. Equal objects are not validated again. */
  readonly faultless?: Faultless | undefined;
};

export type ReadObjects = {
  /** All objects, including invalid ones. */
  readonly objects: readonly (WrittenObject & ObjectIdentity)[];
  /** The valid objects of translated kinds. */
  readonly changes: readonly Change[];
  /** The objects of translated kinds, invalid ones included, by `kind key`, such as `HTTPRoute team-a/x`. */
  readonly written: ReadonlyMap<string, WrittenObject & ObjectIdentity>;
  readonly faultless: Faultless;
  /** The number of objects of unknown kinds. */
  readonly passedOver: number;
  /** The number of files that are not manifests. */
  readonly skipped: number;
  /**
   * The warnings about policies of other Gateway API implementations. The caller reports them after translation, which
   * shows the routes that each policy leaves unprotected.
   */
  readonly foreign: readonly { readonly finding: Finding; readonly policy: ForeignPolicy }[];
};

export function readInputs(
  inputs: readonly Input[],
  clusterKinds: ClusterKinds,
  collector: FindingCollector,
  options: ReadOptions = {},
): ReadObjects {
  const files = classifyFiles(inputs);
  for (const warning of files.warnings) collector.add(warning);
  const reader = createReader(files, clusterKinds, collector, options);
  for (const input of files.manifests) reader.readFile(input);
  return reader.finish();
}

type IdentifiedObject = WrittenObject & ObjectIdentity;

function createReader(
  { manifests, skipped, isKustomized }: ClassifiedFiles,
  clusterKinds: ClusterKinds,
  { add: report, isUnderLimit }: FindingCollector,
  { faultless: earlier, ...placeholders }: ReadOptions,
) {
  const objects: IdentifiedObject[] = [];
  const crdsByKind = new Map<string, Extract<ParsedCrd, { kind: "definition" }>>();
  const changes: Change[] = [];
  const written = new Map<string, IdentifiedObject>();
  const faultless = new Map(earlier);
  const firstByIdentity = new Map<string, IdentifiedObject>();
  const foreign: ReadObjects["foreign"][number][] = [];
  const filesFromFolders = new Set(manifests.flatMap(({ name, isFound }) => (isFound ? name : [])));
  const unrenderedFiles = new Set(
    manifests.flatMap(({ name, rendered, unrendered }) => (unrendered && !rendered ? name : [])),
  );
  let passedOver = 0;

  function readFile(input: Input): void {
    const { name: file } = input;
    const reportFileError = (rule: RuleId, message: string, line = 1) =>
      report({ ...noObject, severity: "error", file, line, column: 1, field: "", rule, message });
    if ("message" in input) return reportFileError("file", input.message);
    if ("values" in input) return readValues(file, input.values);
    if (input.bytes.length > maxFileBytes)
      return reportFileError("file", `the file is larger than ${maxFileBytes / 1024 / 1024} MiB`);
    const text = decode(input.bytes);
    if (typeof text !== "string") return reportFileError("file", text.message, text.line);
    const parts = splitDocuments(text);
    const countError = objectCountProblem(parts.length);
    if (countError !== undefined) return reportFileError("file", countError);
    if (input.rendered) return readRendered(file, parts, input.rendered);
    for (const part of parts) readDocument(file, part);
  }

  function readRendered(file: string, parts: readonly DocumentText[], rendered: readonly RenderedObject[]): void {
    for (const { value, installation, part } of withSourceDocuments(rendered, parts))
      readObject(createDocument(file, part.text, part.linesBefore), value, [], { installation });
  }

  function readValues(file: string, values: readonly unknown[]): void {
    for (const root of values)
      for (const { value, path } of objectsInDocument(root)) readObject(inMemoryDocument(file), value, path);
  }

  function readDocument(file: string, part: DocumentText): void {
    const { text, linesBefore } = part;
    const parsed = parseDocument(part);
    const reportInDocument = (severity: Finding["severity"], { line, column, message }: LineMessage) =>
      report({
        ...guessIdentity(text),
        severity,
        file,
        line: linesBefore + line,
        column,
        field: "",
        rule: "yaml",
        message,
      });
    if (parsed.kind === "problem") return reportInDocument("error", parsed);
    for (const warning of parsed.warnings) reportInDocument("warning", warning);
    const document = createDocument(file, text, linesBefore);
    for (const { value, path } of objectsInDocument(parsed.value)) readObject(document, value, path);
  }

  function readObject(document: ManifestDocument, value: unknown, path: Path, more = {}): void {
    if (!isFields(value) || textOf(value["apiVersion"]) === "" || textOf(value["kind"]) === "") {
      // Report why the value is not an object.
      for (const problem of readObjects(value, path).problems) reportAt(document, noObject, [], problem);
      return;
    }
    const applied = asApplied(value, placeholders);
    const object: IdentifiedObject = {
      document,
      path,
      ...applied,
      ...identityOfObject(applied.value),
      ...more,
      ...(unrenderedFiles.has(document.file) && { isUnrendered: true }),
    };
    objects.push(object);
    const definition = parseCrd(value);
    if (definition?.kind === "definition") crdsByKind.set(`${definition.group}/${definition.of}`, definition);
    else if (definition !== undefined) {
      const { field, message } = definition;
      const problem = { severity: "error", rule: "crd", field, path: parseFieldPath(field), message } as const;
      reportAt(document, object, path, problem);
    }
  }

  /**
   * Reports a problem of an object. `base` is the object's path in the document; the problems' paths are relative to
   * it.
   */
  function reportAt(
    document: ManifestDocument,
    identity: ObjectIdentity,
    base: Path,
    problem: ValidationProblem,
    advice?: string,
  ): void {
    const { severity, rule, field = "", path, message } = escalateMetadataWarning(problem);
    const position = isUnderLimit(document.file)
      ? document.locate([...base, ...path])
      : { line: 1, column: 1, lineText: "" };
    const hint = advice ?? /^ \((.*)\)$/s.exec(hintFor(message, position))?.[1];
    const { group, kind, namespace, name } = identity;
    const finding = {
      severity,
      file: document.file,
      line: position.line,
      column: position.column,
      group,
      kind,
      namespace,
      name,
      field,
      rule,
      message: stripFieldPrefix(message, field),
      ...(hint !== undefined && { hint }),
    };
    if (problem.policy !== undefined) foreign.push({ finding, policy: problem.policy });
    else report(finding);
  }

  function validate(object: IdentifiedObject): void {
    const { document, path, value, group, kind } = object;
    const apiVersion = textOf(value["apiVersion"]);
    const stored = storedKindOf(apiVersion, kind);
    if (stored !== undefined) return validateStored(object);
    const other = crdsByKind.get(`${group}/${kind}`) ?? clusterKinds.otherKind(group, kind);
    if (other !== undefined) validateCustom(object, other);
    const { problems } = readObjects(value, path, clusterKinds);
    for (const problem of problems) reportAt(document, object, [], problem, replacementHint(value));
    if (other === undefined && problems.length === 0 && kind !== "CustomResourceDefinition") passedOver++;
  }

  function validateStored(object: IdentifiedObject): void {
    const { document, path, value } = object;
    const key = object.namespace === "" ? object.name : `${object.namespace}/${object.name}`;
    const name = `${object.kind} ${key}`;
    const known = earlier?.get(name);
    const result =
      known && isDeepStrictEqual(known.value, value) ? known.result : readObjects(value, path, clusterKinds);
    const { objects: read, problems } = result;
    if (problems.length === 0) faultless.set(name, { value, result });
    for (const problem of problems) reportAt(document, object, [], problem);
    for (const at of read.length === 0 || clusterKinds.hasOverlay ? [] : overlaidFieldsOf(read[0]?.kind, value)) {
      const message = "the released CRDs have no such field, so a cluster with these rejects the object";
      const problem = { severity: "warning", rule: "overlay", field: formatPath(at), path: at, message } as const;
      reportAt(document, object, path, problem, overlayAdvice);
    }
    if (written.has(name) || object.isUnrendered) return;
    written.set(name, object);
    // The object exists, and a stub supplies its data.
    if (object.unknownData !== undefined) return;
    const mayLackHash = read.length === 0 && object.kind === "TrafficExtension";
    const usable = mayLackHash ? readObjects(withWellFormedHash(value), path, clusterKinds).objects : read;
    for (const { kind, object: validObject } of usable) changes.push(...withGeneration(kind, key, validObject));
  }

  function validateCustom(object: IdentifiedObject, { versions }: KnownKind): void {
    const { document, path, value, kind } = object;
    const apiVersion = textOf(value["apiVersion"]);
    const custom = versions.get(versionOf(apiVersion));
    if (custom === undefined) {
      const others = versions.size === 0 ? "" : ` (there is ${[...versions.keys()].join(", ")})`;
      const message = `no matches for kind "${kind}" in version "${apiVersion}"${others}`;
      const problem = { severity: "error", rule: "unserved-version", field: "apiVersion", message } as const;
      return reportAt(document, object, path, { ...problem, path: ["apiVersion"] });
    }
    for (const problem of readCustom(value, custom)) reportAt(document, object, path, downgradeUnknownCel(problem));
  }

  function checkDuplicate(object: IdentifiedObject): void {
    const { document, path } = object;
    const isFound = filesFromFolders.has(document.file);
    const stored = storedKindOf(textOf(object.value["apiVersion"]), object.kind);
    if (object.name === "" || object.isUnrendered || (isFound && stored === undefined)) return;
    const name = [object.group, object.kind, object.namespace, object.name].join(" ");
    const first = firstByIdentity.get(name);
    if (first === undefined) return void firstByIdentity.set(name, object);
    const at = first.document.locate(first.path);
    const isSameText = first.document.file === document.file && at.line === document.locate(path).line;
    const built = isSameText && first.installation?.file !== object.installation?.file && first.installation?.folder;
    const message = `duplicate of the object in ${built ? `the build of ${built}` : `${first.document.file}:${at.line}`}`;
    const isApart = first.installation?.file !== object.installation?.file || first.document.file !== document.file;
    const [one, other] = [first, object].map((each) => each.installation?.folder ?? dirname(each.document.file));
    const severity = isFound && isApart ? "warning" : "error";
    const example = one === other ? document.file : other;
    const advice = severity === "warning" ? `check each installation by itself, such as ${example}` : undefined;
    reportAt(document, object, path, { severity, rule: "duplicate-object", message, path: [] }, advice);
  }

  /** Whether a Namespace has a placeholder without letters or digits as its name, which a kustomization replaces. */
  const isPlaceholder = ({ group, kind, name, document }: IdentifiedObject): boolean =>
    group === "" && kind === "Namespace" && !/[a-z0-9]/i.test(name) && isKustomized(document.file);

  function finish(): ReadObjects {
    const all = withReleaseNamespaces(objects).map((object) => withDefaultNamespace(object, crdsByKind));
    for (const object of all.filter((each) => !isPlaceholder(each))) {
      checkDuplicate(object);
      validate(object);
    }
    return { objects: all, changes, written, faultless, passedOver, skipped, foreign };
  }

  return { readFile, finish };
}

/** The objects of a document: itself, or the items of a List. */
export function* objectsInDocument(
  value: unknown,
  path: Path = [],
): Generator<{ readonly value: unknown; readonly path: Path }> {
  if (value === null || value === undefined) return;
  const items = itemsOfList(value);
  if (items === undefined) yield { value, path };
  else for (const [index, item] of items.entries()) yield* objectsInDocument(item, [...path, "items", index]);
}

function identityOfObject(value: Fields): ObjectIdentity {
  const { namespace, name } = fieldsOf(value["metadata"]);
  const [apiVersion, kind] = [textOf(value["apiVersion"]), textOf(value["kind"])];
  return { group: groupOf(apiVersion), kind, namespace: textOf(namespace), name: textOf(name) };
}

/** Defaults the namespace of namespaced objects to `default`, and removes it from cluster-scoped ones. */
function withDefaultNamespace(
  object: IdentifiedObject,
  crdsByKind: ReadonlyMap<string, Extract<ParsedCrd, { kind: "definition" }>>,
): IdentifiedObject {
  const stored = storedKindOf(textOf(object.value["apiVersion"]), object.kind);
  const [custom] = crdsByKind.get(`${object.group}/${object.kind}`)?.versions.values() ?? [];
  const isNamespaced = stored === undefined ? custom?.isNamespaced : storedKinds[stored].namespaced;
  if (isNamespaced === undefined) return object;
  return { ...object, namespace: isNamespaced ? object.namespace || "default" : "" };
}

function guessIdentity(text: string): ObjectIdentity {
  const [kind = "", key = ""] = (guessObject(text) ?? "").split(" ");
  const slash = key.indexOf("/");
  const apiVersion = /^apiVersion: *["']?([\w./-]+)/m.exec(text)?.[1] ?? "";
  return {
    group: groupOf(apiVersion),
    kind,
    namespace: slash === -1 ? "" : key.slice(0, slash),
    name: key.slice(slash + 1),
  };
}

type ValidationProblem = Omit<ObjectProblem, "rule"> & { readonly rule: RuleId };

/**
 * Turns a warning about metadata into an error. Standalone mode tolerates some such problems, but a cluster rejects
 * them.
 */
function escalateMetadataWarning(problem: ValidationProblem): ValidationProblem {
  if (problem.rule !== "metadata" || problem.severity !== "warning") return problem;
  return {
    ...problem,
    severity: "error",
    rule: problem.message.startsWith("unknown field") ? "unknown-field" : "metadata",
  };
}

/** Removes the field's path from the start of a message, since a finding has it separately. */
export const stripFieldPrefix = (message: string, field: string): string =>
  field !== "" && message.startsWith(`${field}: `) ? message.slice(field.length + 2) : message;

/**
 * Downgrades a CEL rule that we cannot evaluate. Rules of other projects' CRDs may use functions that only the API
 * server has, so their result is unknown.
 */
const downgradeUnknownCel = (
  problem: CustomProblem,
): CustomProblem | (Omit<CustomProblem, "rule"> & { readonly rule: RuleId }) =>
  problem.rule === "cel" &&
  / evaluating rule: /.test(problem.message) &&
  /unbound|overload|unknown/i.test(problem.message)
    ? { ...problem, severity: "warning", rule: "cel-not-judged" }
    : problem;

function withGeneration(kind: Change["kind"], key: string, object: NonNullable<Change["object"]>): readonly Change[] {
  const change = { kind, key, object: { ...object, metadata: { ...object.metadata, generation: 1 } } };
  return isChange(change) ? [change] : [];
}

type UntypedChange = { readonly kind: Change["kind"]; readonly key: string; readonly object: unknown };

/** `kind` and `object` come from the same document, so they match. */
const isChange = (change: UntypedChange): change is Change =>
  isFields(change.object) && change.object["kind"] === change.kind;
