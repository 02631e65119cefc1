// What docs/reference/platforms.md calls tested.
import assert from "node:assert/strict";
import { supportedReleases } from "@gatewright/crd-types";
import { gatewayApiCrds, type Lab, olderGatewayApi } from "../lab/index.ts";
import { isOlderGatewayApi } from "../lab/gateway-api.ts";
import { untilEstablished } from "../lab/testing/established.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { makeCertificate } from "../support/certificates.ts";
import { manifest } from "../support/manifest.ts";
import { makePlace, patienceMs, type Place, says } from "./support/case-places.ts";
import { type HelmLab, useHelmLab } from "./support/helm-lab.ts";
import { backend, gateway, operatorRole, route, secret, systemNamespace } from "./support/manifests.ts";

const { oldest, oldestForExperimental } = supportedReleases.kubernetes;

describeInLab("platforms", function () {
  this.timeout(30 * 60_000);
  slow.describe("a Kubernetes that is too old", describeTooOld);
  slow.describe("the oldest Kubernetes", describeOldest);
  slow.describe("the oldest Kubernetes for the experimental channel", describeOldestExperimental);
  describe("a platform that manages the CRDs, edits webhooks and has CA bundles everywhere", describeManaged);
  for (const channel of ["standard", "experimental"] as const)
    slow.describe(`the ${channel} channel`, () => describeChannel(channel));
});

async function applyCrds(lab: Lab, ...files: readonly string[]): Promise<void> {
  await lab.kubectl(["apply", "--server-side", "--force-conflicts", ...files]);
  await untilEstablished(lab);
}
const upstreamCrds = async (...which: Parameters<typeof gatewayApiCrds>) =>
  (await gatewayApiCrds(...which)).map((file) => `--filename=${file}`);

const namesOf = (lab: Lab, kinds: string) => lab.kubectl(["get", kinds, "--output=name"]);

/** A new route is served and says so. Returns the Gateway's address. */
async function servesRoute({ answers }: HelmLab, place: Place, name: string): Promise<string> {
  await place.apply(gateway("web"), route(name, { gateway: "web" }));
  const address = await place.serves("web");
  await answers(address, `${name}.example`, "200");
  for (const type of ["Accepted", "ResolvedRefs"]) await place.when(`httproute/${name}`, says(type, "True"));
  return address;
}

async function installsAndUpgrades(helmLab: HelmLab, flags: readonly string[]): Promise<Place> {
  await helmLab.install(flags);
  const place = await makePlace(helmLab, "shop");
  await servesRoute(helmLab, place, "before");
  await helmLab.install([...flags, "--set=logFormat=json"]);
  await servesRoute(helmLab, place, "after");
  return place;
}

const policyFor = (name: string, version = "v1", ca = { kind: "ConfigMap", name }) => ({
  apiVersion: `gateway.networking.k8s.io/${version}`,
  kind: "BackendTLSPolicy",
  metadata: { name: "secure" },
  spec: {
    targetRefs: [{ group: "", kind: "Service", name: "secure" }],
    validation: { hostname: "secure.example", caCertificateRefs: [{ group: "", ...ca }] },
  },
});

const bundle = (name: string, text: string) => manifest("ConfigMap", { name }, { data: { "ca.crt": text } });

/** A backend that speaks only TLS, and its route. Returns its CA. */
async function addSecureBackend(place: Place): Promise<string> {
  const certificate = makeCertificate({ dnsNames: ["secure.example"], authority: true });
  await place.apply(
    secret("secure", certificate),
    ...backend("secure", 1, { tlsSecret: "secure" }),
    route("secure", { gateway: "web", backend: "secure" }),
  );
  return certificate.certificate;
}

function describeTooOld(): void {
  const { lab, file, install, operatorLog } = useHelmLab("too-old", { kubernetes: "1.30" });
  const message = new RegExp(`Gatewright needs Kubernetes ${oldest} or newer`);

  it("is refused by the chart, which leaves nothing behind", async () => {
    await assert.rejects(install(), message);
    assert.equal(await namesOf(lab, "crds,validatingwebhookconfigurations"), "");
  });

  it("is refused by kubectl, and by the operator that kubectl creates all the same", async () => {
    await assert.rejects(lab.kubectl(["apply", "--server-side", file("base.yaml"), file("install.yaml")]), message);
    await poll("the operator's message", async () => message.exec(await operatorLog()) ?? undefined, patienceMs);
  });
}

function describeOldest(): void {
  const helmLab = useHelmLab("oldest", { kubernetes: oldest });

  it("serves after an installation and an upgrade by Helm", () => installsAndUpgrades(helmLab, []));

  it("rejects the experimental channel", async () => {
    const args = ["apply", "--server-side", "--force-conflicts", "--dry-run=server"];
    await assert.rejects(helmLab.lab.kubectl([...args, helmLab.file("gateway-api-experimental-crds.yaml")]), /format/);
  });
}

function describeOldestExperimental(): void {
  const helmLab = useHelmLab("oldest-experimental", { kubernetes: oldestForExperimental });

  it("serves", async () => {
    await applyCrds(helmLab.lab, helmLab.file("gateway-api-experimental-crds.yaml"));
    await helmLab.install(["--server-side=false"]);
    await servesRoute(helmLab, await makePlace(helmLab, "shop"), "web");
  });
}

/** As OpenShift 4.19 has. */
const platformOwnsCrds = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: platform}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [apiextensions.k8s.io], apiVersions: [v1], resources: [customresourcedefinitions], operations: [CREATE, UPDATE]}]
  validations: [{expression: "object.spec.group != 'gateway.networking.k8s.io'", message: the platform manages these CRDs}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: platform}
spec: {policyName: platform, validationActions: [Deny]}
`;

function describeManaged(): void {
  const helmLab = useHelmLab("managed");
  const { lab, install, answers } = helmLab;
  let place: Place;

  before(async () => {
    const crds = await upstreamCrds("standard", "v1.4");
    await applyCrds(lab, ...crds);
    await lab.kubectl(["apply", "--filename=-"], platformOwnsCrds);
    const isRejected = () =>
      lab.kubectl(["apply", "--server-side", "--dry-run=server", ...crds]).then(
        () => undefined,
        () => true,
      );
    await poll("the policy applies", isRejected);
  });

  it("stops the chart at the first shared CRD, before any of ours", async () => {
    const before = await namesOf(lab, "crds");
    for (const flag of ["--server-side=true", "--server-side=false"]) await assert.rejects(install([flag]));
    assert.equal(await namesOf(lab, "crds"), before);
  });

  it("serves after an installation and an upgrade with sharedCrds=false, which also removes the guard", async () => {
    place = await installsAndUpgrades(helmLab, ["--set=sharedCrds=false"]);
    assert.doesNotMatch(await namesOf(lab, "validatingwebhookconfigurations"), /crd-guard/);
  });

  it("keeps the selector that the platform adds to the webhook, also when the operator restores a field", async () => {
    const what = `validatingwebhookconfiguration/${operatorRole}`;
    const field = (path: string) => lab.kubectl(["get", what, `--output=jsonpath={.webhooks[0].${path}}`]);
    const failsClosed = () =>
      poll("failurePolicy Fail", async () => (await field("failurePolicy")) === "Fail" || undefined, patienceMs);
    await failsClosed();
    const selector = { matchExpressions: [{ key: "control-plane", operator: "NotIn", values: ["true"] }] };
    const patch = [
      { op: "replace", path: "/webhooks/0/namespaceSelector", value: selector },
      { op: "replace", path: "/webhooks/0/failurePolicy", value: "Ignore" },
    ];
    await lab.kubectl(["patch", what, "--type=json", `--patch=${JSON.stringify(patch)}`]);
    await failsClosed();
    assert.deepEqual(JSON.parse(await field("namespaceSelector")), selector);
  });

  it("does not keep 500 bundles that nothing refers to, and reads one when a policy does", async () => {
    const mebibytes = async (metric: string) => {
      const ip = await lab.kubectl(["get", "pods", "-n", systemNamespace, "-o=jsonpath={.items[0].status.podIP}"]);
      const { stdout } = await lab.run(["curl", "--silent", `http://${ip}:9090/metrics`]);
      return Math.round(Number(new RegExp(`^${metric} (\\S+)`, "m").exec(stdout)?.[1]) / 2 ** 20);
    };
    const ca = await addSecureBackend(place);
    const text = ca.repeat(Math.ceil(220_000 / ca.length));
    const before = await mebibytes("process_resident_memory_bytes");
    for (let batch = 0; batch < 10; batch++)
      await place.apply(...Array.from({ length: 50 }, (_, index) => bundle(`bundle-${batch}-${index}`, text)));
    await place.apply(policyFor("bundle-9-49"));
    await answers(await place.serves("web"), "secure.example", "200");
    const grown = (await mebibytes("process_resident_memory_bytes")) - before;
    assert.ok(grown < 70, `105 MiB of bundles cost ${grown} MiB`);
    await install(["--set=sharedCrds=false"]);
    await answers(await servesRoute(helmLab, place, "restarted"), "secure.example", "200");
  });
}

/** The first release in whose standard and experimental channel a feature can be used. */
const firstReleases = {
  BackendTLSPolicy: { standard: "v1.4", experimental: "v1.3" },
  GatewayFrontendClientCertificateValidation: { standard: "v1.5", experimental: "v1.4" },
  HTTPRoute: { standard: "v1.3", experimental: "v1.3" },
  HTTPRoute308RedirectStatusCode: { standard: "v1.5", experimental: "v1.5" },
  HTTPRouteCORS: { standard: "v1.5", experimental: "v1.3" },
  HTTPRouteExternalAuth: { standard: "x", experimental: "v1.4" },
  HTTPRouteRetryCodes: { standard: "v1.7", experimental: "v1.3" },
  ListenerSet: { standard: "v1.5", experimental: "v1.5" },
  TCPRoute: { standard: "v1.6", experimental: "v1.3" },
  TLSRoute: { standard: "v1.5", experimental: "v1.3" },
} as const;

/** Upgrades the CRDs release by release, under a running operator. */
function describeChannel(channel: "standard" | "experimental"): void {
  const helmLab = useHelmLab(`channel-${channel}`);
  const { lab, install, answers } = helmLab;
  let place: Place;

  before(async () => {
    await applyCrds(lab, ...(await upstreamCrds(channel, supportedReleases.gatewayApi.oldest)));
    await install(["--set=sharedCrds=false"]);
    place = await makePlace(helmLab, "shop");
    await place.apply(bundle("secure", await addSecureBackend(place)));
  });

  for (const release of [...Object.keys(olderGatewayApi), supportedReleases.gatewayApi.newest])
    it(`serves with ${release}, and its statuses are true`, async () => {
      await applyCrds(lab, ...(await upstreamCrds(channel, isOlderGatewayApi(release) ? release : undefined)));
      const has = (first: Readonly<Record<typeof channel, string>>) => first[channel] <= release;
      const address = await servesRoute(helmLab, place, release.replace(".", "-"));
      await place.when("gatewayclass/gatewright", says("SupportedVersion", "True"));

      if (has(firstReleases.BackendTLSPolicy)) {
        await place.apply(policyFor("secure", release === "v1.3" ? "v1alpha3" : "v1"));
        await answers(address, "secure.example", "200");
        await place.when("backendtlspolicy/secure", says("Accepted", "True"));
      }
      // This CRD has no `supportedFeatures`.
      if (channel === "standard" && release === "v1.3") return;
      await poll(
        "the class lists the features that these CRDs have",
        async () => {
          const output = "--output=jsonpath={.status.supportedFeatures[*].name}";
          const listed = (await place.kubectl("get", "gatewayclass/gatewright", output)).split(" ");
          for (const [name, first] of Object.entries(firstReleases))
            assert.equal(listed.includes(name), has(first), name);
          return true;
        },
        patienceMs,
      );
    });
}
