// The site is the repository's Markdown as it is: docs/contributing/manual.md.
import { createRequire } from "node:module";
import path from "node:path";
import { frontPage } from "./front-page.js";
import { followGitHub, pageOf, slugOf } from "./markdown.js";
import { search } from "./search.js";
import { sidebar } from "./sidebar.js";

const base = process.env.SITE_BASE ?? "/";
const vue = path.dirname(createRequire(import.meta.url).resolve("vue/package.json"));

// oxlint-disable-next-line import/no-default-export -- VitePress reads the default export.
export default {
  title: "Gatewright",
  description: "The Kubernetes Gateway API with Envoy as its data plane",
  base,
  head: [["link", { rel: "icon", href: `${base}logo.svg` }]],
  srcDir: "..",
  srcExclude: ["{.cache,image,packaging,release,site,test,tutorial}/**", "*/{src,go}/**"],
  outDir: "../release/site",
  cacheDir: ".cache",
  rewrites: pageOf,
  ignoreDeadLinks: "localhostLinks",
  transformPageData: ({ relativePath }) => (relativePath === "index.md" ? { frontmatter: frontPage } : undefined),
  markdown: {
    anchor: { slugify: slugOf },
    attrs: { disable: true },
    config: followGitHub,
  },
  themeConfig: {
    logo: "/logo.svg",
    nav: [
      { text: "Tutorial", link: "/docs/tutorial" },
      { text: "All pages", link: "/docs/" },
      { text: "Where do I set …?", link: "/docs/reference/where" },
      { text: "Changelog", link: "/CHANGELOG" },
    ],
    sidebar,
    search,
  },
  // The pages lie outside of this folder, where Node does not find Vue.
  vite: {
    publicDir: path.resolve(import.meta.dirname, "../public"),
    resolve: { alias: [{ find: /^vue(?=$|\/)/, replacement: vue }] },
  },
};
