// Separates the manifests in a folder from its other files, such as values, charts, patches and playbooks:
// docs/reference/commands/check.md#folders
import { basename, dirname, join, sep } from "node:path";
import { decode, parseDocument, splitDocuments } from "../../cluster/source/index.ts";
import { fieldOf, isFields, listOf, textOf } from "../../core/lib/index.ts";
import { isStoredKind, storedKinds } from "../../core/store/index.ts";
import { type Finding, noObject } from "./finding.ts";
import type { Input } from "./input.ts";

export type ClassifiedFiles = {
  readonly manifests: readonly Input[];
  /** The number of files that are not manifests. */
  readonly skipped: number;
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

/** Skips those files of folders that are not manifests. A file that the user has named always counts as a manifest. */
export function classifyFiles(inputs: readonly Input[]): ClassifiedFiles {
  const filesMatching = (pattern: RegExp) =>
    inputs.filter(({ name, isFound }) => isFound && pattern.test(basename(name)));
  const templates = filesMatching(/^Chart\.yaml$/).map(({ name }) => join(dirname(name), "templates") + sep);
  const kustomizations = filesMatching(/^kustomization\.ya?ml$/);
  const kustomized = new Set(kustomizations.map(({ name }) => dirname(name)));
  const patches = new Set(kustomizations.flatMap(patchFilesOf));
  const warnings: Finding[] = [];

  const manifests = inputs.filter((input) => {
    const { name: file, isFound } = input;
    const text = isFound ? decodedTextOf(input) : undefined;
    if (text === undefined) return true;
    const isTemplate = text.includes("{{") && templates.some((folder) => file.startsWith(folder));
    if (!isTemplate && !patches.has(file)) return isManifest(text);
    const [what, command] = isTemplate ? ["chart template", "helm template"] : ["patch", "kustomize build"];
    const message = `this ${what} is not checked: pipe the output of \`${command}\` into \`gatewright check -\``;
    if (ownApiGroupPattern.test(text))
      warnings.push({
        ...noObject,
        severity: "warning",
        file,
        line: 1,
        column: 1,
        field: "",
        rule: "not-rendered",
        message,
      });
    return false;
  });
  const isKustomized = (file: string) => kustomized.has(dirname(file));
  return { manifests, skipped: inputs.length - manifests.length, warnings, isKustomized };
}

function decodedTextOf(input: Input): string | undefined {
  const text = "bytes" in input ? decode(input.bytes) : undefined;
  return typeof text === "string" ? text : undefined;
}

/**
 * Whether a file is meant as a manifest. Text that cannot be parsed counts as one if it may hold a kind that we read.
 */
function isManifest(text: string): boolean {
  // This quick test spares most manifests a second parse.
  if (isStoredKind(/^kind: (\w+)$/m.exec(text)?.[1] ?? "")) return true;
  const documents = splitDocuments(text).map((part) => parseDocument(part, true));
  const values = documents.flatMap((parsed) => (parsed.kind === "value" ? [parsed.value] : []));
  if (values.length < documents.length) return ownApiGroupPattern.test(text) || storedKindPattern.test(text);
  return values.flat().some(isMeantAsObject);
}

/**
 * Whether a document is meant as a Kubernetes object, even if one of `apiVersion`, `kind` and `metadata` is missing or
 * misspelled. `apiVersion` alone is not enough, since a Chart.yaml has that too.
 */
function isMeantAsObject(value: unknown): boolean {
  if (!isFields(value)) return false;
  const identifyingFields = Object.keys(value).filter((field) => /^(?:apiVersion|kind|metadata)$/i.test(field));
  return (
    identifyingFields.length > 1 ||
    ownApiGroupPattern.test(textOf(value["apiVersion"])) ||
    isStoredKind(textOf(value["kind"]))
  );
}

function patchFilesOf(kustomization: Input): readonly string[] {
  const [part] = splitDocuments(decodedTextOf(kustomization) ?? "");
  const parsed = part && parseDocument(part, true);
  const value = parsed?.kind === "value" ? parsed.value : undefined;
  return ["patches", "patchesStrategicMerge", "patchesJson6902"]
    .flatMap((field) => listOf(fieldOf(value, field)))
    .map((patch) => join(dirname(kustomization.name), textOf(isFields(patch) ? patch["path"] : patch)));
}
