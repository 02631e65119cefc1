// Programs that were written against a release keep working: docs/contributing/release.md.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { hashSources, unlessCurrent } from "../../../packaging/src/build-packages.ts";
import { changedTypes, lostFlags, lostNames } from "./breaks.ts";
import { type Commands, readCommands } from "./commands.ts";
import { type Exports, packagesOf, readExports } from "./exports.ts";
import { fixedAt, readRecord, readRecords } from "./records.ts";

const root = path.resolve(import.meta.dirname, "../../..");
const assertNone = (found: readonly string[], advice: string) =>
  assert.ok(found.length === 0, `${advice}\n${found.join("\n")}`);

/** Differences that the types of objects have because their kinds grow. */
const accepted = [
  // A table for looking up kinds, of which no program builds a value.
  /^@gatewright\/crd-types: KindMap\.\w+ is now required$/,
  // `jwt` can fetch keys itself, and `oidc` has public clients and IDs in Secrets: CHANGELOG.md.
  /\.(keysFrom|clientSecretFrom|clientID) may now be undefined$/,
];

type Offer = Exports & { readonly commands: Commands };

/** Reads today's sources, unless the last run has read the same ones. */
async function readToday(): Promise<Offer> {
  const folders = [...packagesOf(root).map(({ folder }) => path.basename(folder)), "image", "packaging"];
  const sources = await hashSources([...folders, "package-lock.json", "tsconfig.json", "test/packages/released"]);
  const kept = ".cache/build/interface.json";
  const file = path.join(root, kept);
  await unlessCurrent("interface", sources, kept, async () =>
    writeFileSync(file, JSON.stringify({ commands: await readCommands(root), ...readExports(root) })),
  );
  return JSON.parse(readFileSync(file, "utf8"));
}

describe("today's packages", function () {
  this.timeout(600_000);
  const fixed = readRecord(fixedAt);
  let today: Offer;
  before(async () => (today = await readToday()));

  for (const record of readRecords()) {
    const release = record.commit.slice(0, 8);

    it(`export each name of ${release}`, () =>
      assertNone(lostNames(record, today), "Export these again; the operator keeps them in src/compat:"));

    it(`keep the types of ${release}`, () => {
      const changed = changedTypes(record, fixed, today);
      const broken = changed.filter((change) => !accepted.some((pattern) => pattern.test(change)));
      assertNone(broken, "Programs would no longer compile:");
    });

    it(`take each command and flag of ${release}`, () =>
      assertNone(lostFlags(record.commands, today.commands), "These are gone:"));
  }
});
