// The field `bufferSize`, by which a filter or an extension asks for a larger buffer than routes have by default.
import { parseQuantity } from "../../core/kubernetes-facts/index.ts";
import { routeBufferBytes } from "./body.ts";
import type { FormProblem } from "./typed-form.ts";

export const maxBufferBytes = 64 * 1024 * 1024;

/** A size in bytes. A Kubernetes quantity may be a string or a number. */
export const bytesOfSize = (size: string | number): number => parseQuantity(String(size)) ?? 0;

export function bufferSizeProblem(size: string | number | undefined): FormProblem | undefined {
  const bytes = size === undefined ? routeBufferBytes : bytesOfSize(size);
  return Number.isInteger(bytes) && bytes >= routeBufferBytes && bytes <= maxBufferBytes
    ? undefined
    : { field: "bufferSize", message: "must be a whole number of bytes from 256Ki to 64Mi" };
}
