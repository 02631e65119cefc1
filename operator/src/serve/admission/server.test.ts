import assert from "node:assert/strict";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import type { TLSSocket } from "node:tls";
import { type Certificate, makeCertificate } from "../../../../test/support/certificates.ts";
import { createManualTime, type ManualTime } from "../../cluster/kubernetes/testing/index.ts";
import { Sensitive, silentLogger } from "../../core/lib/index.ts";
import { createReviewer } from "./reviewer.ts";
import { type AdmissionServer, createAdmissionServer, type ReviewOutcome } from "./server.ts";
import { filterWith, mutation, reviewOf } from "./testing/reviews.ts";

const host = "gatewright.gatewright-system.svc";
const authority = makeCertificate({ dnsNames: ["CA"], authority: true });
const question = JSON.stringify(reviewOf(filterWith(mutation(["x-a"]))));

describe("createAdmissionServer()", () => {
  const agent = new Agent({ keepAlive: true, ca: authority.certificate, servername: host });
  const reviewed: (readonly [string, ReviewOutcome])[] = [];
  let time: ManualTime;
  let server: AdmissionServer;
  let port = 0;
  let present: (certificate: Certificate) => void;

  beforeEach(async () => {
    time = createManualTime();
    reviewed.length = 0;
    let current = makeCertificate({ dnsNames: [host], issuer: authority });
    const listeners = new Set<() => void>();
    present = (certificate) => {
      current = certificate;
      for (const listener of listeners) listener();
    };
    server = createAdmissionServer({
      credentials: {
        material: () => ({ ...current, privateKey: new Sensitive(current.privateKey), authorities: "" }),
        onChange: (listener) => {
          listeners.add(listener);
          return () => listeners.delete(listener);
        },
      },
      reviewer: createReviewer({
        surroundings: () => ({ rootNamespace: "a", otherRoots: [], chainFilters: [] }),
        clock: time,
      }),
      logger: silentLogger,
      clock: time,
      onReviewed: (kind, outcome) => reviewed.push([kind, outcome]),
    });
    port = await server.listen(0);
  });
  afterEach(async () => {
    agent.destroy();
    const closed = server.close(0);
    await time.advance(0);
    await closed;
  });

  async function ask(body: string | Buffer, path = "/validate?timeout=10s") {
    const asked = request({ host: "127.0.0.1", port, path, method: "POST", agent });
    asked.end(body);
    const [response] = (await once(asked, "response")) as [IncomingMessage];
    const { fingerprint256 } = (response.socket as TLSSocket).getPeerCertificate();
    const chunks: Buffer[] = [];
    for await (const chunk of response as AsyncIterable<Buffer>) chunks.push(chunk);
    return {
      status: response.statusCode,
      connection: response.headers.connection,
      text: Buffer.concat(chunks).toString(),
      isReused: asked.reusedSocket,
      fingerprint256,
    };
  }

  it("answers reviews, and counts them", async () => {
    const { status, text } = await ask(question);
    assert.equal(status, 200);
    assert.deepEqual(JSON.parse(text).response, { uid: "u-1", allowed: true });
    assert.deepEqual(reviewed, [["HTTPFilter", "allowed"]]);
  });

  it("keeps connections, and presents a new certificate to new ones", async () => {
    const first = await ask(question);
    present(makeCertificate({ dnsNames: [host], issuer: authority }));
    const second = await ask(question);
    assert.deepEqual([second.isReused, second.fingerprint256], [true, first.fingerprint256]);
    agent.destroy();
    const third = await ask(question);
    assert.equal(third.status, 200);
    assert.notEqual(third.fingerprint256, first.fingerprint256);
  });

  it("rejects malformed requests, and oversized ones before reading them fully", async () => {
    assert.equal((await ask("{}")).status, 400);
    assert.equal((await ask(question, "/")).status, 404);
    const { status, connection } = await ask(Buffer.alloc(8 * 1024 * 1024 + 1));
    assert.deepEqual([status, connection], [413, "close"]);
  });

  it("keeps serving during shutdown, and closes connections after their responses", async () => {
    await ask(question);
    const closed = server.close(5_000);
    const { status, connection } = await ask(question);
    assert.deepEqual([status, connection], [200, "close"]);
    await time.advance(5_000);
    await closed;
    await assert.rejects(ask(question), /ECONNREFUSED/);
  });
});
