// Removes the tags `@generated`, and the comments on schemas, from the built declarations of Envoy's messages. They repeat
// what the types say, and take 700 kB of each installation. Tabs in place of the compiler's four spaces save another 170 kB.
import { globSync, readFileSync, writeFileSync } from "node:fs";

for (const file of globSync(`${import.meta.dirname}/dist/generated/**/*.d.ts`)) {
  const text = readFileSync(file, "utf8")
    .replaceAll(/(?:^ *\*\n)?^ *\* @generated from .*\n/gm, "")
    .replaceAll(/^\/\*\*\n \* Describes the (?:file|message|enum) \S+\n(?: \* Use `create.*\n)? \*\/\n/gm, "");
  writeFileSync(
    file,
    text.replaceAll(/^ *\/\*\*\n *\*\/\n/gm, "").replaceAll(/^(?: {4})+/gm, (spaces) => "\t".repeat(spaces.length / 4)),
  );
}

// The compiler first sets all exports of a file to undefined. Each export of Envoy's messages gets its value in that same file.
for (const file of globSync(`${import.meta.dirname}/dist/generated/proto/**/*.js`))
  writeFileSync(file, readFileSync(file, "utf8").replaceAll(/^(?:exports\.[\w$]+ = )+void 0;\n/gm, ""));

// The schemas are JSON in a string. Between single quotes, its many double quotes need no backslash.
const schemasFile = `${import.meta.dirname}/dist/generated/api/schemas.js`;
writeFileSync(
  schemasFile,
  readFileSync(schemasFile, "utf8").replaceAll(/(?<=JSON\.parse\()"(.*)"(?=\))/g, (_, text: string) => {
    const requoted = text.replaceAll(/\\.|'/g, (part) => ({ '\\"': '"', "'": "\\'" })[part] ?? part);
    return `'${requoted}'`;
  }),
);
