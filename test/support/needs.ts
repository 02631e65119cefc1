// A test that needs something which this machine lacks is skipped, and the summary names what it needs. In the gate, it fails.
import { existsSync } from "node:fs";
import path from "node:path";
import type { Runnable, Runner, Suite } from "mocha";
import { labMode } from "../lab/testing/lab-mode.ts";

let running: (() => Runnable | undefined) | undefined;
const needs = new WeakMap<Runnable | Suite, string>();

/** Lets helpers skip the test that calls them. The reporter calls this once. */
export function followTests(runner: Runner): void {
  running = () => runner.currentRunnable;
  // Mocha runs the `after` hooks of skipped tests, which then try to stop what has never started.
  runner.on("hook", (hook) => {
    const { fn, parent, title } = hook;
    if (fn === undefined || !title.startsWith('"after') || hook.async) return;
    if (![parent, ...(parent?.tests ?? [])].some(needOf)) return;
    hook.fn = async function () {
      try {
        await Reflect.apply(fn, this, []);
      } catch {
        // The hook has stopped as much as it could.
      }
    };
  });
}

/** Returns what a skipped test needs, if that is why it was skipped. */
export const needOf = (test: Runnable | Suite | undefined): string | undefined =>
  test && (needs.get(test) ?? needOf(test.parent));

/** Skips the running test or, in a `before` hook, its suite. Call this before you start anything. */
export function skipWithout(need: string): never {
  const current = running?.();
  if (current?.parent === undefined || labMode === "gate") throw new Error(`this machine lacks ${need}`);
  needs.set("type" in current && current.type === "hook" ? current.parent : current, need);
  return current.skip();
}

export const findInPath = (program: string): string | undefined =>
  (process.env["PATH"] ?? "")
    .split(path.delimiter)
    .map((folder) => path.resolve(folder, program))
    .find((file) => existsSync(file));

/** Returns the path of a program in PATH. */
export const needProgram = (program: string): string => findInPath(program) ?? skipWithout(program);
