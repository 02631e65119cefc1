import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { chmod, link, mkdir, rename, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import fc from "fast-check";
import { makeCertificate } from "../../../../../test/support/certificates.ts";
import { manifestText } from "../../../../../test/support/manifest.ts";
import { temporaryFolder } from "../../../../../test/support/temporary-folder.ts";
import { type Clock, silentLogger, systemClock } from "../../../core/lib/index.ts";
import type { Change } from "../../../core/store/index.ts";
import { createFileSource, type FileSource } from "./file-source.ts";
import { listFolder } from "./list-files.ts";
import { loadFiles } from "./load-files.ts";
import type { SourceProblem } from "./problem.ts";

const route = (name: string, path = "/", namespace = "team-a") => `apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: ${name}, namespace: ${namespace}}
spec:
  rules:
  - matches: [{path: {type: PathPrefix, value: ${path}}}]
`;
const config = (name: string, value = "1") => `apiVersion: v1
kind: ConfigMap
metadata: {name: ${name}}
data: {key: "${value}"}
`;

/** A real clock, except for delays that a test waits for: the test ends those. */
function manualClock(): Clock & { readonly waited: (delayMs: number) => Promise<() => void> } {
  const held = new Map<number, () => void>();
  const asked = new Map<number, (action: () => void) => void>();
  return {
    after: (delayMs, action) => {
      if (delayMs < 1_000) return systemClock.after(delayMs, action);
      held.set(delayMs, action);
      asked.get(delayMs)?.(action);
      return () => held.delete(delayMs);
    },
    waited: (delayMs) =>
      new Promise((resolve) => {
        const action = held.get(delayMs);
        if (action === undefined) asked.set(delayMs, resolve);
        else resolve(action);
      }),
  };
}

function formatProblem({ severity, file, line, column, object, message }: SourceProblem): string {
  const place = [file, line, column].filter((part) => part !== undefined).join(":");
  return `${place}: ${severity}: ${object === undefined ? "" : `${object}: `}${message}`;
}

describe("createFileSource()", function () {
  this.timeout(20_000);
  let base: string;
  let folder: string;
  let source: FileSource | undefined;
  let objects: Map<string, NonNullable<Change["object"]>>;
  let problems: readonly SourceProblem[];
  let told: (() => void)[];
  let moves: number;

  const open = async (paths = [folder], watch = true, clock: Clock = systemClock) => {
    const opened = createFileSource({
      paths,
      clock,
      logger: silentLogger,
      watch,
      pollMs: 50,
      // With the real clock, tests wait for real removals.
      ...(clock === systemClock && { emptyMs: 50 }),
      onChanges: (changes) => {
        for (const { kind, key, object } of changes) {
          if (object === undefined) objects.delete(`${kind} ${key}`);
          else objects.set(`${kind} ${key}`, object);
        }
        for (const listener of told) listener();
      },
      onMoved: () => {
        moves++;
        for (const listener of told) listener();
      },
      onProblems: (now) => {
        problems = now;
        for (const listener of told) listener();
      },
    });
    source = opened;
    await opened.start();
    return opened;
  };
  const put = async (name: string, text: string | Uint8Array) => {
    await writeFile(join(base, "writing"), text);
    await rename(join(base, "writing"), join(folder, name));
  };
  const until = (accept: () => boolean) =>
    new Promise<void>((resolve) => {
      const check = () => accept() && resolve();
      told.push(check);
      check();
    });
  const names = () => [...objects.keys()].toSorted();
  const generation = (name: string) => objects.get(name)?.metadata.generation;
  const texts = () => problems.map((problem) => formatProblem(problem).replace(`${folder}/`, ""));

  beforeEach(async () => {
    base = temporaryFolder("files");
    folder = join(base, "manifests");
    await mkdir(folder);
    objects = new Map();
    problems = [];
    told = [];
    moves = 0;
  });

  afterEach(async () => {
    await source?.close();
    source = undefined;
  });

  it("leaves no watcher, which would keep the process alive, if it is closed during its first read", async () => {
    const watchers = () => process.getActiveResourcesInfo().filter((kind) => kind === "FSEventWrap").length;
    const earlier = watchers();
    const opening = open();
    await Promise.resolve();
    await source?.close();
    await opening;
    assert.ok(watchers() <= earlier);
  });

  it("reads folders with their subfolders, several documents in a file, lists and JSON, and ignores other kinds", async () => {
    await put("a.yaml", `# a comment\n---\n${route("one")}---\n${config("two")}---\n`);
    await mkdir(join(folder, "below"));
    await put(
      "below/b.yml",
      `apiVersion: v1\nkind: List\nitems:\n- ${config("three").trim().replaceAll("\n", "\n  ")}\n`,
    );
    await put("c.json", manifestText("Namespace", { name: "team-a" }));
    await put("d.yaml", "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: x}\n");
    await put(".hidden.yaml", config("hidden"));
    await put("notes.txt", "no manifest");
    await open();
    assert.deepEqual(names(), [
      "ConfigMap default/three",
      "ConfigMap default/two",
      "HTTPRoute team-a/one",
      "Namespace team-a",
    ]);
    assert.deepEqual(texts(), []);
    assert.equal(objects.get("Namespace team-a")?.metadata.labels?.["kubernetes.io/metadata.name"], "team-a");
  });

  it("fills in defaults and merges stringData of Secrets", async () => {
    await put("a.yaml", `${route("one")}---\napiVersion: v1\nkind: Secret\nmetadata: {name: s}\nstringData: {a: hi}\n`);
    await open();
    const { spec } = objects.get("HTTPRoute team-a/one") as unknown as { spec: { rules: { matches: unknown[] }[] } };
    assert.deepEqual(spec.rules[0]?.matches, [{ path: { type: "PathPrefix", value: "/" } }]);
    const secret = objects.get("Secret default/s") as unknown as { data: Record<string, string> };
    assert.deepEqual(secret.data, { a: "aGk=" });
  });

  it("follows edits, new files and folders, renames and removals", async () => {
    await put("a.yaml", config("a"));
    await open();
    await put("b.yaml", config("b"));
    await until(() => objects.has("ConfigMap default/b"));
    await put("a.yaml", config("a", "2"));
    await until(() => generation("ConfigMap default/a") === 2);
    await rename(join(folder, "b.yaml"), join(folder, "c.yaml"));
    await rm(join(folder, "a.yaml"));
    await until(() => !objects.has("ConfigMap default/a"));
    assert.deepEqual(names(), ["ConfigMap default/b"]);
    await mkdir(join(folder, "new.d"));
    await put("new.d/e.yaml", config("e"));
    await until(() => objects.has("ConfigMap default/e"));
    await rm(join(folder, "new.d"), { recursive: true });
    await until(() => !objects.has("ConfigMap default/e"));
  });

  it("reports that unchanged objects have moved", async () => {
    await put("a.yaml", `${config("x")}---\n${config("z")}`);
    const { place } = await open();
    assert.deepEqual(place("ConfigMap", "default/z")?.line, 6);
    await put("a.yaml", `# a comment\n${config("x")}---\n${config("z")}`);
    await until(() => moves === 1);
    assert.deepEqual(place("ConfigMap", "default/z")?.line, 7);
    assert.equal(generation("ConfigMap default/z"), 1);
  });

  it("increases the generation for changed content, not for annotations", async () => {
    await put("a.yaml", route("one"));
    await open();
    assert.equal(generation("HTTPRoute team-a/one"), 1);
    await put("a.yaml", route("one").replace("{name: one", "{annotations: {a: b}, name: one"));
    await until(() => objects.get("HTTPRoute team-a/one")?.metadata.annotations !== undefined);
    assert.equal(generation("HTTPRoute team-a/one"), 1);
    await put("a.yaml", route("one", "/x"));
    await until(() => generation("HTTPRoute team-a/one") === 2);
    await rm(join(folder, "a.yaml"));
    await until(() => !objects.has("HTTPRoute team-a/one"));
    await put("a.yaml", route("one"));
    await until(() => generation("HTTPRoute team-a/one") === 3);
  });

  it("keeps all objects of a half-written file, applies its valid documents, and reports where it breaks", async () => {
    await put("a.yaml", `${route("one")}---\n${route("two")}`);
    await open();
    await put(
      "a.yaml",
      `${route("one", "/new")}---\n${route("three")}---\napiVersion: gateway.networking.k8s.io/v1\nkind: [HTTPRoute\n`,
    );
    await until(() => objects.has("HTTPRoute team-a/three"));
    assert.deepEqual(names(), ["HTTPRoute team-a/one", "HTTPRoute team-a/three", "HTTPRoute team-a/two"]);
    assert.equal(generation("HTTPRoute team-a/one"), 2);
    assert.match(texts().join("\n"), /^a\.yaml:1[5-7]:\d+: error: /);
    await put("a.yaml", route("one", "/new"));
    await until(() => objects.size === 1);
    assert.deepEqual(texts(), []);
  });

  it("rejects invalid objects with file, line and field, and keeps their last valid version", async () => {
    await put("a.yaml", `${config("x")}---\n${route("one")}`);
    await open();
    await put("a.yaml", `${config("x")}---\n${route("one").replace("PathPrefix", "Suffix")}`);
    await until(() => problems.length > 0);
    assert.match(
      texts()[0] ?? "",
      /^a\.yaml:11: error: HTTPRoute team-a\/one: spec\.rules\[0\]\.matches\[0\]\.path\.type: Unsupported value: "Suffix": supported values: .*last valid version stays/,
    );
    assert.equal(problems[0]?.field, "spec.rules[0].matches[0].path.type");
    assert.equal(generation("HTTPRoute team-a/one"), 1);
  });

  it("keeps no earlier version of a ClusterTrustBundle that has become empty", async () => {
    const bundle = (trustBundle: string) =>
      manifestText("ClusterTrustBundle", { name: "a" }, { spec: { trustBundle } });
    await put("a.yaml", bundle(makeCertificate({ dnsNames: ["root"], authority: true }).certificate));
    await open();
    assert.equal(objects.size, 1);
    await put("a.yaml", bundle(""));
    await until(() => problems.length > 0);
    assert.match(texts()[0] ?? "", /at least one trust anchor must be provided$/);
    await until(() => objects.size === 0);
  });

  it("reports unknown fields, unknown kinds of our groups, and documents that are not objects", async () => {
    await put("a.yaml", route("one").replace("  rules:", "  hostname: a\n  rules:"));
    await put("b.yaml", route("one").replace("HTTPRoute", "HttpRoute"));
    await put("c.yaml", "just: text\n");
    await put("d.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: Big}\n");
    await put("e.yaml", "- 1\n");
    await put("f.yaml", route("two").replace("/v1", "/v1alpha1"));
    await put("g.yaml", route("three").replace("/v1", "/v1beta1"));
    await open();
    assert.deepEqual(names(), ["HTTPRoute team-a/three"]);
    const all = texts().join("\n");
    assert.match(all, /a\.yaml:5: error: HTTPRoute team-a\/one: unknown field "spec\.hostname"/);
    assert.match(all, /b\.yaml:2: error: HttpRoute team-a\/one: gateway\.networking\.k8s\.io has no kind HttpRoute/);
    assert.match(all, /c\.yaml:1: error: this is not a Kubernetes object: apiVersion is missing/);
    assert.match(all, /d\.yaml:3: error: ConfigMap Big: metadata\.name: Invalid value: "Big"/);
    assert.match(all, /e\.yaml:1: error: this is not a Kubernetes object/);
    assert.match(
      all,
      /f\.yaml:1: error: HTTPRoute team-a\/two: no matches for kind "HTTPRoute" in version "gateway.networking.k8s.io\/v1alpha1" \(there is v1, v1beta1\)/,
    );
  });

  it("uses the first of two objects with the same name, reports the other, and recovers when one is removed", async () => {
    await put("a.yaml", config("x", "a"));
    await put("b.yaml", `---\n${config("x", "b")}`);
    await open();
    assert.match(
      texts()[0] ?? "",
      /^b\.yaml:2: error: ConfigMap default\/x: duplicate of the object in .*a\.yaml:1, which takes precedence$/,
    );
    await rm(join(folder, "a.yaml"));
    await until(
      () =>
        (objects.get("ConfigMap default/x") as unknown as { data: { key: string } }).data.key === "b" &&
        problems.length === 0,
    );
  });

  it("notices when Kubernetes updates a mounted volume", async () => {
    await mkdir(join(folder, "..1"));
    await mkdir(join(folder, "..2"));
    await writeFile(join(folder, "..1", "a.yaml"), config("x", "1"));
    await writeFile(join(folder, "..2", "a.yaml"), config("x", "2"));
    await symlink("..1", join(folder, "..data"));
    await symlink(join("..data", "a.yaml"), join(folder, "a.yaml"));
    await open();
    assert.equal(generation("ConfigMap default/x"), 1);
    await symlink("..2", join(folder, "..data_tmp"));
    await rename(join(folder, "..data_tmp"), join(folder, "..data"));
    await until(() => generation("ConfigMap default/x") === 2);
  });

  it("reports a missing folder and reads it again when it returns", async () => {
    await put("a.yaml", config("x"));
    await open();
    await rm(folder, { recursive: true });
    await until(() => objects.size === 0 && problems.length === 1);
    assert.match(problems[0]?.message ?? "", /no such file or folder/);
    await mkdir(folder);
    await put("a.yaml", config("z"));
    await until(() => objects.has("ConfigMap default/z") && problems.length === 0);
  });

  it("watches a folder that replaced another within a moment", async () => {
    await mkdir(join(folder, "a.d"));
    await put("a.d/a.yaml", config("x"));
    await open();
    for (let times = 1; times <= 5; times++) {
      rmSync(join(folder, "a.d"), { recursive: true });
      mkdirSync(join(folder, "a.d"));
      await until(() => !objects.has(`ConfigMap default/${times === 1 ? "x" : `x${times - 1}`}`));
      await put("a.d/a.yaml", config(`x${times}`));
      await until(() => objects.has(`ConfigMap default/x${times}`));
    }
  });

  it("finds files that are written at once into a recreated folder, or into its parents", async () => {
    await open();
    for (const times of ["1", "2", "3"]) {
      rmSync(base, { recursive: true });
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, "a.yaml"), config(`x${times}`));
      await until(() => objects.has(`ConfigMap default/x${times}`));
      await put("a.yaml", config(`z${times}`));
      await until(() => objects.has(`ConfigMap default/z${times}`));
    }
  });

  it("keeps the objects of a truncated file for a moment, and removes them if it stays empty", async () => {
    const clock = manualClock();
    await put("a.yaml", `${config("x")}---\n${config("z")}`);
    await open([folder], true, clock);
    const seen: string[] = [];
    told.push(() => seen.push(names().join(" ")));
    writeFileSync(join(folder, "a.yaml"), "");
    await clock.waited(1_000);
    writeFileSync(join(folder, "a.yaml"), `${config("x", "2")}---\n${config("z", "2")}`);
    await until(() => generation("ConfigMap default/z") === 2);
    assert.deepEqual(new Set(seen), new Set(["ConfigMap default/x ConfigMap default/z"]));
    writeFileSync(join(folder, "a.yaml"), "");
    (await clock.waited(1_000))();
    await until(() => objects.size === 0);
  });

  describe("with links", () => {
    const elsewhere = (...parts: string[]) => join(base, "elsewhere", ...parts);
    async function retarget(path: string, target: string): Promise<void> {
      await symlink(target, `${path}.new`);
      await rename(`${path}.new`, path);
    }
    const follows = (times: number) => until(() => generation("ConfigMap default/x") === times);

    beforeEach(async () => {
      for (const version of ["1", "2"]) {
        await mkdir(elsewhere(version), { recursive: true });
        await writeFile(elsewhere(version, "a.yaml"), config("x", version));
      }
      await symlink("1", elsewhere("..data"));
      await symlink(join("..data", "a.yaml"), elsewhere("a.yaml"));
    });

    const ways: Readonly<Record<string, () => Promise<unknown>>> = {
      "a linked file": () => symlink(elsewhere("a.yaml"), join(folder, "a.yaml")).then(() => open()),
      "a linked folder": () => symlink(elsewhere("..data"), join(folder, "conf.d")).then(() => open()),
      "a link that is made later": () => open().then(() => symlink(elsewhere("a.yaml"), join(folder, "a.yaml"))),
      "a link that is given as a path": () => open([elsewhere("a.yaml")]),
      "a link that was broken at first": async () => {
        await symlink(elsewhere("later"), join(folder, "conf.d"));
        await open();
        await symlink("..data", elsewhere("later"));
      },
    };
    for (const [name, start] of Object.entries(ways))
      it(`follows ${name} through an edit, a replaced target and a switched link on the way`, async () => {
        await start();
        await follows(1);
        await writeFile(elsewhere("1", "a.yaml"), config("x", "edited"));
        await follows(2);
        await writeFile(elsewhere("new"), config("x", "replaced"));
        await rename(elsewhere("new"), elsewhere("1", "a.yaml"));
        await follows(3);
        await retarget(elsewhere("..data"), "2");
        await follows(4);
        await rm(elsewhere("2", "a.yaml"));
        await until(() => objects.size === 0);
        await writeFile(elsewhere("2", "a.yaml"), config("x"));
        await follows(5);
      });

    it("follows a hard link", async () => {
      await link(elsewhere("1", "a.yaml"), join(folder, "a.yaml"));
      await open();
      await writeFile(elsewhere("1", "a.yaml"), config("x", "edited"));
      await follows(2);
    });
  });

  describe("while files are replaced", () => {
    const at = (name: string) => join(folder, name);
    const both = "ConfigMap default/guard ConfigMap default/route";
    let seen: Set<string>;
    let clock: ReturnType<typeof manualClock>;

    beforeEach(async () => {
      await mkdir(at("sub"));
      await put("sub/guard.yaml", config("guard"));
      await put("route.yaml", config("route"));
      clock = manualClock();
      await open([folder], true, clock);
      seen = new Set();
      told.push(() => seen.add([...names(), ...texts()].join(" ")));
    });

    for (const [what, name] of [
      ["a file", "sub/guard.yaml"],
      ["a folder", "sub"],
      ["the given folder", "."],
    ] as const)
      it(`keeps the objects of ${what} that is away for a moment`, async () => {
        await rename(at(name), join(base, "backup"));
        await clock.waited(1_000);
        await rename(join(base, "backup"), at(name));
        await put("route.yaml", config("route", "2"));
        await until(() => generation("ConfigMap default/route") === 2);
        assert.deepEqual([...seen], [both]);
      });

    it("holds other changes until a missing file is back under another name, and reports no duplicate", async () => {
      await rm(at("sub/guard.yaml"));
      await clock.waited(1_000);
      await put("route.yaml", config("route", "2"));
      const generations = new Set<string>();
      told.push(() =>
        generations.add(`${generation("ConfigMap default/route")} ${generation("ConfigMap default/guard")}`),
      );
      await clock.waited(5_000);
      await put("z.yaml", config("guard", "2"));
      await until(() => generation("ConfigMap default/guard") === 2);
      assert.deepEqual([[...seen], [...generations]], [[both], ["2 2"]]);
    });

    it("keeps the last valid version if a missing file comes back broken", async () => {
      await rm(at("sub/guard.yaml"));
      await clock.waited(1_000);
      await put("sub/guard.yaml", "a: [");
      await until(() => problems.length > 0);
      assert.equal(names().join(" "), both);
    });

    it("removes the objects of a file that stays away", async () => {
      await rm(at("sub/guard.yaml"));
      (await clock.waited(1_000))();
      await until(() => !objects.has("ConfigMap default/guard"));
    });
  });

  it("does not read pipes", async () => {
    execFileSync("mkfifo", [join(folder, "pipe.yaml"), join(base, "given.yaml")]);
    await put("a.yaml", config("x"));
    await open([folder, join(base, "given.yaml")]);
    assert.deepEqual(names(), ["ConfigMap default/x"]);
    assert.match(texts().join(), /given\.yaml: error: this is neither a file nor a folder$/);
    execFileSync("mkfifo", [join(folder, "later.yaml")]);
    await put("b.yaml", config("z"));
    await until(() => objects.has("ConfigMap default/z"));
  });

  it("reports the first hundred problems of a file and counts the rest, which it reports when the first are fixed", async () => {
    const wrong = (count: number) => Array.from({ length: count }, (_, index) => `---\na${index}: [\n`).join("");
    await put("a.yaml", wrong(150) + `---\n${config("x")}`);
    await open();
    assert.deepEqual(names(), ["ConfigMap default/x"]);
    assert.equal(problems.length, 101);
    assert.equal(
      texts().at(-1),
      "a.yaml: error: … and 50 more problems in this file: fix some of these to see them, or run `gatewright check`",
    );
    await put("a.yaml", `---\n${config("x")}${wrong(150).replace(/^(---\n.*\n){60}/, "")}`);
    await until(() => problems.length === 90);
    assert.equal(texts().at(-1), "a.yaml:185:8: error: deficient indentation");
  });

  it("rejects a file with too many objects", async () => {
    await put("a.yaml", `---\n${config("x")}${"---\n1\n".repeat(200_000)}`);
    await put("b.yaml", config("z"));
    await open();
    assert.match(texts().join(), /^a\.yaml: error: the file has 200001 objects, more than the limit of 200000/);
    assert.deepEqual(names(), ["ConfigMap default/z"]);
  });

  it("stops at circular links, and reads a single file", async () => {
    await symlink(folder, join(folder, "loop"));
    await put("a.yaml", config("x"));
    await put("b.yaml", config("z"));
    await open([join(folder, "a.yaml")]);
    assert.deepEqual(names(), ["ConfigMap default/x"]);
    await source?.close();
    await open([folder]);
    assert.deepEqual(names(), ["ConfigMap default/x", "ConfigMap default/z"]);
  });

  it("reports files that it may not read", async function () {
    if (process.getuid?.() === 0) {
      // Root may read everything, so a folder named like a file takes the place of an unreadable file.
      await mkdir(join(folder, "a.yaml"));
      await put("a.yaml/b.yaml", config("x"));
      await open();
      assert.deepEqual(names(), ["ConfigMap default/x"]);
      return;
    }
    await put("a.yaml", config("x"));
    await chmod(join(folder, "a.yaml"), 0);
    await open();
    assert.match(texts()[0] ?? "", /^a\.yaml: error: EACCES/);
  });

  const hostile: readonly [string, string | Uint8Array, RegExp][] = [
    [
      "exponentially nested aliases",
      `a: &a [x,x,x,x,x,x,x,x,x]\n${"bcdefghij"
        .split("")
        .map((name, i) => `${name}: &${name} [${Array(9).fill(`*${"abcdefghi"[i]}`).join(",")}]`)
        .join("\n")}\n`,
      /alias/i,
    ],
    ["deep nesting", `a: ${"[".repeat(100_000)}`, /nesting exceeded/],
    ["deep nesting in blocks", "- ".repeat(100_000), /nesting exceeded/],
    ["a document of five megabytes", `a: "${"x".repeat(5 * 1024 * 1024)}"`, /larger than 4 MiB/],
    ["a binary file", new Uint8Array([0xff, 0xfe, 0x00, 0xd8]), /save it as UTF-8/],
    ["tabs", "apiVersion: v1\n\tkind: ConfigMap\n", /tab/i],
  ];
  for (const [what, content, says] of hostile) {
    it(`reports ${what} and reads the other files`, async () => {
      await put("bad.yaml", content);
      await put("good.yaml", config("good"));
      await open([folder], false);
      assert.match(texts().join("\n"), says);
      assert.deepEqual(names(), ["ConfigMap default/good"]);
    });
  }

  it("reads byte order marks and Windows line endings", async () => {
    await put("a.yaml", `\uFEFF${`${config("x")}---\n${config("z")}`.replaceAll("\n", "\r\n")}`);
    await open();
    assert.deepEqual([names(), texts()], [["ConfigMap default/x", "ConfigMap default/z"], []]);
  });

  it("agrees with a fresh read after random changes of the folder", async () => {
    const name = fc.constantFrom("a.yaml", "b.yaml", "sub/c.yaml");
    const content = fc.constantFrom(
      config("x"),
      config("x", "2"),
      route("r"),
      `${config("x")}---\n${route("r", "/z")}`,
      `${route("s")}---\n${config("z")}`,
      "",
    );
    const edit = fc.oneof(
      fc.record({ action: fc.constant("write" as const), name, content }),
      fc.record({ action: fc.constant("remove" as const), name, content: fc.constant("") }),
    );
    await fc.assert(
      fc.asyncProperty(fc.array(edit, { minLength: 1, maxLength: 12 }), async (edits) => {
        await rm(folder, { recursive: true });
        await mkdir(join(folder, "sub"), { recursive: true });
        objects = new Map();
        const opened = await open([folder], false);
        for (const { action, name: file, content: text } of edits) {
          if (action === "write") await put(file, text);
          else await rm(join(folder, file), { force: true });
          await opened.reload();
        }
        await opened.close();
        const { files } = await listFolder(folder);
        const fresh = loadFiles(files.map((file) => ({ name: file, bytes: readFileSync(file) })));
        const plain = (object: NonNullable<Change["object"]>) => ({
          ...object,
          metadata: { ...object.metadata, generation: undefined },
        });
        assert.deepEqual(
          new Map([...objects].map(([key, object]) => [key, plain(object)])),
          new Map(fresh.changes.map(({ kind, key, object }) => [`${kind} ${key}`, object && plain(object)])),
        );
      }),
      { numRuns: 40 },
    );
  });
});
