// Checks that kubeconfigs mean what they mean to kubectl. With `KUBECTL=/path/to/kubectl`, the real kubectl runs the
// same cases.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { chmod, readFile, writeFile } from "node:fs/promises";
import http, { type IncomingMessage, type Server, type ServerResponse } from "node:http";
import https from "node:https";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { silentLogger } from "../../core/lib/index.ts";
import { checkApiServer, connectToCluster } from "./connect.ts";

type Seen = Readonly<Record<string, string>>;

type Case = {
  /** The fields of a cluster and of a user, or the whole file as `text`. */
  readonly cluster?: object;
  readonly user?: object;
  readonly text?: string | Buffer;
  readonly isPlain?: true;
  readonly env?: Readonly<Record<string, string>>;
  /** The request headers that the server sees, or our error. */
  readonly expected: Seen | RegExp;
};

const base64 = (text: string) => Buffer.from(text).toString("base64");

describe("a kubeconfig", function () {
  this.timeout(30_000);
  const authority = makeCertificate({ dnsNames: ["ca"], authority: true });
  const own = makeCertificate({ dnsNames: ["api.invalid"], addresses: ["127.0.0.1"], issuer: authority });
  const client = makeCertificate({ dnsNames: ["admin"], issuer: authority });
  const seen: Seen[] = [];
  const folder = temporaryFolder("as-kubectl");
  let secure: Server;
  let plain: Server;
  let proxy: Server;

  before(async () => {
    const answer = (request: IncomingMessage, response: ServerResponse) => {
      const { headers, socket } = request;
      const { subject } = (socket as TLSSocket).getPeerCertificate?.() ?? {};
      seen.push({
        ...Object.fromEntries(
          Object.entries(headers)
            .filter(([name]) => name === "authorization" || name.startsWith("impersonate-"))
            .map(([name, value]) => [name, String(value)]),
        ),
        ...(subject !== undefined && { certificate: "yes" }),
        ...(tunnels > 0 && { proxy: "yes" }),
      });
      response.writeHead(200, { "content-type": "application/json" }).end('{"gitVersion":"v1.37.2"}');
    };
    secure = https.createServer(
      {
        cert: own.certificate,
        key: own.privateKey,
        ca: authority.certificate,
        requestCert: true,
        rejectUnauthorized: false,
      },
      answer,
    );
    plain = http.createServer(answer);
    proxy = http.createServer().on("connect", (_, socket) => {
      tunnels++;
      const onward = connect(portOf(secure), "127.0.0.1", () => {
        socket.write("HTTP/1.1 200 OK\r\n\r\n");
        socket.pipe(onward).pipe(socket);
      });
      for (const end of [socket, onward]) end.on("error", () => onward.destroy());
    });
    for (const server of [secure, plain, proxy]) {
      server.listen(0, "127.0.0.1");
      await once(server, "listening");
    }
    await writeFile(join(folder, "token"), " from-file\n");
    await writeFile(join(folder, "client.crt"), client.certificate);
    await writeFile(join(folder, "client.key"), client.privateKey);
    await writeFile(
      join(folder, "plugin"),
      `#!/bin/sh\nprintf '%s' "$KUBERNETES_EXEC_INFO" >${folder}/info\necho '{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"token":"from-plugin"}}'\n`,
    );
    await chmod(join(folder, "plugin"), 0o755);
  });
  after(async () => {
    for (const server of [secure, plain, proxy]) {
      server.closeAllConnections();
      server.close();
    }
  });
  let tunnels = 0;
  beforeEach(() => {
    seen.length = 0;
    tunnels = 0;
  });

  const portOf = (server: Server) => (server.address() as AddressInfo).port;
  const exec = {
    apiVersion: "client.authentication.k8s.io/v1",
    command: "./plugin",
    interactiveMode: "Never",
    provideClusterInfo: true,
  };
  const idToken = `e30.${Buffer.from(JSON.stringify({ exp: 4_000_000_000 })).toString("base64url")}.y`;
  const oidc = {
    name: "oidc",
    config: { "idp-issuer-url": "https://127.0.0.1:1", "client-id": "a", "id-token": idToken },
  };
  const utf16 = (text: string, order: "le" | "be") => {
    const bytes = Buffer.from(`\uFEFF${text}`, "utf16le");
    return order === "le" ? bytes : bytes.swap16();
  };

  const cases: Readonly<Record<string, Case>> = {
    "with a token": { user: { token: "abc" }, expected: { authorization: "Bearer abc" } },
    "with a token and a token file, which wins": {
      user: { token: "abc", tokenFile: "token" },
      expected: { authorization: "Bearer from-file" },
    },
    "with a user name and a password": {
      user: { username: "me", password: "s3cret" },
      expected: { authorization: `Basic ${base64("me:s3cret")}` },
    },
    "with a client certificate in files": {
      user: { "client-certificate": "client.crt", "client-key": "client.key" },
      expected: { certificate: "yes" },
    },
    "with a plugin": { user: { exec }, expected: { authorization: "Bearer from-plugin" } },
    "with a token and a plugin, which does not run": {
      user: { exec: { ...exec, command: "./no-plugin" }, token: "abc" },
      expected: { authorization: "Bearer abc" },
    },
    "with an OpenID Connect token": {
      user: { "auth-provider": oidc },
      expected: { authorization: `Bearer ${idToken}` },
    },
    "that impersonates another user": {
      user: { token: "abc", as: "x", "as-uid": "7", "as-groups": ["g", "h"], "as-user-extra": { "a/b": ["1", "2"] } },
      expected: {
        authorization: "Bearer abc",
        "impersonate-user": "x",
        "impersonate-uid": "7",
        "impersonate-group": "g, h",
        "impersonate-extra-a%2fb": "1, 2",
      },
    },
    "that impersonates a user with non-ASCII characters": {
      user: { token: "abc", as: "Zoë 東京" },
      expected: { authorization: "Bearer abc", "impersonate-user": Buffer.from("Zoë 東京").toString("latin1") },
    },
    "over plain HTTP sends no credentials": {
      isPlain: true,
      user: { token: "abc", "client-certificate": "client.crt", "client-key": "client.key", as: "x" },
      expected: { "impersonate-user": "x" },
    },
    "over plain HTTP runs no plugin": {
      isPlain: true,
      user: { exec: { ...exec, command: "./no-plugin" } },
      expected: {},
    },
    "with a proxy-url": {
      cluster: { "proxy-url": "PROXY" },
      user: { token: "abc" },
      expected: { authorization: "Bearer abc", proxy: "yes" },
    },
    "with a proxy in the environment": {
      cluster: { server: "https://api.invalid:6443" },
      env: { HTTPS_PROXY: "PROXY" },
      user: { token: "abc" },
      expected: { authorization: "Bearer abc", proxy: "yes" },
    },
    "for a local server ignores the proxy in the environment": {
      env: { HTTPS_PROXY: "http://127.0.0.1:1", ALL_PROXY: "http://127.0.0.1:1" },
      user: { token: "abc" },
      expected: { authorization: "Bearer abc" },
    },
    "in UTF-16": {
      text: utf16(
        "{clusters: [{name: zürich, cluster: {server: SERVER, insecure-skip-tls-verify: true}}], contexts: [{name: a, context: {cluster: zürich, user: me}}], users: [{name: me, user: {token: abc}}], current-context: a}",
        "le",
      ),
      expected: { authorization: "Bearer abc" },
    },
    "with a duplicate key": {
      text: "clusters: [{name: c, cluster: {server: SERVER, insecure-skip-tls-verify: true}}]\ncontexts: [{name: a, context: {cluster: c, user: me}}]\nusers: [{name: me, user: {token: old, token: abc}}]\ncurrent-context: a\n",
      expected: { authorization: "Bearer abc" },
    },
    "whose token is a number": {
      user: { token: 123 },
      expected: /line 1: users\[0\]\.user\.token must be text, not a number: write it in quotes$/,
    },
    "whose password is a YAML boolean": {
      text: "users:\n- name: me\n  user:\n    username: me\n    password: yes\n",
      expected: /line 5: users\[0\]\.user\.password must be text, not a boolean: write it in quotes$/,
    },
    "whose certificate is not base64": {
      cluster: { "certificate-authority-data": "s3cr3t!" },
      user: {},
      expected: /clusters\[0\]\.cluster\.certificate-authority-data must be in base64$/,
    },
    "with two users of the same name": {
      text: "users:\n- name: s3cr3t\n- name: s3cr3t\n",
      expected: /line 3: users\[1\]\.name is duplicated$/,
    },
    "with a token and a password": {
      user: { token: "abc", username: "me", password: "s3cr3t" },
      expected: /user "u" has a token and a password: only one is allowed$/,
    },
    "with a certificate without its key": {
      user: { "client-certificate": "client.crt" },
      expected: /user "u" has a client certificate without its key$/,
    },
    "with a tab beside a secret": {
      text: "users:\n- name: me\n  user:\n    token: s3cr3t\n\tclient-key-data: s3cr3t\n",
      expected: /line 5: tab characters/,
    },
    "with a secret that looks like an alias": {
      text: "users:\n- name: me\n  user:\n    token: *s3cr3t\n",
      expected: /line 4: unidentified alias: /,
    },
    "with a secret that looks like a tag": {
      text: "users:\n- name: me\n  user:\n    token: !s3%zcr3t x\n",
      expected: /line 4: /,
    },
    "with a secret that looks like a mapping": {
      text: "users:\n- name: me\n  user:\n    token: s3cr3t: x\n",
      expected: /line 4: /,
    },
    "with another kind": { text: "kind: Secret\n", expected: /line 1: kind must be Config$/ },
    "with an unsupported auth-provider": {
      user: { "auth-provider": { name: "gcp", config: { "access-token": "s3cr3t" } } },
      expected: /the auth-provider gcp is no longer supported/,
    },
  };

  async function write({ cluster, user, text, isPlain, env = {} }: Case) {
    const fill = (words: string) =>
      words
        .replaceAll("SERVER", `https://127.0.0.1:${portOf(secure)}`)
        .replaceAll("PROXY", `http://127.0.0.1:${portOf(proxy)}`);
    const config = {
      clusters: [
        {
          name: "c",
          cluster: isPlain
            ? { server: `http://127.0.0.1:${portOf(plain)}` }
            : { server: "SERVER", "certificate-authority-data": base64(authority.certificate), ...cluster },
        },
      ],
      users: [{ name: "u", user }],
      contexts: [{ name: "x", context: { cluster: "c", user: "u" } }],
      "current-context": "x",
    };
    const file = join(folder, "config");
    const isWide = Buffer.isBuffer(text);
    const words = isWide ? text.toString("utf16le") : (text ?? JSON.stringify(config));
    await writeFile(file, Buffer.from(fill(words), isWide ? "utf16le" : "utf8"));
    return { file, env: Object.fromEntries(Object.entries(env).map(([name, value]) => [name, fill(value)])) };
  }

  for (const [what, given] of Object.entries(cases)) {
    it(what, async () => {
      const { file, env } = await write(given);
      let outcome: unknown;
      try {
        const { api } = await connectToCluster({ kubeconfig: file, env, logger: silentLogger });
        const check = await checkApiServer(api);
        api.close();
        outcome = check.kind === "reachable" ? seen[0] : check.message;
      } catch (error) {
        outcome = error instanceof Error ? error.message : error;
      }
      if (!(given.expected instanceof RegExp)) return assert.deepEqual(outcome, given.expected);
      assert.match(String(outcome), given.expected);
      assert.doesNotMatch(String(outcome), /s3cr3t|123/);
      assert.equal(seen.length, 0);
    });

    const kubectl = process.env["KUBECTL"];
    if (kubectl !== undefined)
      it(`${what}, compared with kubectl`, async () => {
        const { file, env } = await write(given);
        const args = ["--kubeconfig", file, "get", "--raw", "/version"];
        const error = await new Promise((done) => execFile(kubectl, args, { env: { HOME: folder, ...env } }, done));
        if (given.expected instanceof RegExp) assert.notEqual(error, null);
        else assert.deepEqual(error ?? seen[0], given.expected);
      });
  }

  it("gives a plugin the cluster of its own context", async () => {
    const ca = base64(authority.certificate);
    const server = `https://127.0.0.1:${portOf(secure)}`;
    const extension = { name: "client.authentication.k8s.io/exec", extension: { audience: "x" } };
    const config = {
      clusters: [
        { name: "other", cluster: { server: "https://other.example" } },
        { name: "mine", cluster: { server, "certificate-authority-data": ca, extensions: [extension] } },
      ],
      users: [{ name: "u", user: { exec } }],
      contexts: ["other", "mine"].map((name) => ({ name, context: { cluster: name, user: "u" } })),
      "current-context": "other",
    };
    const file = join(folder, "several");
    await writeFile(file, JSON.stringify(config));
    const { api } = await connectToCluster({ kubeconfig: file, context: "mine", env: {}, logger: silentLogger });
    assert.equal((await checkApiServer(api)).kind, "reachable");
    api.close();
    assert.deepEqual(JSON.parse(await readFile(join(folder, "info"), "utf8")), {
      apiVersion: "client.authentication.k8s.io/v1",
      kind: "ExecCredential",
      spec: {
        interactive: false,
        cluster: { server, "certificate-authority-data": ca, config: { audience: "x" } },
      },
    });
  });
});
