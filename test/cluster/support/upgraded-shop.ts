// What runs in a cluster through an upgrade: a Gateway with guards under load, and all that the earlier release stores.
import assert from "node:assert/strict";
import type { Lab } from "../../lab/index.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { bareManifest, manifest } from "../../support/manifest.ts";
import { makePlace, type Place, says } from "./case-places.ts";
import { untilEachEnvoyServes } from "./each-envoy.ts";
import {
  backend,
  gateway,
  httpListener,
  httpsListener,
  meshConfig,
  route,
  secret,
  systemNamespace,
} from "./manifests.ts";
import { createReleasedState } from "./released-state.ts";
import { startSteadyLoad } from "./steady-load.ts";
import { operatorPods, referenceOfClass, replacing, type Workload } from "./upgrade-guide.ts";

const host = "steady.example";
const deniedPath = "/admin";

/** With these hosts and this padding, the guard stands once in its route table, if the release can do that (ADR 131). */
const neighbours = Array.from({ length: 12 }, (_, at) => `neighbour-${at}`);
// The guard stays below 8 KiB. For a larger one, the webhook starts a thread, and may time out on a busy machine.
const padding = Array.from({ length: 2 }, (_, digit) => ({
  header: { name: "x-padding", string_match: { exact: String(digit).repeat(2_000) } },
}));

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
            padding: { permissions: padding, principals: [{ any: true }] },
          },
        },
      },
    },
  },
  tenant: { headerToMetadata: { rules: [{ header: "x-tenant", metadataKey: "tenant", metadataNamespace: "shop" }] } },
}).map(([name, spec]) => bareManifest("HTTPFilter", name, spec));

const filterRefs = filters.map(({ kind, metadata: { name } }) => ({
  type: "ExtensionRef",
  extensionRef: { group: "config.aether.io", kind, name },
}));

/** A list moves to the table only from a host in which several of Envoy's routes have it, so the rule has two matches. */
function guardedRoute(name: string) {
  const plain = route(name, { gateway: "steady", backend: "secure", filters: filterRefs });
  const matches = ["/", "/cart"].map((value) => ({ path: { value } }));
  return { ...plain, spec: { ...plain.spec, rules: [{ ...plain.spec.rules[0], matches }] } };
}

const backendTrust = (trustBundle: string, hasBundles: boolean) => [
  ...(hasBundles
    ? [bareManifest("ClusterTrustBundle", "shop", { trustBundle })]
    : [manifest("ConfigMap", { name: "shop" }, { data: { "ca.crt": trustBundle } })]),
  bareManifest("BackendTLSPolicy", "secure", {
    targetRefs: [{ group: "", kind: "Service", name: "secure" }],
    validation: {
      hostname: host,
      caCertificateRefs: [
        hasBundles
          ? { group: "certificates.k8s.io", kind: "ClusterTrustBundle", name: "shop" }
          : { group: "", kind: "ConfigMap", name: "shop" },
      ],
    },
  }),
];

const envoyPods: Workload = {
  namespace: "shop",
  name: "deployment/steady-gatewright",
  selector: "gateway.networking.k8s.io/gateway-name=steady",
};

export type ShopOptions = {
  readonly folder: string;
  /** Whether the installed release has logins and modules. */
  readonly hasLogins: boolean;
  /** Whether the cluster has ClusterTrustBundles. */
  readonly hasBundles: boolean;
};

export type UpgradedShop = {
  readonly place: Place;
  /** The address of the Gateway `steady`. */
  readonly address: string;
  /**
   * Runs work that installs another release. Fails if a request fails or passes a guard meanwhile, or if the new
   * operator and new Envoys lack something that was stored. Returns the number of requests.
   */
  readonly changeRelease: (work: () => Promise<unknown>) => Promise<number>;
};

/** The class must refer to the MeshConfig `default`. `closing` gets what must be stopped in the end. */
export async function openShop(
  lab: Lab,
  { folder, hasLogins, hasBundles }: ShopOptions,
  closing: AsyncDisposableStack,
): Promise<UpgradedShop> {
  const place = await makePlace({ lab }, "shop");
  const certificate = makeCertificate({ dnsNames: [host], authority: true });
  await place.apply(
    meshConfig(),
    secret("steady", certificate),
    gateway("steady", [httpListener, httpsListener(host, "steady")]),
    ...filters,
    ...backend("secure", 1, { tlsSecret: "steady" }),
    ...backendTrust(certificate.certificate, hasBundles),
    ...["steady", ...neighbours].map(guardedRoute),
  );
  const address = await place.serves("steady");
  await place.kubectl("rollout", "status", "deployment/secure", "--timeout=240s");
  const state = hasLogins ? createReleasedState(lab, place, address) : undefined;
  closing.defer(() => state?.close());
  await state?.store();
  const load = await startSteadyLoad(lab, { address, host, certificate, folder, deniedPath });
  closing.defer(load.close);
  let changes = 0;

  /** The first two must not be recreated, since clients or load balancers depend on them. */
  const lasting = () =>
    Promise.all([
      place.kubectl("get", "service,deployment,secret", "steady-gatewright", "-o=jsonpath={.items[*].metadata.uid}"),
      place.kubectl("get", "gateway/steady", "--output=jsonpath={.status.addresses}"),
      place.kubectl("get", "httpfilters,meshconfigs", "--output=jsonpath={.items[*].spec}"),
      lab.kubectl(["get", "secret/gatewright-ca", `--namespace=${systemNamespace}`, "-o=jsonpath={.data.tls\\.crt}"]),
      referenceOfClass(lab),
    ]);

  async function replaceAll(work: () => Promise<unknown>): Promise<void> {
    const name = `later-${++changes}`;
    // The pods differ between the releases, so the operator itself must replace them.
    await replacing(lab, [envoyPods], async () => {
      await replacing(lab, [operatorPods], work);
      await place.apply(route(name, { gateway: "steady" }));
      await place.when(`httproute/${name}`, says("Accepted", "True"));
    });
    await place.when("gateway/steady", says("Programmed", "True"));
    await untilEachEnvoyServes(lab, { namespace: "shop", name: "steady" }, `${name}.example`);
  }

  return {
    place,
    address,
    changeRelease: async (work) => {
      const before = await lasting();
      const answered = await load.steadily(() => replaceAll(work));
      assert.deepEqual(await lasting(), before);
      await state?.assertOpens();
      for (const { metadata } of filters) await place.when(`httpfilter/${metadata.name}`, says("Accepted", "True"));
      return answered;
    },
  };
}
