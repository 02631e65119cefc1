// Separates the manifests in a folder from its other files, such as values, charts, patches and playbooks:
// docs/reference/commands/check.md#folders
import { basename, dirname, join, sep } from "node:path";
import { decode, parseDocument, splitDocuments } from "../../cluster/source/index.ts";
import { fieldOf, type Fields, isFields, listOf, textOf } from "../../core/lib/index.ts";
import { isStoredKind, storedKinds } from "../../core/store/index.ts";
import { type Finding, noObject } from "./finding.ts";
import type { Input } from "./input.ts";

export type ClassifiedFiles = {
  readonly manifests: readonly Input[];
  /** The number of files that are not manifests. */
  readonly skipped: number;
  /** The skipped files that only Helm or kustomize can read. */
  readonly templates: ReadonlySet<string>;
  /** A warning for each skipped file that mentions one of our kinds. */
  readonly warnings: readonly Finding[];
  /** Whether the file's folder has a kustomization, which may change the names and namespaces of the file's objects. */
  readonly isKustomized: (file: string) => boolean;
};

const ownApiGroupPattern = /\b(?:gateway\.networking\.(?:x-)?k8s\.io|config\.aether\.io|extensions\.istio\.io)\//;
const storedKindPattern = new RegExp(
  String.raw`\bkind["']?\s*:\s*["']?(?:${Object.keys(storedKinds).join("|")})\b`,
  "i",
);

/** A test of Kyverno's Chainsaw looks like an object, but has keys such as `(length(rules))`. */
const chainsawAssertion = /^ {2}(?: {2}|- ){0,6}\([a-z][^\n:]{0,200}\): /m;

export const mentionsOwnGroup = (text: string): boolean => ownApiGroupPattern.test(text);
const mentionsStoredKind = (text: string): boolean => mentionsOwnGroup(text) || storedKindPattern.test(text);
export const isKustomizationName = (file: string): boolean => /^kustomization\.ya?ml$/.test(basename(file));

/** The documents of a file that are maps, without those that cannot be parsed. */
export function objectsIn(bytes: Uint8Array): readonly Fields[] {
  const text = decode(bytes);
  return (typeof text === "string" ? splitDocuments(text) : [])
    .map((part) => parseDocument(part))
    .flatMap((parsed) => (parsed.kind === "value" && isFields(parsed.value) ? [parsed.value] : []));
}

/** Skips those files of folders that are not manifests. A file that the user has named always counts as a manifest. */
export function classifyFiles(inputs: readonly Input[]): ClassifiedFiles {
  const filesMatching = (pattern: RegExp) =>
    inputs.filter(({ name, isFound }) => isFound && pattern.test(basename(name)));
  const chartFolders = filesMatching(/^Chart\.yaml$/).map(({ name }) => join(dirname(name), "templates") + sep);
  const kustomizations = inputs.filter(({ name, isFound }) => isFound && isKustomizationName(name));
  const kustomized = new Set(kustomizations.map(({ name }) => dirname(name)));
  const patches = new Set(kustomizations.flatMap(patchFilesOf));
  const templates = new Set<string>();
  const warnings: Finding[] = [];
  const atStart = { ...noObject, line: 1, column: 1, field: "" };
  const warn = (file: string, message: string) =>
    warnings.push({ ...atStart, severity: "warning", file, rule: "not-rendered", message });

  const manifests = inputs.filter((input) => {
    const { name: file, isFound, rendered, unrendered } = input;
    if (rendered && unrendered) warn(unrendered.file, unrendered.message);
    if (rendered) return rendered.length > 0;
    const text = isFound ? decodedTextOf(input) : undefined;
    if (text === undefined) return true;
    const isTemplate = text.includes("{{") && chartFolders.some((folder) => file.startsWith(folder));
    if (!isTemplate && !patches.has(file)) {
      const isRead = isManifest(text);
      if (isRead && unrendered) warn(unrendered.file, unrendered.message);
      return isRead;
    }
    templates.add(file);
    const [what, command] = isTemplate ? ["chart template", "helm template"] : ["patch", "kustomize build"];
    const message = `this ${what} is not checked: pipe the output of \`${command}\` into \`gatewright check -\``;
    if (ownApiGroupPattern.test(text)) warn(file, message);
    return false;
  });
  const isKustomized = (file: string) => kustomized.has(dirname(file));
  return { manifests, skipped: inputs.length - manifests.length, templates, warnings, isKustomized };
}

function decodedTextOf(input: Input): string | undefined {
  const text = "bytes" in input ? decode(input.bytes) : undefined;
  return typeof text === "string" ? text : undefined;
}

/**
 * Whether a file is meant as a manifest. Text that cannot be parsed counts as one if it may hold a kind that we read.
 */
function isManifest(text: string): boolean {
  if (chainsawAssertion.test(text)) return false;
  // This quick test spares most manifests a second parse.
  if (isStoredKind(/^kind: (\w+)$/m.exec(text)?.[1] ?? "")) return true;
  const documents = splitDocuments(text).map((part) => parseDocument(part));
  const values = documents.flatMap((parsed) => (parsed.kind === "value" ? [parsed.value] : []));
  if (values.length < documents.length) return mentionsStoredKind(text);
  return values.flat().some(isMeantAsObject);
}

/**
 * Whether a document is meant as a Kubernetes object, even if one of `apiVersion`, `kind` and `metadata` is missing or
 * misspelled. Without `metadata`, the other two are not enough, since the settings of tools such as kind have them too.
 */
function isMeantAsObject(value: unknown): boolean {
  if (!isFields(value)) return false;
  const has = (name: RegExp) => Object.keys(value).some((field) => name.test(field));
  return (
    (has(/^(?:apiVersion|kind)$/i) && has(/^(?:metadata|items)$/i)) ||
    textOf(value["apiVersion"]).startsWith("kustomize.config.k8s.io/") ||
    ownApiGroupPattern.test(textOf(value["apiVersion"])) ||
    isStoredKind(textOf(value["kind"]))
  );
}

function patchFilesOf(kustomization: Input): readonly string[] {
  const [value] = "bytes" in kustomization ? objectsIn(kustomization.bytes) : [];
  return ["patches", "patchesStrategicMerge", "patchesJson6902"]
    .flatMap((field) => listOf(fieldOf(value, field)))
    .map((patch) => join(dirname(kustomization.name), textOf(isFields(patch) ? patch["path"] : patch)));
}
