import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { makeCertificate } from "../../../../../test/support/certificates.ts";
import { createEchoServers, loopback } from "./echo.ts";

describe("the port of a pod that is down", () => {
  it("refuses connections", async () => {
    const { certificate: cert, privateKey: key } = makeCertificate({ dnsNames: ["a.test"] });
    const echoes = createEchoServers({ cert, key });
    try {
      const port = await echoes.reserveClosedPort();
      await assert.rejects(once(connect(port, loopback), "connect"), { code: "ECONNREFUSED" });
    } finally {
      echoes.close();
    }
  });
});
