// The handler of examples/htpasswd.ts, with hashes that OpenSSL and libxcrypt have made.
import assert from "node:assert/strict";
import type { Handler } from "@gatewright/middleware";
import { testRequest } from "@gatewright/middleware/testing";

describe("the handler for the hashes of htpasswd", () => {
  let handle: Handler;
  before(async () => {
    process.env["HTPASSWD"] = [
      "ann:$apr1$salt$BG9IGXFSUWKpPbjMY8r.B0",
      "bob:$2y$05$abcdefghijklmnopqrstuudtY5L58DJw/vZi5DBaPop8khzotnulK:a comment",
      "#eve:$apr1$salt$BG9IGXFSUWKpPbjMY8r.B0",
    ].join("\r\n");
    ({ default: handle } = await import("../../examples/htpasswd.ts"));
    delete process.env["HTPASSWD"];
  });

  async function logIn(pair: string) {
    const headers = { authorization: `Basic ${Buffer.from(pair).toString("base64")}`, "x-user": "root" };
    const { response, forwarded } = await testRequest({ handle }, new Request("http://shop.test/", { headers }));
    assert.equal(forwarded?.headers.get("authorization") ?? undefined, undefined);
    return forwarded?.headers.get("x-user") ?? response.status;
  }

  it("admits the users of apr1 and bcrypt, and names them", async () => {
    assert.deepEqual([await logIn("ann:pä:ss"), await logIn("bob:pä:ss")], ["ann", "bob"]);
  });

  it("refuses a wrong password, and another user with a right one", async () => {
    for (const pair of ["ann:pä", "bob:pa:ss", "zed:pä:ss", "#eve:pä:ss", ":pä:ss", "ann", ""])
      assert.equal(await logIn(pair), 401, pair);
  });
});
