// Programs that were written against a release keep working: docs/contributing/release.md.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { hashSources, rebuildIfStale } from "../../../packaging/src/build-packages.ts";
import { changedTypes, lostFlags, lostNames } from "./breaks.ts";
import { type Commands, readCommands } from "./commands.ts";
import { type Exports, openProject, packagesOf, readExports } from "./exports.ts";
import { fixedAt, readRecord, readRecords } from "./records.ts";
import { addProgram, type Settle } from "./strict-programs.ts";

const root = path.resolve(import.meta.dirname, "../../..");
const assertNone = (found: readonly string[], advice: string) =>
  assert.ok(found.length === 0, `${advice}\n${found.join("\n")}`);

/** A table for looking up kinds, of which no program builds a value. It grows with the kinds. */
const growingTable = /^@gatewright\/crd-types(\/kinds)?: KindMap(\.\w+ is now required$|, written)/;

/** Only a translation builds these tables, and the manual shows neither them nor `checkRunning`. */
const internalTables = /^@gatewright\/operator\/check: checkRunning\(argument 1\)\.hostShares\./;

/**
 * The fields about which two releases disagree, so that no type serves the programs of both: CHANGELOG.md.
 * Each has the presence that today's type gives it, and the releases that had the other. Add no row: keep a required
 * field required, in codegen/src/api/released-fields.ts.
 *
 * A union, an index signature or `any` would let a program both read such a field and leave it out. But with each, an
 * older program could no longer pass the object to a type of its own that requires the field.
 */
const disputed = [
  { field: "keysFrom", beside: "issuer", is: "optional", unlike: ["eefb9af0"] },
  { field: "clientSecretFrom", beside: "issuer", is: "optional", unlike: ["a24eb1e5"] },
  { field: "clientID", beside: "clientIDFrom", is: "required", unlike: ["b5248e79"] },
] as const;

const disputedIn = (release: string) => disputed.filter(({ unlike }) => unlike.some((each) => each === release));

const settleFor =
  (release: string): Settle =>
  (owner, member) =>
    disputedIn(release).find(({ field, beside }) => field === member && beside in owner.members)?.is;

const isDisputed = (release: string, change: string): boolean =>
  disputedIn(release).some(({ field, is }) =>
    (is === "optional" ? ["may now be undefined"] : ["is now required", "no longer takes undefined"]).some((loss) =>
      change.endsWith(`.${field} ${loss}`),
    ),
  );

type Offer = Exports & { readonly commands: Commands; readonly errors: Readonly<Record<string, readonly string[]>> };

async function readOffer(): Promise<Offer> {
  const project = openProject(root);
  const programs = readRecords().map((record) => {
    const release = record.commit.slice(0, 8);
    return { release, compile: addProgram(project, root, release, record, settleFor(release)) };
  });
  const exports = readExports(root, project);
  const errors = Object.fromEntries(programs.map(({ release, compile }) => [release, compile()]));
  return { commands: await readCommands(root), ...exports, errors };
}

/** Reads today's sources, unless the last run has read the same ones. */
async function readToday(): Promise<Offer> {
  const folders = [...packagesOf(root).map(({ folder }) => path.basename(folder)), "image", "packaging"];
  const sources = await hashSources([...folders, "package-lock.json", "tsconfig.json", "test/packages/released"]);
  const kept = ".cache/build/interface.json";
  const file = path.join(root, kept);
  await rebuildIfStale("interface", sources, kept, async () => writeFileSync(file, JSON.stringify(await readOffer())));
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
      const broken = changed.filter(
        (change) => !growingTable.test(change) && !internalTables.test(change) && !isDisputed(release, change),
      );
      assertNone(broken, "Programs would no longer compile:");
    });

    it(`compile a strict program that reads and writes each type of ${release}`, () =>
      assertNone(
        (today.errors[release] ?? ["no program"]).filter((error) => !growingTable.test(error)),
        "It has errors:",
      ));

    it(`take each command and flag of ${release}`, () =>
      assertNone(lostFlags(record.commands, today.commands), "These are gone:"));
  }
});
