import assert from "node:assert/strict";
import { createLogger } from "../core/lib/index.ts";
import { createStatusBoard } from "./board.ts";
import { createLogDisplay } from "./display.ts";
import { createTerminalDisplay } from "./terminal-display.ts";
import { context, gatewayStatus, ready, routeStatus } from "./testing/rows.ts";

describe("createLogDisplay()", () => {
  const lines: string[] = [];
  const logger = createLogger({ level: "info", format: "text", write: (line) => lines.push(line.trimEnd().slice(9)) });
  beforeEach(() => (lines.length = 0));

  it("logs each change once", () => {
    const board = createStatusBoard(context());
    const display = createLogDisplay(logger);
    display.show(board.update([["Gateway demo/web", gatewayStatus]]));
    display.show(board.update([["HTTPRoute demo/app", routeStatus("app", "Service demo/none is not there")]]));
    display.show(board.update([["HTTPRoute demo/app", routeStatus("app")]]));
    display.show(board.refreshGateways());
    display.show(board.update([["HTTPRoute demo/app", undefined]]));
    assert.deepEqual(lines, [
      "INFO  Gateway demo/web serves http at http://127.0.0.1:10080 (port 80 needs privileges)",
      "WARN  web.yaml:1 Gateway demo/web listener https: Secret demo/cert is not there (InvalidCertificateRef)",
      "INFO  HTTPRoute demo/app is attached to demo/web for app.example.com",
      "WARN  routes.yaml:7 HTTPRoute demo/app: Service demo/none is not there (BackendNotFound)",
      "INFO  solved: routes.yaml:7 HTTPRoute demo/app: Service demo/none is not there (BackendNotFound)",
      "INFO  HTTPRoute demo/app was deleted",
    ]);
  });

  it("logs a listener that becomes valid when its port is bound", () => {
    const member = { ...ready, spot: { ...ready.spot, ports: new Map() } } as typeof ready;
    let now = member;
    const board = createStatusBoard({ ...context(), member: () => now });
    const display = createLogDisplay(logger);
    display.show(board.update([["Gateway demo/web", { ...gatewayStatus }]]));
    now = ready;
    display.show(board.refreshGateways());
    assert.deepEqual(
      lines.filter((line) => line.startsWith("INFO")),
      ["INFO  Gateway demo/web serves http at http://127.0.0.1:10080 (port 80 needs privileges)"],
    );
  });

  it("counts the lines above the limit, but always logs those of Gateways", () => {
    const board = createStatusBoard(context());
    const statuses = Array.from(
      { length: 500 },
      (_, index) => [`HTTPRoute demo/r${index}`, routeStatus(`r${index}`)] as const,
    );
    createLogDisplay(logger).show(board.update([...statuses, ["Gateway demo/web", gatewayStatus]]));
    assert.match(lines[0] ?? "", /Gateway demo\/web serves/);
    assert.equal(lines.filter((line) => line.startsWith("INFO")).length, 22);
    assert.match(lines[21] ?? "", /and 480 more changes/);
  });

  it("refers to `gatewright check` for problems that are only counted", () => {
    const problems = Array.from({ length: 22 }, (_, index) => ({ place: `${index}.yaml`, message: "not YAML" }));
    for (const [count, rest] of [
      [21, "1 more problem"],
      [22, "2 more problems"],
    ] as const) {
      createLogDisplay(logger).showFileProblems(problems.slice(0, count));
      assert.equal(lines.at(-1), `WARN  … and ${rest}: see \`gatewright check\``);
    }
  });

  it("logs problems of files when they appear and when they are solved", () => {
    const display = createLogDisplay(logger);
    display.showFileProblems([{ place: "a.yaml:3", message: "not YAML" }]);
    display.showFileProblems([{ place: "a.yaml:3", message: "not YAML" }]);
    display.showFileProblems([]);
    assert.deepEqual(lines, ["WARN  a.yaml:3: not YAML", "INFO  solved: a.yaml:3: not YAML"]);
  });

  it("does not call a problem solved if only its message changes", () => {
    const board = createStatusBoard(context());
    const display = createLogDisplay(logger);
    for (const message of ["one", "two"]) {
      display.show(board.update([["HTTPRoute demo/app", routeStatus("app", message)]]));
      display.showFileProblems([{ place: "a.yaml:3", message }]);
    }
    display.showFileProblems([{ place: "b.yaml:3", message: "two" }]);
    assert.deepEqual(lines.slice(1), [
      "WARN  routes.yaml:7 HTTPRoute demo/app: one (BackendNotFound)",
      "WARN  a.yaml:3: one",
      "WARN  routes.yaml:7 HTTPRoute demo/app: two (BackendNotFound)",
      "WARN  a.yaml:3: two",
      "WARN  b.yaml:3: two",
      "INFO  solved: a.yaml:3: two",
    ]);
  });
});

describe("a problem that moves to another line", () => {
  it("is not logged again, and has the right line in the table", async () => {
    const lines: string[] = [];
    const logger = createLogger({ level: "info", format: "text", write: (line) => lines.push(line) });
    let line = 7;
    const board = createStatusBoard({ ...context(), place: () => `routes.yaml:${line}` });
    const status = routeStatus("app", "Service demo/none is not there");
    const display = createLogDisplay(logger);
    display.show(board.update([["HTTPRoute demo/app", status]]));
    display.showFileProblems([{ place: "a.yaml:3:4", message: "not YAML" }]);
    const said = lines.length;
    line = 9;
    assert.deepEqual(board.troubled(), ["HTTPRoute demo/app"]);
    display.show(board.update(board.troubled().map((key) => [key, status] as const)));
    display.showFileProblems([{ place: "a.yaml:5:4", message: "not YAML" }]);
    assert.equal(lines.length, said);
    assert.deepEqual(
      board.problems().map(({ place }) => place),
      ["routes.yaml:9"],
    );
  });
});

describe("createTerminalDisplay()", () => {
  function setUp() {
    const screen: string[] = [];
    let resize = () => {};
    const board = createStatusBoard(context());
    const display = createTerminalDisplay({
      terminal: {
        columns: 100,
        rows: 30,
        write: (text) => screen.push(text),
        on: (_, listener) => (resize = listener),
        off: () => undefined,
      },
      board: () => board,
      title: () => "title",
      color: false,
      intervalMs: 0,
    });
    const drawn = async (count: number) => {
      while (screen.length < count) await new Promise((resolve) => setImmediate(resolve));
    };
    return { screen, board, display, drawn, resize: () => resize() };
  }

  it("draws once for a burst of changes, and updates the table in place", async () => {
    const { screen, board, display, drawn } = setUp();
    display.show(board.update([["Gateway demo/web", gatewayStatus]]));
    display.show(board.update([["HTTPRoute demo/app", routeStatus("app")]]));
    await drawn(1);
    assert.equal(screen.length, 1);
    assert.match(screen[0] ?? "", /HTTPRoute demo\/app/);
    const height = (screen[0] ?? "").split("\n").length - 1;
    display.showFileProblems([{ message: "not YAML" }]);
    await drawn(2);
    assert(screen[1]?.startsWith(`\u001B[${height}A`), JSON.stringify(screen[1]?.slice(0, 10)));
    assert.match(screen[1] ?? "", /✗ not YAML/);
    display.close();
  });

  it("writes log lines above the table", async () => {
    const { screen, board, display, drawn } = setUp();
    display.log("early\n");
    assert.equal(screen.pop()?.endsWith("early\n"), true);
    display.show(board.update([["Gateway demo/web", gatewayStatus]]));
    await drawn(1);
    display.log("late\n");
    assert.match(screen[1] ?? "", /late\n\ntitle\n/);
    display.close();
  });

  it("draws again when the size of the terminal changes", async () => {
    const { screen, resize, drawn, display } = setUp();
    resize();
    await drawn(1);
    assert.match(screen[0] ?? "", /title/);
    display.close();
  });
});
