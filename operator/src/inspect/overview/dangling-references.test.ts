import assert from "node:assert/strict";
import { filterRef } from "../../../../test/support/manifest.ts";
import { loadText } from "../../cluster/source/index.ts";
import { withDefaultClass } from "./default-class.ts";
import { createDanglingReferences, type DanglingReferences } from "./dangling-references.ts";
import { createFileLocator } from "./manifests.ts";
import { formatDisplayedProblem } from "./rows.ts";

const ours = "gatewright.dev/gateway-controller";
const gateway = (className = "gatewright") => `apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: demo}
spec: {gatewayClassName: ${className}, listeners: [{name: http, port: 80, protocol: HTTP}]}
`;
const route = (spec: string) => `apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: demo}
spec: {${spec}}
`;
const filter = `apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: tag, namespace: demo}
spec:
  filter: envoy.filters.http.header_to_metadata
  typedConfig: {"@type": type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config}
`;
const service = (name: string, spec: string) => `apiVersion: v1
kind: Service
metadata: {name: ${name}, namespace: demo}
spec: {${spec}}
`;
const used = "parentRefs: [{name: web}], rules: [{backendRefs: [{name: app, port: 80}]}]";
const slice = (labels: string) => `apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: app-1, namespace: demo, labels: {${labels}}}
addressType: IPv4
endpoints: [{addresses: [10.0.0.1]}]
ports: [{port: 80}]
`;

function read(...documents: readonly string[]) {
  const loaded = loadText("a.yaml", Buffer.from(documents.join("---\n")));
  assert.deepEqual(loaded.problems, []);
  const dangling = createDanglingReferences(ours, createFileLocator(loaded));
  dangling.apply([withDefaultClass("gatewright", ours).initial, ...loaded.changes]);
  return { ...dangling, changes: loaded.changes };
}

const texts = (dangling: DanglingReferences) => dangling.problems().map(formatDisplayedProblem);

describe("createDanglingReferences()", () => {
  it("reports a MeshConfig that nothing names, unless objects may be missing", () => {
    const config = "{apiVersion: config.aether.io/v1, kind: MeshConfig, metadata: {name: own, namespace: demo}}\n";
    const ref = "group: config.aether.io, kind: MeshConfig, name: own";
    const ofGateway = gateway().replace("listeners:", `infrastructure: {parametersRef: {${ref}}}, listeners:`);
    const ofClass = (namespace: string) => `apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec: {controllerName: ${ours}, parametersRef: {${ref}, namespace: ${namespace}}}
`;
    for (const user of [gateway(), ofClass("other"), ofGateway.replace("demo", "other")])
      assert.match(texts(read(config, user)).join(), /MeshConfig demo\/own.*no GatewayClass or Gateway names it/);
    for (const user of [ofGateway, ofClass("demo")]) assert.deepEqual(texts(read(config, user)), []);
    const partial = createDanglingReferences(ours, () => undefined, { isComplete: false });
    partial.apply(read(config).changes);
    assert.deepEqual(texts(partial), []);
  });

  const cases: readonly [name: string, documents: readonly string[], said: readonly string[]][] = [
    ["nothing of what leads somewhere", [gateway(), route("parentRefs: [{name: web}]")], []],
    [
      "a Gateway that is not there",
      [route("parentRefs: [{name: web}, {name: x, namespace: z}]")],
      [
        "a.yaml:1 HTTPRoute demo/app spec.parentRefs[0]: Gateway demo/web does not exist",
        "a.yaml:1 HTTPRoute demo/app spec.parentRefs[1]: Gateway z/x does not exist",
      ],
    ],
    [
      "a route without a Gateway",
      [route("hostnames: [a.example.com]")],
      ["a.yaml:1 HTTPRoute demo/app spec.parentRefs: it has no parent Gateway, so it has no effect"],
    ],
    [
      "parents of other kinds",
      [route("parentRefs: [{group: '', kind: Service, name: a}, {group: a.b, kind: C, name: d}]")],
      [
        "a.yaml:1 HTTPRoute demo/app spec.parentRefs[0]: a Service as parent needs a cluster whose XMesh or MeshConfig enables the mesh",
        "a.yaml:1 HTTPRoute demo/app spec.parentRefs[1]: routes cannot be attached to a C of a.b",
      ],
    ],
    [
      "a class that is not there",
      [gateway("other")],
      ["a.yaml:1 Gateway demo/web spec.gatewayClassName: GatewayClass other does not exist"],
    ],
    [
      "a class of others",
      [
        gateway("other"),
        "apiVersion: gateway.networking.k8s.io/v1\nkind: GatewayClass\nmetadata: {name: other}\nspec: {controllerName: a.b/c}\n",
      ],
      ["a.yaml:1 Gateway demo/web spec.gatewayClassName: GatewayClass other belongs to another controller, a.b/c"],
    ],
    ["a filter that nobody uses", [filter], ["a.yaml:1 HTTPFilter demo/tag: no route or listener refers to it"]],
    [
      "nothing of a filter that is used",
      [
        gateway(),
        filter,
        route(
          "parentRefs: [{name: web}], rules: [{filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: tag}}]}]",
        ),
      ],
      [],
    ],
    ...["Gateway", "ListenerSet"].map((kind): [string, readonly string[], readonly string[]] => [
      `nothing of what a listener of a ${kind} uses, but for what it lacks`,
      [
        gateway(),
        filter,
        service("auth", "ports: [{port: 80}]"),
        JSON.stringify({
          apiVersion: "gateway.networking.k8s.io/v1",
          kind,
          metadata: { name: "filtering", namespace: "demo" },
          spec: {
            ...(kind === "Gateway" ? { gatewayClassName: "gatewright" } : { parentRef: { name: "web" } }),
            listeners: [
              {
                name: "http",
                port: 81,
                protocol: "HTTP",
                filters: {
                  requests: [
                    filterRef("tag"),
                    {
                      type: "ExternalAuth",
                      externalAuth: { protocol: "HTTP", http: {}, backendRef: { name: "auth", port: 80 } },
                    },
                  ],
                },
              },
            ],
          },
        }),
      ],
      [
        "a.yaml:13 Service demo/auth: it has no EndpointSlice, so its requests get 503; in a cdk8s app, add a LocalEndpoint",
      ],
    ]),
    [
      "a Service without endpoints, where a route refers to it",
      [
        gateway(),
        route("parentRefs: [{name: web}], rules: [{backendRefs: [{name: app, port: 80}, {name: out, port: 80}]}]"),
        service("app", "ports: [{port: 80}]"),
        service("out", "type: ExternalName, externalName: example.com"),
        service("unused", "ports: [{port: 80}]"),
      ],
      [
        "a.yaml:11 Service demo/app: it has no EndpointSlice, so its requests get 503; in a cdk8s app, add a LocalEndpoint",
      ],
    ],
    [
      "nothing of a Service with endpoints",
      [
        gateway(),
        route("parentRefs: [{name: web}], rules: [{backendRefs: [{name: app, port: 80}]}]"),
        service("app", "ports: [{port: 80}]"),
        slice("kubernetes.io/service-name: app"),
      ],
      [],
    ],
    [
      "endpoints without the port of the Service that is used",
      [
        gateway(),
        route(used),
        service("app", "ports: [{name: http, port: 80}, {name: unused, port: 81}]"),
        slice("kubernetes.io/service-name: app").replace("{port: 80}", "{name: web, port: 8080}"),
      ],
      [
        "a.yaml:16 EndpointSlice demo/app-1 ports: it has no TCP port named http to match port 80 of Service demo/app, so requests to that port get 503",
      ],
    ],
    [
      "endpoints with a name for a port that has none",
      [
        gateway(),
        route(used),
        service("app", "ports: [{port: 80}]"),
        slice("kubernetes.io/service-name: app").replace("{port: 80}", "{name: http, port: 8080}"),
      ],
      [
        "a.yaml:16 EndpointSlice demo/app-1 ports: it has no TCP port without a name to match port 80 of Service demo/app, so requests to that port get 503",
      ],
    ],
    [
      "nothing of ports that another slice has",
      [
        gateway(),
        route(used),
        service("app", "ports: [{name: http, port: 80}]"),
        slice("kubernetes.io/service-name: app").replace("{port: 80}", "{name: web, port: 80}"),
        slice("kubernetes.io/service-name: app")
          .replace("{port: 80}", "{name: http, port: 80}")
          .replace("app-1", "app-2"),
      ],
      [],
    ],
    [
      "endpoints of no Service",
      [slice("app: x"), slice("kubernetes.io/service-name: app").replace("app-1", "app-2")],
      [
        "a.yaml:1 EndpointSlice demo/app-1 metadata.labels: it has no label kubernetes.io/service-name, so its endpoints belong to no Service",
        "a.yaml:8 EndpointSlice demo/app-2 metadata.labels.kubernetes.io/service-name: Service demo/app does not exist",
      ],
    ],
  ];
  for (const [name, documents, said] of cases)
    it(`reports ${name}`, () => assert.deepEqual(texts(read(...documents)), said));

  it("updates the positions of moved objects", () => {
    let line = 1;
    const dangling = createDanglingReferences(ours, () => `a.yaml:${line}`);
    dangling.apply(loadText("a.yaml", Buffer.from(gateway("other"))).changes);
    line = 5;
    dangling.refreshPlaces();
    assert.match(texts(dangling).join(), /^a\.yaml:5 Gateway demo\/web /);
  });

  it("follows edits, and keeps its list while nothing of it changes", () => {
    const dangling = read(route("parentRefs: [{name: web}]"));
    const before = dangling.problems();
    assert.equal(before.length, 1);
    dangling.apply(dangling.changes);
    assert.equal(dangling.problems(), before);
    const { changes } = loadText("b.yaml", Buffer.from(gateway()));
    dangling.apply(changes);
    assert.deepEqual(dangling.problems(), []);
    dangling.apply(changes.map((change) => ({ ...change, object: undefined })));
    assert.deepEqual(dangling.problems(), before);
  });
});
