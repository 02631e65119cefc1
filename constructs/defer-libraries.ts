// Writes `dist/libraries.js` so that it loads each library at its first use. An ES module cannot do that without
// `await`.
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

const source = readFileSync(path.join(import.meta.dirname, "src/libraries.ts"), "utf8");
const lines = [...source.matchAll(/^export \{ (.+) \} from (".+");$/gm)].flatMap(([, names = "", library]) =>
  names.split(", ").map((name) => `exports.${name} = (...args) => require(${library}).${name}(...args);`),
);
writeFileSync(path.join(import.meta.dirname, "dist/libraries.js"), ['"use strict";', ...lines, ""].join("\n"));
