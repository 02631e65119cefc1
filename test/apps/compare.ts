// Runs each check of an application in four ways at once, and compares the results with the manual's table.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { allowingClass } from "../e2e/support/filters.ts";
import { type Standalone, startStandalone } from "../e2e/support/standalone.ts";
import type { Application, Machine } from "./application.ts";
import { firewallLibrary, firewallOf } from "./firewall.ts";
import { type Gateway, openGateway } from "./gateways.ts";
import { openMachine, openWay, timeoutMs } from "./machine.ts";

const ways = ["direct", "plain route", "example", "during edits"];
const manual = new URL("../../docs/reference/applications.md", import.meta.url);

const namespacesOf = (index: number) => ["plain", "example", "edited"].map((role) => `${role}-${index}`);

export function describeApplications(title: string, applications: readonly Application[]): void {
  describe(title, function () {
    this.timeout(2 * timeoutMs);
    let standalone: Standalone;
    before(async () => {
      const luaNamespaces = applications.flatMap((_, at) => [`example-${at}`, `edited-${at}`]);
      const files = {
        "class.yaml": allowingClass([], {
          trafficExtensions: { luaNamespaces },
          ...(firewallLibrary && { modules: { enabled: true } }),
        }),
        ...(firewallLibrary && { "firewall.yaml": firewallOf(firewallLibrary, applications, namespacesOf) }),
      };
      standalone = await startStandalone({ workers: 2, files, args: ["--drain-seconds=0"] });
    });
    after(() => standalone.close());
    for (const [at, application] of applications.entries())
      describe(application.name, () => describeApplication(application, at, () => standalone));
  });
}

function describeApplication(
  { name, start, appProtocol, checks, failsBehindPlainRoute = [], cure }: Application,
  index: number,
  standalone: () => Standalone,
): void {
  const closing = new AsyncDisposableStack();
  const passed: boolean[][] = [];
  let machine: Machine;
  let gateways: readonly [plain: Gateway, example: Gateway, edited: Gateway];

  async function open(role: string, example: "hello" | "production", more = {}) {
    const patches = { "Service/app": { ports: [{ name: "http", port: 80, appProtocol }] }, ...more };
    const gateway = await openGateway(standalone(), `${role}-${index}`, {
      example,
      backendPort: machine.port,
      patches,
    });
    closing.defer(gateway.close);
    return gateway;
  }

  before(async () => {
    machine = await openMachine(closing);
    await start(machine);
    gateways = await Promise.all([
      open("plain", "hello"),
      open("example", "production", cure?.patches),
      open("edited", "production", cure?.patches),
    ]);
  });
  after(() => closing.disposeAsync());

  for (const [title, check] of Object.entries(checks))
    it(title, async () => {
      const [plain, example, edited] = gateways;
      const through = async (origin: string) => check(await openWay(machine, origin));
      const results = await Promise.allSettled([
        ...[`http://127.0.0.1:${machine.port}`, plain.origin, example.origin].map(through),
        duringEdits(edited, () => through(edited.origin)),
      ]);
      passed.push(results.map(({ status }) => status === "fulfilled"));
      const report = results.map((each, at) => `${ways[at]}: ${"reason" in each ? inspect(each.reason) : "passed"}`);
      assert.deepEqual(passed.at(-1), [true, !failsBehindPlainRoute.includes(title), true, true], report.join("\n"));
    });

  it("has these results in the manual", () => {
    const counts = ways.map((_, at) => passed.filter((each) => each[at]).length);
    const row = `| ${[name, ...counts, cure?.text ?? "nothing"].join(" | ")} |`;
    const lines = readFileSync(manual, "utf8").split("\n");
    const at = lines.findIndex((line) => line.startsWith(`| ${name} |`));
    if (process.env["UPDATE_GOLDEN"] === "1" && at >= 0) writeFileSync(manual, lines.with(at, row).join("\n"));
    else assert.equal(lines[at], row);
  });
}

/** Edits the Gateway while the check runs. A quick check repeats until an edit has reached Envoy. */
async function duringEdits({ edit }: Gateway, check: () => Promise<unknown>): Promise<void> {
  const done = { edit: false, check: false };
  const editing = async () => {
    while (!done.check) await Promise.all([edit().finally(() => (done.edit = true)), sleep(500)]);
  };
  const checking = async () => {
    while (!done.edit) await check();
  };
  await Promise.all([editing(), checking().finally(() => (done.check = true))]);
}
