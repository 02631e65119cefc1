// An upgrade from each release that users have, as docs/guides/upgrade.md says, under load.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { supportedReleases } from "@gatewright/crd-types";
import { release, writeRelease } from "../../charts/src/release.ts";
import { charts, imageName, loadImage } from "../conformance/installation.ts";
import type { UpOptions } from "../lab/index.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { until } from "../lab/testing/until.ts";
import { makeCertificate } from "../support/certificates.ts";
import { makePlace, patienceMs, type Place, says } from "./support/case-places.ts";
import {
  backend,
  gateway,
  httpListener,
  httpsListener,
  meshConfig,
  operatorRole,
  route,
  secret,
  systemNamespace,
} from "./support/manifests.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { createReleasedState, type ReleasedState } from "./support/released-state.ts";
import { buildReleasedVersion, releases } from "./support/released-version.ts";
import { startSteadyLoad, type SteadyLoad } from "./support/steady-load.ts";

describeInLab("an upgrade", function () {
  this.timeout(30 * 60_000);
  for (const each of releases)
    (each === releases.at(-1) ? describe : slow.describe)(`from the release with ${each.title}`, () =>
      describeUpgrade(each),
    );
  const kubernetes = supportedReleases.kubernetes.oldest;
  slow.describe("on the oldest Kubernetes", () => describeUpgrade(releases[1], { kubernetes }));
  slow.describe("into the mode for some namespaces", () => describeUpgrade(releases[1], {}, ["shop"]));
});

const report = () => undefined;
const host = "steady.example";
const deniedPath = "/admin";

const filters = Object.entries({
  guard: {
    filter: "envoy.filters.http.rbac",
    typedConfig: {
      "@type": "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute",
      rbac: {
        rules: {
          action: "DENY",
          policies: {
            admin: { permissions: [{ url_path: { path: { prefix: deniedPath } } }], principals: [{ any: true }] },
          },
        },
      },
    },
  },
  tenant: { headerToMetadata: { rules: [{ header: "x-tenant", metadataKey: "tenant", metadataNamespace: "shop" }] } },
}).map(([name, spec]) => ({ apiVersion: "config.aether.io/v1", kind: "HTTPFilter", metadata: { name }, spec }));

const filterRefs = filters.map(({ kind, metadata: { name } }) => ({
  type: "ExtensionRef",
  extensionRef: { group: "config.aether.io", kind, name },
}));

const backendTrust = (trustBundle: string, hasBundles: boolean) => [
  ...(hasBundles
    ? [
        {
          apiVersion: "certificates.k8s.io/v1",
          kind: "ClusterTrustBundle",
          metadata: { name: "shop" },
          spec: { trustBundle },
        },
      ]
    : [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "shop" }, data: { "ca.crt": trustBundle } }]),
  {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind: "BackendTLSPolicy",
    metadata: { name: "secure" },
    spec: {
      targetRefs: [{ group: "", kind: "Service", name: "secure" }],
      validation: {
        hostname: host,
        caCertificateRefs: [
          hasBundles
            ? { group: "certificates.k8s.io", kind: "ClusterTrustBundle", name: "shop" }
            : { group: "", kind: "ConfigMap", name: "shop" },
        ],
      },
    },
  },
];

function describeUpgrade(
  { commit, hasWebhook, hasLogins, hasMarkedTables }: (typeof releases)[number],
  options: UpOptions = {},
  watchNamespaces: readonly string[] = [],
): void {
  const { lab, folder, startLab, removeLab } = ownLab("upgrade");
  let installed = "";
  let place: Place;
  let load: SteadyLoad | undefined;
  let state: ReleasedState | undefined;

  const apply = (...args: readonly string[]) => lab.kubectl(["apply", "--server-side", ...args]);
  const rollout = (what: string, namespace: string) =>
    lab.kubectl(["rollout", "status", what, `--namespace=${namespace}`, "--timeout=240s"]);
  /** Objects that must not be recreated, since clients or load balancers depend on them. */
  const identities = async () => {
    const what = ["service/steady-gatewright", "deployment/steady-gatewright", "secret/steady-gatewright"];
    const found = await place.kubectl("get", ...what, "--output=jsonpath={.items[*].metadata.uid}");
    return `${found} ${await place.kubectl("get", "gateway/steady", "--output=jsonpath={.status.addresses}")}`;
  };

  const envoys = async () => {
    const selector = "--selector=gateway.networking.k8s.io/gateway-name=steady";
    return (await place.kubectl("get", "pods", selector, "--output=name")).split("\n").filter(Boolean);
  };
  /** Ends when the last of the Envoys that ran before has gone, after its drain. */
  async function replacingEnvoys(work: () => Promise<unknown>): Promise<void> {
    const old = await envoys();
    assert.ok(old.length > 0);
    await work();
    await rollout("deployment/gatewright", systemNamespace);
    const areGone = async () => ((await envoys()).some((pod) => old.includes(pod)) ? undefined : true);
    await until("the last old Envoy has gone", areGone, 4 * patienceMs);
    await rollout("deployment/steady-gatewright", "shop");
  }
  const stored = async () => [
    await place.kubectl("get", "httpfilters,meshconfigs", "--output=jsonpath={.items[*].spec}"),
    await lab.kubectl([
      "get",
      "secret/gatewright-ca",
      `--namespace=${systemNamespace}`,
      "--output=jsonpath={.data.tls\\.crt}",
    ]),
  ];

  before(async () => {
    const released = await buildReleasedVersion(commit);
    await startLab(options);
    await lab.addImage({ match: "gatewright/released", ...released.image });
    const crds = await released.charts("crds", ...(hasLogins ? ["--channel=experimental", "--extension-crds"] : []));
    await lab.kubectl(["apply", "--server-side", "--filename=-"], crds);
    await lab.kubectl(["wait", "--for=condition=Established", "crd", "--all", "--timeout=60s"]);
    installed = await released.charts("install", "--no-crds", "--image=gatewright/released:0.1.0");
    await lab.kubectl(["apply", "--server-side", "--filename=-"], installed);
    await lab.kubectl(["wait", "--for=condition=Accepted", "gatewayclass/gatewright", "--timeout=120s"]);

    place = await makePlace({ lab }, "shop");
    const certificate = makeCertificate({ dnsNames: [host], authority: true });
    await place.apply(
      meshConfig(),
      secret("steady", certificate),
      gateway("steady", [httpListener, httpsListener(host, "steady")]),
      ...filters,
      ...backend("secure", 1, { tlsSecret: "steady" }),
      ...backendTrust(certificate.certificate, options.kubernetes === undefined),
      route("steady", { gateway: "steady", backend: "secure", filters: filterRefs }),
    );
    const address = await place.serves("steady");
    await rollout("deployment/secure", "shop");
    if (hasLogins) state = createReleasedState(lab, place, address);
    await state?.store();
    load = await startSteadyLoad(lab, { address, host, certificate, folder, deniedPath });
  });
  after(async () => {
    await load?.close();
    await state?.close();
    await removeLab();
  });

  it("fails no request, and keeps guards, stored objects, the CA, Services and addresses", async () => {
    const before = [await identities(), await stored()];
    const tag = await loadImage(lab, { report, version: "0.2.0" });
    writeRelease(folder, release({ version: "0.2.0", image: `${imageName}:${tag}` }));
    if (watchNamespaces.length > 0) {
      const values = path.join(folder, "values.yaml");
      await writeFile(values, JSON.stringify({ watchNamespaces, image: `${imageName}:${tag}` }));
      await writeFile(path.join(folder, "install.yaml"), await charts("install", "--no-crds", `--values=${values}`));
    }
    await load?.steadily(async () => {
      await replacingEnvoys(() =>
        apply(...["base.yaml", "install.yaml"].map((name) => `--filename=${path.join(folder, name)}`)),
      );
      await place.apply(route("later", { gateway: "steady" }));
      await place.when("httproute/later", says("Accepted", "True"));
      await place.when("gateway/steady", says("Programmed", "True"));
    });
    assert.deepEqual([await identities(), await stored()], before);
    await state?.assertOpens();
    for (const { metadata } of filters) await place.when(`httpfilter/${metadata.name}`, says("Accepted", "True"));
    const secrets = lab.kubectl([
      "get",
      "secrets",
      "--all-namespaces",
      `--as=system:serviceaccount:${systemNamespace}:gatewright`,
    ]);
    await (watchNamespaces.length > 0 ? assert.rejects(secrets, /forbidden/) : secrets);
  });

  it("can be rolled back without a failed request or an open guard", async () => {
    const before = [await identities(), await stored()];
    await load?.steadily(async () => {
      await replacingEnvoys(async () => {
        if (!hasMarkedTables)
          await lab.kubectl([
            "delete",
            "deployment/gatewright",
            `--namespace=${systemNamespace}`,
            "--cascade=foreground",
          ]);
        await lab.kubectl(["apply", "--server-side", "--filename=-"], installed);
        if (!hasWebhook) await lab.kubectl(["delete", "validatingwebhookconfiguration", operatorRole]);
      });
      await place.apply(route("last", { gateway: "steady" }));
      await place.when("httproute/last", says("Accepted", "True"));
    });
    assert.deepEqual([await identities(), await stored()], before);
    await state?.assertOpens();
  });
}
