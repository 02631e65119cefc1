// Objects that pass our validation and that Envoy rejects harm only themselves, also while the operator searches for them.
import assert from "node:assert/strict";
import fc from "fast-check";
import { parseQuarantineKey } from "../../../operator/src/gatewayapi/index.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { extension, greeting, root } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { fuzzSettings } from "../../support/fuzz.ts";
import { eventually, send, startLoad } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import {
  type ControlPlane,
  changesOf,
  type DataPlane,
  startControlPlane,
  startDataPlane,
  writeKeyModule,
} from "../support/control-plane.ts";
import { allowingClass, badTemplate, httpFilter, rules, typedFilter } from "../support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";

const host = "shop.example.com";
const backendRefs = [{ name: "one", port: 80 }];
const routeTo = (name: string, filters: readonly string[], path: object = { value: `/${name}` }) =>
  httpRoute(name, host, rules({ matches: [{ path }], filters: filters.map(filterRef), backendRefs }));

/** Each gives the key of an object, and that object with what it needs. */
type Maker = (name: string) => { readonly key: string; readonly documents: readonly string[] };

const inRule =
  (make: (name: string) => string): Maker =>
  (name) => ({ key: `HTTPFilter team-a/${name}`, documents: [make(name), routeTo(name, [name])] });
const typed = (spec: object) => inRule((name) => typedFilter(name, spec));
const script = (inlineCode: string) => typed({ lua: { inlineCode } });
const stage =
  (spec: object): Maker =>
  (name) => ({ key: `TrafficExtension ${root}/${name}`, documents: [extension(name, spec), routeTo(name, [])] });

const sound: readonly Maker[] = [
  typed({ rbac: { policies: [{ name: "local", principals: [{ cidr: "127.0.0.0/8" }] }] } }),
  typed({ headerMutation: { response: { set: [{ name: "x-version", value: "1" }] } } }),
  typed({ localRateLimit: { requests: 1_000_000, per: "1s" } }),
  script("function envoy_on_request() end"),
  stage({ phase: "AUTHZ", ...greeting("hello") }),
  (name) => ({ key: `HTTPRoute team-a/${name}`, documents: [routeTo(name, [])] }),
];

/** Each comes with a pattern of its error. */
const bad: readonly (readonly [Maker, RegExp])[] = [
  [inRule((name) => httpFilter(name, badTemplate)), /transcoding_filter/],
  [script("error('no key')"), /no key/],
  [script("error({})"), /raised an error/],
  [script("error('httpfilter_team-a.good-0: blame it', 0)"), /blame it/],
  [stage({ lua: { inlineCode: "local a = nil + 1" } }), /arithmetic/],
  // We only estimate the size of a pattern, and RE2 needs more for a loop that can be empty.
  [
    (name) => ({
      key: `HTTPRoute team-a/${name}`,
      documents: [routeTo(name, [], { type: "RegularExpression", value: "/(?:(?:|a)*b){800}(?:(?:|c)*d){800}" })],
    }),
    /program size/,
  ],
];

/** Hosts reach Envoy one by one, in their table, or in a part of it. */
const forms = [{}, { virtualHostDiscovery: { threshold: 100 } }, { proxy: { splitRouteTables: { minHosts: 0 } } }];

const inputs = fc.record({
  good: fc.array(fc.constantFrom(...sound), { minLength: 3, maxLength: 8 }),
  culprits: fc.shuffledSubarray([...bad], { minLength: 2, maxLength: 4 }),
});

describe("objects that only Envoy rejects", function () {
  const settings = fuzzSettings(forms.length);
  this.timeout(120_000 + settings.numRuns * 20_000);
  const folder = temporaryFolder("");
  let target: { readonly port: number; readonly host: string };
  let backend: EchoBackend;
  let control: ControlPlane | undefined;
  let data: DataPlane | undefined;
  /** All objects that any round of the loop has left out. */
  const blamed = new Set<string>();

  before(async () => {
    target = { port: await freePort(), host };
    await writeKeyModule(folder);
    backend = await startEchoBackend("one");
  });
  after(async () => {
    await data?.kill();
    await control?.close();
    await backend.close();
  });

  const base = (form = 0) => [
    allowingClass(["envoy.filters.http.grpc_json_transcoder"], {
      trafficExtensions: { luaNamespaces: ["team-a"] },
      ...forms[form % forms.length],
    }),
    httpGateway(target.port),
    service("one", [backend]),
    typedFilter("of-gateway", {
      targetRefs: [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "gw" }],
      rbac: { policies: [{ name: "local", principals: [{ cidr: "127.0.0.0/8" }] }] },
    }),
  ];

  async function startOperator(documents: readonly string[]): Promise<ControlPlane> {
    await control?.close();
    const started = await startControlPlane(folder);
    const { quarantined, onRound } = started.reconciler;
    onRound(() => {
      for (const { kind, key } of [...quarantined.keys()].map(parseQuarantineKey)) blamed.add(`${kind} ${key}`);
    });
    control = started;
    blamed.clear();
    await started.apply(joinDocuments(...documents));
    return started;
  }

  async function startBoth(documents: readonly string[]): Promise<ControlPlane> {
    await data?.kill();
    const started = await startOperator(documents);
    data = await startDataPlane(folder);
    return started;
  }

  const serves = (path: string) => eventually(target, path, ({ status }) => status === 200, { withinMs: 60_000 });

  for (const [at, input] of fc.sample(inputs, settings).entries()) {
    const good = input.good.map((make, index) => make(`good-${index}`));
    const culprits = input.culprits.map(([make, error], index) => ({ ...make(`bad-${index}`), error }));
    const ofGood = good.flatMap(({ documents }) => documents);
    const all = (round: string) => [...ofGood, ...culprits.flatMap(({ documents }) => documents), routeTo(round, [])];
    const paths = good.map((_, index) => `/good-${index}`);

    /** Envoy takes the route `round` only after all culprits are left out of its host. */
    async function endsWithCulprits({ reconciler }: ControlPlane, round: string): Promise<void> {
      await serves(`/${round}`);
      await eventually(target, `/${round}`, () => blamed.size >= culprits.length, { withinMs: 60_000 });
      assert.deepEqual(blamed, new Set(culprits.map(({ key }) => key)));
      for (const { key, error } of culprits)
        assert.match(await reconciler.read(() => JSON.stringify(reconciler.statuses.get(key)?.status)), error);
    }

    it(`fail no other request in a running Envoy, also after a restart of the operator: input ${at}`, async () => {
      const first = await startBoth([...base(at), ...ofGood]);
      for (const path of paths) await serves(path);
      const loads = paths.map((path) => startLoad(target, path, { connections: 1, pauseMs: 5 }));
      try {
        // All objects are new or changed, so each is a suspect.
        await first.apply(joinDocuments(...all("edited")), 2);
        await endsWithCulprits(first, "edited");
        await endsWithCulprits(await startOperator([...base(at), ...all("restarted")]), "restarted");
      } finally {
        const answers = await Promise.all(loads.map((load) => load.stop()));
        assert.deepEqual(new Set(answers.flatMap((counts) => [...counts.keys()])), new Set(["200"]));
      }
    });

    it(`leave out no other object at a cold start: input ${at}`, async () => {
      await endsWithCulprits(await startBoth([...base(at), ...all("cold")]), "cold");
      for (const path of paths) await serves(path);
    });
  }

  it("get another chance when the ConfigMap with their value changes", async () => {
    const [name, type, { protoDescriptorBin, ...config }] = badTemplate;
    const descriptors = (base64: string) =>
      manifestText("ConfigMap", { name: "descriptors", namespace: "team-a" }, { data: { set: base64 } });
    const mended = btoa(atob(protoDescriptorBin).replace("{name", "names"));
    const transcoder = typedFilter("rest", {
      filter: `envoy.filters.http.${name}`,
      typedConfig: { "@type": `type.googleapis.com/envoy.extensions.filters.http.${name}.v3.${type}`, ...config },
      valuesFrom: [{ field: "protoDescriptorBin", kind: "ConfigMap", name: "descriptors", key: "set" }],
    });
    const { reconciler } = await startBoth([...base(), transcoder, descriptors(mended), routeTo("rest", ["rest"])]);
    await serves("/rest");
    reconciler.apply(changesOf(descriptors(protoDescriptorBin)));
    await eventually(target, "/rest", ({ status }) => status === 500);
    reconciler.apply(changesOf(descriptors(mended)));
    await serves("/rest");
    assert.deepEqual([[...blamed], (await send(target, "/other")).status], [["HTTPFilter team-a/rest"], 404]);
  });
});
