import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { needProgram } from "../../../../test/support/needs.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { partKeyOf, partKeys } from "../../core/ir/index.ts";
import { arm64Listing, x64Listing } from "./key-code.ts";
import { addresses, keyHeader, keyModuleFiles, keyModulePath, parseListing } from "./key-module.ts";

/** Stands in for Envoy: loads the module, and prints the header that it sets for each host. */
const host = String.raw`
#include <dlfcn.h>
#include <stdio.h>
#include <string.h>
typedef struct { const char *at; size_t length; } text;
int envoy_dynamic_module_callback_early_header_mutation_get_header_value(char *host, text name, text *value, size_t index, size_t *count) {
  *count = 1;
  if (index == 0 && name.length == 10 && !memcmp(name.at, ":authority", 10)) *value = (text){host, strlen(host)};
  return 1;
}
int envoy_dynamic_module_callback_early_header_mutation_set_header(char *host, text name, text value) {
  return printf("%s %.*s: %.*s\n", host, (int)name.length, name.at, (int)value.length, value.at);
}
int main(int count, char **arguments) {
  void *module = dlopen(arguments[1], RTLD_NOW);
  if (!module) return puts(dlerror());
  puts(((char *(*)(void))dlsym(module, "envoy_dynamic_module_on_program_init"))());
  int (*mutate)(void *, char *) = dlsym(module, "envoy_dynamic_module_on_early_header_mutation_mutate");
  for (int at = 2; at < count; at++) if (mutate(0, arguments[at]) != 1) return 1;
}`;

const names = ["", "a", "App.Example.COM.:8443", "[::1]:80", ...partKeys[256].map((key) => `${key}-0.example.com`)];

/** With GATEWRIGHT_CROSS_ARM64 set, an x86-64 machine tests the other module. That needs Debian's gcc-aarch64-linux-gnu and qemu-user. */
const isCross = process.env["GATEWRIGHT_CROSS_ARM64"] !== undefined;
const tool = (name: string) => needProgram(isCross ? `aarch64-linux-gnu-${name}` : name);
const emulator = isCross ? ["qemu-aarch64", "-L", "/usr/aarch64-linux-gnu"] : [];
const listing = isCross || process.arch === "arm64" ? arm64Listing : x64Listing;

(process.platform === "linux" ? describe : describe.skip)("the module that computes a part's key", function () {
  this.timeout(60_000);
  const folder = temporaryFolder("key");
  const run = (command = "", ...args: string[]) => execFileSync(command, args, { cwd: folder, encoding: "utf8" });

  it("has the bytes that an assembler makes of its source", () => {
    const places = Object.entries(addresses).map(([name, offset]) => `.set ${name}, start + ${offset}\n`);
    writeFileSync(join(folder, "key.s"), listing.replaceAll(/^ {2}[0-9a-f]+ /gm, "") + places.join(""));
    run(tool("as"), "key.s", "-o", "key.o");
    run(tool("objcopy"), "--output-target=binary", "--only-section=.text", "key.o", "key.bin");
    assert.deepEqual(parseListing(listing).instructions, readFileSync(join(folder, "key.bin")));
  });

  it("is found by the dynamic linker, and computes the same keys as the operator", () => {
    for (const [name, bytes] of keyModuleFiles()) writeFileSync(join(folder, name), bytes);
    writeFileSync(join(folder, "host.c"), host);
    run(tool("gcc"), "-rdynamic", "host.c", "-o", "host", "-ldl");
    assert.deepEqual(
      run(...emulator, "./host", keyModulePath(folder), ...names)
        .trimEnd()
        .split("\n"),
      ["v0.2.0", ...names.map((name) => `${name} ${keyHeader}: ${partKeyOf(name)}`)],
    );
  });
});

describe("the key of a part", () => {
  it("spreads similar names evenly", () => {
    for (const nameOf of [(index: number) => `r${index}.example.com`, (index: number) => `app.team-${index}`]) {
      const parts = Map.groupBy(
        Array.from({ length: 10_000 }, (_, index) => nameOf(index)),
        (name) => partKeyOf(name),
      );
      const largest = Math.max(...parts.values().map(({ length }) => length));
      assert.ok(largest <= 3 * (10_000 / partKeys[256].length), `${largest} of ${nameOf(0)} in one part`);
    }
  });
});
