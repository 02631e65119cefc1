// The sidebar has the groups and links of docs/README.md, so a new page is listed once.
import { readFileSync } from "node:fs";
import path from "node:path";
import { pageOf, root } from "./markdown.js";

const linksIn = (text) =>
  [...text.matchAll(/\[([^\]]+)\]\(([^)#]+\.md)\)/g)].map(([, name, file]) => ({
    text: name,
    link: `/${pageOf(path.posix.join("docs", file))}`,
  }));

/** A group is an item of a list that begins with a bold name, or a row of a table. */
const groupsIn = (section) =>
  [...section.matchAll(/^(?:- \*\*(.+?)\*\*|\| (.+?) \|)(.*(?:\n {2}.*)*)/gm)]
    .map(([, item, row, links]) => ({ text: item ?? row, collapsed: true, items: linksIn(links) }))
    .filter(({ items }) => items.length > 0);

export const sidebar = readFileSync(path.join(root, "docs/README.md"), "utf8")
  .split(/^#+ /m)
  .slice(1)
  .map((section) => {
    const groups = groupsIn(section);
    return { text: section.split("\n")[0], items: groups.length > 0 ? groups : linksIn(section) };
  });
