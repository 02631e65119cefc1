import assert from "node:assert/strict";
import { formatImportReport } from "./format.ts";

describe("the report of an import", () => {
  it("has a note of several hosts once, with its objects", () => {
    const names = ["a", "b", "c"];
    const noteOf = (name: string, message: string) =>
      ({ topic: "timeout", verdict: "differs", message, object: `Ingress ${name}`, hosts: [name] }) as const;
    const notes = [...names.map((name) => noteOf(name, "it is longer")), noteOf("b", "it is shorter")];
    const hosts = names.map((host) => ({ host, state: "ready" }) as const);
    assert.equal(
      formatImportReport({ hosts, notes, unreadable: [], files: [], nextSteps: [] }, "text", false),
      `3 of 3 hosts are ready
a  ready  see [1]
b  ready  timeout: differs, it is shorter (Ingress b)
          see [1]
c  ready  see [1]

Notes of several hosts
  [1] timeout: differs, it is longer (Ingress a; Ingress b; Ingress c)
`,
    );
  });
});
