// The examples and the tutorial on this machine, with the requests and answers that their pages show.
import assert from "node:assert/strict";
import { readdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { mustRun } from "../lab/run-command.ts";
import { poll } from "../support/wait.ts";
import { captureIo } from "../support/capture-io.ts";
import { envoyBinary } from "../support/envoy.ts";
import { needProgram } from "../support/needs.ts";
import { startOidcProvider } from "../support/oidc-provider.ts";
import { blocksIn, exampleNames, openReaderOnFreePorts, type Reader, root } from "./reader.ts";

/** Runs `gatewright standalone` in this process, which saves two seconds for each example. */
async function whileServing(folder: string, work: () => Promise<unknown>): Promise<void> {
  const end = Promise.withResolvers<void>();
  const onEndRequest = (listener: () => void) => {
    void end.promise.then(listener);
    return () => undefined;
  };
  const args = ["standalone", folder, "--drain-seconds=0", `--envoy=${await envoyBinary()}`];
  const serving = runCli(args, { ...captureIo(), onEndRequest });
  try {
    await work();
  } finally {
    end.resolve();
    await serving;
  }
}

const localBlocks = async (page: string) => (await blocksIn(page)).filter(({ marks }) => !marks.includes("cluster"));

describe("the examples in standalone mode", function () {
  this.timeout(120_000);
  let reader: Reader;
  before(async () => {
    reader = await openReaderOnFreePorts();
    await reader.follow(...(await localBlocks("examples/README.md")).slice(0, 1));
  });
  after(() => reader.close());

  for (const name of exampleNames) {
    it(`${name} has no problem, and answers as its README shows`, async function () {
      if (name === "native-module" && process.platform !== "linux") this.skip();
      if (name === "native-module") needProgram("cc");
      const folder = path.join(reader.folder, "examples", name);
      const checked = captureIo();
      await runCli(["check", "--complete", "--channel=standard", folder], checked);
      assert.equal(checked.written(), "", checked.complaints());

      const blocks = await localBlocks(`examples/${name}/README.md`);
      assert.match(blocks[0]?.text ?? "", /curl [^]*\n[^$]/, "it shows no answer");
      await whileServing(folder, () => reader.follow(...blocks));
    });
  }

  it("login sends browsers to a provider with the filter of its guide", async () => {
    const folder = path.join(reader.folder, "examples/login");
    const [, port] = /port: (\d+)/.exec(await readFile(path.join(folder, "gateway.yaml"), "utf8")) ?? [];
    const origin = `http://localhost:${port}`;
    const provider = await startOidcProvider([origin], ["/oauth2/login/callback"]);
    try {
      const sso = (await blocksIn("docs/guides/login.md")).find(({ marks }) => marks.includes("sso"))?.text ?? "";
      await writeFile(path.join(folder, "filter.yaml"), sso.replace("https://id.example.com", provider.issuer));
      const browse = ["curl", "-sL", "--cookie", "/dev/null", "-H", "accept: text/html", `${origin}/admin`];
      await whileServing(folder, () =>
        poll("the provider's form", async () => (await mustRun(browse)).includes(`<input name="user">`) || undefined),
      );
    } finally {
      provider.close();
    }
  });

  it("starts with the command of the index, which lists them all", async () => {
    const index = await readFile(path.join(root, "examples/README.md"), "utf8");
    assert.deepEqual(
      [...index.matchAll(/^\| \[(.*?)\]/gm)].map(([, name = ""]) => name).toSorted(),
      exampleNames.toSorted(),
    );
    await reader.follow(...(await localBlocks("examples/README.md")).slice(1, 2));
    await reader.follow(...(await blocksIn("examples/hello/README.md")));
  });
});

describe("the examples as cdk8s apps", function () {
  this.timeout(120_000);
  type Manifest = { readonly apiVersion: string; readonly kind: string; readonly metadata: Record<string, string> };
  /** The objects of the Gateway API and of Gatewright, by kind and name. */
  const objectsIn = (...texts: readonly string[]) =>
    new Map(
      texts
        .flatMap((text) => parseAllDocuments(text).map((document) => document.toJS() as Manifest))
        .filter(({ apiVersion }) => apiVersion.includes("."))
        .map((object) => [`${object.kind} ${object.metadata.namespace} ${object.metadata.name}`, object]),
    );

  const names = ["canary", "envoy-filter", "login", "redirect-to-https", "teams"];
  const end = "# end of an app";
  let printed: readonly string[];
  // One process runs all apps, because loading the constructs takes most of the time.
  before(async () => {
    const apps = names.map((name) => JSON.stringify(path.join(root, "examples", name, "app.ts")));
    const script = apps.map((app) => `await import(${app}); console.log("${end}");`).join("\n");
    printed = (await mustRun([process.execPath, "--conditions=source", "--input-type=module", "-e", script])).split(
      end,
    );
  });

  for (const [index, name] of names.entries()) {
    it(`${name} prints the objects of its YAML files`, async () => {
      const folder = path.join(root, "examples", name);
      const files = (await readdir(folder)).filter((file) => file.endsWith(".yaml"));
      const written = await Promise.all(files.map((file) => readFile(path.join(folder, file), "utf8")));
      assert.deepEqual(objectsIn(printed[index] ?? ""), objectsIn(...written));
    });
  }
});

describe("docs/tutorial.md", function () {
  this.timeout(180_000);
  let reader: Reader;
  after(() => reader.close());

  it("leads to HTTPS with single sign-on, word for word", async () => {
    reader = await openReaderOnFreePorts();
    await reader.follow(...(await localBlocks("docs/tutorial.md")));
  });
});

it("the guides show the examples' files and requests as they are", async () => {
  const guides = (await readdir(path.join(root, "docs/guides"))).filter((name) => name.endsWith(".md"));
  for (const guide of guides)
    for (const { marks, text, line } of await blocksIn(`docs/guides/${guide}`)) {
      const source = marks.find((mark) => mark.startsWith("from="))?.slice("from=".length);
      if (source === undefined) continue;
      const whole = await readFile(path.join(root, source), "utf8");
      assert.ok(`\n${whole}`.includes(`\n${text}`), `docs/guides/${guide}:${line} is not a part of ${source}`);
    }
});
