// Programs read problems, people read messages: with every message replaced, the verdicts are the same.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import type { Table } from "../../core/lib/index.ts";
import { assumeMissingParents } from "./assumed.ts";
import { reportTranslation } from "./conditions.ts";
import { readInputs } from "./read.ts";
import { createFindingReporter } from "./reporter.ts";
import { createClusterKinds } from "./cluster-kinds.ts";
import { createFindingCollector } from "./collector.ts";
import { translateOnce, type Translated } from "./translate.ts";

const folder = path.resolve(import.meta.dirname, "../../../../test/golden/check");

function withoutWords(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutWords);
  if (typeof value !== "object" || value === null || value instanceof Map || value instanceof Set) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, name === "message" ? "other words" : withoutWords(each)]),
  );
}

const mute = <T>(table: Table<T>): Table<T> =>
  new Proxy(table, {
    get: (target, name) => {
      const member: unknown = Reflect.get(target, name);
      if (typeof member !== "function") return member;
      return name === "get"
        ? (key: string) => withoutWords(target.get(key))
        : (...args: unknown[]): unknown => Reflect.apply(member, target, args);
    },
  });

describe("reportTranslation()", () => {
  it("reads no message", () => {
    const files = readdirSync(folder).filter((name) => name.endsWith(".in.yaml"));
    const inputs = files.map((name) => ({ name, bytes: readFileSync(path.join(folder, name)) }));
    const verdicts = (change: (translated: Translated) => Translated) => {
      const collector = createFindingCollector();
      const { changes, written } = readInputs(inputs, createClusterKinds("experimental", undefined), collector);
      const options = { controllerName: "gatewright.dev/gateway-controller", rootNamespace: "gatewright-system" };
      const isWritten = (kind: string, key: string) => written.has(`${kind} ${key}`);
      const assumed = assumeMissingParents(changes, { ...options, className: "gatewright", isWritten });
      const translated = translateOnce([...changes, ...assumed.changes], {
        ...options,
        nowMs: Date.parse("2026-12-01"),
        absent: [],
        onBug: ({ error }) => assert.fail(String(error)),
      });
      const reporter = createFindingReporter({ collector, written, isComplete: false, mayAllowMore: true });
      reportTranslation(change(translated), { reporter, assumed: assumed.names, isWritten, isComplete: false });
      return collector.findings().map(({ file, line, column, rule, severity, hint }) => {
        return [file, line, column, rule, severity, hint].join(" ");
      });
    };
    const usual = verdicts((translated) => translated);
    assert.ok(usual.length > 10);
    assert.deepEqual(
      verdicts((translated) => ({
        ...translated,
        attachments: mute(translated.attachments),
        rules: mute(translated.rules),
        filters: mute(translated.filters),
        tlsPolicies: mute(translated.tlsPolicies),
        statuses: mute(translated.statuses),
      })),
      usual,
    );
  });
});
