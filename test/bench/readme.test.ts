import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { claims, published, readme, withFigures } from "./readme.ts";

describe("the figures of the README", () => {
  let page = "";
  before(async () => (page = await readFile(readme, "utf8")));

  it("are those of the published results; `npm run bench -- pages` writes them", async () => {
    assert.equal(page, await withFigures(page));
  });

  it("stand on the page that the README links to", async () => {
    assert.ok(page.includes("(docs/performance/README.md)"));
    const text = await readFile(published("README.md"), "utf8");
    for (const { figures } of await claims()) assert.ok(text.includes(`| ${figures.join(" | ")} |`), String(figures));
  });

  it("are corrected where they differ", async () => {
    const wrong = page.replace(/(is served \| )[^|]+/, "$10.001 s ");
    assert.notEqual(wrong, page);
    assert.equal(await withFigures(wrong), page);
  });

  it("cannot leave the check by a new wording", () =>
    assert.rejects(withFigures(page.replace("it is served", "it is ready")), /lacks "time until it is served/));
});
