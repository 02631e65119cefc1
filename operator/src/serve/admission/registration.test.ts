import assert from "node:assert/strict";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import { manifest } from "../../../../test/support/manifest.ts";
import { createFakeApiServer, createManualTime } from "../../cluster/kubernetes/testing/index.ts";
import type { ObjectEvent, RawObject } from "../../cluster/kubernetes/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import { createRegistration, type RegistrationOptions } from "./registration.ts";

const namespace = "gatewright-system";
const name = `gatewright-operator-${namespace}`;
const path = `/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/${name}`;
const authority = (label: string) => makeCertificate({ dnsNames: [label], authority: true }).certificate;
const [first, second] = [authority("first"), authority("second")];

const slice = (isReady: boolean, portName = "webhook"): Change => ({
  kind: "EndpointSlice",
  key: `${namespace}/gatewright-1`,
  object: manifest(
    "EndpointSlice",
    { name: "gatewright-1", namespace, labels: { "kubernetes.io/service-name": "gatewright" } },
    {
      addressType: "IPv4" as const,
      ports: [{ name: portName, port: 9443 }],
      endpoints: [{ addresses: ["192.0.2.1"], conditions: { ready: isReady } }],
    },
  ),
});

async function begin(options: Partial<RegistrationOptions> = {}) {
  const time = createManualTime();
  const api = createFakeApiServer();
  const believed: (string | undefined)[] = [];
  const restored: RawObject[] = [];
  const state = { authorities: first, isLeader: true, isFirst: true };
  let tell: (events: readonly ObjectEvent[]) => void = () => undefined;
  const registration = createRegistration({
    api,
    namespace,
    isServed: true,
    authorities: () => state.authorities,
    isLeader: () => state.isLeader,
    isFirst: () => state.isFirst,
    onBelieved: (caBundle) => believed.push(caBundle),
    onRestored: (configuration) => restored.push(configuration),
    logger: silentLogger,
    clock: time,
    now: () => Date.now() + time.now(),
    watch: ({ onEvents }) => {
      tell = onEvents;
      return { close: () => undefined };
    },
    ...options,
  });
  api.onChange((_, object) =>
    tell([
      object === undefined
        ? { kind: "gone", key: name }
        : { kind: "present", key: name, object: object as unknown as RawObject },
    ]),
  );
  api.put(path, {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingWebhookConfiguration",
    metadata: { name },
  });
  await time.settle();
  type Webhook = { readonly clientConfig: { readonly caBundle: string }; readonly failurePolicy: string };
  const webhooks = () => (api.get(path)?.["webhooks"] ?? []) as readonly Webhook[];
  return {
    time,
    api,
    believed,
    restored,
    state,
    registration,
    webhooks,
    bundle: () => Buffer.from(webhooks()[0]?.clientConfig.caBundle ?? "", "base64").toString(),
    register: async () => {
      registration.observe([slice(true)]);
      await time.advance(3_000);
      assert.equal(registration.isRegistered(), true);
    },
  };
}

describe("createRegistration()", () => {
  it("registers the webhook for our kinds once the operator is reachable", async () => {
    const { time, registration, webhooks, bundle, believed } = await begin();
    registration.observe([slice(false), slice(true, "ads")]);
    await time.advance(60_000);
    assert.deepEqual(webhooks(), []);
    registration.observe([slice(true)]);
    await time.advance(2_000);
    assert.equal(bundle(), first);
    assert.equal(believed.at(-1), first);
    assert.deepEqual(webhooks(), [
      {
        name: "admission.gatewright.dev",
        clientConfig: {
          service: { namespace, name: "gatewright", path: "/validate", port: 9443 },
          caBundle: Buffer.from(first).toString("base64"),
        },
        rules: [
          {
            apiGroups: ["config.aether.io"],
            apiVersions: ["*"],
            resources: ["httpfilters", "meshconfigs"],
            operations: ["CREATE", "UPDATE"],
            scope: "*",
          },
          {
            apiGroups: ["extensions.istio.io"],
            apiVersions: ["*"],
            resources: ["trafficextensions"],
            operations: ["CREATE", "UPDATE"],
            scope: "*",
          },
        ],
        matchConditions: [
          {
            name: "changes-the-spec",
            expression: "request.operation == 'CREATE' || object.?spec != oldObject.?spec",
          },
          {
            name: "is-not-for-istio",
            expression: `request.kind.kind != 'TrafficExtension' || request.namespace == '${namespace}' || has(object.spec.dynamicModule)`,
          },
        ],
        failurePolicy: "Fail",
        matchPolicy: "Equivalent",
        namespaceSelector: {},
        objectSelector: {},
        sideEffects: "None",
        timeoutSeconds: 10,
        admissionReviewVersions: ["v1"],
      },
    ]);
  });

  it("stays registered while no operator can be reached", async () => {
    const { time, registration, register } = await begin();
    await register();
    registration.observe([{ kind: "EndpointSlice", key: `${namespace}/gatewright-1`, object: undefined }]);
    await time.advance(600_000);
    assert.equal(registration.isRegistered(), true);
  });

  it("keeps the old CA in the bundle for an hour", async () => {
    const { time, state, registration, register, bundle } = await begin();
    await register();
    state.authorities = second;
    registration.update();
    await time.settle();
    assert.equal(bundle(), second + first);
    await time.advance(3_000_000);
    assert.equal(bundle(), second + first);
    await time.advance(1_200_000);
    assert.equal(bundle(), second);
  });

  it("reverts external changes without a hot loop", async () => {
    const { time, api, register, webhooks, restored } = await begin();
    await register();
    const change = () => {
      const object = api.get(path);
      assert.ok(object);
      api.put(path, { ...object, webhooks: webhooks().map((webhook) => ({ ...webhook, failurePolicy: "Ignore" })) });
    };
    const stop = api.onChange(() => {
      if (webhooks()[0]?.failurePolicy === "Fail") change();
    });
    const before = api.requests.length;
    change();
    await time.advance(600_000);
    assert.ok(api.requests.length - before <= 11, String(api.requests.length - before));
    stop();
    await time.advance(300_000);
    assert.equal(webhooks()[0]?.failurePolicy, "Fail");
    assert.ok(restored.length > 0);
  });

  it("keeps what a platform adds, also when the CA and the namespaces change", async () => {
    let watched = ["a"];
    const { time, api, state, registration, register, webhooks, bundle, restored } = await begin({
      watched: () => watched,
    });
    state.isFirst = false;
    await register();
    const ours = (values: readonly string[]) => ({ key: "kubernetes.io/metadata.name", operator: "In", values });
    const theirs = { key: "control-plane", operator: "NotIn", values: ["true"] };
    const added = (values: readonly string[]) => ({
      namespaceSelector: { matchExpressions: [theirs, ours(values)] },
      objectSelector: { matchLabels: { a: "b" } },
      newer: true,
    });
    const object = api.get(path);
    assert.ok(object);
    const before = api.requests.length;
    api.put(path, { ...object, webhooks: [{ ...webhooks()[0], ...added(["a"]) }] });
    await time.advance(30_000);
    assert.equal(api.requests.length, before);
    state.authorities = second;
    watched = ["a", "b"];
    registration.update();
    await time.settle();
    assert.partialDeepStrictEqual(webhooks(), [added(["a", "b"])]);
    assert.deepEqual([bundle(), restored], [second + first, []]);
  });

  it("writes only as the leader of the first operator", async () => {
    const { time, state, registration, webhooks, register } = await begin();
    state.isLeader = false;
    registration.observe([slice(true)]);
    await time.advance(3_000);
    assert.deepEqual(webhooks(), []);
    state.isLeader = true;
    registration.update();
    await register();
    await time.advance(3_000);
    state.isFirst = false;
    registration.update();
    await time.settle();
    assert.deepEqual(webhooks(), []);
  });

  it("removes the registration if the webhook is disabled", async () => {
    const { api, time, webhooks } = await begin({ isServed: false });
    const object = api.get(path);
    assert.ok(object);
    api.put(path, { ...object, webhooks: [{ name: "admission.gatewright.dev" }] });
    await time.advance(1_000);
    assert.deepEqual(webhooks(), []);
  });

  it("needs no configuration, and makes none", async () => {
    const { api, time, registration, believed } = await begin();
    api.delete(path);
    registration.observe([slice(true)]);
    await time.advance(60_000);
    assert.deepEqual([api.paths(), registration.isRegistered(), believed.at(-1)], [[], false, undefined]);
  });
});
