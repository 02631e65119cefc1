// Records the names, types and flags of released commits: of all, or of those that the arguments name.
import { releasedSources, releases } from "../../cluster/support/released-version.ts";
import { newestChanges } from "./changelog.ts";
import { readCommands } from "./commands.ts";
import { readExports, withoutDeprecatedPaths } from "./exports.ts";
import { fixedAt, writeRecord } from "./records.ts";

const commits = releases.map(({ commit }) => commit);
const wanted = process.argv.slice(2).map((start) => {
  const commit = commits.find((each) => each.startsWith(start));
  if (commit !== undefined) return commit;
  console.error(`${start} is no release. Add it to test/cluster/support/released-version.ts first.`);
  return process.exit(2);
});

for (const commit of wanted.length > 0 ? wanted : commits) {
  const checkout = await releasedSources(commit);
  const { version } = newestChanges(checkout);
  const exports = readExports(checkout);
  const isAfterFixing = commits.indexOf(commit) > commits.findIndex((each) => each.startsWith(fixedAt));
  const promised = isAfterFixing ? withoutDeprecatedPaths(exports) : exports;
  const record = { commit, version, commands: await readCommands(checkout), ...promised };
  writeRecord(record);
  const paths = Object.values(record.paths);
  const names = paths.flatMap((path) => Object.keys(path));
  const flags = Object.values(record.commands).flat();
  console.log(`${commit}: ${paths.length} import paths, ${names.length} names, ${flags.length} flags`);
}
