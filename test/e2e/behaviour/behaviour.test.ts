// Requests get the same answers as from the recorded releases, unless the changelog announces the difference.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { releases } from "../../cluster/support/released-version.ts";
import { type Answers, collectAnswers, recordingOf } from "./answers.ts";
import { differences } from "./differences.ts";

const recordings = readdirSync(new URL("answers", import.meta.url))
  .map((file) => file.replace(/\.json$/, ""))
  .map((version) => ({ version, ...recordingOf(version) }));

const changelog = readFileSync(new URL("../../../CHANGELOG.md", import.meta.url), "utf8");

function announcedSince(version: string) {
  const [news = ""] = changelog.split(`\n## ${version}\n`);
  return differences.filter((each) => news.replaceAll(/\s+/g, " ").includes(each.changelog));
}

describe("the answers to the requests of applications and examples", function () {
  this.timeout(300_000);
  const last = recordings.find(({ commit }) => commit === releases.at(-1)?.commit);
  /** Today's answers, by the release whose examples they were given for. */
  const collected = new Map<string, Answers>();
  const todayFor = (version = "") => collected.get(version) ?? assert.fail("the release has no answers; see record.ts");

  before(async () => {
    for (const { version, commit } of recordings) collected.set(version, await collectAnswers(commit));
  });

  it("are all recorded for the last release", () =>
    assert.deepEqual(Object.keys(last?.answers ?? {}), Object.keys(todayFor(last?.version))));

  for (const { version, answers } of recordings)
    it(`are those of ${version}, or differ as the changelog says`, () => {
      const [announced, today] = [announcedSince(version), todayFor(version)];
      const unannounced = Object.entries(answers)
        .filter(
          ([request, answer]) =>
            today[request] !== answer &&
            !announced.some((each) => request in each.answers && each.answers[request] === today[request]),
        )
        .map(([request, answer]) => `${request}\n  ${version}: ${answer}\n  today: ${today[request]}`);
      assert.ok(
        unannounced.length === 0,
        `Restore these answers, or list them in differences.ts:\n${unannounced.join("\n")}`,
      );
    });

  it("differ wherever differences.ts says so", () => {
    const stale = differences.flatMap((difference) => {
      const older = recordings.filter(({ version }) => announcedSince(version).includes(difference));
      return Object.entries(difference.answers)
        .filter(
          ([request, answer]) =>
            !older.some(
              ({ version, answers }) =>
                todayFor(version)[request] === answer && (answers[request] ?? answer) !== answer,
            ),
        )
        .map(([request]) => `${request} (${difference.changelog})`);
    });
    assert.deepEqual(stale, []);
  });
});
