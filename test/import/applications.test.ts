import assert from "node:assert/strict";
import { parseAllDocuments } from "yaml";
import { importObjects } from "../../operator/src/migrate/import/import.ts";
import { objectsOf, toYaml } from "./support/ingresses.ts";
import { parseObjects, usualOptions } from "./support/workspace.ts";

/** The spec of the class's MeshConfig, for Ingresses with these annotations. */
function settingsFor(all: readonly Record<string, string>[], slashes = "redirect"): unknown {
  const ingresses = all.map((annotations, index) => ({ host: `host-${index}.example`, annotations }));
  const decisions = new Map([["escaped-slashes", [slashes]]]);
  const { files } = importObjects(parseObjects(toYaml(objectsOf({ ingresses }))), { ...usualOptions, decisions });
  const documents = parseAllDocuments([...files.values()].join("---\n"));
  return documents.find((document) => document.get("kind") === "MeshConfig")?.toJS().spec;
}

describe("import: settings for applications", () => {
  it("keeps both kinds of slashes on request", () => {
    const paths = { escapedSlashes: "KeepUnchanged", repeatedSlashes: "KeepUnchanged" };
    assert.partialDeepStrictEqual(settingsFor([{}], "keep-all"), { paths });
    assert.doesNotMatch(JSON.stringify(settingsFor([{}], "keep")), /repeatedSlashes/);
  });

  it("redirects escaped slashes on request, although a class keeps them by default", () =>
    assert.partialDeepStrictEqual(settingsFor([{}]), { paths: { escapedSlashes: "UnescapeAndRedirect" } }));

  it("gives cookies the attributes on which all Ingresses with sessions agree", () => {
    const lax = { affinity: "cookie", "session-cookie-samesite": "Lax", "session-cookie-secure": "true" };
    const sessionCookies = { secure: "Always", sameSite: "Lax" };
    assert.partialDeepStrictEqual(settingsFor([lax, {}, lax]), { clients: { sessionCookies } });
    assert.doesNotMatch(JSON.stringify(settingsFor([lax, { affinity: "cookie" }])), /sessionCookies/);
  });
});
