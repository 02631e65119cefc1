// The Helm chart makes the same objects as the typed charts, in the eyes of Helm itself. It runs where Helm has been built:
// `npm run conformance -- --prepare` does that.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { App, type Chart, Yaml } from "cdk8s";
import { parseAllDocuments, stringify } from "yaml";
import { parseArguments } from "../../charts/src/arguments.ts";
import { Crds, ExtensionCrds, GatewayApiCrds } from "../../charts/src/crds.ts";
import { installationManifests as typedObjects } from "../../charts/src/installation.ts";
import { buildReleaseFiles, writeRelease } from "../../charts/src/release.ts";
import { findProgram } from "../lab/build.ts";
import { helmProgram } from "../lab/index.ts";
import { skipWithout } from "../support/needs.ts";
import { commonValues } from "../../charts/src/testing/common-values.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const image = "registry.example/gatewright/operator:0.1.0";

/** Values that change what is made, and how. */
const cases: Readonly<Record<string, object>> = {
  "values of a parent chart": { enabled: true, global: { region: "north" } },
  "no values": {},
  "the values that most charts have": commonValues,
  "no disruption budget": { podDisruptionBudget: { enabled: false } },
  "a budget for one replica": { replicas: 1, podDisruptionBudget: { enabled: true, maxUnavailable: 0 } },
  "settings without a class": { gatewayClass: "", meshConfig: { requireGuards: true } },
  "settings that are removed": {
    meshConfig: { proxy: { resources: { limits: null } }, telemetry: { accessLog: null }, clients: null, cache: null },
  },
  "a user of the platform's range": { assignedUsers: true, securityContext: { runAsUser: 1_000_680_000 } },
  "all that is optional": {
    replicas: 1,
    controllerName: "example.com/second",
    gatewayClass: "",
    proxyImage: "registry.example/envoy:1.40.2",
    imagePullPolicy: "Always",
    imagePullSecrets: [{ name: "registry" }],
    resources: { requests: { cpu: "1", memory: "1Gi" } },
    nodeSelector: { "node-role.kubernetes.io/infra": "" },
    tolerations: [{ key: "infra", operator: "Exists", effect: "NoSchedule" }],
    affinity: {
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [
          { weight: 1, preference: { matchExpressions: [{ key: "spot", operator: "DoesNotExist" }] } },
        ],
      },
    },
    podAnnotations: { "example.com/team": "edge", "prometheus.io/scrape": "false" },
    priorityClassName: "system-cluster-critical",
    logLevel: "debug",
    logFormat: "json",
    mesh: true,
    dashboard: true,
    meshEnvoyImage: "registry.example/envoy:full",
    meshSourceAddress: "node",
    meshResources: { limits: { memory: "2Gi" } },
    networkPolicy: true,
    serviceMonitor: true,
    alerts: true,
    rateLimit: true,
    rateLimitImage: "registry.example/ratelimit:1",
    monitoringLabels: { release: "prometheus" },
  },
  "defaults that are removed": {
    mesh: true,
    meshResources: { requests: { cpu: null } },
    resources: { limits: null },
    affinity: null,
    gatewayClass: null,
    logLevel: null,
    guard: null,
  },
  monitoring: { monitoring: true, monitoringLabels: { release: "prometheus" } },
  "routes for editors": { aggregateRoutes: true },
  "fewer series": { monitoring: true, fewerSeries: true },
  "users that the platform assigns": { rateLimit: true, assignedUsers: true },
  "a list of namespaces": { watchNamespaces: ["shop", "gateways", "2026"], mesh: true },
  "a label of namespaces": { watchNamespaceLabel: "example.com/edge=true" },
  "nothing beside the operator": { guard: false, userRoles: false, gatewayClass: "edge" },
  "yes, off, a date and a repeated key": Buffer.from(
    "dashboard: yes\nguard: Off\nreplicas: 4\nreplicas: 3\nnodeSelector: {since: 2026-01-01}\n",
  ),
  "two documents with a merge key": Buffer.from(
    "replicas: 3\n---\nresources:\n  requests: &r {memory: 1Gi}\n  limits: {<<: *r}\n",
  ),
  "a byte order mark and CRLF": Buffer.from("\uFEFFreplicas: 3\r\nguard: false\r\n"),
};

const objectsOf = (yaml: string): ReadonlyMap<string, unknown> =>
  new Map(
    parseAllDocuments(yaml, { version: "1.1" })
      .map((document) => document.toJS())
      .filter((object) => object !== null && object.kind !== "Namespace")
      .map((object) => {
        const { "helm.sh/resource-policy": _, ...annotations } = object.metadata.annotations ?? {};
        return { ...object, metadata: { ...object.metadata, annotations } };
      })
      .map((object) => [`${object.kind} ${object.metadata.namespace}/${object.metadata.name}`, object] as const)
      .toSorted(([a], [b]) => (a < b ? -1 : 1)),
  );

describe("the Helm chart", function () {
  this.timeout(60_000);
  const folder = temporaryFolder("helm");
  let program = "";

  before(async () => {
    const { path: file, built } = await findProgram(helmProgram);
    if (!built) skipWithout("the Helm that `npm run conformance -- --prepare` builds");
    program = file;
    writeRelease(folder, buildReleaseFiles({ version: "0.1.0", image }));
  });

  const helm = (...args: readonly string[]) => {
    const home = { HELM_CACHE_HOME: folder, HELM_CONFIG_HOME: folder, HELM_DATA_HOME: folder };
    return spawnSync(program, args, {
      cwd: folder,
      encoding: "utf8",
      maxBuffer: 2 ** 24,
      env: { ...process.env, ...home },
    });
  };
  const template = (values: object) => {
    writeFileSync(path.join(folder, "values.yaml"), Buffer.isBuffer(values) ? values : stringify(values));
    return helm("template", "edge", "gatewright-chart", "--namespace=gateways", "--values=values.yaml");
  };

  it("has nothing that helm lint finds", () => {
    const { status, stdout, stderr } = helm("lint", "--strict", "gatewright-chart");
    assert.equal(status, 0, stdout + stderr);
    assert.doesNotMatch(stdout, /\[(WARNING|ERROR)\]/);
  });

  for (const [title, values] of Object.entries(cases))
    it(`makes the objects of the typed charts: ${title}`, () => {
      const { status, stdout, stderr } = template(values);
      assert.equal(status, 0, stderr);
      assert.deepEqual(
        parseAllDocuments(stdout).flatMap(({ errors }) => errors),
        [],
      );
      const file = path.join(folder, "values.yaml");
      const parsed = parseArguments(
        `install --no-crds --namespace gateways --image ${image} --values ${file}`.split(" "),
      );
      assert.ok(parsed.kind === "install", JSON.stringify(parsed));
      assert.deepEqual(objectsOf(stdout), objectsOf(Yaml.stringify(...typedObjects(parsed.props))));
    });

  it("warns if only a parent chart names a registry", () => {
    const warns = (values: string) =>
      helm("install", "edge", "gatewright-chart", "--dry-run=client", "--set", values).stdout.includes(
        "Warning: global",
      );
    assert.deepEqual(["global.imageRegistry=a.io", "global.imageRegistry=a.io,imageRegistry=a.io"].map(warns), [
      true,
      false,
    ]);
  });

  it("runs no pod as root, and names no user where the platform assigns them", () => {
    const users = (assignedUsers: boolean) =>
      template({ rateLimit: true, assignedUsers }).stdout.match(
        /(runAsUser|runAsGroup|fsGroup): \d+|runAsNonRoot: false/g,
      );
    assert.deepEqual(users(false), ["runAsUser: 65532", "runAsUser: 65532"]);
    assert.equal(users(true), null);
  });

  const printedCrds = (...flags: readonly string[]) => {
    const { stdout } = helm("template", "edge", "gatewright-chart", "--include-crds", ...flags);
    return [...stdout.matchAll(/^# Source: \S+\/crds\/(.+)\.yaml$/gm)].map(([, name]) => name);
  };
  const namesOf = (...charts: readonly Chart[]): readonly string[] =>
    charts.flatMap((chart) => chart.toJson().map((crd) => String(crd.metadata.name))).toSorted();
  const ownCrds = () => namesOf(new Crds(new App(), "crds", "none"));

  it("prints the guard and then every CRD with --include-crds, so that pipelines prune none", () => {
    const shared = namesOf(new GatewayApiCrds(new App(), "crds", "standard"), new ExtensionCrds(new App(), "crds"));
    assert.deepEqual(printedCrds(), ["0-gatewright-crd-guard", ...shared, ...ownCrds()]);
  });

  it("has only our CRDs, and no guard, with sharedCrds=false", () => {
    assert.deepEqual(printedCrds("--set=sharedCrds=false"), ownCrds());
  });

  it("gives Flux, which would overwrite them, no shared CRDs with the values of the guide", () => {
    const guide = readFileSync(new URL("../../docs/guides/gitops.md", import.meta.url), "utf8");
    const [helmRelease] = parseAllDocuments(/```yaml\n(apiVersion: helm.toolkit.*?)```/s.exec(guide)?.[1] ?? "");
    writeFileSync(path.join(folder, "flux.yaml"), stringify(helmRelease?.toJS().spec.values));
    assert.deepEqual(printedCrds("--values=flux.yaml"), ownCrds());
  });

  it("refuses a Kubernetes that is too old, and accepts the versions of platforms", () => {
    assert.match(helm("template", "edge", "gatewright-chart", "--kube-version=1.30.14").stderr, />=1\.31/);
    assert.equal(helm("template", "edge", "gatewright-chart", "--kube-version=1.31.0-eks-2d5f260").status, 0);
  });

  it("prints an example that can be pasted into a shell", () => {
    const { stdout } = helm("install", "edge", "gatewright-chart", "--dry-run=client");
    const example = stdout.slice(stdout.indexOf("kubectl apply -f - <<"));
    const pasted = spawnSync("sh", ["-c", example.replace("kubectl apply -f -", "cat")], { encoding: "utf8" });
    assert.deepEqual(
      parseAllDocuments(pasted.stdout).map((document) => [document.get("kind"), document.errors]),
      [
        ["Gateway", []],
        ["HTTPRoute", []],
      ],
    );
  });

  it("refuses values that do not exist or cannot be, and names them", () => {
    for (const [values, message] of [
      [{ replica: 3 }, /replica/],
      [{ replicas: "many" }, /replicas/],
      [{ watchNamespaces: ["Shop"] }, /watchNamespaces/],
      [{ watchNamespaceLabel: "team in (a)" }, /watchNamespaceLabel/],
      [{ meshConfig: { requireGuard: true } }, /requireGuard/],
      [{ components: { rateLimit: { resource: {} } } }, /resource/],
      [{ imageRegistry: "https://registry.internal" }, /imageRegistry/],
      [{ podDisruptionBudget: { minAvailable: 1, maxUnavailable: 1 } }, /podDisruptionBudget/],
      [{ logLevel: "loud" }, /logLevel/],
      [{ controllerName: null }, /controllerName/],
    ] as const) {
      const { status, stderr } = template(values);
      assert.notEqual(status, 0);
      assert.match(stderr, message);
    }
  });
});
