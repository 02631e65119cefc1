// The sidebar has the groups and links of docs/README.md and of the catalogue of filters, so a new page is listed once.
// Each link shows the title of its page.
import { readFileSync } from "node:fs";
import path from "node:path";
import { pageOf, root } from "./markdown.js";

function itemOf(file) {
  const title = /^# (.*)/.exec(readFileSync(path.join(root, file), "utf8"))[1];
  return { text: title.replaceAll(/`(.*?)`/g, "<code>$1</code>"), link: `/${pageOf(file)}` };
}

/** The pages that a text links to as a whole. */
const linksIn = (text, folder = "docs") =>
  [...new Set([...text.matchAll(/\]\(([^)#]+\.md)\)/g)].map(([, file]) => path.posix.join(folder, file)))].map(itemOf);

const catalogue = readFileSync(path.join(root, "docs/reference/filters/README.md"), "utf8").split(/^## /m);
const filtersBelow = (heading) =>
  linksIn(
    catalogue.find((section) => section.startsWith(heading)),
    "docs/reference/filters",
  );

/** A group is an item of a list that begins with a bold name, or a row of a table. */
const groupsIn = (section) =>
  [...section.matchAll(/^(?:- \*\*(.+?)\*\*|\| (.+?) \|)(.*(?:\n {2}.*)*)/gm)]
    .map(([, item, row, links]) => ({ text: item ?? row, collapsed: true, items: linksIn(links) }))
    .filter(({ items }) => items.length > 0);

const sections = readFileSync(path.join(root, "docs/README.md"), "utf8")
  .split(/^#+ /m)
  .slice(1)
  .map((section) => {
    const groups = groupsIn(section);
    return { text: section.split("\n")[0], items: groups.length > 0 ? groups : linksIn(section) };
  });

export const sidebar = sections.toSpliced(-1, 0, {
  text: "Filters",
  items: ["Typed filters", "Envoy's filters"].map((text) => ({ text, collapsed: true, items: filtersBelow(text) })),
});
