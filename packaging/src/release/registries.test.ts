import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { startHttpServer } from "../../../test/support/http-server.ts";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { npmOptions, publishPackage, untilPublished } from "./registries.ts";
import { releaseAssetPath } from "./release-folder.ts";

describe("a package that npm hides while it scans it", function () {
  this.timeout(60_000);
  const [name, version, file] = ["@gatewright/check", "1.0.0", "check.tgz"];
  const release = { version, packages: [{ name, file }] };
  const folder = temporaryFolder("npm");
  let server: Awaited<ReturnType<typeof startHttpServer>>;
  /** How many more reads the registry answers with 404. */
  let hiddenReads: number;
  const url = () => `http://127.0.0.1:${server.port}/`;

  before(async () => {
    for (const each of [releaseAssetPath(folder), path.join(folder, "package")]) mkdirSync(each);
    writeFileSync(path.join(folder, "package/package.json"), JSON.stringify({ name, version }));
    execFileSync("tar", ["czf", releaseAssetPath(folder, file), "-C", folder, "package"]);
    const dist = { integrity: `sha512-${hash("sha512", readFileSync(releaseAssetPath(folder, file)), "base64")}` };
    const shown = { name, "dist-tags": { latest: version }, versions: { [version]: { name, version, dist } } };
    server = await startHttpServer((request, response) => {
      request.resume().on("end", () => {
        const error = `Cannot publish over previously staged version "${version}".`;
        if (request.method === "PUT") response.writeHead(409).end(JSON.stringify({ error }));
        else if (!request.url?.includes("check") || hiddenReads-- > 0) response.writeHead(404).end("{}");
        else response.end(JSON.stringify(shown));
      });
    });
  });
  after(() => {
    server.close();
  });

  it("is waited for", async () => {
    hiddenReads = 1;
    await untilPublished(folder, release, url(), { waitMs: 60_000, pauseMs: 0 });
    assert.equal(hiddenReads, -1);
  });

  it("is named when the wait is over", async () => {
    hiddenReads = Infinity;
    await assert.rejects(untilPublished(folder, release, url(), { waitMs: 0 }), /check@1\.0\.0; if npm is still/);
  });

  it("does not fail a second attempt to publish", async () => {
    hiddenReads = Infinity;
    const login = `--${url().slice("http:".length)}:_authToken=anybody`;
    assert.equal(await publishPackage(folder, file, [...npmOptions(url()), login]), false);
  });
});
