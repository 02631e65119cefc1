import { CodegenError } from "../step.ts";

/** Thrown if the input could not be read at all, as opposed to having errors in it. */
export class CannotRun extends Error {
  override readonly name = "CannotRun";
}

/**
 * Turns a `CodegenError` of `work` into `CannotRun`. Use it for work that fails because of this machine, not the input.
 */
export async function orCannotRun<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw error instanceof CodegenError ? new CannotRun(error.message) : error;
  }
}
