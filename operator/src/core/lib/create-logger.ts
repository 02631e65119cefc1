import { inspect } from "node:util";
import pino from "pino";
import type { Logger } from "./logger.ts";
import { printable, printableLines } from "./printable.ts";

export const logLevels = ["debug", "info", "warn", "error", "silent"] as const;
export type LogLevel = (typeof logLevels)[number];

export const logFormats = ["text", "json"] as const;
export type LogFormat = (typeof logFormats)[number];

export type LoggerOptions = {
  readonly level: LogLevel;
  /** `text` for people, `json` with one object per line for programs. */
  readonly format: LogFormat;
  /** Writes one line, including its line break. */
  readonly write: (line: string) => void;
};

export function createLogger({ level, format, write }: LoggerOptions): Logger {
  if (format === "text") return textLogger(level, write, {});
  const options = {
    level,
    base: {},
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: formatLevelLabel },
  };
  return pino(options, { write: (line: string) => write(printableLines(line)) });
}

const formatLevelLabel = (label: string) => ({ level: label });

function textLogger(level: LogLevel, write: (line: string) => void, boundFields: Record<string, unknown>): Logger {
  const logAtLevel = (at: Exclude<LogLevel, "silent">) => (fields: object, message: string) => {
    if (logLevels.indexOf(at) < logLevels.indexOf(level)) return;
    const time = new Date().toTimeString().slice(0, 8);
    write(
      `${time} ${at.toUpperCase().padEnd(5)} ${printable(message)}${formatFields({ ...boundFields, ...fields })}\n`,
    );
  };
  return {
    debug: logAtLevel("debug"),
    info: logAtLevel("info"),
    warn: logAtLevel("warn"),
    error: logAtLevel("error"),
    child: (fields) => textLogger(level, write, { ...boundFields, ...fields }),
  };
}

function formatFields(fields: Record<string, unknown>): string {
  const parts = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : [`${printable(name)}=${formatValue(value)}`],
  );
  return parts.length === 0 ? "" : `  (${parts.join(" ")})`;
}

function formatValue(value: unknown): string {
  if (typeof value === "string") return /^[\w./:|@+*-]+$/.test(value) ? value : printable(JSON.stringify(value));
  // Indented, so that a message of several lines does not look like several entries.
  if (value instanceof Error) return (value.stack ?? value.message).split("\n").map(printable).join("\n    ");
  return printable(inspect(value, { breakLength: Number.POSITIVE_INFINITY, compact: true }));
}
