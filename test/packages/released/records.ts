// What each release offered to programs. `npm run release:record` writes these files; nobody edits them.
// A report that is updated with each change would let anybody make the test pass, and building the past releases in each
// run would take minutes.
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { releases } from "../../cluster/support/released-version.ts";
import type { Commands } from "./commands.ts";
import type { Exports } from "./exports.ts";

export type ReleaseRecord = Exports & {
  readonly commit: string;
  /** As the changelog names it. The first three records lack it. */
  readonly version?: string;
  readonly commands: Commands;
};

/** The release whose names the operator's import paths list. */
export const fixedAt = "5a5d26bd";

const fileOf = (commit: string) => path.join(import.meta.dirname, "records", `${commit.slice(0, 8)}.json.gz`);

export const readRecord = (commit: string): ReleaseRecord =>
  JSON.parse(gunzipSync(readFileSync(fileOf(commit))).toString());

/** Oldest first. */
export const readRecords = (): readonly ReleaseRecord[] => releases.map(({ commit }) => readRecord(commit));

export const writeRecord = (record: ReleaseRecord): void =>
  writeFileSync(fileOf(record.commit), gzipSync(JSON.stringify(record), { level: 9 }));
