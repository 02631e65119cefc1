// Normalizes and validates the data of Secrets and ConfigMaps from files, as the API server would.
import type { Path } from "@gatewright/crd-types/schema";
import { type Fields, fieldsOf, isFields, sumOf, textOf } from "../../../core/lib/index.ts";
import { dataKeyViolations } from "./names.ts";
import { type ApiViolation, invalid, required, tooLong, violationAt } from "./violation.ts";

/** An object in the form in which the API server would store it, and the violations for which it would refuse to. */
export type CompletedObject = { readonly object: Fields; readonly violations: readonly ApiViolation[] };

const maxDataBytes = 1024 * 1024;

/** Merges `stringData` into `data` and re-encodes the base64, as the API server does. */
export function completeSecret({ stringData, ...secret }: Fields): CompletedObject {
  const { bytes, violations } = normalizeBase64Values(secret["data"], ["data"]);
  const texts = Object.entries(fieldsOf(stringData));
  const nonStringEntries = texts.filter(([, text]) => typeof text !== "string");
  const merged = {
    ...bytes,
    ...Object.fromEntries(texts.map(([key, text]) => [key, Buffer.from(textOf(text)).toString("base64")])),
  };
  const rawData = secret["data"] ?? {};
  const isStringDataMistyped = stringData !== undefined && !isFields(stringData);
  return {
    object: {
      ...secret,
      ...(Object.keys(merged).length === 0 || !isFields(rawData) ? {} : { data: merged }),
      // The parts of `stringData` that have a wrong type stay in the object, so that the schema check reports them.
      ...(nonStringEntries.length === 0
        ? isStringDataMistyped
          ? { stringData }
          : {}
        : { stringData: Object.fromEntries(nonStringEntries) }),
    },
    violations,
  };
}

export function completeConfigMap(configMap: Fields): CompletedObject {
  const { bytes, violations } = normalizeBase64Values(configMap["binaryData"], ["binaryData"]);
  return {
    object: Object.keys(bytes).length === 0 ? configMap : { ...configMap, binaryData: bytes },
    violations,
  };
}

/**
 * Decodes and re-encodes each base64 value, and reports invalid ones. Values that are not text are left to the schema
 * check.
 */
function normalizeBase64Values(
  data: unknown,
  path: Path,
): { readonly bytes: Fields; readonly violations: readonly ApiViolation[] } {
  const violations: ApiViolation[] = [];
  const bytes = Object.entries(fieldsOf(data)).map(([key, text]): [string, unknown] => {
    if (typeof text !== "string") return [key, text];
    const decoded = decodeBase64(text);
    if (decoded.kind === "bytes") return [key, decoded.bytes.toString("base64")];
    // Never quote the text: it may be a private key.
    violations.push(
      violationAt([...path, key], `illegal base64 data at input byte ${decoded.failedAt}${base64Hint(text)}`),
    );
    return [key, text];
  });
  return { bytes: Object.fromEntries(bytes), violations };
}

function base64Hint(text: string): string {
  if (text.includes("-----BEGIN")) return " (this is plain text: put it under stringData, or encode it)";
  if (/\s/.test(text.replaceAll(/[\r\n]/g, ""))) return " (it contains spaces)";
  return "";
}

export function secretViolations(secret: Fields): readonly ApiViolation[] {
  const data = fieldsOf(secret["data"]);
  return [
    ...Object.keys(data).flatMap((key) => keyViolations(["data"], key)),
    ...(sizeOf(data, "base64") > maxDataBytes ? [tooLong(["data"], maxDataBytes)] : []),
    ...missingKeyViolations(secret, data),
  ];
}

/**
 * The keys that Secrets of well-known types need:
 * https://kubernetes.io/docs/concepts/configuration/secret/#secret-types
 */
function missingKeyViolations({ type, metadata }: Fields, data: Fields): readonly ApiViolation[] {
  const requireKeys = (...keys: readonly string[]) => keys.filter((key) => !Object.hasOwn(data, key)).map(requiredKey);
  switch (type) {
    case "kubernetes.io/tls":
      return requireKeys("tls.crt", "tls.key");
    case "kubernetes.io/basic-auth":
      return "username" in data || "password" in data ? [] : requireKeys("username", "password");
    case "kubernetes.io/ssh-auth":
      return textOf(data["ssh-privatekey"]) === "" ? [requiredKey("ssh-privatekey")] : [];
    case "kubernetes.io/dockercfg":
      return requireKeys(".dockercfg");
    case "kubernetes.io/dockerconfigjson":
      return requireKeys(".dockerconfigjson");
    case "kubernetes.io/service-account-token": {
      const name = "kubernetes.io/service-account.name";
      const has = textOf(fieldsOf(fieldsOf(metadata)["annotations"])[name]) !== "";
      return has
        ? []
        : [{ path: ["metadata", "annotations"], message: `metadata.annotations[${name}]: Required value` }];
    }
    default:
      return [];
  }
}

const requiredKey = (key: string): ApiViolation => ({
  ...required(["data", key]),
  message: `data[${key}]: Required value`,
});

export function configMapViolations(configMap: Fields): readonly ApiViolation[] {
  const data = fieldsOf(configMap["data"]);
  const binary = fieldsOf(configMap["binaryData"]);
  return [
    ...Object.keys(data).flatMap((key) => [
      ...keyViolations(["data"], key),
      ...(Object.hasOwn(binary, key) ? [keyViolation(["data"], key, "duplicate of key present in binaryData")] : []),
    ]),
    ...Object.keys(binary).flatMap((key) => keyViolations(["binaryData"], key)),
    ...(sizeOf(data, "utf8") + sizeOf(binary, "base64") > maxDataBytes ? [tooLong(["data"], maxDataBytes)] : []),
  ];
}

const keyViolations = (path: readonly string[], key: string): readonly ApiViolation[] =>
  dataKeyViolations(key).map((violation) => keyViolation(path, key, violation));

const keyViolation = (path: readonly string[], key: string, violation: string): ApiViolation => ({
  path: [...path, key],
  message: invalid([`${path.join(".")}[${key}]`], key, violation).message,
});

const sizeOf = (data: Fields, encoding: "utf8" | "base64"): number =>
  sumOf(Object.values(data), (text) => Buffer.byteLength(textOf(text), encoding));

/** The result of Go's `base64.StdEncoding`; `failedAt` is the offset of the first invalid character. */
type Base64Result =
  { readonly kind: "bytes"; readonly bytes: Buffer } | { readonly kind: "corrupt"; readonly failedAt: number };

/** Ignores line breaks, and rejects blanks and missing padding, as Go does. */
function decodeBase64(text: string): Base64Result {
  const compact = text.replaceAll(/[\r\n]/g, "");
  const validLength = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?/.exec(compact)?.[0].length ?? 0;
  if (validLength === compact.length) return { kind: "bytes", bytes: Buffer.from(compact, "base64") };
  return { kind: "corrupt", failedAt: firstInvalidOffset(text) };
}

/** The offset in Go's error: the first invalid character, or the incomplete group at the end. */
function firstInvalidOffset(text: string): number {
  let inQuad = 0;
  for (let at = 0; at < text.length; at++) {
    const char = text.charAt(at);
    if (char === "\r" || char === "\n") continue;
    if (/[A-Za-z0-9+/]/.test(char)) inQuad = (inQuad + 1) % 4;
    else return at;
  }
  return Math.max(0, text.length - inQuad);
}
