// Records how a release answers the requests of this folder:
// npx node --conditions=source test/e2e/behaviour/record.ts COMMIT
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { releasedSources, releases } from "../../cluster/support/released-version.ts";
import { collectAnswers, recordingFileOf } from "./answers.ts";

const [start] = process.argv.slice(2);
const { commit } = releases.find((each) => start && each.commit.startsWith(start)) ?? {};
if (commit === undefined) throw new Error("name a commit of test/cluster/support/released-version.ts");
const sources = await releasedSources(commit);
const { version } = JSON.parse(await readFile(join(sources, "operator/package.json"), "utf8"));
const answers = await collectAnswers(commit, sources);
await writeFile(recordingFileOf(version), `${JSON.stringify({ commit, answers }, undefined, 2)}\n`);
process.stdout.write(`recorded ${Object.keys(answers).length} answers of ${version}\n`);
