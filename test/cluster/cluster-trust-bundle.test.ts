// ClusterTrustBundles in a real cluster, which has none, gets them and loses them while the operator runs.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { installGatewright } from "../conformance/installation.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { type Certificate, makeCertificate } from "../support/certificates.ts";
import { bareManifest, manifest } from "../support/manifest.ts";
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
import { untilNoPodTerminates } from "./support/terminating-pods.ts";

describeInLab("ClusterTrustBundles of a cluster", function () {
  this.timeout(600_000);
  describeBundles();
});

const namespace = "bundles";
const signed = "example.com:internal-signer:v1";
const operatorName = `system:serviceaccount:${systemNamespace}:gatewright`;
const tlsHost = "clients.example";
/** The port whose clients are verified by `clusterTrustBundleRef`. */
const draftPort = 8443;

type Conditions = readonly {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}[];
type WithStatus = {
  readonly status?: {
    readonly ancestors?: readonly { readonly conditions: Conditions }[];
    readonly listeners?: readonly { readonly name: string; readonly conditions: Conditions }[];
    readonly supportedFeatures?: readonly { readonly name: string }[];
  };
};
type AuditEvent = { readonly user: { readonly username: string }; readonly verb: string; readonly requestURI: string };

function describeBundles(): void {
  const { lab, folder, startLab, removeLab } = ownLab("bundles");
  const authority = (name: string) => makeCertificate({ dnsNames: [name], authority: true });
  const [ours, clients] = [authority("ours"), authority("clients")];
  const client = makeCertificate({ dnsNames: ["client"], issuer: clients });

  const kubectl = (...args: readonly string[]) => lab.kubectl([...args, `--namespace=${namespace}`]);
  const apply = (...items: readonly object[]) =>
    lab.kubectl(
      ["apply", "--server-side", "--force-conflicts", `--namespace=${namespace}`, "--filename=-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    );
  const read = async (what: string) => JSON.parse(await kubectl("get", what, "--output=json")) as WithStatus;

  const bundle = (name: string, { certificate }: Certificate) =>
    bareManifest("ClusterTrustBundle", name, {
      ...(name === signed && { signerName: "example.com/internal-signer" }),
      trustBundle: certificate,
    });
  const policy = (name: string, trust: object) =>
    bareManifest("BackendTLSPolicy", name, {
      targetRefs: [{ group: "", kind: "Service", name }],
      validation: { hostname: "backend.example.com", ...trust },
    });
  const bundleRef = (name: string) => ({
    caCertificateRefs: [{ group: "certificates.k8s.io", kind: "ClusterTrustBundle", name }],
  });
  const draftRef = (name: string) => ({ clusterTrustBundleRef: { name } });
  const service = (name: string) =>
    bareManifest("Service", name, { selector: { app: "echo" }, ports: [{ port: 8080, targetPort: 8443 }] });
  const served = (name: string, trust: object) => [
    service(name),
    policy(name, trust),
    route(name, { gateway: "web", backend: name }),
  ];

  const address = async () => kubectl("get", "gateway/web", "--output=jsonpath={.status.addresses[0].value}");
  const ask = async (host: string, tls: readonly string[] = [], tlsPort = 443): Promise<string> => {
    const [scheme, port] = tls.length > 0 ? ["https", tlsPort] : ["http", 80];
    const { stdout } = await lab.run(
      `curl --silent --insecure --output /dev/null --write-out %{http_code} --max-time 10`
        .split(" ")
        .concat(["--resolve", `${host}:${port}:${await address()}`, ...tls, `${scheme}://${host}:${port}/`]),
    );
    return stdout;
  };
  const answers = (host: string, status: string, tls?: readonly string[], tlsPort?: number) =>
    poll(`${status} from ${host}`, async () => {
      const found = await ask(host, tls, tlsPort);
      if (found !== status) throw new Error(`it is ${found}`);
      return true;
    });
  const withCertificate = () => ["--cert", path.join(folder, "client.crt"), "--key", path.join(folder, "client.key")];

  const expectConditions = (
    what: string,
    find: (status: WithStatus["status"]) => Conditions,
    ...wanted: readonly string[]
  ) =>
    poll(`${what} says ${wanted.join(", ")}`, async () => {
      const found = find((await read(what)).status).map(({ type, status, reason }) => `${type}=${status} ${reason}`);
      if (!wanted.every((one) => found.includes(one))) throw new Error(found.join(", "));
      return true;
    });
  const policySays = (name: string, ...wanted: readonly string[]) =>
    expectConditions(`backendtlspolicy/${name}`, (status) => status?.ancestors?.[0]?.conditions ?? [], ...wanted);
  const listenerSays = (listener: string, ...wanted: readonly string[]) =>
    expectConditions(
      "gateway/web",
      (status) => status?.listeners?.find(({ name }) => name === listener)?.conditions ?? [],
      ...wanted,
    );

  // Each of these four asks both forms of the reference.
  const policiesSay = (...wanted: readonly string[]) =>
    Promise.all(["bundled", "draft"].map((name) => policySays(name, ...wanted)));
  const backendsAnswer = (status: string) =>
    Promise.all(["bundled", "draft"].map((name) => answers(`${name}.example`, status)));
  const listenersSay = (...wanted: readonly string[]) =>
    Promise.all(["server", "draft"].map((name) => listenerSays(name, ...wanted)));
  const clientsGet = (status: string, tls: readonly string[]) =>
    Promise.all([443, draftPort].map((port) => answers(tlsHost, status, tls, port)));

  const featureIs = (isThere: boolean) =>
    poll(`the feature is ${isThere ? "" : "not "}advertised`, async () => {
      const { status } = await read("gatewayclass/gatewright");
      const has = status?.supportedFeatures?.some(({ name }) => name === "ClusterTrustBundle");
      return has === isThere ? true : undefined;
    });

  /** The operator's requests for ClusterTrustBundles and discovery since the last call. */
  let auditPosition = 0;
  const audited = async () => {
    const text = await readFile(path.join(lab.folder, "log/audit.log"), "utf8");
    const events = text
      .slice(auditPosition)
      .split("\n")
      .filter((line) => line.endsWith("}"))
      .map((line) => JSON.parse(line) as AuditEvent)
      .filter(({ user }) => user.username === operatorName);
    auditPosition = text.length;
    const isObjects = ({ requestURI }: AuditEvent) => requestURI.includes("/clustertrustbundles");
    return {
      objects: events.filter(isObjects),
      probes: events.filter((event) => event.verb === "get" && !isObjects(event)).length,
    };
  };
  const onlyProbes = async () => {
    await audited();
    let probes = 0;
    await poll("the operator looks for kinds", async () => {
      const seen = await audited();
      assert.deepEqual(seen.objects, []);
      probes += seen.probes;
      return probes >= 6 ? true : undefined;
    });
  };
  const operatorIsWell = async () => {
    const restarts = await lab.kubectl([
      "get",
      "pods",
      `--namespace=${systemNamespace}`,
      "--output=jsonpath={.items[*].status.containerStatuses[*].restartCount} {.items[*].status.containerStatuses[*].ready}",
    ]);
    // A replaced pod may still be terminating.
    assert.match(restarts, /^0( 0)* true( true)*$/);
  };
  const changeArguments = async (change: object) => {
    const deployment = ["deployment/gatewright", `--namespace=${systemNamespace}`];
    await lab.kubectl(["patch", ...deployment, "--type=json", `--patch=${JSON.stringify([change])}`]);
    await lab.kubectl(["rollout", "status", ...deployment, "--timeout=240s"]);
  };
  const argumentsPath = "/spec/template/spec/containers/0/args";
  const addArgument = (value: string) => changeArguments({ op: "add", path: `${argumentsPath}/1`, value });
  const restartOperator = async () => {
    await lab.kubectl(["rollout", "restart", "deployment/gatewright", `--namespace=${systemNamespace}`]);
    await lab.kubectl([
      "rollout",
      "status",
      "deployment/gatewright",
      `--namespace=${systemNamespace}`,
      "--timeout=240s",
    ]);
  };
  const restartEnvoys = async () => {
    await kubectl("delete", "pods", "--selector=app.kubernetes.io/component=proxy", "--timeout=120s");
    await kubectl("rollout", "status", "deployment/web-gatewright", "--timeout=240s");
  };

  before(async function () {
    this.timeout(30 * 60_000);
    await startLab({ clusterTrustBundle: false });
    await installGatewright(lab, { folder, replicas: 1, version: "test", hasOverlay: true });
    // Often enough for a test.
    await addArgument("--discovery-seconds=2");
    await writeFile(path.join(folder, "client.crt"), client.certificate);
    await writeFile(path.join(folder, "client.key"), client.privateKey);
    await lab.kubectl(["create", "namespace", namespace]);
    const secure = httpsListener(tlsHost, "server");
    const web = gateway("web", [httpListener, secure, { ...secure, name: "draft", port: draftPort }]);
    const frontend = {
      default: { validation: bundleRef("clients") },
      perPort: [{ port: draftPort, tls: { validation: draftRef("clients") } }],
    };
    await apply(
      meshConfig({ replicas: 1 }),
      secret("server", makeCertificate({ dnsNames: [tlsHost] })),
      secret("backend", makeCertificate({ dnsNames: ["backend.example.com"], issuer: ours })),
      ...backend("echo", 1, { tlsSecret: "backend" }),
      manifest("ConfigMap", { name: "ours" }, { data: { "ca.crt": ours.certificate } }),
      { ...web, spec: { ...web.spec, tls: { frontend } } },
      ...served("configured", { caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ours" }] }),
      ...served("bundled", bundleRef(signed)),
      ...served("draft", draftRef(signed)),
      { ...route("clients", { gateway: "web", backend: "configured" }) },
    );
    await kubectl("rollout", "status", "deployment/echo", "--timeout=240s");
  });
  after(removeLab);

  it("are an invalid kind without their API, are not requested, and block nothing", async () => {
    await answers("configured.example", "200");
    await policiesSay("ResolvedRefs=False InvalidKind", "Accepted=False NoValidCACertificate");
    await policySays("configured", "ResolvedRefs=True ResolvedRefs", "Accepted=True Accepted");
    await listenersSay("ResolvedRefs=False InvalidKind", "Accepted=False NoValidCACertificate");
    await backendsAnswer("503");
    await clientsGet("000", withCertificate());
    await featureIs(false);
    auditPosition = 0;
    assert.deepEqual((await audited()).objects, []);
    await onlyProbes();
    await operatorIsWell();
  });

  it("are used as soon as they exist, without a restart", async () => {
    await lab.up({ clusterTrustBundle: true });
    await featureIs(true);
    await policiesSay("ResolvedRefs=False InvalidCACertificateRef");
    await backendsAnswer("503");
    await apply(bundle(signed, ours), bundle("clients", clients));
    await backendsAnswer("200");
    await policiesSay("ResolvedRefs=True ResolvedRefs", "Accepted=True Accepted");
    await listenersSay("ResolvedRefs=True ResolvedRefs", "Accepted=True Accepted", "Programmed=True Programmed");
    await clientsGet("200", withCertificate());
    await clientsGet("000", ["--tlsv1.2"]);
    const verbs = new Set((await audited()).objects.map(({ verb }) => verb));
    assert.deepEqual([...verbs].toSorted(), ["list", "watch"]);
    await operatorIsWell();
  });

  it("are not trusted after deletion, also across restarts", async () => {
    await kubectl("delete", "clustertrustbundle", signed);
    await backendsAnswer("503");
    await policiesSay("ResolvedRefs=False InvalidCACertificateRef", "Accepted=False NoValidCACertificate");
    await restartEnvoys();
    await answers("configured.example", "200");
    await backendsAnswer("503");
    await restartOperator();
    await answers("configured.example", "200");
    await backendsAnswer("503");
    await apply(bundle(signed, ours));
    await backendsAnswer("200");
  });

  it("get defaults and rules for clusterTrustBundleRef from the CRDs of the overlay", async () => {
    const kept = await kubectl(
      "get",
      "backendtlspolicy/draft",
      "--output=jsonpath={.spec.validation.clusterTrustBundleRef}",
    );
    assert.deepEqual(JSON.parse(kept), {
      group: "certificates.k8s.io",
      kind: "ClusterTrustBundle",
      name: signed,
    });
    const refused: readonly (readonly [object, RegExp])[] = [
      [{ ...bundleRef(signed), clusterTrustBundleRef: { name: signed } }, /exactly one of the fields in/],
      [{}, /exactly one of the fields in/],
      [{ clusterTrustBundleRef: { name: signed, kind: "ConfigMap" } }, /must reference a ClusterTrustBundle/],
    ];
    for (const [trust, message] of refused) await assert.rejects(apply(policy("refused", trust)), message);
  });

  slow.it("are invalid references while the operator may not read them", async () => {
    const binding = "system:cluster-trust-bundle-discovery";
    const role = await lab.kubectl(["get", `clusterrole/${operatorRole}`, "--output=json"]);
    type Role = { readonly rules: readonly { readonly resources?: readonly string[] }[] };
    const { rules } = JSON.parse(role) as Role;
    const without = rules.filter(({ resources = [] }) => !resources.includes("clustertrustbundles"));
    assert.ok(without.length < rules.length);
    const setRules = (value: unknown) =>
      lab.kubectl([
        "patch",
        `clusterrole/${operatorRole}`,
        "--type=json",
        `--patch=${JSON.stringify([{ op: "replace", path: "/rules", value }])}`,
      ]);
    await setRules(without);
    await lab.kubectl(["delete", "clusterrolebinding", binding]);
    // Rights are looked at when a watch begins.
    await restartOperator();
    // The replaced pod is not ready while it ends.
    await untilNoPodTerminates(lab, systemNamespace);
    await policiesSay("ResolvedRefs=False InvalidCACertificateRef", "Accepted=False NoValidCACertificate");
    const { status } = await read("backendtlspolicy/bundled");
    assert.match(status?.ancestors?.[0]?.conditions[0]?.message ?? "", /cannot be read: .*403.*forbidden/i);
    await featureIs(true);
    await backendsAnswer("503");
    await answers("configured.example", "200");
    await operatorIsWell();
    await setRules(rules);
    await backendsAnswer("200");
    await policiesSay("ResolvedRefs=True ResolvedRefs");
    await operatorIsWell();
  });

  slow.it("are an invalid kind if they are disabled in the operator", async () => {
    await addArgument("--no-cluster-trust-bundles");
    await policiesSay("ResolvedRefs=False InvalidKind", "Accepted=False NoValidCACertificate");
    await featureIs(false);
    await backendsAnswer("503");
    await answers("configured.example", "200");
    await changeArguments({ op: "remove", path: `${argumentsPath}/1` });
    await backendsAnswer("200");
    await featureIs(true);
  });

  slow.it("are an invalid kind again when their API is removed, and are no longer requested", async () => {
    await lab.up({ clusterTrustBundle: false });
    await policiesSay("ResolvedRefs=False InvalidKind", "Accepted=False NoValidCACertificate");
    await listenersSay("ResolvedRefs=False InvalidKind", "Accepted=False NoValidCACertificate");
    await backendsAnswer("503");
    await clientsGet("000", withCertificate());
    await answers("configured.example", "200");
    await featureIs(false);
    await onlyProbes();
    await operatorIsWell();
  });
}
