import { formatPath, type Path } from "@gatewright/crd-types/schema";

/** Why the API server would reject an object or warn about it, in the API server's words. */
export type ApiViolation = {
  /** The path of the field. */
  readonly path: Path;
  readonly message: string;
  readonly isWarning?: boolean;
};

/** Puts the path before `detail`, as in `spec.ports[0].port: Invalid value: 0: must be …`. */
export const violationAt = (path: Path, detail: string): ApiViolation => ({
  path,
  message: `${formatPath(path)}: ${detail}`,
});

export const required = (path: Path, detail = ""): ApiViolation =>
  violationAt(path, `Required value${detail === "" ? "" : `: ${detail}`}`);

export const invalid = (path: Path, value: unknown, detail: string): ApiViolation =>
  violationAt(path, `Invalid value: ${formatValue(value)}: ${detail}`);

export const unsupported = (path: Path, value: unknown, supported: readonly string[]): ApiViolation =>
  violationAt(
    path,
    `Unsupported value: ${formatValue(value)}: supported values: ${supported.map((one) => JSON.stringify(one)).join(", ")}`,
  );

export const duplicate = (path: Path, value: unknown): ApiViolation =>
  violationAt(path, `Duplicate value: ${formatValue(value)}`);

export const forbidden = (path: Path, detail: string): ApiViolation => violationAt(path, `Forbidden: ${detail}`);

export const tooMany = (path: Path, actual: number, max: number): ApiViolation =>
  violationAt(path, `Too many: ${actual}: must have at most ${max} items`);

export const tooLong = (path: Path, max: number): ApiViolation =>
  violationAt(path, `Too long: may not be more than ${max} bytes`);

/** Truncates values so that input cannot inflate messages. */
const formatValue = (value: unknown): string => {
  const text = JSON.stringify(value) ?? "null";
  return text.length > 300 ? `${text.slice(0, 300)}…` : text;
};
