// A client cannot select a rule by a header in which another listener's filter names the user: docs/reference/listener-filters.md
import assert from "node:assert/strict";
import { rule } from "../../review/support/site.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { send } from "../../support/http-client.ts";
import { manifestText } from "../../support/manifest.ts";
import { useCaseGateway } from "../support/case-gateway.ts";

describe("a match on a header that a filter sets at only one listener", function () {
  this.timeout(120_000);
  const cases = useCaseGateway();
  const certificate = makeCertificate({ dnsNames: ["staff.example", "www.example"] });
  cases.secret("staff", certificate);
  cases.listener("staff");
  cases.listener("www", { tls: { certificateRefs: [{ name: "staff" }] } });
  cases.object("v1", "Secret", "users", { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } });
  cases.filter("login", {
    basicAuth: { usersFrom: { name: "users" }, forwardUserHeader: "x-user" },
    targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "staff" }],
  });

  const route = (name: string, header: string, more = {}, annotations = {}) => {
    const path = { value: `/${name}` };
    const rules = [rule({ path, headers: [{ name: header, value: "ann" }] }, "other"), rule({ path })];
    const parentRefs = [{ name: "gw" }];
    const spec = { parentRefs, hostnames: ["staff.example", "www.example"], rules, ...more };
    cases.add(manifestText("HTTPRoute", name, { metadata: { name, namespace: "team-a", annotations }, spec }));
  };
  route("both", "X-User");
  route("named", "x-user", { parentRefs: ["staff", "www"].map((sectionName) => ({ name: "gw", sectionName })) });
  route("only", "x-user", { parentRefs: [{ name: "gw", sectionName: "staff" }] });
  route("meant", "x-user", {}, { "gatewright.dev/acknowledge": "open-at-listener" });
  route("canary", "x-canary");

  async function answerAt(host: string, path: string, headers = {}) {
    const target = { port: cases.ports.tls, host: `${host}.example`, tls: { ca: certificate.certificate } };
    const { status, body } = await send(target, path, { headers });
    return status === 200 ? JSON.parse(body).backend : status;
  }
  const forged = { "x-user": "ann" };

  it("refuses a stranger who sends that header", async () => {
    assert.deepEqual([await answerAt("www", "/both", forged), await answerAt("staff", "/both", forged)], [500, 401]);
  });

  it("serves the user who has logged in, and the route's other rules", async () => {
    assert.equal(await answerAt("staff", "/both", { authorization: `Basic ${btoa("ann:secret")}` }), "other");
    assert.equal(await answerAt("www", "/both"), "app");
  });

  it("says so in the route's status", async () => {
    const advice = /matches on x-user, which a filter sets at listener staff.* name both listeners/;
    assert.match(JSON.stringify(await cases.status("HTTPRoute", "both")), advice);
  });

  it("serves only the listener with the login if the route names just that one", async () => {
    const login = { authorization: `Basic ${btoa("ann:secret")}` };
    assert.deepEqual([await answerAt("www", "/only", forged), await answerAt("staff", "/only", login)], [404, "other"]);
  });

  it("is served if the route names the listener, or acknowledges it", async () => {
    for (const path of ["/named", "/meant"]) assert.equal(await answerAt("www", path, forged), "other", path);
  });

  it("leaves a match on another header alone", async () => {
    assert.equal(await answerAt("www", "/canary", { "x-canary": "ann" }), "other");
  });
});
