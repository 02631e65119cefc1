import type { Logger } from "../index.ts";

type RecordedLevel = "debug" | "info" | "warn" | "error";

export type LogRecorder = {
  readonly logger: Logger;
  readonly lines: (level: RecordedLevel) => string[];
  readonly clear: () => void;
};

/** A logger that records its messages. */
export function createRecorder(): LogRecorder {
  let lines: { readonly level: RecordedLevel; readonly message: string }[] = [];
  const record = (level: RecordedLevel) => (_fields: object, message: string) => {
    lines.push({ level, message });
  };
  const logger: Logger = {
    debug: record("debug"),
    info: record("info"),
    warn: record("warn"),
    error: record("error"),
    child: () => logger,
  };
  return {
    logger,
    lines: (level) => lines.filter((line) => line.level === level).map(({ message }) => message),
    clear: () => {
      lines = [];
    },
  };
}
