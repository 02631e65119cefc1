import assert from "node:assert/strict";
import { runInNewContext } from "node:vm";
import fc from "fast-check";
import { fuzzSettings } from "../../../../test/support/fuzz.ts";
import { encodeBytes, encodeList } from "./binary.ts";
import { hideSkippedRequests } from "./hide-skipped-requests.ts";

const bytes = (hex: string) => Buffer.from(hex.replaceAll(" ", ""), "hex");
const sized = (content: Buffer) => encodeBytes(content).toString("hex");
const name = (text: string) => sized(Buffer.from(text));

/** Each hook with its type. The plugin passes its calls on to an import of the same name. */
const hooks = { context_create: "00", request_headers: "01", log: "02", done: "03", delete: "02" };
const types = ["60 02 7f7f 00", "60 03 7f7f7f 01 7f", "60 01 7f 00", "60 01 7f 01 7f"];

/** Its function `run` has the code, which by default switches to the context in its parameter. */
function plugin({ exported = Object.keys(hooks), code = "2000 1005", more = {} } = {}): Buffer {
  const imports = Object.entries({ ...hooks, proxy_set_effective_context: "03" });
  const hookExports = Object.keys(hooks).flatMap((hook, index) =>
    exported.includes(hook) ? `${name(`proxy_on_${hook}`)} 00 0${index}` : [],
  );
  const sections = Object.entries({
    1: types,
    2: imports.map(([each, type]) => `${name("env")} ${name(each)} 00 ${type}`),
    3: ["03"],
    5: ["00 01"],
    7: [`${name("run")} 00 06`, ...hookExports],
    10: [sized(bytes(`00 ${code} 0b`))],
    ...more,
  }).flatMap(([id, entries]) => [Buffer.of(Number(id)), encodeBytes(encodeList(entries.map(bytes)))]);
  return Buffer.concat([bytes("0061736d 01000000"), ...sections]);
}

const root = 1;

/** Calls a rewritten plugin as Envoy does, and records what reaches its own hooks. */
function load(module = plugin()) {
  const heard: string[] = [];
  const listeners = Object.keys(hooks).map((hook) => [
    hook,
    (...args: number[]) => (heard.push([hook, ...args].join(" ")), 7),
  ]);
  const exports = runInNewContext("new WebAssembly.Instance(new WebAssembly.Module(module), {env}).exports", {
    module: hideSkippedRequests(module),
    env: { ...Object.fromEntries(listeners), proxy_set_effective_context: () => 0 },
  });
  exports.proxy_on_context_create(root, 0);
  function end(id: number): number {
    exports.proxy_on_log(id);
    const isDone = exports.proxy_on_done(id);
    exports.proxy_on_delete(id);
    return isDone;
  }
  return {
    heard,
    end,
    start: (id: number): number => (
      exports.proxy_on_context_create(id, root), exports.proxy_on_request_headers(id, 4, 1)
    ),
    endSkipped: (id: number) => (exports.proxy_on_context_create(id, root), end(id)),
    canSwitchTo: (id: number) => exports.run(id) === 0,
  };
}

describe("hideSkippedRequests()", () => {
  it("gives a plugin each call for its own requests, with its result, and none for the others", () => {
    const { heard, start, end, endSkipped } = load();
    assert.deepEqual([start(3), endSkipped(2), endSkipped(4), end(3)], [7, 1, 1, 7]);
    assert.deepEqual(heard, [
      "context_create 1 0",
      "context_create 3 1",
      "request_headers 3 4 1",
      "log 3",
      "done 3",
      "delete 3",
    ]);
  });

  it("lets it switch to exactly its root and its open requests", () => {
    const ids = [2, 3, 4, 5, 6, 7, 2 ** 31 + 2, 2 ** 32 - 1];
    const property = fc.property(
      fc.array(fc.tuple(fc.constantFrom(...ids), fc.boolean()), { maxLength: 40 }),
      (events) => {
        const [{ start, end, endSkipped, canSwitchTo }, open] = [load(), new Set([root])];
        for (const [id, isSkipped] of events) {
          if (open.delete(id)) end(id);
          else if (isSkipped) endSkipped(id);
          else {
            start(id);
            open.add(id);
          }
          assert.deepEqual(new Set([0, root, ...ids].filter(canSwitchTo)), open);
        }
      },
    );
    fc.assert(property, fuzzSettings(50));
  });

  it("works for a plugin without these hooks", () => {
    const { start, end, canSwitchTo } = load(plugin({ exported: [] }));
    assert.deepEqual([start(2), canSwitchTo(2), end(2), canSwitchTo(2)], [0, true, 1, false]);
  });

  it("rejects a plugin that refers to the list of contexts, or to the functions that write it", () => {
    for (const options of [
      { code: "4100 4100 4104 fc0a0100 4100" },
      { code: "4100 4101 4104 fc0b01 4100" },
      { code: "2000 4100 4100 1009" },
      { more: { 11: ["02 01 41000b 0104"] } },
    ])
      assert.throws(() => hideSkippedRequests(plugin(options)), /it is not valid/);
  });
});
