// Some filters make Envoy select the route again. The request must stay in its rule: it has not passed the guards of any other.
import assert from "node:assert/strict";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { guard, httpFilter, rules } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const ipTags = [{ ipTagName: "all", ipList: [{ addressPrefix: "127.0.0.0", prefixLen: 8 }] }];

/** The filter, the content type that the client sends, and a header that the request has after the filter. */
const cases = {
  tag: [
    ["ip_tagging", "IPTagging", { ipTags, ipTagHeader: { header: "x-net" } }],
    "text/plain",
    { name: "x-net", value: "all" },
  ],
  bridge: [
    ["grpc_http1_bridge", "Config", { upgradeProtobufToGrpc: true }],
    "application/x-protobuf",
    { name: "content-type", value: "application/grpc" },
  ],
  reverse: [
    ["grpc_http1_reverse_bridge", "FilterConfig", { contentType: "application/json" }],
    "application/grpc",
    { name: "content-type", value: "application/json" },
  ],
} as const;

describe("a filter that makes Envoy select the route again", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let port: number;
  let open: EchoBackend;
  let guarded: EchoBackend;

  before(async () => {
    [open, guarded, port] = await Promise.all([startEchoBackend("open"), startEchoBackend("guarded"), freePort()]);
    const objects = Object.entries(cases).flatMap(([name, [filter, type, after]]) => {
      const filters = [filterRef(name)];
      const matches = [{ headers: [{ name: "content-type", value: type }] }];
      const other = { matches: [{ headers: [after] }], backendRefs: [{ name: "guarded", port: 80 }] };
      return [
        httpFilter(name, filter),
        httpRoute(name, `${name}.rule`, rules(other, { matches, filters, backendRefs: [{ name: "open", port: 80 }] })),
        httpRoute(
          `${name}-ref`,
          `${name}.backend`,
          rules(other, { matches, backendRefs: [{ name: "open", port: 80, filters }] }),
        ),
      ];
    });
    const services = [
      service("open", [open]),
      service("guarded", [guarded]),
      httpFilter("guard", guard("x-ok"), { targets: ["guarded"] }),
    ];
    gateway = await startStandalone({
      files: { "all.yaml": joinDocuments(gatewayClass, httpGateway(port), ...services, ...objects) },
    });
    await eventually({ port, host: "tag.rule" }, "/", ({ status }) => status === 403, { headers: { "x-net": "all" } });
  });

  after(async () => {
    await gateway?.close();
    await Promise.all([open.close(), guarded.close()]);
  });

  for (const [name, [[filter], type]] of Object.entries(cases))
    for (const place of name === "tag" ? ["rule"] : ["rule", "backend"])
      it(`leaves the request in its rule: ${filter} on a ${place}`, async () => {
        const before = { open: open.seen(), guarded: guarded.seen() };
        await send({ port, host: `${name}.${place}` }, "/a.B/C", {
          method: "POST",
          headers: { "content-type": type },
          body: "\0\0\0\0\0",
        });
        assert.deepEqual({ open: open.seen(), guarded: guarded.seen() }, { ...before, open: before.open + 1 });
      });
});
