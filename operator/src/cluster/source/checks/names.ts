// Kubernetes' rules for names (k8s.io/apimachinery/pkg/util/validation), with the same messages.

export {
  labelViolations,
  labelValueViolations,
  qualifiedNameViolations,
  subdomainViolations,
} from "@gatewright/crd-types/rules";

const lengthViolations = (text: string, max: number): readonly string[] =>
  Buffer.byteLength(text) > max ? [`must be no more than ${max} bytes`] : [];

/** Checks a key of a ConfigMap or Secret, which can become a file name. */
export const dataKeyViolations = (text: string): readonly string[] => [
  ...lengthViolations(text, 253),
  ...(/^[-._a-zA-Z0-9]+$/.test(text)
    ? []
    : ["a valid config key must consist of alphanumeric characters, '-', '_' or '.'"]),
  ...(text === "." || text === ".." ? [`must not be '${text}'`] : []),
  ...(text.startsWith("..") && text !== ".." ? ["must not start with '..'"] : []),
];

export const portNumberViolations = (port: number): readonly string[] =>
  Number.isInteger(port) && port >= 1 && port <= 65_535 ? [] : ["must be between 1 and 65535, inclusive"];

export const portNameViolations = (text: string): readonly string[] => [
  ...lengthViolations(text, 15),
  ...(/^[-a-z0-9]+$/.test(text) ? [] : ["must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)"]),
  ...(/[a-z]/.test(text) ? [] : ["must contain at least one letter (a-z)"]),
  ...(text.includes("--") ? ["must not contain consecutive hyphens"] : []),
  ...(text.startsWith("-") || text.endsWith("-") ? ["must not begin or end with a hyphen"] : []),
];
