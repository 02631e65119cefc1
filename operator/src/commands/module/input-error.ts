import { ModuleFault } from "../../modules/index.ts";

/** The command cannot work with the user's files or arguments. */
export class InputError extends Error {
  override readonly name = "InputError";
}

/** Whether an error comes from the user's input, files or registry, and not from a bug. */
export const isUsersError = (error: unknown): error is Error =>
  error instanceof InputError || error instanceof ModuleFault || (error instanceof Error && "syscall" in error);
