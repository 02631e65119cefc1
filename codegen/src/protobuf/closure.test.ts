import assert from "node:assert/strict";
import { create } from "@bufbuild/protobuf";
import { FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";
import { CodegenError } from "../step.ts";
import { importClosure } from "./closure.ts";

const set = create(FileDescriptorSetSchema, {
  file: [
    { name: "base/a.proto" },
    { name: "base/deep/b.proto" },
    { name: "main/c.proto", dependency: ["base/a.proto"] },
    { name: "main/d.proto", dependency: ["main/c.proto"] },
  ],
});

describe("closure()", () => {
  it("returns a file with its imports, in the order of the set", () => {
    assert.deepEqual(importClosure(set, ["main/d.proto"]), ["base/a.proto", "main/c.proto", "main/d.proto"]);
  });

  it("returns the files of a folder but not of its subfolders", () => {
    assert.deepEqual(importClosure(set, ["base/"]), ["base/a.proto"]);
  });

  it("rejects a root that matches nothing", () => {
    assert.throws(() => importClosure(set, ["main/missing.proto"]), CodegenError);
    assert.throws(() => importClosure(set, ["missing/"]), CodegenError);
  });
});
