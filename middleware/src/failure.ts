import { inspect } from "node:util";

/** Ends a request with this status, and with the message in the log. Any other error gives 503. */
export class Failure extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export const statusOf = (error: unknown): number => (error instanceof Failure ? error.status : 503);

/** Escapes what a terminal would interpret or a reader could not see, since an error may quote the client's text. */
export const printable = (text: string): string =>
  text.replaceAll(
    /[\p{Cc}\p{Zl}\p{Zp}\p{Cs}\p{Bidi_Control}]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

/** One line, with the place that threw. */
export function formatError(error: unknown): string {
  if (error instanceof Failure) return error.message;
  const place = error instanceof Error ? /^ +(at (?!.*\bnode:).*)$/m.exec(error.stack ?? "")?.[1] : undefined;
  const what = error instanceof Error ? String(error) : inspect(error, { depth: 0 });
  return `the handler threw ${what}${place === undefined ? "" : ` ${place}`}`.replaceAll(/\s+/g, " ");
}
