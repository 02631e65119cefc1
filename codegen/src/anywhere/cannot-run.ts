import { CodegenError } from "../step.ts";

/** Thrown if the input could not be read at all, as opposed to having errors in it. */
export class CannotRunError extends Error {
  override readonly name = "CannotRunError";
}

/**
 * Turns a `CodegenError` of `work` into `CannotRunError`. Use it for work that fails because of this machine, not the
 * input.
 */
export async function orCannotRun<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw error instanceof CodegenError ? new CannotRunError(error.message) : error;
  }
}
