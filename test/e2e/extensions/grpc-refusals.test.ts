// Envoy 1.40 gives every response of a dynamic module the gRPC status OK: https://github.com/envoyproxy/envoy/pull/48565
import assert from "node:assert/strict";
import { extension, onRequest } from "../../support/extension-manifests.ts";
import { callGrpc } from "../../support/grpc-call.ts";
import { send } from "../../support/http-client.ts";
import { buildModule } from "../../support/native-module.ts";
import { type ExtendedGateway, startExtendedGateway } from "../support/extensions.ts";

const grpcStatuses = { 200: 0, 302: 2, 400: 13, 401: 16, 403: 7, 404: 12, 429: 14, 500: 2, 502: 14, 503: 14, 504: 14 };

const ownStatus = `{[":status"] = "429", ["grpc-status"] = "8"}`;

describe("a gRPC call that a dynamic module refuses", function () {
  this.timeout(90_000);
  let gateway: ExtendedGateway;
  const statusOf = async (path: string, headers: Record<string, string>) =>
    Number((await callGrpc(gateway.target.port, gateway.target.host, path, headers)).grpcStatus);

  before(async () => {
    gateway = await startExtendedGateway({ hasTrials: false });
    const refusing = async (name: string, macros: Record<string, string>) => {
      const file = await gateway.ship((await buildModule("refusing", macros)).bytes);
      return extension(name, { dynamicModule: { ...file, filterName: "refusing", filterConfigText: `x-${name}` } });
    };
    await gateway.apply(
      await refusing("plain", {}),
      await refusing("detailed", { DETAILS: "rbac_of_its_own" }),
      extension("own", onRequest(`if handle:headers():get("x-own") then handle:respond(${ownStatus}, "") end`)),
    );
    for (const name of ["x-plain", "x-detailed"]) await gateway.answers(401, "/", { headers: { [name]: "1" } });
  });
  after(() => gateway.close());

  for (const [header, what] of Object.entries({ "x-plain": "no details", "x-detailed": "details of its own" }))
    it(`gets the status that Envoy derives for other filters, if the module gives ${what}`, async () => {
      for (const [status, expected] of Object.entries(grpcStatuses))
        assert.equal(await statusOf("/", { [header]: status }), expected, status);
    });

  it("leaves other requests and other filters' statuses as they are", async () => {
    const { status, headers } = await send(gateway.target, "/", { headers: { "x-plain": "403" } });
    assert.deepEqual([status, headers["grpc-status"]], [403, undefined]);
    assert.equal(await statusOf("/admin", {}), 7);
    assert.equal(await statusOf("/", { "x-own": "1" }), 8);
  });
});
