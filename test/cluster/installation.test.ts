// Installs a release as docs/guides/install.md says, by kubectl and by Helm, into clusters that are empty or have definitions of the Gateway API from
// upstream, and uninstalls it again.
import assert from "node:assert/strict";
import { cp, mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { copyRelease } from "../conformance/charts-command.ts";
import { imageName, loadImage } from "../conformance/installation.ts";
import { envoyGateway } from "../bench/cluster/sides/envoy-gateway.ts";
import { buildPrograms, gatewayApiFolder, helmProgram, type Lab, mustRun, runCommand } from "../lab/index.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { poll } from "../support/wait.ts";
import { bareManifest } from "../support/manifest.ts";
import { backend, gateway, meshConfig, route, systemNamespace } from "./support/manifests.ts";
import { classWithMesh } from "./support/upgrade-guide.ts";

describeInLab("an installation", function () {
  this.timeout(30 * 60_000);
  describeInstallation();
});

const report = () => undefined;
const standardCrds = "config/crd/standard";

function describeInstallation(): void {
  const { lab, folder, startLab, removeLab } = ownLab("installation");
  let helm = "";

  before(async () => {
    ({ helm } = await buildPrograms([helmProgram], { report }));
  });
  beforeEach(async () => {
    await startLab();
    const tag = await loadImage(lab, { report, version: "0.1.0" });
    await copyRelease(folder, "0.1.0", `${imageName}:${tag}`);
  });
  afterEach(removeLab);

  const file = (name: string) => `--filename=${path.join(folder, name)}`;
  const applyFiles = (...files: readonly string[]) => lab.kubectl(["apply", "--server-side", ...files]);
  const runHelm = (...args: readonly string[]) => helmIn(systemNamespace, ...args);
  const helmIn = async (namespace: string, ...args: readonly string[]) => {
    const home = { HELM_CACHE_HOME: folder, HELM_CONFIG_HOME: folder, HELM_DATA_HOME: folder };
    const command = lab.inside([helm, ...args, `--namespace=${namespace}`]);
    const { code, stdout, stderr } = await runCommand(command, { env: { ...lab.environment, ...home } });
    assert.equal(code, 0, stdout + stderr);
    return stdout;
  };
  const chart = () => path.join(folder, "gatewright-chart");

  /** Users' objects exist and are served. */
  const serves = async (name = "web") => {
    const address = await lab.kubectl([
      "get",
      `gateway/${name}`,
      "--namespace=default",
      "--output=jsonpath={.status.addresses[0].value}",
    ]);
    const host = `${name}.example`;
    await poll(`200 from ${host}`, async () => {
      const url = `http://${host}/`;
      const { stdout } = await lab.run(
        ["curl", "-s", "-o", "/dev/null", "-w", "%{http_code}", "--resolve", `${host}:80:${address}`, url].map(String),
      );
      return stdout === "200" ? true : undefined;
    });
  };
  const makeGateway = async () => {
    await lab.kubectl([
      "rollout",
      "status",
      "deployment/gatewright",
      `--namespace=${systemNamespace}`,
      "--timeout=240s",
    ]);
    await lab.kubectl(["wait", "--for=condition=Accepted", "gatewayclass/gatewright", "--timeout=120s"]);
    const settings = ["gatewayclass/gatewright", "meshconfig/default", `--namespace=${systemNamespace}`];
    const paths = "{.items[0].spec.parametersRef.name}";
    assert.equal(await lab.kubectl(["get", ...settings, `--output=jsonpath=${paths}`]), "default");
    // An administrator can apply another reference without a conflict.
    const other = (await classWithMesh()).split("---")[0]?.replace("name: default", "name: other");
    await lab.kubectl(["apply", "--server-side", "--dry-run=server", "--filename=-"], other);
    const items = [...backend("echo"), meshConfig(), gateway("web"), route("web", { gateway: "web" })];
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    await lab.kubectl(["apply", "--server-side", "--namespace=default", "--filename=-"], list);
    await lab.kubectl(["wait", "--for=condition=Programmed", "gateway/web", "--namespace=default", "--timeout=240s"]);
    await serves();
    // No MeshConfig states this limit.
    const limit = "--output=jsonpath={..containers[0].resources.limits.memory}";
    assert.equal(await lab.kubectl(["get", "deployment/web-gatewright", "--namespace=default", limit]), "2Gi");
  };
  const operatorIsGone = () =>
    poll("no operator", async () =>
      (await lab.kubectl(["get", "pods", `--namespace=${systemNamespace}`, "--output=name"])) === "" ? true : undefined,
    );
  /** The CRDs and all users' objects remain. */
  const keepsWhatUsersHave = async () => {
    await serves();
    const kept = await lab.kubectl([
      "get",
      "gatewayclass/gatewright",
      "gateway/web",
      "httproute/web",
      "meshconfig/proxies",
      "--namespace=default",
      "--output=name",
    ]);
    assert.equal(kept.trim().split("\n").length, 4);
  };

  it("by kubectl serves in an empty cluster, and keeps users' objects when it is uninstalled", async () => {
    await applyFiles(file("gateway-api-crds.yaml"));
    await applyFiles(file("base.yaml"), file("install.yaml"));
    await makeGateway();
    await lab.kubectl(["delete", file("install.yaml"), "--timeout=60s"]);
    await operatorIsGone();
    await keepsWhatUsersHave();
    await applyFiles(file("base.yaml"), file("install.yaml"));
    await lab.kubectl(["rollout", "status", "deployment/gatewright", `--namespace=${systemNamespace}`]);
    await serves();
  });

  it("by Helm serves in an empty cluster, takes new values, and keeps users' objects when it is uninstalled", async () => {
    await runHelm("install", "gatewright", chart(), "--create-namespace");
    await makeGateway();
    await runHelm("upgrade", "gatewright", chart(), "--set=replicas=1,networkPolicy=true,logFormat=json", "--wait");
    await serves();
    await runHelm("uninstall", "gatewright");
    await operatorIsGone();
    await keepsWhatUsersHave();
    await runHelm("install", "gatewright", chart(), "--wait");
    await serves();
  });

  slow.it(
    "by helm template gets its MeshConfig if the class and the CRD of MeshConfig come after the operator",
    async () => {
      const rendered = await runHelm("template", "gatewright", chart(), "--include-crds", "--set=replicas=1");
      const objects = parseAllDocuments(rendered).flatMap((document) => document.toJS() ?? []);
      const stepOf = ({ kind, metadata }: (typeof objects)[number]) =>
        [metadata.name.startsWith("meshconfigs."), kind === "GatewayClass", true].indexOf(true);
      const apply = (step: number) => {
        const list = { apiVersion: "v1", kind: "List", items: objects.filter((each) => stepOf(each) === step) };
        return lab.kubectl(["apply", "--server-side", "--filename=-"], JSON.stringify(list));
      };
      await lab.kubectl(["create", "namespace", systemNamespace]);
      await apply(2);
      await lab.kubectl([
        "rollout",
        "status",
        "deployment/gatewright",
        `--namespace=${systemNamespace}`,
        "--timeout=240s",
      ]);
      await apply(1);
      await lab.kubectl(["wait", "--for=condition=Accepted", "gatewayclass/gatewright", "--timeout=120s"]);
      await apply(0);
      await lab.kubectl([
        "wait",
        "--for=jsonpath={.spec.parametersRef.name}",
        "gatewayclass/gatewright",
        "--timeout=120s",
      ]);
      await makeGateway();
    },
  );

  slow.it("by kubectl keeps serving when Helm takes it over, with other values", async () => {
    await applyFiles(file("gateway-api-crds.yaml"));
    await applyFiles(file("base.yaml"), file("install.yaml"));
    await makeGateway();
    const takeOver = ["--skip-crds", "--take-ownership", "--force-conflicts"];
    await runHelm("install", "gatewright", chart(), ...takeOver, "--set=logFormat=json", "--wait");
    await serves();
    await runHelm("uninstall", "gatewright");
    await operatorIsGone();
    await keepsWhatUsersHave();
  });

  slow.it("by Helm keeps the experimental definitions of the release", async () => {
    // As if another chart had installed them, so that no conflict protects them.
    await applyFiles("--field-manager=helm", file("gateway-api-experimental-crds.yaml"));
    await runHelm("install", "gatewright", chart(), "--create-namespace", "--server-side=false");
    await runHelm("upgrade", "gatewright", chart(), "--set=replicas=1");
    await makeGateway();
    assert.match(
      await lab.kubectl(["get", "crd/httproutes.gateway.networking.k8s.io", "--output=yaml"]),
      /sessionPersistence:/,
    );
  });

  slow.it("by Helm never changes the CRDs of another chart, which can still upgrade them", async () => {
    const theirs = path.join(folder, "theirs");
    await mkdir(path.join(theirs, "templates"), { recursive: true });
    await writeFile(path.join(theirs, "Chart.yaml"), "{apiVersion: v2, name: theirs, version: 1.0.0}");
    const read = (name: string) => readFile(path.join(folder, name), "utf8");
    const install = (...flags: readonly string[]) =>
      runHelm("install", "gatewright", chart(), "--create-namespace", ...flags);
    const guard = ["validatingwebhookconfiguration/gatewright-crd-guard", "--ignore-not-found"];
    const isRejected = async () => {
      const before = await metadataOfCrds(lab);
      // Each attempt must be stopped by the guard that it has just created.
      await lab.kubectl(["delete", ...guard]);
      await assert.rejects(install("--force-conflicts"), /repeat the command with --server-side=false/);
      assert.deepEqual(before.difference(await metadataOfCrds(lab)), new Set());
    };

    // These differ from ours only in the spec.
    const istio = (await read("extension-crds.yaml")).replaceAll("- gatewright\n", "- theirs\n");
    await lab.kubectl(["apply", "--server-side", "--field-manager=helm", "--filename=-"], istio);
    await isRejected();

    // The first set differs from ours only in Helm's labels and annotations.
    for (const name of ["gateway-api-crds.yaml", "gateway-api-experimental-crds.yaml"]) {
      await writeFile(path.join(theirs, "templates/crds.yaml"), await read(name));
      await helmIn("default", "upgrade", "--install", "theirs", theirs, "--take-ownership");
      await isRejected();
    }

    const before = await metadataOfCrds(lab);
    await install("--server-side=false");
    assert.deepEqual(before.difference(await metadataOfCrds(lab)), new Set());
    assert.equal(await lab.kubectl(["get", ...guard]), "");
  });

  slow.it("by Helm can leave its guard behind, which stops no other chart or tool", async () => {
    await runHelm("install", "gatewright", chart(), "--create-namespace", "--no-hooks");
    const ours = await readFile(path.join(folder, "extension-crds.yaml"), "utf8");
    const inCategory = (category: string) => ours.replaceAll("- gatewright\n", `- ${category}\n`);
    const hasCategory = async (category: string) => {
      const output = "--output=jsonpath={.spec.names.categories[-1]}";
      assert.equal(await lab.kubectl(["get", "crd/envoyfilters.networking.istio.io", output]), category);
    };
    for (const manager of ["kubectl", "argocd-controller", "helm-controller"]) {
      const flags = ["--server-side", "--force-conflicts", `--field-manager=${manager}`];
      await lab.kubectl(["apply", ...flags, "--filename=-"], inCategory(manager));
      await hasCategory(manager);
    }
    for (const [part, ...flags] of [
      ["templates", "--server-side=false", "--take-ownership"],
      ["crds", "--force-conflicts"],
    ] as const) {
      const theirs = path.join(folder, `with-${part}`);
      await mkdir(path.join(theirs, part), { recursive: true });
      await writeFile(path.join(theirs, "Chart.yaml"), "{apiVersion: v2, name: theirs, version: 1.0.0}");
      await writeFile(path.join(theirs, part, "crds.yaml"), inCategory(`from-${part}`));
      await helmIn("default", "install", part, theirs, ...flags);
      await hasCategory(`from-${part}`);
    }
    await lab.kubectl(["get", "validatingwebhookconfiguration/gatewright-crd-guard"]);
  });

  slow.it("serves where upstream's standard definitions are, with the policy that guards them", async () => {
    const upstream = path.join(await gatewayApiFolder("sigs.k8s.io/gateway-api"), standardCrds);
    await applyFiles(`--filename=${upstream}`);
    const before = await versionsOf(lab);
    await runHelm("install", "gatewright", chart(), "--create-namespace");
    await makeGateway();
    assert.deepEqual(await versionsOf(lab), before);
    // Running the page's first command anyway does no harm.
    await applyFiles("--force-conflicts", file("gateway-api-crds.yaml"));
    await serves();
  });

  slow.it("serves beside Envoy Gateway, with its definitions, and leaves it alone", async () => {
    const { source, program } = await envoyGateway(report);
    const theirChart = path.join(folder, "envoy-gateway");
    await cp(path.join(source, "charts/gateway-helm"), theirChart, { recursive: true });
    await mustRun(["chmod", "-R", "u+w", theirChart]);
    const template = await readFile(path.join(theirChart, "values.tmpl.yaml"), "utf8");
    const values = template
      .replaceAll("${GatewayImage}", "envoyproxy/gateway:v1.10.0")
      .replaceAll("${GatewayImagePullPolicy}", "IfNotPresent");
    await writeFile(path.join(theirChart, "values.yaml"), values);
    const theirProgram = "/usr/local/bin/envoy-gateway";
    const files = { [theirProgram]: program };
    await lab.addImage({ match: "envoyproxy/gateway", files, entrypoint: [theirProgram], user: "65532:65532" });
    await helmIn("envoy-gateway-system", "install", "eg", theirChart, "--create-namespace", "--wait", "--timeout=3m");

    const { infrastructure: _, ...spec } = gateway("theirs").spec;
    const items = [
      ...backend("echo"),
      bareManifest("GatewayClass", "theirs", { controllerName: "gateway.envoyproxy.io/gatewayclass-controller" }),
      { ...gateway("theirs"), spec: { ...spec, gatewayClassName: "theirs" } },
      route("theirs", { gateway: "theirs" }),
    ];
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    await lab.kubectl(["apply", "--server-side", "--namespace=default", "--filename=-"], list);
    await lab.kubectl(["wait", "--for=condition=Programmed", "gateway/theirs", "-n", "default", "--timeout=240s"]);
    await serves("theirs");

    const before = await versionsOf(lab);
    await applyFiles(file("base.yaml"), file("install.yaml"));
    await makeGateway();
    await serves("theirs");
    assert.deepEqual(await versionsOf(lab), before);
    await lab.kubectl(["delete", file("install.yaml"), "--timeout=60s"]);
    await operatorIsGone();
    await serves("theirs");
    await keepsWhatUsersHave();
  });
}

/** The versions of the Gateway API's CRDs, to detect changes. */
const versionsOf = async (lab: Lab): Promise<string> => {
  const template = String.raw`{range .items[?(@.spec.group=="gateway.networking.k8s.io")]}{.metadata.name} {.metadata.generation}{"\n"}{end}`;
  return await lab.kubectl(["get", "crds", `--output=jsonpath=${template}`]);
};

const metadataOfCrds = async (lab: Lab): Promise<ReadonlySet<string>> => {
  const template = String.raw`{range .items[*].metadata}{.name} {.uid} {.generation} {.labels} {.annotations}{"\n"}{end}`;
  return new Set((await lab.kubectl(["get", "crds", `--output=jsonpath=${template}`])).split("\n"));
};
