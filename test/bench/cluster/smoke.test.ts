// Checks by counts, with a real API server and Envoy, that the cost of a change does not grow with the cluster.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import path from "node:path";
import type { Suite } from "mocha";
import { describeInLab, slow } from "../../lab/testing/lab-mode.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import type { Cell } from "./cell.ts";
import { readResults } from "./results.ts";
import type { Figures } from "./workload.ts";

// It takes minutes. In the gate, ../growth.test.ts counts the same without a cluster.
describeInLab("the operator in a cluster", () => slow.describe("with 100 and 1,000 routes", countCosts));

function countCosts(this: Suite): void {
  this.timeout(20 * 60_000);
  let folder: string | undefined;
  let cells: readonly Cell[] = [];

  before(async () => {
    folder = temporaryFolder("smoke");
    const main = path.resolve(import.meta.dirname, "../main.ts");
    const args = ["--conditions=source", main, "cluster", "--smoke", "--sources", `--out=${folder}`];
    const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"] });
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text: string) => (output += text));
    const [code] = await once(child, "close");
    assert.equal(code, 0, output.slice(-4_000));
    cells = (await readResults([folder])).flatMap((results) => results.cells);
  });

  after(async () => {
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  });

  const at = (routes: number, workload: string): Figures => {
    const found = cells
      .find((cell) => cell.routes === routes)
      ?.outcomes.find((outcome) => outcome.workload === workload)?.figures;
    assert.ok(found, `${workload} with ${routes} routes was not measured`);
    return found;
  };

  /** 1,000 routes cost no more than 100, within a tolerance for unrelated events. */
  const stays = (workload: string, figure: string, more: number) => {
    const [few = Number.NaN, many = Number.NaN] = [100, 1_000].map((routes) => at(routes, workload)[figure]);
    assert.ok(many <= few * (1 + more), `${workload}, ${figure}: ${few} with 100 routes, ${many} with 1000`);
  };

  for (const workload of ["W2 new route", "W2 changed route", "W4", "W8 checked"]) {
    it(`does no more, sends no more resources and writes no more for ${workload}`, () => {
      stays(workload, "computations", 0.1);
      stays(workload, "resources", 0.1);
      if (workload === "W4") stays(workload, "bytes", 0.1);
      for (const routes of [100, 1_000]) {
        const { routeStatusWrites = 0, gatewayStatusWrites = 0, wrong } = at(routes, workload);
        assert.ok(
          routeStatusWrites + gatewayStatusWrites <= 2,
          `${routeStatusWrites} and ${gatewayStatusWrites} writes`,
        );
        assert.equal(wrong, 0);
      }
    });
  }

  it("sends one of 16 parts for a route, and two kilobytes at most besides", () => {
    const bytesOfHost = 400;
    for (const routes of [100, 1_000])
      for (const workload of ["W2 new route", "W2 changed route", "W8 checked"]) {
        const { bytes = Number.NaN } = at(routes, workload);
        assert.ok(bytes <= 2_000 + (routes / 16) * bytesOfHost, `${workload}: ${bytes} bytes with ${routes} routes`);
      }
  });

  it("reads guards for a changed header, and nothing for a changed weight", () => {
    for (const routes of [100, 1_000]) {
      assert.ok((at(routes, "W2 changed route")["reads"] ?? 0) >= 1);
      assert.partialDeepStrictEqual(at(routes, "W16"), { reads: 0, wrong: 0 });
    }
  });

  it("answers every request while a route changes", () => {
    for (const routes of [100, 1_000]) {
      const { answers = 0, wrong } = at(routes, "W3");
      assert.equal(wrong, 0);
      assert.ok(answers >= 20, `${answers} answers`);
    }
  });

  it("sends Envoy nothing that it refuses", () => {
    for (const routes of [100, 1_000]) assert.equal(at(routes, "W8 checked")["refused"], 0);
  });

  it("writes each status once for a load", () => {
    for (const routes of [100, 1_000]) assert.equal(at(routes, "W1")["routeStatusWrites"], routes);
  });

  it("neither sends nor writes when nothing happens", () => {
    for (const routes of [100, 1_000]) {
      const { resources, statusWrites } = at(routes, "W12");
      assert.deepEqual({ resources, statusWrites }, { resources: 0, statusWrites: 0 });
    }
  });
}
