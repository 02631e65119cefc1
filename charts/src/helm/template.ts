import { Document, visit } from "yaml";
import type { OperatorOptions } from "../operator-options.ts";
import { rateLimitUser } from "../rate-limit.ts";

/**
 * To turn a cdk8s chart into Helm templates, we synthesize it with a placeholder such as `@{image}` for each option,
 * and then replace each placeholder with a template expression. An option that is an object or a list has its
 * placeholder inside.
 */
const placeholder = (name: string) => `@{${name}}`;

/**
 * Sentinel values for the options whose type allows no placeholder string. After synthesis, a field with this name and
 * value gets its placeholder.
 */
const sentinelValues = { replicas: 98_765, imagePullPolicy: "IfNotPresent" } as const;

export const placeholderOptions = {
  namespace: placeholder("namespace"),
  image: placeholder("image"),
  ...sentinelValues,
  controllerName: placeholder("controllerName"),
  gatewayClass: placeholder("gatewayClass"),
  watchNamespaces: [placeholder("watchNamespaces")],
  watchNamespaceLabel: placeholder("watchNamespaceLabel"),
  proxyImage: placeholder("proxyImage"),
  imageRegistry: placeholder("imageRegistry"),
  commonLabels: { [placeholder("commonLabels")]: "" },
  imagePullSecrets: [{ name: placeholder("imagePullSecrets") }],
  resources: { limits: { [placeholder("resources")]: "" } },
  nodeSelector: { [placeholder("nodeSelector")]: "" },
  tolerations: [{ key: placeholder("tolerations") }],
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [{ matchFields: [{ key: placeholder("affinity"), operator: "Exists" }] }],
      },
    },
  },
  podAnnotations: { [placeholder("podAnnotations")]: "" },
  priorityClassName: placeholder("priorityClassName"),
  logLevel: placeholder("logLevel"),
  logFormat: placeholder("logFormat"),
  mesh: true,
  meshEnvoyImage: placeholder("meshEnvoyImage"),
  meshSourceAddress: placeholder("meshSourceAddress"),
  meshResources: { limits: { [placeholder("meshResources")]: "" } },
  rateLimitImage: placeholder("rateLimitImage"),
  rateLimitStoreImage: placeholder("rateLimitStoreImage"),
  dashboard: true,
  monitoring: true,
  monitoringLabels: { [placeholder("monitoringLabels")]: "" },
} as const satisfies OperatorOptions & Readonly<Record<string, unknown>>;

type RenderStyle =
  /** Always rendered, unquoted. */
  | "number"
  /** Always rendered, as a quoted string. */
  | "text"
  /** The line is omitted if the value is empty. */
  | "optional"
  /**
   * The line is repeated for each item of a list. If the placeholder is an object's namespace, the whole object is
   * repeated.
   */
  | "each"
  /** The line is repeated for each entry of a mapping, with `key=value` in place of the placeholder and its `=`. */
  | "pairs"
  /** The value is an object or a list, rendered as YAML below its field. */
  | "tree"
  /** The value is a mapping, whose entries are added to the chart's own. */
  | "entries";

const renderStyles: Readonly<Record<string, RenderStyle>> = {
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

const helmExpressionOf = (name: string) => ({ namespace: "$.Release.Namespace", item: "." })[name] ?? `.Values.${name}`;

const braces = /\{\{/g;
const placeholderPattern = /@\{(\w+)\}/g;

function templateOfLine(line: string): string {
  const [name] = [...line.matchAll(placeholderPattern)].map((match) => match[1] ?? "");
  if (name === undefined) return line;
  const indent = line.slice(0, line.search(/\S/));
  const width = indent.length;
  switch (renderStyles[name]) {
    case "number":
      return line.replace(`"${placeholder(name)}"`, `{{ ${helmExpressionOf(name)} }}`);
    case "optional":
      return [
        `${indent}{{- with ${helmExpressionOf(name)} }}`,
        line.replace(placeholderPattern, "{{ . }}"),
        `${indent}{{- end }}`,
      ].join("\n");
    case "each":
      return `${indent}{{- range ${helmExpressionOf(name)} }}\n${line.replace(placeholderPattern, "{{ . }}")}\n${indent}{{- end }}`;
    case "pairs":
      return [
        `${indent}{{- range $key, $value := ${helmExpressionOf(name)} }}`,
        line.replace(`${placeholder(name)}=`, "{{ $key }}={{ $value }}"),
        `${indent}{{- end }}`,
      ].join("\n");
    case "tree":
      return [
        `${indent}{{- with ${helmExpressionOf(name)} }}`,
        line.slice(0, line.indexOf(":") + 1),
        `${indent}  {{- toYaml . | nindent ${width + 2} }}`,
        `${indent}{{- end }}`,
      ].join("\n");
    case "entries":
      return [
        `${indent}{{- with ${helmExpressionOf(name)} }}`,
        `${indent}{{- toYaml . | nindent ${width} }}`,
        `${indent}{{- end }}`,
      ].join("\n");
    default:
      return line.replace(placeholderPattern, (_, each: string) => `{{ ${helmExpressionOf(each)} }}`);
  }
}

/**
 * The lines that depend on a boolean value, by their template condition. A boolean cannot carry a placeholder, so these
 * lines are recognized by their text.
 */
const conditionalLines = {
  [helmExpressionOf("mesh")]: "--mesh-namespace=",
  [helmExpressionOf("dashboard")]: "--dashboard-port=",
  [helmExpressionOf("monitoring")]: "--route-metrics",
  [`not ${helmExpressionOf("assignedUsers")}`]: `runAsUser: ${rateLimitUser}`,
};

function wrapConditionalLine(line: string): string {
  const [condition] = Object.entries(conditionalLines).find(([, text]) => line.includes(text)) ?? [];
  return condition === undefined ? line : `{{- if ${condition} }}\n${line}\n{{- end }}`;
}

/**
 * Omits a line with one of the chart's own annotations if the user's `podAnnotations` has the same key, since a mapping
 * cannot have a key twice.
 */
function wrapOverridableAnnotation(line: string, index: number, lines: readonly string[]): string {
  const at = lines.findIndex((each) => each.includes(placeholder("podAnnotations")));
  const depthOf = (each: string) => each.search(/\S/);
  const between = lines.slice(Math.min(index, at), Math.max(index, at) + 1);
  if (at === -1 || at === index || between.some((each) => depthOf(each) !== depthOf(line))) return line;
  const key = JSON.stringify(line.trim().split(":")[0]);
  return `{{- if not (hasKey (${helmExpressionOf("podAnnotations")} | default dict) ${key}) }}\n${line}\n{{- end }}`;
}

/**
 * Replaces each object or list of the style `tree` with the placeholder inside it, and each of `sentinelValues` with
 * its placeholder.
 */
function collapseToPlaceholders(value: unknown, field = ""): unknown {
  if (typeof value !== "object" || value === null)
    return Object.entries(sentinelValues).some(([name, each]) => name === field && each === value)
      ? placeholder(field)
      : value;
  const [inner] = renderStyles[field] === "tree" ? (JSON.stringify(value).match(placeholderPattern) ?? []) : [];
  if (inner !== undefined) return inner;
  if (Array.isArray(value)) return value.map((each) => collapseToPlaceholders(each));
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, collapseToPlaceholders(each, name)]));
}

/** Renders an object that was synthesized with `placeholderOptions` as a Helm template. */
export function helmTemplateOf(object: { readonly metadata: Readonly<Record<string, unknown>> }): string {
  const list = Object.keys(renderStyles).find(
    (name) => renderStyles[name] === "each" && object.metadata["namespace"] === placeholder(name),
  );
  if (list !== undefined) {
    const each = helmTemplateOf({ ...object, metadata: { ...object.metadata, namespace: placeholder("item") } });
    return `{{- range ${helmExpressionOf(list)} }}\n${each}{{- end }}\n`;
  }
  const document = new Document(collapseToPlaceholders(object), { version: "1.1" });
  visit(document, {
    Scalar(_, node) {
      if (typeof node.value === "string" && node.value.includes("@{")) node.type = "QUOTE_DOUBLE";
    },
  });
  const text = document
    .toString({ lineWidth: 0 })
    .replace(braces, '{{ "{{" }}')
    .split("\n")
    .map(wrapOverridableAnnotation)
    .map(templateOfLine)
    .map(wrapConditionalLine)
    .join("\n");
  return `---\n${text}`;
}
