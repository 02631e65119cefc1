import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { savedForms } from "../../test/support/saved-forms.ts";
import { temporaryFolder } from "../../test/support/temporary-folder.ts";
import { parseArguments } from "./arguments.ts";
import { resolveInstallOptions } from "./install-options.ts";
import { defaultAffinity } from "./operator.ts";

/** Parses a command line, and completes the props of an installation. */
function parse(line: string) {
  const parsed = parseArguments(line === "" ? [] : line.split(" "));
  return parsed.kind === "install" ? { kind: parsed.kind, ...resolveInstallOptions(parsed.props) } : parsed;
}
const defaults = {
  image: "example.com/gatewright:v1",
  namespace: "gatewright-system",
  replicas: 2,
  controllerName: "gatewright.dev/gateway-controller",
  gatewayClass: "gatewright",
  logLevel: "info",
  mesh: false,
  dashboard: false,
  monitoring: false,
  meshEnvoyImage: "docker.io/envoyproxy/envoy:v1.40.2",
  meshSourceAddress: "client",
  meshResources: { requests: { cpu: "100m", memory: "256Mi" } },
  rateLimitImage: "docker.io/envoyproxy/ratelimit:1e50889b",
  rateLimitStoreImage: "docker.io/valkey/valkey:8.1.12-alpine",
  assignedUsers: false,
  logFormat: "text",
  imagePullSecrets: [],
  nodeSelector: {},
  tolerations: [],
  affinity: defaultAffinity,
  podAnnotations: {},
  watchNamespaces: [],
  hostNetwork: false,
  meshConfig: {},
  commonLabels: {},
  podLabels: {},
  deploymentAnnotations: {},
  podSecurityContext: {},
  securityContext: {},
  livenessProbe: {},
  readinessProbe: {},
  startupProbe: {},
  dnsConfig: {},
  service: {},
  serviceAccount: {},
  podDisruptionBudget: {},
  components: {},
  topologySpreadConstraints: [],
  hostAliases: [],
  extraArgs: [],
  extraEnv: [],
  extraEnvFrom: [],
  extraVolumes: [],
  extraVolumeMounts: [],
  resources: { requests: { cpu: "100m", memory: "256Mi" }, limits: { memory: "1Gi" } },
};
const extras = {
  guard: true,
  userRoles: true,
  webhook: true,
  networkPolicy: false,
  rateLimit: false,
  serviceMonitor: false,
  alerts: false,
  monitoringLabels: {},
};

describe("parseArguments()", () => {
  it("prints CRDs and user roles if there is no command", () => {
    assert.deepEqual(parse(""), { kind: "crds", channel: "standard" });
    assert.deepEqual(parse("--channel experimental"), { kind: "crds", channel: "experimental" });
    assert.deepEqual(parse("crds --channel experimental"), { kind: "crds", channel: "experimental" });
    assert.deepEqual(parse("install --help"), { kind: "help" });
    assert.deepEqual(parse("--channel experimental --overlay cluster-trust-bundle-ref"), {
      kind: "crds",
      channel: "experimental",
      overlay: "cluster-trust-bundle-ref",
    });
  });

  it("adds the definitions of extensions on request", () => {
    for (const command of ["crds", "install --image x"])
      assert.partialDeepStrictEqual(parse(`${command} --extension-crds`), { extensionCrds: true });
    assert.equal(parse("install --image x --extension-crds --no-crds").kind, "wrong");
  });

  it("installs with safe defaults, or with the given options", () => {
    assert.deepEqual(parse("install --image example.com/gatewright:v1"), {
      kind: "install",
      channel: "standard",
      operator: defaults,
      extras,
    });
    const all =
      "install --image i --namespace gw --replicas 1 --controller-name a/b --proxy-image e --no-crds --no-guard --gateway-class=";
    const { gatewayClass: _, ...others } = defaults;
    assert.deepEqual(parse(all), {
      kind: "install",
      operator: { ...others, image: "i", namespace: "gw", replicas: 1, controllerName: "a/b", proxyImage: "e" },
      extras: { ...extras, guard: false },
    });
  });

  it("finds the image in values that are JSON or in another encoding", () => {
    const file = path.join(temporaryFolder("charts"), "values.yaml");
    for (const text of ['{"image": "a:1"}', "image: a:1\n"])
      for (const save of Object.values(savedForms)) {
        writeFileSync(file, save(text));
        assert.deepEqual(parse(`install --values ${file}`), parse("install --image a:1"));
      }
  });

  it("reads Helm values from a file, and lets options override them", () => {
    const file = path.join(temporaryFolder("charts"), "values.yaml");
    writeFileSync(file, "image: i\nreplicas: 3\nalerts: true\ntolerations: [{key: edge, operator: Exists}]\n");
    assert.deepEqual(parse(`install --values ${file} --replicas 5 --no-crds`), {
      kind: "install",
      operator: { ...defaults, image: "i", replicas: 5, tolerations: [{ key: "edge", operator: "Exists" }] },
      extras: { ...extras, alerts: true },
    });
    writeFileSync(file, "image: i\nresources: {limits: {memory: 2Gi}, requests: null}\nlogLevel: null\n");
    const { logLevel: _, ...others } = defaults;
    assert.deepEqual(parse(`install --values ${file} --no-crds`), {
      kind: "install",
      operator: { ...others, image: "i", resources: { limits: { memory: "2Gi" } } },
      extras,
    });
    writeFileSync(file, "image: i\nsharedCrds: false\n");
    assert.partialDeepStrictEqual(parse(`install --values ${file}`), { channel: "none" });
    writeFileSync(file, "image: i\nlogLevl: debug\n");
    assert.deepEqual(parse(`install --values ${file}`), {
      kind: "wrong",
      message: `--values ${file}: unknown field "logLevl"`,
    });
  });

  it("takes the version of a release from the image", () => {
    assert.deepEqual(parse("release --image registry.example:5000/gatewright:v1.2.0 --output out"), {
      kind: "release",
      image: "registry.example:5000/gatewright:v1.2.0",
      version: "1.2.0",
      output: "out",
    });
  });

  it("reports invalid arguments", () => {
    const wrong: Record<string, RegExp> = {
      install: /^install needs --image$/,
      "install more --image i": /^unknown command install more/,
      remove: /^unknown command remove; use crds, install, release, schemas$/,
      "--channel beta": /^--channel beta: it must be one of standard, experimental, none$/,
      "--overlay more": /^--overlay more: it must be cluster-trust-bundle-ref$/,
      "--overlay cluster-trust-bundle-ref": /^--overlay needs --channel experimental$/,
      "--replicas 3": /^--replicas is an option of install$/,
      "install --image i --replicas 0": /^--replicas 0: /,
      "install --image i --namespace A": /^--namespace A: /,
      "release --image registry.example/gatewright": /^release needs --version: the image's tag is not a version$/,
      "--chanel beta": /--chanel/,
    };
    for (const [line, message] of Object.entries(wrong)) {
      const parsed = parse(line);
      assert.ok(parsed.kind === "wrong", line);
      assert.match(parsed.message, message);
    }
  });
});
