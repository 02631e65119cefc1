import { Document, visit } from "yaml";
import type { OperatorOptions } from "../operator-options.ts";
import { rateLimitUser } from "../rate-limit.ts";

/**
 * To turn a cdk8s chart into Helm templates, we synthesize it with a mark (a placeholder string) for each option, and
 * then replace each mark with a template expression. An option that is an object or a list has its mark inside.
 */
const mark = (name: string) => `@{${name}}`;

/**
 * Placeholders for the options whose type allows no mark. After synthesis, a field with this name and value is replaced
 * with the mark.
 */
const typedMarks = { replicas: 98_765, imagePullPolicy: "IfNotPresent" } as const;

export const markedOptions = {
  namespace: mark("namespace"),
  image: mark("image"),
  ...typedMarks,
  controllerName: mark("controllerName"),
  gatewayClass: mark("gatewayClass"),
  watchNamespaces: [mark("watchNamespaces")],
  watchNamespaceLabel: mark("watchNamespaceLabel"),
  proxyImage: mark("proxyImage"),
  imageRegistry: mark("imageRegistry"),
  commonLabels: { [mark("commonLabels")]: "" },
  imagePullSecrets: [{ name: mark("imagePullSecrets") }],
  resources: { limits: { [mark("resources")]: "" } },
  nodeSelector: { [mark("nodeSelector")]: "" },
  tolerations: [{ key: mark("tolerations") }],
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ matchFields: [{ key: mark("affinity"), operator: "Exists" }] }],
      },
    },
  },
  podAnnotations: { [mark("podAnnotations")]: "" },
  priorityClassName: mark("priorityClassName"),
  logLevel: mark("logLevel"),
  logFormat: mark("logFormat"),
  mesh: true,
  meshEnvoyImage: mark("meshEnvoyImage"),
  meshSourceAddress: mark("meshSourceAddress"),
  meshResources: { limits: { [mark("meshResources")]: "" } },
  rateLimitImage: mark("rateLimitImage"),
  rateLimitStoreImage: mark("rateLimitStoreImage"),
  dashboard: true,
  monitoring: true,
  monitoringLabels: { [mark("monitoringLabels")]: "" },
} as const satisfies OperatorOptions & Readonly<Record<string, unknown>>;

type Form =
  /** Always rendered, unquoted. */
  | "number"
  /** Always rendered, as a quoted string. */
  | "text"
  /** The line is omitted if the value is empty. */
  | "optional"
  /**
   * The line is repeated for each item of a list. If the mark is an object's namespace, the whole object is repeated.
   */
  | "each"
  /** The line is repeated for each entry of a mapping, with `key=value` in place of the mark and its `=`. */
  | "pairs"
  /** The value is an object or a list, rendered as YAML below its field. */
  | "tree"
  /** The value is a mapping, whose entries are added to the chart's own. */
  | "entries";

const forms: Readonly<Record<string, Form>> = {
  replicas: "number",
  namespace: "text",
  image: "text",
  controllerName: "text",
  gatewayClass: "text",
  imagePullPolicy: "optional",
  watchNamespaces: "each",
  watchNamespaceLabel: "optional",
  proxyImage: "optional",
  imageRegistry: "optional",
  commonLabels: "pairs",
  priorityClassName: "optional",
  logLevel: "optional",
  logFormat: "optional",
  meshEnvoyImage: "text",
  rateLimitImage: "text",
  rateLimitStoreImage: "text",
  meshSourceAddress: "optional",
  imagePullSecrets: "tree",
  resources: "tree",
  meshResources: "tree",
  nodeSelector: "tree",
  tolerations: "tree",
  affinity: "tree",
  podAnnotations: "entries",
  monitoringLabels: "entries",
};

const valueOf = (name: string) => ({ namespace: "$.Release.Namespace", item: "." })[name] ?? `.Values.${name}`;

const braces = /\{\{/g;
const marks = /@\{(\w+)\}/g;

function templateOfLine(line: string): string {
  const [name] = [...line.matchAll(marks)].map((match) => match[1] ?? "");
  if (name === undefined) return line;
  const indent = line.slice(0, line.search(/\S/));
  const width = indent.length;
  switch (forms[name]) {
    case "number":
      return line.replace(`"${mark(name)}"`, `{{ ${valueOf(name)} }}`);
    case "optional":
      return [`${indent}{{- with ${valueOf(name)} }}`, line.replace(marks, "{{ . }}"), `${indent}{{- end }}`].join(
        "\n",
      );
    case "each":
      return `${indent}{{- range ${valueOf(name)} }}\n${line.replace(marks, "{{ . }}")}\n${indent}{{- end }}`;
    case "pairs":
      return [
        `${indent}{{- range $key, $value := ${valueOf(name)} }}`,
        line.replace(`${mark(name)}=`, "{{ $key }}={{ $value }}"),
        `${indent}{{- end }}`,
      ].join("\n");
    case "tree":
      return [
        `${indent}{{- with ${valueOf(name)} }}`,
        line.slice(0, line.indexOf(":") + 1),
        `${indent}  {{- toYaml . | nindent ${width + 2} }}`,
        `${indent}{{- end }}`,
      ].join("\n");
    case "entries":
      return [
        `${indent}{{- with ${valueOf(name)} }}`,
        `${indent}{{- toYaml . | nindent ${width} }}`,
        `${indent}{{- end }}`,
      ].join("\n");
    default:
      return line.replace(marks, (_, each: string) => `{{ ${valueOf(each)} }}`);
  }
}

/**
 * The lines that depend on a boolean value, by their template condition. A boolean cannot carry a mark, so these lines
 * are recognized by their text.
 */
const switchedLines = {
  [valueOf("mesh")]: "--mesh-namespace=",
  [valueOf("dashboard")]: "--dashboard-port=",
  [valueOf("monitoring")]: "--route-metrics",
  [`not ${valueOf("assignedUsers")}`]: `runAsUser: ${rateLimitUser}`,
};

function onlyIfSwitchedOn(line: string): string {
  const [condition] = Object.entries(switchedLines).find(([, text]) => line.includes(text)) ?? [];
  return condition === undefined ? line : `{{- if ${condition} }}\n${line}\n{{- end }}`;
}

/**
 * Omits a line with one of the chart's own annotations if the user's `podAnnotations` has the same key, since a mapping
 * cannot have a key twice.
 */
function unlessAnnotated(line: string, index: number, lines: readonly string[]): string {
  const at = lines.findIndex((each) => each.includes(mark("podAnnotations")));
  const depthOf = (each: string) => each.search(/\S/);
  const between = lines.slice(Math.min(index, at), Math.max(index, at) + 1);
  if (at === -1 || at === index || between.some((each) => depthOf(each) !== depthOf(line))) return line;
  const key = JSON.stringify(line.trim().split(":")[0]);
  return `{{- if not (hasKey (${valueOf("podAnnotations")} | default dict) ${key}) }}\n${line}\n{{- end }}`;
}

/** Replaces each object or list of the form `tree` with the mark inside it, and each of `typedMarks` with its mark. */
function withPlainMarks(value: unknown, field = ""): unknown {
  if (typeof value !== "object" || value === null)
    return Object.entries(typedMarks).some(([name, each]) => name === field && each === value) ? mark(field) : value;
  const [inner] = forms[field] === "tree" ? (JSON.stringify(value).match(marks) ?? []) : [];
  if (inner !== undefined) return inner;
  if (Array.isArray(value)) return value.map((each) => withPlainMarks(each));
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, withPlainMarks(each, name)]));
}

/** Renders an object that was synthesized with `markedOptions` as a Helm template. */
export function templateOf(object: { readonly metadata: Readonly<Record<string, unknown>> }): string {
  const list = Object.keys(forms).find((name) => forms[name] === "each" && object.metadata["namespace"] === mark(name));
  if (list !== undefined) {
    const each = templateOf({ ...object, metadata: { ...object.metadata, namespace: mark("item") } });
    return `{{- range ${valueOf(list)} }}\n${each}{{- end }}\n`;
  }
  const document = new Document(withPlainMarks(object), { version: "1.1" });
  visit(document, {
    Scalar(_, node) {
      if (typeof node.value === "string" && node.value.includes("@{")) node.type = "QUOTE_DOUBLE";
    },
  });
  const text = document
    .toString({ lineWidth: 0 })
    .replace(braces, '{{ "{{" }}')
    .split("\n")
    .map(unlessAnnotated)
    .map(templateOfLine)
    .map(onlyIfSwitchedOn)
    .join("\n");
  return `---\n${text}`;
}
