// WebDAV and git, both served by Debian's Apache.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { chown, mkdir, writeFile } from "node:fs/promises";
import { parse } from "yaml";
import { needProgram } from "../support/needs.ts";
import { type Application, type Check, type Machine, user } from "./application.ts";
import { shell, withCurl } from "./programs.ts";

const nobody = 65_534;

async function startApache({ folder, port, serve }: Machine, modules: readonly string[], settings: string) {
  const apache = needProgram("apache2");
  await mkdir(`${folder}/data`);
  if (process.getuid?.() === 0) await chown(`${folder}/data`, nobody, nobody);
  const loads = ["mpm_event", "authz_core", ...modules].map(
    (name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`,
  );
  const common = [
    "ServerName localhost",
    `Listen 127.0.0.1:${port}`,
    `User #${nobody}`,
    `Group #${nobody}`,
    "PidFile pid",
    "DefaultRuntimeDir .",
    "ErrorLog errors",
    "DocumentRoot data",
  ];
  await writeFile(`${folder}/apache.conf`, [...loads, ...common, settings].join("\n"));
  // With NO_DETACH, Apache has a process group of its own, which it signals when it ends.
  await serve([apache, "-d", folder, "-f", "apache.conf", "-DNO_DETACH"]);
}

const inCollection = (lines: string) => withCurl(`url=$ORIGIN/$ID; ask -X MKCOL $url/\n${lines}`);

const litmus =
  (suite: string): Check =>
  async (way) => {
    await inCollection("")(way);
    const output = await way.run(["litmus", `${way.origin}/${way.id}/`, user.username, user.password], {
      TESTS: suite,
    });
    assert.match(output, /of ([1-9]\d*) tests run: \1 passed, 0 failed/);
  };

const manual = readFileSync(new URL("../../docs/reference/applications.md", import.meta.url), "utf8");
const destinationFilter = parse(/## WebDAV.*?```yaml\n(.*?)```/s.exec(manual)?.[1] ?? "");

export const webdav: Application = {
  name: "WebDAV: Apache, with litmus and curl",
  start: (machine) => {
    for (const program of ["litmus", "curl"]) needProgram(program);
    return startApache(
      machine,
      ["dav", "dav_fs"],
      "DavLockDB data/locks\n<Location />\nDav On\nForceType text/plain\n</Location>",
    );
  },
  cure: {
    text: "[a script for `Destination`](#webdav-and-subversion)",
    patches: { "HTTPFilter/destination": destinationFilter.spec },
  },
  checks: {
    ...Object.fromEntries(
      ["basic", "copymove", "props", "locks"].map((suite) => [`passes litmus: ${suite}`, litmus(suite)]),
    ),
    // Apache gives a file a weak ETag in its first second.
    "revalidates and replaces a file by its ETag": inCollection(`
      seq 1000 > file; ask -T file $url/a
      while curl -sI -H "authorization: $LOGIN" $url/a | grep -qi '^etag: W/'; do sleep 0.2; done
      ask --etag-save etag $url/a | cmp - file
      test "$(ask --etag-compare etag -w '%{http_code}' $url/a)" = 304
      ask -T file -H "if-match: $(cat etag)" $url/a
      test "$(ask -T file -H "if-match: $(cat etag)" -w '%{http_code}' $url/a)" = 412`),
    "deletes a file with a backslash, and no other": inCollection(`
      echo kept > file; ask -X MKCOL $url/d/; ask -T file $url/d/x; ask -T file $url/d%5Cx
      ask -X DELETE $url/d%5Cx
      ask $url/d/x | cmp - file`),
  },
};

const withRepository =
  (lines: string): Check =>
  ({ origin, id, run }) =>
    run(
      shell(`git config --global user.name Ann; git config --global user.email ann@example.com
      git init -q -b $ID own
      push() { head -c $1 /dev/urandom > own/file; git -C own add file; git -C own commit -qm change; git -C own push $URL $ID; }
      ${lines}
      cmp own/file copy/file`),
      {
        URL: `${origin.replace("//", `//${user.username}:${user.password}@`)}/git/${id}`,
        GIT_TERMINAL_PROMPT: "0",
        GIT_CONFIG_NOSYSTEM: "1",
      },
    );

export const git: Application = {
  name: "git, with `git-http-backend`",
  start: async (machine) => {
    // The first request for a repository creates it.
    const backend = `#!/bin/sh
      export GIT_PROJECT_ROOT="$DOCUMENT_ROOT" GIT_HTTP_EXPORT_ALL=1 REMOTE_USER=ann
      git init -q --bare "$DOCUMENT_ROOT/$(echo "$PATH_INFO" | cut -d/ -f2)" 2>/dev/null
      exec git http-backend`;
    await writeFile(`${machine.folder}/backend`, backend, { mode: 0o755 });
    await startApache(machine, ["alias", "cgi"], `ScriptAlias /git/ ${machine.folder}/backend/`);
  },
  checks: {
    "pushes 4 MB in chunks, and clones them": withRepository("push 4000000; git clone -b $ID $URL copy"),
    "pulls into a shallow clone over HTTP/1.1": withRepository(
      "git config --global http.version HTTP/1.1; push 10; git clone --depth 1 -b $ID $URL copy; push 10; git -C copy pull",
    ),
  },
};
