// Valid objects of one team that cost an operator or an Envoy much.
import { filterRef } from "../../support/manifest.ts";
import type { KubernetesObject } from "../cluster/objects.ts";

export type Input = {
  readonly name: string;
  readonly objects: readonly KubernetesObject[];
  /** The same for Envoy Gateway, if it is compared. */
  readonly ofPeer?: readonly KubernetesObject[];
  /** How many requests the team sends to `teamHost`. Default: 1. */
  readonly requests?: number;
  readonly uploads?: true;
};

/** The team's `namespace` has the Services `app`, `stuck`, which reads nothing, and `back`, which leads to the Gateway. */
export type Place = { readonly namespace: string; readonly gateway: object; readonly port: number };

export const teamHost = "t0-0.example.com";

const range = <T>(length: number, make: (index: number) => T): T[] => Array.from({ length }, (_, index) => make(index));
const type = "type.googleapis.com/envoy.extensions";
const blocks = range(4_900, (at) => `10.${at >> 8}.${at & 255}.0`);
const loop = "local i = 1 while i < 10 do end";

export function costlyInputs({ namespace, gateway, port }: Place): readonly Input[] {
  const own = (apiVersion: string, kind: string, name: string, rest: object) => ({
    apiVersion,
    kind,
    metadata: { name, namespace },
    ...rest,
  });
  const filter = (name: string, spec: object) => own("config.aether.io/v1", "HTTPFilter", name, { spec });
  const route = (name: string, hostnames: readonly string[], rules: readonly object[]) =>
    own("gateway.networking.k8s.io/v1", "HTTPRoute", name, { spec: { parentRefs: [gateway], hostnames, rules } });
  const rule = (path: number | string, ...names: readonly string[]) => ({
    matches: [{ path: { value: `/p${path}` } }],
    backendRefs: [{ name: "app", port }],
    filters: names.map(filterRef),
  });
  const routes = (count: number, make: (index: number) => object, hosts = 16) =>
    range(count, (at) =>
      route(
        `t${at}`,
        range(hosts, (host) => `t${at}-${host}.example.com`),
        range(16, make),
      ),
    );
  const single = (backend: string, ...names: readonly string[]) =>
    route("t0", [teamHost], [{ ...rule(0, ...names), backendRefs: [{ name: backend, port }] }]);
  const policyOfPeer = (kind: string, count: number, spec: object) => {
    const targetRefs = range(count, (at) => ({
      group: "gateway.networking.k8s.io",
      kind: "HTTPRoute",
      name: `t${at}`,
    }));
    return own("gateway.envoyproxy.io/v1alpha1", kind, "f", { spec: { targetRefs, ...spec } });
  };
  const forBoth = (name: string, objects: readonly KubernetesObject[]) => ({ name, objects, ofPeer: objects });
  const expressions = (tail: string, hosts: number) =>
    routes(
      1,
      (at) => ({
        ...rule(at),
        matches: range(4, (each) => ({ path: { type: "RegularExpression", value: `/p${at}/${each}${tail}` } })),
      }),
      hosts,
    );
  const script = (name: string, requests: number, onRequest: string, atLoad = ""): Input => {
    const inline = `${atLoad}\nfunction envoy_on_request(h) if h:headers():get(":path") == "/p0" then ${onRequest} end end`;
    const ofPeer = [policyOfPeer("EnvoyExtensionPolicy", 1, { lua: [{ type: "Inline", inline }] }), single("app")];
    return { name, requests, objects: [filter("f", { lua: { inlineCode: inline } }), single("app", "f")], ofPeer };
  };
  const principals = blocks.map((addressPrefix) => ({ remoteIp: { addressPrefix, prefixLen: 24 } }));
  const denial = { action: "DENY", policies: { p: { permissions: [{ any: true }], principals } } };
  const denialOfPeer = { action: "Deny", principal: { clientCIDRs: blocks.map((each) => `${each}/24`) } };
  const users = range(5_500, (at) => `user${at}:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=\n`).join("");
  const compressorLibrary = {
    name: "br",
    typedConfig: { "@type": `${type}.compression.brotli.compressor.v3.Brotli`, quality: 11 },
  };
  return [
    forBoth("a plain route", [single("app")]),
    {
      name: "4,900 denied ranges on 5 large routes",
      objects: [
        filter("f", {
          filter: "envoy.filters.http.rbac",
          typedConfig: { "@type": `${type}.filters.http.rbac.v3.RBAC`, rules: denial },
        }),
        ...routes(5, (at) => rule(at, "f")),
      ],
      ofPeer: [
        policyOfPeer("SecurityPolicy", 5, { authorization: { defaultAction: "Allow", rules: [denialOfPeer] } }),
        ...routes(5, (at) => rule(at)),
      ],
    },
    forBoth("64 huge expressions", expressions("/.{1,999}".repeat(100), 1)),
    forBoth("64 large expressions on 16 hosts", expressions(String.raw`/[\w.-]{1,255}/[\w.-]{1,1000}`, 16)),
    {
      name: "a page of 65 kB on 24 large routes",
      objects: [
        filter("f", { directResponse: { status: 503, body: "x".repeat(65_000) } }),
        ...routes(24, (at) => ({ ...rule(at, "f"), backendRefs: [] })),
      ],
    },
    {
      name: "5,500 users behind 16 different filters",
      objects: [
        own("v1", "Secret", "users", { stringData: { ".htpasswd": users } }),
        filter("f", { basicAuth: { usersFrom: { name: "users" } } }),
        ...range(16, (at) =>
          filter(`o${at}`, {
            rbac: { action: "DENY", policies: [{ name: "p", principals: [{ cidr: `192.0.2.${at}/32` }] }] },
          }),
        ),
        ...routes(1, (at) => rule(at, `o${at}`, "f")),
      ],
    },
    forBoth("10 routes without hostnames beside 300 hosts", [
      ...range(300, (at) => route(`t${at}`, [`t${at}-0.example.com`], [rule(0)])),
      ...range(10, (at) =>
        route(
          `w${at}`,
          [],
          range(16, (each) => rule(`${at}/${each}`)),
        ),
      ),
    ]),
    script("Lua that loops at load", 1, "", loop),
    script("Lua that loops in a request", 10, loop),
    script("Lua that leaks 4 MB a request", 200, `seen[#seen + 1] = string.rep("x", 4e6) .. #seen`, "local seen = {}"),
    forBoth("a route back to the Gateway", [single("back")]),
    {
      name: "40 stuck uploads with buffers of 64 MiB",
      requests: 40,
      uploads: true,
      objects: [
        own("config.aether.io/v1", "ServicePolicy", "f", {
          spec: { targetRefs: [{ name: "stuck" }], bufferSize: "64Mi" },
        }),
        single("stuck"),
      ],
    },
    {
      name: "Brotli of quality 11 for 1 MB",
      requests: 4,
      objects: [
        filter("f", {
          filter: "envoy.filters.http.compressor",
          typedConfig: { "@type": `${type}.filters.http.compressor.v3.Compressor`, compressorLibrary },
        }),
        single("app", "f"),
      ],
    },
  ];
}
