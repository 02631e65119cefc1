import assert from "node:assert/strict";
import { changesOf } from "../../../../../test/e2e/support/control-plane.ts";
import {
  formerFilters,
  openRoutes,
  repairedRoutes,
  routesThatClose,
  routesThatOpen,
} from "../../../../../test/stored/former-behaviour.ts";
import { makeSigningKey } from "../../../../../test/support/key-provider.ts";
import { bareManifest } from "../../../../../test/support/manifest.ts";
import { createFakeApiServer } from "../../../cluster/kubernetes/testing/index.ts";
import { fieldAt, fieldsOf } from "../../../core/lib/index.ts";
import { mergePatch } from "../../../core/kubernetes-facts/index.ts";
import type { Change, StoredKind } from "../../../core/store/index.ts";
import { savedNamePrefix, splitText } from "../../../stored/index.ts";
import { createClusterFacts } from "../cluster-facts.ts";
import { createClusterReader } from "../reader.ts";
import { checkUpgrade } from "./upgrade.ts";

const controllerName = "gatewright.dev/gateway-controller";
const conditions = [{ type: "Accepted", status: "True" }];
const statuses: Readonly<Record<string, object>> = {
  GatewayClass: { conditions },
  Gateway: { conditions, listeners: [] },
  TrafficExtension: {
    conditions: [
      { type: "Programmed", status: "False", message: "where it is not accepted, traffic passes without it" },
    ],
  },
  HTTPRoute: {
    parents: [
      {
        parentRef: { group: "gateway.networking.k8s.io", kind: "Gateway", name: "former" },
        controllerName,
        conditions,
      },
    ],
  },
};

const gateway = (spec: object = {}) =>
  bareManifest("Gateway", "former", {
    gatewayClassName: "c",
    listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
    ...spec,
  });
const inNamespace = (namespace: string) => (object: object) => ({
  ...object,
  metadata: { ...fieldsOf(fieldAt(object, "metadata")), namespace },
});

type Cluster = {
  /** The class's settings, and the name of its defaults, as the running release has saved them. */
  readonly settings?: object;
  readonly defaults?: string;
  readonly image?: string;
  /** Objects that keep their own namespace. */
  readonly elsewhere?: readonly object[];
  readonly forbidden?: readonly StoredKind[];
};

/** What the check says of objects that the running release has all accepted. */
async function diagnose(
  objects: readonly object[],
  { settings: stated = {}, defaults, image, elsewhere = [], forbidden = [] }: Cluster = {},
) {
  const settings = mergePatch({ proxy: { service: { externalTrafficPolicy: "Local" } } }, stated);
  const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "m", namespace: "root" };
  const all = [
    bareManifest("GatewayClass", "c", { controllerName, parametersRef }),
    inNamespace("root")(bareManifest("MeshConfig", "m", fieldsOf(settings))),
    ...[bareManifest("Service", "echo", { ports: [{ name: "http", port: 8080 }] }), ...formerFilters, ...objects].map(
      inNamespace("default"),
    ),
    ...elsewhere,
  ];
  const changes = all
    .flatMap((each) => changesOf(JSON.stringify(each)))
    .map((each) => ({ ...each, object: { ...each.object, status: statuses[each.kind] } }) as Change);
  const data = splitText(
    JSON.stringify({ owner: { kind: "GatewayClass", name: "c", defaults }, name: "m", spec: settings }),
  );
  const copy = { metadata: { name: savedNamePrefix("settings", controllerName) }, data };
  const deployment = { spec: { template: { spec: { containers: [{ name: "operator", image }] } } } };
  const bodyOf = (plural: string) => {
    if (plural === "gatewright") return deployment;
    const ofKind = changes.filter(({ kind }) => new RegExp(`^${kind}e?s$`, "i").test(plural));
    return { items: plural === "configmaps" ? [copy] : ofKind.map(({ object }) => object) };
  };
  const reader = {
    ...createClusterReader({
      ...createFakeApiServer(),
      request: async ({ path }) => ({ status: 200, body: bodyOf(path.split("/").at(-1) ?? "") }),
    }),
    snapshot: async () => ({ changes, forbidden, isUnread: () => false }),
  };
  const options = { namespace: "root", mesh: false, kubernetesVersion: "", controllerName, nowMs: 0, version: "1.2.3" };
  const results = await checkUpgrade(createClusterFacts(reader, options));
  return results.map(
    ({ verdict, message, advice }) => `${verdict} ${message}${verdict === "error" ? ` | ${advice}` : ""}`,
  );
}

function assertLines(lines: readonly string[], patterns: readonly RegExp[]): void {
  assert.equal(lines.length, patterns.length, lines.join("\n"));
  for (const [at, pattern] of patterns.entries()) assert.match(lines[at] ?? "", pattern);
}

const asksConsent = /^error GatewayClass c was last served without .* \| .*: kubectl annotate gatewayclass c /;
const getsDefaults =
  /^warning GatewayClass c: on all its routes, a path with %2F .*; it would get the defaults .*Slashes/;

describe("the doctor, about an upgrade", () => {
  it("asks for consent, and names the routes that would open or close", async () => {
    const routes = [...Object.values(routesThatOpen), ...routesThatClose, ...openRoutes];
    assertLines(await diagnose([gateway({ defaultScope: "All" }), ...routes]), [
      asksConsent,
      getsDefaults,
      /^warning HTTPRoute default\/cors \(cors.test\): at Gateway default\/former, Accepted would go from True to False \(/,
      /^warning HTTPRoute default\/default \(default.test\): it may get the requests of HTTPRoute default\/default-admin$/,
      /^warning HTTPRoute default\/default-admin .*: it would no longer attach to Gateway default\/former; useDefaultGateways /,
      /^warning HTTPRoute default\/fall-admin \(fall.test\): .* from True to False/,
      /^warning HTTPRoute default\/modifier .*: in spec.rules\[0\], HTTPFilter admins would no longer run before RequestHeaderModifier/,
      /^warning HTTPRoute default\/rewrite \(rewrite.test\): .* from True to False/,
      /^warning HTTPRoute default\/strip .* HTTPFilter strip would no longer run before HTTPFilter admins/,
    ]);
  });

  it("names a password that stays in its namespace, and a redirect that skips it", async () => {
    const login = bareManifest("HTTPFilter", "login", {
      targetRefs: [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "former" }],
      basicAuth: { usersFrom: { name: "users" } },
    });
    const routeWith = (name: string, rule: object) =>
      bareManifest("HTTPRoute", name, { parentRefs: [{ name: "former" }], hostnames: [`${name}.test`], rules: [rule] });
    const grant = bareManifest("ReferenceGrant", "blog", {
      from: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "default" }],
      to: [{ group: "", kind: "Service" }],
    });
    const routes = [
      routeWith("blog", { backendRefs: [{ name: "blog", namespace: "blog", port: 80 }] }),
      routeWith("secure", { filters: [{ type: "RequestRedirect", requestRedirect: { scheme: "https" } }] }),
    ];
    const elsewhere = [grant, bareManifest("Service", "blog", { ports: [{ port: 80 }] })].map(inNamespace("blog"));
    assertLines(await diagnose([gateway(), login, ...routes], { defaults: "0.8", elsewhere }), [
      /^warning HTTPFilter default\/login: on HTTPRoute default\/blog, other namespaces would no longer get its password/,
      /^warning HTTPRoute default\/secure .*: spec.rules\[0\] would redirect to HTTPS without asking for a login/,
    ]);
  });

  it("does not name the routes once they are repaired", async () =>
    assertLines(await diagnose([gateway(), ...Object.values(repairedRoutes), ...openRoutes]), [
      asksConsent,
      getsDefaults,
    ]));

  it("names targeting filters that change places, inherited settings, and extensions that start to run", async () => {
    const targeting = formerFilters.slice(2, 4).map((each) => ({
      ...each,
      metadata: { name: `all-${each.metadata.name}` },
      spec: {
        ...fieldsOf(fieldAt(each, "spec")),
        targetRefs: [
          { kind: "HTTPRoute", name: "fall" },
          { kind: "Gateway", name: "former" },
        ],
      },
    }));
    const extension = (name: string, more = {}) =>
      bareManifest("TrafficExtension", name, {
        targetRefs: [{ group: "", kind: "Service", name: "echo" }],
        lua: { inlineCode: "function envoy_on_request() end" },
        ...more,
      });
    const objects = [
      gateway({ infrastructure: { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "own" } } }),
      bareManifest("MeshConfig", "own", { proxy: { service: { labels: { team: "a" } } } }),
      ...openRoutes,
      ...targeting,
      extension("implied"),
      extension("stated", { atGateways: true }),
    ];
    const settings = { proxy: { service: { annotations: { scheme: "internet-facing" } } } };
    assertLines((await diagnose(objects, { settings })).slice(1), [
      /^warning Gateway default\/former: at listener http, HTTPFilter all-password would no longer run before .*; it would inherit proxy.service.externalTrafficPolicy: "Local", proxy.service.annotations.scheme: "internet-facing"$/,
      getsDefaults,
      /^warning HTTPRoute default\/fall .* HTTPFilter all-password would no longer run before HTTPFilter all-lan/,
      /^warning TrafficExtension default\/implied: it would also run at Gateways, .* Service default\/echo$/,
    ]);
  });

  it("only compares the statuses of a class that has the defaults, unless this release has written them", async () => {
    const objects = [gateway(), routesThatOpen.strip, ...routesThatClose.slice(0, 1)];
    assertLines(await diagnose(objects, { defaults: "0.8" }), [/^warning HTTPRoute default\/rewrite /]);
    assertLines(await diagnose(objects.slice(0, 2), { defaults: "0.8" }), [/^ok /]);
    assertLines(await diagnose(objects, { defaults: "0.8", image: "registry:5000/operator:1.2.3" }), []);
  });

  it("names a skipped script that refuses requests, unless its phase lets them pass", async () => {
    const lua = { inlineCode: 'function envoy_on_request(h) h:respond({[":status"] = "401"}) ned' };
    const scripts = [
      bareManifest("TrafficExtension", "key", { lua }),
      bareManifest("TrafficExtension", "stats", { lua, phase: "STATS" }),
    ];
    assertLines(await diagnose([gateway(), ...scripts], { defaults: "0.8" }), [
      /^warning TrafficExtension default\/key: .* would get 500; correct it, or set phase: STATS$/,
    ]);
  });

  it("names the filters that refuse more tokens, and the limits that count more requests", async () => {
    const targetRefs = [{ kind: "Gateway", name: "former" }];
    const filter = (name: string, spec: object) => bareManifest("HTTPFilter", name, { ...spec, targetRefs });
    const provider = { name: "p", issuer: "https://id.io", keysFrom: { kind: "ConfigMap", name: "keys", key: "jwks" } };
    const data = { jwks: JSON.stringify({ keys: [makeSigningKey("a").jwk] }) };
    const objects = [
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "keys" }, data },
      filter("any", { jwt: { providers: [provider] } }),
      filter("listed", { jwt: { providers: [{ ...provider, audiences: ["shop"] }] } }),
      filter("networks", { localRateLimit: { requests: 1, perClient: {} } }),
      filter("stated", { localRateLimit: { requests: 1, perClient: { ipv6PrefixLength: 128 } } }),
    ];
    assertLines(await diagnose([gateway(), routesThatOpen.strip, ...objects], { defaults: "0.8" }), [
      /^warning HTTPFilter default\/any: .* 401 .* any-audience$/,
      /^warning HTTPFilter default\/networks: .* ipv6PrefixLength: 128$/,
    ]);
  });

  it("names a load balancer without a traffic policy, and a port of the mesh that closes", async () => {
    const settings = { proxy: { service: { externalTrafficPolicy: null } }, mesh: { enabled: true } };
    const mesh = bareManifest("XMesh", "mesh", {
      controllerName,
      parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "m", namespace: "root" },
    });
    const objects = [
      gateway(),
      bareManifest("Service", "cart", { clusterIP: "10.96.0.1", ports: [{ name: "http", port: 80 }] }),
      bareManifest("HTTPFilter", "cart", {
        targetRefs: [{ group: "", kind: "Service", name: "cart" }],
        basicAuth: { usersFrom: { name: "users" } },
      }),
    ];
    assertLines(await diagnose(objects, { defaults: "0.8", settings, elsewhere: [mesh] }), [
      /^warning Gateway default\/former: .*externalTrafficPolicy: Cluster$/,
      /^warning Service default\/cart: its port 80 would be closed .* mesh-fails-open$/,
    ]);
  });

  it("names the guards that hold for more paths or hosts", async () => {
    const targetRefs = [{ kind: "Gateway", name: "former", sectionName: "http" }];
    const rbac = { action: "DENY", policies: [{ name: "p", permissions: [{ pathPrefix: "/internal/*" }] }] };
    const listeners = [{ name: "http", protocol: "HTTP", port: 80 }];
    const allowedListeners = { namespaces: { from: "All" } };
    const shop = {
      parentRef: { name: "former", namespace: "default" },
      listeners: [{ ...listeners[0], hostname: "shop.io" }],
    };
    const filters = [
      { type: "ExtensionRef", extensionRef: { group: "config.aether.io", kind: "HTTPFilter", name: "gone" } },
    ];
    const objects = [
      gateway({ allowedListeners }),
      bareManifest("HTTPFilter", "deny", { rbac, targetRefs }),
      bareManifest("HTTPFilter", "gone", { directResponse: { status: 403 } }),
      bareManifest("HTTPRoute", "admin", {
        parentRefs: [{ name: "former" }],
        rules: [{ matches: [{ path: { value: "/admin/*" } }], filters }],
      }),
    ];
    const elsewhere = [inNamespace("shop")(bareManifest("ListenerSet", "shop", shop))];
    assertLines(await diagnose(objects, { defaults: "0.8", elsewhere }), [
      /^warning HTTPFilter default\/deny: .* literal-star$/,
      /^warning HTTPRoute default\/admin: .* literal-path$/,
      /^warning ListenerSet shop\/shop: listener http would get more guards: .* lost-listener-guard$/,
    ]);
  });

  it("names a rule whose rewritten paths a policy would judge too", async () => {
    const path = { type: "ReplacePrefixMatch", replacePrefixMatch: "/" };
    const rule = {
      matches: [{ path: { value: "/shop" } }],
      filters: [{ type: "URLRewrite", urlRewrite: { path } }],
      backendRefs: [{ name: "echo", port: 8080 }],
    };
    const objects = [
      gateway(),
      bareManifest("HTTPRoute", "shop", { parentRefs: [{ name: "former" }], rules: [rule] }),
      bareManifest("HTTPFilter", "no-admin", {
        targetRefs: [{ group: "", kind: "Service", name: "echo" }],
        rbac: { action: "DENY", policies: [{ name: "admin", permissions: [{ pathPrefix: "/admin" }] }] },
      }),
    ];
    assertLines(await diagnose(objects, { defaults: "0.8" }), [
      /^warning HTTPRoute default\/shop: .*HTTPFilter default\/no-admin to admit the rewritten path too/,
    ]);
  });

  it("still asks for consent if it may not read all objects", async () =>
    assertLines(await diagnose([gateway()], { forbidden: ["Secret"] }), [asksConsent, /^unknown .* every Secret$/]));
});
