import assert from "node:assert/strict";
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCli } from "../../../operator/src/commands/cli/index.ts";
import type { ImportOptions } from "../../../operator/src/migrate/import/import.ts";
import { type ImportReport, parseInputs } from "../../../operator/src/migrate/import/index.ts";
import { captureIo } from "../../support/capture-io.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { toYaml } from "./ingresses.ts";

export const settings = { controllerName: "gatewright.dev/gateway-controller", rootNamespace: "gatewright-system" };
export const usualOptions: ImportOptions = {
  ...settings,
  channel: "experimental",
  tidy: false,
  gatewayNamespace: "gatewright-ingress",
  className: undefined,
  hosts: undefined,
  decisions: new Map(),
};

export const parseObjects = (text: string): ReturnType<typeof parseInputs>["objects"] =>
  parseInputs([{ name: "in.yaml", bytes: Buffer.from(text) }]).objects;

export async function gatewright(args: readonly string[], stdin = "") {
  const io = captureIo(stdin, { ...process.env, GATEWRIGHT_ENVOY: await envoyBinary() });
  return { code: await runCli(args, io), out: io.written(), err: io.complaints() };
}

/** A temporary folder with `in.yaml`, `decisions.txt` and the result in `out`. */
export function createWorkspace() {
  const folder = temporaryFolder("import");
  const path = (name: string) => join(folder, name);
  const read = (name: string) => readFileSync(path(name), "utf8");
  const write = (name: string, text: string) => writeFileSync(path(name), text);
  const run = (...args: readonly string[]) =>
    gatewright(["import", path("in.yaml"), "--out", path("out"), "--decisions", path("decisions.txt"), ...args]);
  return {
    path,
    read,
    write,
    run,
    give: (objects: readonly object[]) => write("in.yaml", toYaml(objects)),
    decide: (...lines: readonly string[]) =>
      write("decisions.txt", ["escaped-slashes: redirect", "default-certificate: none", ...lines, ""].join("\n")),
    edit(name: string, from: string | RegExp, to: string) {
      const edited = read(name).replaceAll(from, to);
      assert.notEqual(edited, read(name), `${name} has no ${String(from)}`);
      write(name, edited);
    },
    result: () => globSync("out/**/*.yaml", { cwd: folder }).toSorted().map(read).join("---\n"),
    async report(...args: readonly string[]): Promise<ImportReport & { readonly code: number }> {
      const { code, out, err } = await run("-o", "json", ...args);
      assert.notEqual(code, 2, err);
      return { ...JSON.parse(out), code };
    },
    remove: () => rmSync(folder, { recursive: true }),
  };
}

export type Workspace = ReturnType<typeof createWorkspace>;
