// Tests all Markdown of the repository as a whole: the length of its lines, its links, the paths that it names, and its index.
import assert from "node:assert/strict";
import path from "node:path";
import { exists, filesOf, git, read } from "./repository.ts";

/** The lines of a page, with empty ones in place of its code blocks. */
function linesOf(page: string): string[] {
  return read(page)
    .replaceAll(/^ *```[^]*?^ *```$/gm, (block) => block.replaceAll(/.+/g, ""))
    .split("\n");
}

/** The links of a page into the repository, with paths from its root. */
function linksOf(page: string) {
  return linesOf(page).flatMap((line, index) =>
    [...line.replaceAll(/`[^`]*`/g, "").matchAll(/\]\((?!\w+:)([^)#]*)(?:#([^)]*))?\)/g)].map(([, file, anchor]) => ({
      place: `${page}:${index + 1}`,
      target: file ? path.join(path.dirname(page), file) : page,
      anchor,
    })),
  );
}

/** The anchors that GitHub gives the headings of a page. */
function anchorsOf(page: string): string[] {
  return linesOf(page)
    .flatMap((line) => /^#+ (.*)/.exec(line)?.[1]?.toLowerCase() ?? [])
    .map((heading) => heading.replaceAll(/[^\p{L}\d _-]/gu, "").replaceAll(" ", "-"));
}

const isBroken = (target: string, anchor?: string) =>
  !exists(target) || (anchor !== undefined && target.endsWith(".md") && !anchorsOf(target).includes(anchor));

describe("the Markdown of the repository", () => {
  let pages: readonly string[];
  before(() => {
    pages = filesOf("*.md");
  });

  it("has no line of prose over 160 characters", () => {
    const long = pages.flatMap((page) =>
      linesOf(page).flatMap((line, index) => (line.length > 160 && !/^ *\|/.test(line) ? `${page}:${index + 1}` : [])),
    );
    assert.deepEqual(long, []);
  });

  for (const [files, maxWords] of [
    ["ARCHITECTURE.md", 2_500],
    ["docs/*.md", 110_000],
  ] as const)
    it(`has at most ${maxWords} words in ${files}`, () => {
      const words = filesOf(files).flatMap((page) => read(page).match(/\S+/g) ?? []).length;
      assert.ok(words <= maxWords, `${words} words`);
    });

  it("states the group of a target of the Gateway API, as the examples do, since gwctl needs it", () => {
    const lacksGroup = /^ *targetRefs: .*\{kind: (Gateway|ListenerSet|\w+Route),/m;
    const files = filesOf("docs/*.md", "examples/*.yaml", ":!docs/adr");
    assert.deepEqual(
      files.filter((file) => lacksGroup.test(read(file))),
      [],
    );
  });

  it("links only to files and headings that exist", () => {
    const broken = pages.flatMap(linksOf).filter(({ target, anchor }) => isBroken(target, anchor));
    assert.deepEqual(broken, []);
  });

  it("names only sources and folders that exist", () => {
    const files = filesOf().map((file) => `/${file}/`);
    const foldersIn = (pattern: RegExp) => new Set(files.flatMap((file) => pattern.exec(file)?.slice(1) ?? []));
    const top = foldersIn(/^\/([^/]+)\/./);
    const ofOperator = foldersIn(/^\/operator\/src\/([^/]+)\/(?:([^/]+)\/)?./);
    // Pages for contributors may leave out the start of a path. Those for users also name files of the user's.
    const isOurs = (page: string, [first = "", ...rest]: readonly string[]) =>
      (rest.length > 0 && top.has(first)) ||
      (/^[A-Z]|^docs\/(adr|contributing)\/|^crd-types\/go\/|\/(recipes|words)\.md$/.test(page) &&
        ((rest.length > 0 && ofOperator.has(first)) || /\w\.(ts|lua)$/.test(rest.at(-1) ?? first)));
    const isThere = (name: string) =>
      exists(name) || files.some((file) => file.includes(`/${name}/`) || file.includes(`/${name}.ts/`));
    const missing = pages.flatMap((page) =>
      // Capitals mark a placeholder.
      [
        ...linesOf(page)
          .join("\n")
          .matchAll(/`([a-z\d.-]+(?:\/[a-z\d.-]+)*)\/?`/g),
      ].flatMap(([, name = ""]) => (isOurs(page, name.split("/")) && !isThere(name) ? `${page}: ${name}` : [])),
    );
    assert.deepEqual(missing, []);
  });

  it("has the pages and headings that code, messages and comments name", () => {
    const pattern = String.raw`(^|[^a-z/]|\.\./)(docs|operator/src)/[A-Za-z0-9/_-]+\.md(#[a-z0-9-]+)?`;
    const broken = git("grep", "--untracked", "-IonE", pattern, "--", ":!*.md").filter((mention) => {
      const [target = "", anchor] = (/(?:docs|operator\/src)\/[^:]*$/.exec(mention)?.[0] ?? "").split("#");
      return isBroken(target, anchor);
    });
    assert.deepEqual(broken, []);
  });

  it("reaches every page of docs from the index", () => {
    const reached = new Set(["docs/README.md"]);
    for (const page of reached)
      if (/^docs\/.*\.md$/.test(page)) for (const { target } of linksOf(page)) reached.add(target);
    const lost = pages.filter((page) => page.startsWith("docs/") && !reached.has(page));
    assert.deepEqual(lost, []);
  });

  it("fetches no package of ours from a registry, because none is published", () => {
    const fetching = /\b(npx( --?\S+)*|npm (install|i)( \S+)*) @gatewright\//;
    assert.deepEqual(
      pages.filter((page) => fetching.test(read(page))),
      [],
    );
  });

  it("gives each decision its question, decision, alternatives and consequences", () => {
    const parts = ["## Question", "## Decision", "## Alternatives", "## Consequences"];
    const decisions = pages.filter((page) => /^docs\/adr\/\d/.test(page));
    const incomplete = decisions.filter((page) => !parts.every((part) => linesOf(page).includes(part)));
    assert.deepEqual(incomplete, []);
  });
});
