// Saves the programs of pages as files, with what the pages take for granted.
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { blocksOf } from "../../docs/examples.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { manifest } from "../../support/manifest.ts";

const gw = 'import * as gw from "@gatewright/constructs";';
const app = 'import { App, Chart } from "cdk8s"; const app = new App();';
const route = manifest("HTTPRoute", { name: "cart", namespace: "shop" }, { spec: { parentRefs: [{ name: "web" }] } });

/** The text before a block that is no whole program, by its page and line. */
const openings: Readonly<Record<string, string>> = {
  "charts/README.md:15": app,
  "check/README.md:6": `const route = ${JSON.stringify(route)};`,
  "check/README.md:15": `import { translateObjects } from "@gatewright/check";
    const objects = [{ name: "the shop's route", object: ${JSON.stringify(route)} }];`,
  "constructs/README.md:29": `${gw} import { Routing } from "@gatewright/constructs/assertions";
    import { app } from "./11.ts";`,
  "constructs/README.md:11": "export { app };",
  "docs/guides/first-module.md:64": `${gw} ${app} const chart = new Chart(app, "modules");`,
  "docs/guides/typescript.md:109": `import assert from "node:assert/strict";
    const test = (_title: string, body: () => void) => body();
    const expect = <T>(actual: T) => ({
      toBe: (expected: T) => assert.equal(actual, expected),
      toEqual: (expected: T) => assert.deepEqual(actual, expected),
    });`,
  "docs/reference/constructs.md:51": gw,
};

const pushedModule = JSON.stringify(
  manifest(
    "TrafficExtension",
    { name: "hello", namespace: "gatewright-system", annotations: { "io.envoyproxy.envoy.version": "1.40" } },
    {
      spec: {
        dynamicModule: {
          url: `oci://registry.example.com/hello@sha256:${"a".repeat(64)}`,
          sha256: "b".repeat(64),
          filterName: "hello",
        },
      },
    },
  ),
);

/** The files that a page's programs read, and that its reader gets from other commands. */
const inputs: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "README.md": {
    "ca.pem": makeCertificate({ dnsNames: ["ca"], authority: true }).certificate,
    "greeting.yaml": pushedModule,
  },
  "docs/guides/first-module.md": { "hello.yaml": pushedModule },
  "operator/README.md": { "manifests/route.json": JSON.stringify(route) },
};

/** Returns the programs' paths in `folder`: `programs/PAGE/NAME`, where a block without a name has that of its line. */
export async function savePrograms(folder: string, page: string): Promise<readonly string[]> {
  const save = (name: string, text: string) => {
    const file = path.join("programs", page, name);
    mkdirSync(path.dirname(path.join(folder, file)), { recursive: true });
    writeFileSync(path.join(folder, file), text);
    return file;
  };
  for (const [name, text] of Object.entries(inputs[page] ?? {})) save(name, text);
  return (await blocksOf(path.join(folder, page))).flatMap(({ language, marks, text, line }) => {
    const name = marks.find((mark) => mark.startsWith("save="))?.slice("save=".length);
    // A block with `from=` is a part of an example.
    if (!["ts", "js"].includes(language) || marks.some((mark) => mark.startsWith("from="))) {
      if (name !== undefined) save(name, text);
      return [];
    }
    // Node needs the extensions that the guide's ts-node adds.
    const program = text.replaceAll(/(?<= from "\.\/\w+)"/g, '.ts"');
    return save(name ?? `${line}.ts`, `${openings[`${page}:${line}`] ?? ""}\n${program}`);
  });
}
