// `gatewright to-typescript` converts YAML manifests to a cdk8s app that synthesizes the same objects.
//
// Each way to write an object is evaluated with the real constructs and compared with the input, so a wrong proposal
// costs readability and never correctness. Rules that predicted the constructs would drift from them. Objects must be
// equal as written, and not only after defaults, so that Argo CD shows no change. Evaluation checks no types, so a test
// compiles the apps. We print without ts-morph, which would put a compiler into every installation.
// `@gatewright/constructs/internal` is safe to import, since we depend on exactly our own version.
import { unquotedNumberMessage, unquotedNumbersIn } from "@gatewright/constructs/internal";
import { formatPath, type Path } from "@gatewright/crd-types/schema";
import { decodeLeniently } from "@gatewright/crd-types/text";
import { fieldsOf, more } from "../../core/lib/index.ts";
import {
  check,
  type CheckResult,
  classifyFiles,
  type Finding,
  type Input,
  mentionsOwnGroup,
  planCheckWithSamples,
  sortAndDeduplicate,
} from "../../inspect/check/index.ts";
import { writeApp } from "./app.ts";
import { findUnsafeIntegerPath, prepareManifest } from "./manifest.ts";

export type TypescriptConversion = {
  /** The app. Undefined if it would lack a named file, or an object of the Gateway API or ours. */
  readonly text: string | undefined;
  /** What `check` has read, with the findings that concern the conversion. */
  readonly result: CheckResult;
  /** Sentences about the app as a whole. */
  readonly notes: readonly string[];
};

type CheckedObject = CheckResult["objects"][number];

/** The rules about the files themselves. After an error from one of these rules, an object may be missing. */
const fileLevelRules: ReadonlySet<string> = new Set(["file", "yaml", "not-an-object", "not-rendered"]);

const isError = ({ severity }: Finding): boolean => severity === "error";

export function convertToTypescript(inputs: readonly Input[], nowMs: number): TypescriptConversion {
  // These are the settings with which the constructs check an app.
  const settings = {
    channel: "experimental",
    isComplete: false,
    controllerName: "gatewright.dev/gateway-controller",
    gatewayClass: "gatewright",
    rootNamespace: "gatewright-system",
    nowMs,
  } as const;
  const checked = check(inputs, settings);
  const parsedFiles = new Set(checked.objects.map(({ document }) => document.file));
  const { templates } = classifyFiles(inputs);
  const skipped = inputs.filter(
    ({ name, isFound, rendered }) => isFound && !rendered && !parsedFiles.has(name) && !templates.has(name),
  );
  // In a folder, `check` skips a broken file unless it has a kind that Gatewright serves. The app needs all kinds.
  const skippedFileFindings = check(skipped.flatMap(asManifest), settings).findings.filter(
    ({ rule }) => rule === "yaml",
  );
  const failWith = (findings: readonly Finding[]): TypescriptConversion => ({
    text: undefined,
    result: { ...checked, findings: sortAndDeduplicate(findings) },
    notes: [],
  });
  const { objects = [], kustomizations = [] } = Object.groupBy(checked.objects, ({ group }) =>
    group === "kustomize.config.k8s.io" ? "kustomizations" : "objects",
  );
  const readFindings = [
    ...checked.findings.filter(({ rule }) => fileLevelRules.has(rule)),
    ...skippedFileFindings,
    ...kustomizations.map((object) =>
      findingAt(
        object,
        [],
        "warning",
        "not-rendered",
        "the app has the files without this kustomization; to apply it, convert the output of `kustomize build`",
      ),
    ),
    ...objects
      .filter(({ name }) => name === "")
      .map((object) =>
        findingAt(
          object,
          ["metadata", "name"],
          "error",
          "metadata",
          "an object of a cdk8s app needs a metadata.name that is a string",
        ),
      ),
  ];
  // An app that lacked a route or a guard would be dangerous. Other broken files of a repository need not stop it.
  const dispensable = new Set(
    inputs.flatMap((input) =>
      input.isFound && "bytes" in input && !mentionsOwnGroup(decodeLeniently(input.bytes)) ? input.name : [],
    ),
  );
  const { unparsed = [], fatal = [] } = Object.groupBy(readFindings.filter(isError), ({ rule, file }) =>
    rule === "yaml" && dispensable.has(file) ? "unparsed" : "fatal",
  );
  if (objects.length === 0 || fatal.length > 0) return failWith(readFindings);

  const sources = objects.map((object) => ({
    object,
    file: object.document.file,
    manifest: prepareManifest(object.value),
  }));
  // The app keeps placeholders, and its synthesis checks them with samples too.
  const again = planCheckWithSamples(inputs, settings, checked);
  const judged = again ? again.report(check(inputs, again.options)) : checked;
  const errors = [
    ...judged.findings.filter((finding) => isError(finding) && finding.rule !== "duplicate-object"),
    ...duplicateFindings(objects, checked.findings),
  ];
  const { text, failed } = writeApp(sources, { hasErrors: errors.length > 0 });
  if (failed.length > 0)
    return failWith(
      failed.map(({ object }) =>
        findingAt(
          object,
          [],
          "error",
          "not-an-object",
          "cdk8s cannot write this object; check its apiVersion and metadata",
        ),
      ),
    );

  const warnings = sources.flatMap(({ object, manifest: { misfit, whole } }) => {
    const unsafeIntegerPath = findUnsafeIntegerPath(whole);
    return [
      ...unquotedNumbersIn(whole).map((path) => findingAt(object, path, "warning", "yaml", unquotedNumberMessage)),
      ...(misfit
        ? [
            findingAt(
              object,
              misfit.path,
              "warning",
              "schema",
              "this does not fit the types of the construct, so the object is a plain ApiObject",
            ),
          ]
        : []),
      ...(unsafeIntegerPath
        ? [
            findingAt(
              object,
              unsafeIntegerPath,
              "warning",
              "yaml",
              "JavaScript may round an integer of this size; compare it with the app's",
            ),
          ]
        : []),
    ];
  });
  const hasSecrets = objects.some(
    ({ group, kind, value }) =>
      group === "" &&
      kind === "Secret" &&
      Object.keys({ ...fieldsOf(value["data"]), ...fieldsOf(value["stringData"]) }).length > 0,
  );
  const notes = [
    ...(unparsed.length > 0 ? ["the app lacks the objects that cannot be parsed"] : []),
    ...(errors.length > 0
      ? ["the manifests have errors, so the app acknowledges them; otherwise its synthesis would fail"]
      : []),
    ...(sources.some(({ manifest }) => manifest.wasStored)
      ? ["the app leaves out what the cluster sets, such as status and uid"]
      : []),
    ...(again ? ["the app keeps placeholders as they are written; samples were checked in their place"] : []),
    ...(hasSecrets ? ["the app contains the values of Secrets; remove them before you commit it"] : []),
    ...skipped
      .slice(0, 1)
      .map(({ name }) =>
        skipped.length === 1
          ? `${name} was skipped: it contains no complete object`
          : `${name} and ${more(skipped.length - 1, "file")} were skipped: they contain no complete object`,
      ),
  ];
  return {
    text,
    result: { ...checked, findings: sortAndDeduplicate([...readFindings, ...errors, ...warnings]) },
    notes,
  };
}

/** The file as if the user had named it, if it looks like a manifest. */
function asManifest(input: Input): readonly Input[] {
  if (!("bytes" in input)) return [];
  const text = decodeLeniently(input.bytes);
  return /\bapiVersion\b/.test(text) && /\bkind\b/.test(text) ? [{ name: input.name, bytes: input.bytes }] : [];
}

/** `check` tolerates duplicates in folders that are applied separately. Within one app, every duplicate is an error. */
function duplicateFindings(objects: readonly CheckedObject[], findings: readonly Finding[]): readonly Finding[] {
  const ofInstallations = findings.find(({ rule, severity }) => rule === "duplicate-object" && severity === "warning");
  if (ofInstallations === undefined) return eachDuplicate(objects);
  const message = "the folder seems to hold several installations, and the app has the objects of all";
  return [{ ...ofInstallations, severity: "error", message }];
}

const eachDuplicate = (objects: readonly CheckedObject[]): readonly Finding[] =>
  [
    ...Map.groupBy(objects, ({ group, kind, namespace, name }) =>
      JSON.stringify([group, kind, namespace, name]),
    ).values(),
  ].flatMap(([first, ...others]) =>
    others.map((object) => {
      const message = `duplicate of the object in ${first?.document.file}:${first?.document.locate(first.path).line}`;
      return findingAt(object, [], "error", "duplicate-object", message);
    }),
  );

function findingAt(
  object: CheckedObject,
  field: Path,
  severity: Finding["severity"],
  rule: Finding["rule"],
  message: string,
): Finding {
  const { document, path, group, kind, namespace, name } = object;
  const { line, column } = document.locate([...path, ...field]);
  return {
    severity,
    file: document.file,
    line,
    column,
    group,
    kind,
    namespace,
    name,
    field: formatPath(field),
    rule,
    message,
  };
}
