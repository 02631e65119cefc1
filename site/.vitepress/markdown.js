// Makes VitePress read Markdown as GitHub does.
import { existsSync } from "node:fs";
import path from "node:path";

export const root = path.resolve(import.meta.dirname, "../..");

/** Where the files lie that are no pages, such as sources and manifests. */
const sources = process.env.SITE_SOURCES;

export const slugOf = (heading) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\d _-]/gu, "")
    .replaceAll(" ", "-");

export const pageOf = (file) => file.replace(/(^|\/)README\.md$/, "$1index.md");

/** Returns undefined for a link that has no target on the site. */
function linkFrom(page, href) {
  if (/^(\w+:|#)/.test(href)) return href;
  const [file, anchor] = href.split("#");
  const target = path.posix.join(path.posix.dirname(page), file);
  const readme = path.posix.join(target, "README.md");
  const shown = existsSync(path.join(root, readme)) ? readme : target;
  const fragment = anchor === undefined ? "" : `#${anchor}`;
  if (shown.endsWith(".md") && !/^(test|image|packaging)\/|\/(src|go)\//.test(shown))
    return `/${pageOf(shown)}${fragment}`;
  return sources === undefined ? undefined : `${sources}/${target}${fragment}`;
}

function mendLinks(tokens, page) {
  for (const [index, token] of tokens.entries()) {
    if (token.type !== "link_open") continue;
    const href = linkFrom(page, token.attrGet("href"));
    if (href !== undefined) token.attrSet("href", href);
    else
      for (const end of [token, tokens.slice(index).find(({ type }) => type === "link_close")])
        Object.assign(end, { type: "text", content: "" });
  }
}

export function followGitHub(md) {
  md.core.ruler.push("github", ({ tokens, env }) => {
    for (const token of tokens) {
      // The words after the language are for the tests.
      if (token.type === "fence") token.info = token.info.split(" ")[0];
      if (token.type === "inline") mendLinks(token.children, env.relativePath ?? "");
    }
  });
  // Vue would evaluate {{ }} in inline code.
  const inline = md.renderer.rules.code_inline;
  md.renderer.rules.code_inline = (...args) => inline(...args).replace("<code", "<code v-pre");
}
