// Requests keep their answers. UPDATE_GOLDEN=1 rewrites answers.json; a line that changes belongs in the changelog.
import { checkPage } from "../../support/golden.ts";
import { collectAnswers } from "./answers.ts";

it("the requests of applications and examples get the recorded answers", async function () {
  this.timeout(300_000);
  checkPage(new URL("answers.json", import.meta.url), `${JSON.stringify(await collectAnswers(), undefined, 2)}\n`);
});
