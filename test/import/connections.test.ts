import assert from "node:assert/strict";
import { importObjects } from "../../operator/src/migrate/import/import.ts";
import { manifest } from "../support/manifest.ts";
import { importDocuments } from "./support/envoy-gateway.ts";
import { objectsOf, toYaml } from "./support/ingresses.ts";
import { parseObjects, usualOptions } from "./support/workspace.ts";

type Settings = Readonly<Record<string, string>>;

/** Imports an Ingress for each set of annotations. All have the same Service. */
function imported(config: Settings, ...all: readonly Settings[]) {
  const ingresses = all.map((annotations, index) => ({ host: `host${index}.example`, annotations }));
  const { files, notes } = importObjects(parseObjects(toYaml(objectsOf({ config, ingresses }))), usualOptions);
  return {
    text: [...files.values()].join(),
    notes: notes.map(({ topic, message }) => `${topic}: ${message}`).join("\n"),
  };
}

describe("import of nginx's settings for connections", function () {
  this.timeout(60_000);
  const [toService, hashing] = [{ "service-upstream": "true" }, { "upstream-hash-by": "$request_uri" }];

  it("gives a Service the cluster IP or Maglev, whichever comes first, and names the other", () => {
    const [first, second] = [imported({}, toService, hashing), imported({}, hashing, toService)];
    assert.deepEqual(
      [first, second].map(({ text }) => text.match(/ClusterIP|Maglev/g)?.join()),
      ["ClusterIP", "Maglev"],
    );
    assert.match(first.notes, /upstream-hash-by: it is left out/);
    assert.match(second.notes, /service-upstream: it is left out/);
  });

  it("converts the age of connections, if it is in range", () => {
    assert.match(imported({ "upstream-keepalive-time": "45" }, {}).text, /maxConnectionAge: 45s/);
    assert.match(imported({ "upstream-keepalive-time": "2d" }, {}).notes, /keepalive-time: it is not imported/);
  });

  it("turns resumption off only if nginx has neither its cache nor tickets", () => {
    const off = { "ssl-session-cache": "false" };
    assert.match(imported(off, {}).text, /sessionResumption: Disabled/);
    assert.doesNotMatch(imported({ ...off, "ssl-session-tickets": "true" }, {}).text, /sessionResumption/);
  });
});

describe("import of Envoy Gateway's settings for connections and paths", function () {
  this.timeout(60_000);
  const group = "gateway.networking.k8s.io";
  const [listener, manager] = ["listener.v3.Listener", "/default_filter_chain/filters/0/typed_config"];

  function withPolicy(kind: string, spec: object): string {
    const { files } = importDocuments([
      manifest("Gateway", "web", {
        apiVersion: `${group}/v1`,
        spec: { gatewayClassName: "eg", listeners: [{ name: "http", port: 80, protocol: "HTTP" }] },
      }),
      manifest(kind, "own", {
        apiVersion: "gateway.envoyproxy.io/v1alpha1",
        spec: { targetRef: { group, kind: "Gateway", name: "web" }, ...spec },
      }),
    ]);
    return [...files.values()].join();
  }
  const patched = (type: string, value: boolean, ...paths: readonly string[]) =>
    withPolicy("EnvoyPatchPolicy", {
      jsonPatches: paths.map((path) => ({
        type: `type.googleapis.com/envoy.config.${type}`,
        operation: { op: "add", path, value },
      })),
    });

  it("converts the patches for the port in Host and for Expect", () => {
    const text = patched(listener, true, `${manager}/strip_any_host_port`, `${manager}/proxy_100_continue`);
    assert.match(text, /stripHostPort: true,?\s+expectContinue: Backend/);
  });

  it("ignores the case of paths for a patch of a route, but not for one of a filter", () => {
    const [ofRoute, ofFilter] = ["/virtual_hosts/0/routes/0", `${manager}/http_filters/0/typed_config/rules/0`];
    assert.match(patched("route.v3.RouteConfiguration", false, `${ofRoute}/match/case_sensitive`), /case: Insensitive/);
    assert.doesNotMatch(patched(listener, false, `${ofFilter}/match/case_sensitive`), /Insensitive/);
  });

  it("rejects escaped slashes if a policy does", () => {
    const path = { escapedSlashesAction: "RejectRequest" };
    assert.match(withPolicy("ClientTrafficPolicy", { path }), /escapedSlashes: Reject/);
  });
});
