import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { importObjects } from "../../operator/src/migrate/import/import.ts";
import { planProof } from "../../operator/src/migrate/import/prove/plan.ts";
import { savedForms } from "../support/saved-forms.ts";
import { ingress, objectsOf, secret, toYaml } from "./support/ingresses.ts";
import { createWorkspace, gatewright, parseObjects, usualOptions, type Workspace } from "./support/workspace.ts";

describe("gatewright import, with files as others save them", function () {
  this.timeout(60_000);
  const site = { host: "a.example", tls: true };
  const input = (annotations = {}, others: readonly object[] = []) =>
    toYaml(objectsOf({ ingresses: [{ ...site, annotations }], others }));
  const result = async (text: string) => (await gatewright(["import", "-"], text)).out;
  let space: Workspace;
  beforeEach(() => (space = createWorkspace()));
  afterEach(() => space.remove());

  for (const [form, save] of Object.entries(savedForms)) {
    const saveAgain = (name: string) => writeFileSync(space.path(name), save(space.read(name)));

    it(`updates a folder that was saved ${form}`, async () => {
      space.write("in.yaml", input());
      space.decide();
      await space.run();
      for (const name of ["in.yaml", "decisions.txt", "out/.gatewright-import", "out/shop/a.yaml"]) saveAgain(name);
      const { code, files } = await space.report("--check");
      assert.deepEqual([code, files], [0, []]);
      space.write("in.yaml", input({ "whitelist-source-range": "192.0.2.0/24" }));
      await space.run();
      assert.match(space.read("out/shop/a.yaml"), /192\.0\.2\.0/);
    });

    it(`does not repeat questions that were saved ${form}`, async () => {
      space.write("in.yaml", input());
      await space.run();
      saveAgain("decisions.txt");
      const before = space.read("decisions.txt");
      assert.deepEqual([(await space.run()).code, space.read("decisions.txt")], [1, before]);
    });
  }

  const logForms = {
    ...savedForms,
    "by gzip": (text: string) => gzipSync(text),
    "by Docker": (log: string) => JSON.stringify({ log, stream: "stdout" }),
    "by kubectl logs --prefix": (text: string) => `[pod/nginx/controller] ${text}`,
  };
  for (const [form, save] of Object.entries(logForms))
    it(`replays a log that was saved ${form}`, async () => {
      const line = `192.0.2.1 - - [01/Jan/2026:00:00:00 +0000] "GET /logged HTTP/1.1" 200 5 "-" "curl" 80 0.001 [shop-web-80] [] 10.0.0.1:80\n`;
      const log = space.path(form === "by gzip" ? "log.gz" : "log");
      writeFileSync(log, save(line));
      const objects = parseObjects(input());
      const { testCases } = await planProof(importObjects(objects, usualOptions), objects, log);
      assert.ok(testCases.some(({ probe }) => probe.path === "/logged"));
    });

  it("names a log that is cut off", async () => {
    space.write("in.yaml", input());
    writeFileSync(space.path("log.gz"), gzipSync("a line\n").subarray(0, 12));
    assert.match((await space.run("--log", space.path("log.gz"))).err, /cannot read .*log\.gz: unexpected end/);
  });

  it("reads an annotation without a value as empty", async () =>
    assert.equal(await result(input({ "upstream-vhost": "EMPTY" }).replace("EMPTY", "")), await result(input())));

  for (const list of ["whitelist", "allowlist", "denylist"])
    it(`handles an empty ${list} as the controller does`, async () => {
      space.write("in.yaml", input({ [`${list}-source-range`]: "" }));
      const { notes } = await space.report();
      assert.equal(
        notes.some(({ verdict }) => verdict === "blocked"),
        list !== "whitelist",
      );
    });

  for (const value of ["true", "On", "required"])
    it(`requires client certificates for auth-tls-verify-client: ${value}, as the controller does`, async () => {
      const verifying = (mode: string) =>
        result(input({ "auth-tls-secret": "shop/ca", "auth-tls-verify-client": mode }));
      assert.equal(await verifying(value), await verifying("on"));
    });

  it("passes the client's certificate to the backend only where an annotation asks for it", async () => {
    const passing = (value: string) =>
      result(input({ "auth-tls-secret": "shop/certificate", "auth-tls-pass-certificate-to-upstream": value }));
    assert.match(await passing("true"), /name: ssl-client-cert\s+value: .%DOWNSTREAM_PEER_CERT%/);
    assert.doesNotMatch(await passing("false"), /DOWNSTREAM_PEER_CERT/);
  });

  it("imports users of an htpasswd file with CRLF and comment fields", async () => {
    const user = "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";
    const guarded = (auth: string) =>
      result(input({ "auth-type": "basic", "auth-secret": "users" }, [secret("users", { auth })]));
    assert.equal(await guarded(`${user}:Sales\r\n`), await guarded(user));
  });

  it("ignores kinds of the same name in other groups", async () => {
    const foreign = { ...ingress({ host: "b.example" }), apiVersion: "networking.internal.knative.dev/v1alpha1" };
    assert.equal(await result(input({}, [foreign])), await result(input()));
  });

  it("reads a list as the API server sends it, whose items have no kind", async () => {
    const { apiVersion, metadata, spec } = ingress(site);
    const list = { apiVersion, kind: "IngressList", items: [{ metadata, spec }] };
    assert.equal(await result(JSON.stringify(list)), await result(toYaml([ingress(site)])));
  });
});
