// Envoy Gateway, built from its own module, and run as its documentation has it but outside of a pod.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { cp, mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { goEnvironment } from "../../../../codegen/src/go/go.ts";
import { isSuccess } from "../../../../operator/src/cluster/kubernetes/index.ts";
import { adsIdentityFiles, buildBootstrap } from "../../../../operator/src/xds/index.ts";
import { defaultCacheFolder } from "../../../lab/build.ts";
import { mustRun, runCommand } from "../../../lab/run-command.ts";
import { withProgress } from "../../../support/progress.ts";
import type { ApiBed } from "../api-bed.ts";
import { gatewayName, type KubernetesObject, namespace } from "../objects.ts";
import { startProgram, until } from "../program.ts";
import type { HeaderFilter, Side } from "./side.ts";

const module = "github.com/envoyproxy/gateway";
const version = "v1.10.0";
export const systemNamespace = "envoy-gateway-system";
/** Where it looks for its certificate, whatever its configuration says. */
const certificates = "/certs";

/** With its default of 50 requests a second to the API server, or with another. */
export async function createEnvoyGateway(report: (line: string) => void, qps?: number): Promise<Side> {
  const { source, program } = await envoyGateway(report);
  return {
    name: "envoy-gateway",
    version,
    className: "envoy-gateway",
    controllerName: "gateway.envoyproxy.io/gatewayclass-controller",
    writesStatuses: true,
    prepare: (bed) => prepare(bed, source, program),
    equip,
    start: async ({ folder, kubeconfig }, settings) => {
      const config = path.join(folder, "envoy-gateway.json");
      await writeFile(config, JSON.stringify({ ...configuration(qps), ...settings }));
      const running = startProgram({
        name: "envoy-gateway",
        logFile: path.join(folder, "envoy-gateway.log"),
        command: [program, "server", "--config-path", config],
        env: { KUBECONFIG: kubeconfig, ENVOY_GATEWAY_NAMESPACE: systemNamespace },
      });
      await until("Envoy Gateway is ready", async () => await isReady(), { of: running, withinMs: 300_000 });
      return running;
    },
    envoyOptions,
    headerFilter,
    guard: { object: guard },
    parameters,
  };
}

/** Its sources, with its Helm chart, and the program that is built of them. */
export async function envoyGateway(
  report: (line: string) => void,
): Promise<{ readonly source: string; readonly program: string }> {
  const source = await moduleFolder();
  return { source, program: await build(source, report) };
}

const isReady = (): Promise<boolean> =>
  fetch("http://127.0.0.1:8081/readyz").then(
    async (response) => {
      await response.arrayBuffer();
      return response.ok;
    },
    () => false,
  );

/** Its defaults, but as a single replica and without the webhook, which needs a cluster network. */
const configuration = (qps: number | undefined) => ({
  apiVersion: "gateway.envoyproxy.io/v1alpha1",
  kind: "EnvoyGateway",
  gateway: { controllerName: "gateway.envoyproxy.io/gatewayclass-controller" },
  provider: {
    type: "Kubernetes",
    kubernetes: {
      leaderElection: { disable: true },
      proxyTopologyInjector: { disabled: true },
      ...(qps !== undefined && { client: { rateLimit: { qps, burst: 2 * qps } } }),
    },
  },
  // Lua policies, its equivalent of HTTPFilters, are disabled by default.
  extensionApis: { enableLua: true },
  logging: { level: { default: "error" } },
});

/** By default it has an access log, and a cluster for each rule, all of which it sends when an endpoint changes. */
export const parameters = (format?: string, telemetry: object = {}): KubernetesObject => ({
  apiVersion: "gateway.envoyproxy.io/v1alpha1",
  kind: "EnvoyProxy",
  metadata: { name: "parameters", namespace: systemNamespace },
  spec: {
    mergeBackends: {},
    telemetry: {
      ...telemetry,
      accessLog:
        format === undefined
          ? { disable: true }
          : {
              settings: [
                {
                  format: { type: "Text", text: `${format}\n` },
                  sinks: [{ type: "File", file: { path: "/dev/stdout" } }],
                },
              ],
            },
    },
  },
});

const guard = (route: string, range: string): KubernetesObject => ({
  apiVersion: "gateway.envoyproxy.io/v1alpha1",
  kind: "SecurityPolicy",
  metadata: { name: "guard", namespace },
  spec: {
    targetRefs: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", name: route }],
    authorization: { defaultAction: "Allow", rules: [{ action: "Deny", principal: { clientCIDRs: [range] } }] },
  },
});

/** A policy with a script: the way to a filter of Envoy's for one route. */
const headerFilter: HeaderFilter = {
  object: (route, header, value) =>
    script(route, `function envoy_on_response(handle)\n  handle:headers():add("${header}", "${value}")\nend\n`),
  broken: (route) => script(route, "function envoy_on_response(handle\n"),
};

const script = (route: string, inline: string): KubernetesObject => ({
  apiVersion: "gateway.envoyproxy.io/v1alpha1",
  kind: "EnvoyExtensionPolicy",
  metadata: { name: "header", namespace },
  spec: {
    targetRefs: [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", name: route }],
    lua: [{ type: "Inline", inline }],
  },
});

/** Downloads the sources of a release, unless Go has them. */
export async function moduleFolder(release = version): Promise<string> {
  const { stdout } = await promisify(execFile)("go", ["mod", "download", "-json", `${module}@${release}`], {
    cwd: tmpdir(),
    env: { ...process.env, ...goEnvironment },
  });
  return (JSON.parse(stdout) as { Dir: string }).Dir;
}

/** Builds inside its module, because `replace` directives do not apply to dependents. */
async function build(source: string, report: (line: string) => void): Promise<string> {
  const folder = path.join(defaultCacheFolder(), "envoy-gateway", version);
  const file = path.join(folder, "envoy-gateway");
  if (existsSync(file)) return file;
  report(`building Envoy Gateway ${version} into ${folder}, once: about 10 minutes`);
  await mkdir(folder, { recursive: true });
  const work = await mkdtemp(path.join(folder, ".build-"));
  try {
    // Copied, since Go's module cache is read-only.
    await cp(source, path.join(work, "source"), { recursive: true });
    await mustRun(["chmod", "-R", "u+w", path.join(work, "source")]);
    await replaceLibraries(path.join(work, "source"));
    const args = ["build", "-mod=mod", "-ldflags=-s -w", "-o", path.join(work, "envoy-gateway"), "./cmd/envoy-gateway"];
    const command = ["nice", "-n", "10", "go", "-C", path.join(work, "source"), ...args];
    await withProgress("building Envoy Gateway", () => mustRun(command, { env: { ...process.env, ...goEnvironment } }));
    await rename(path.join(work, "envoy-gateway"), file);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
  return file;
}

/**
 * It pins a commit of go-control-plane that not every module proxy has, so it gets the one of its version 1.9.1. The types of Envoy's
 * contrib extensions are left out: it imports them only so that patches of users can name them.
 */
async function replaceLibraries(source: string): Promise<void> {
  const library = "github.com/envoyproxy/go-control-plane";
  const replacements = [
    `-replace=${library}=${library}@v0.14.1-0.20260729145720-a2d8c7492908`,
    `-replace=${library}/ratelimit=${library}/ratelimit@v0.1.0`,
  ];
  await mustRun(["go", "-C", source, "mod", "edit", ...replacements], { env: { ...process.env, ...goEnvironment } });
  for (const name of ["extensions.go", "extensions.gen.go"]) {
    const imports = path.join(source, "internal/xds/extensions", name);
    const lines = (await readFile(imports, "utf8")).split("\n");
    await writeFile(imports, lines.filter((line) => !line.includes(`_ "${library}/contrib/`)).join("\n"));
  }
}

async function prepare({ kubectl, kubeconfig }: ApiBed, source: string, program: string): Promise<void> {
  const definitions = path.join(source, "charts/gateway-helm/charts/crds/crds/generated");
  for (const name of await readdir(definitions))
    await kubectl(["apply", "--server-side", `--filename=${path.join(definitions, name)}`]);
  await kubectl(["wait", "--for=condition=Established", "--timeout=60s", "--all", "crds"]);
  await kubectl(["create", "namespace", systemNamespace]);
  await mustRun([program, "certgen", "--disable-topology-injector"], {
    env: { ...process.env, KUBECONFIG: kubeconfig, ENVOY_GATEWAY_NAMESPACE: systemNamespace },
  });
}

async function equip({ api, folder }: ApiBed): Promise<void> {
  await mkdir(certificates, { recursive: true });
  // Only in the mount namespace of the benchmark.
  if ((await runCommand(["mountpoint", "--quiet", certificates])).code !== 0)
    await mustRun(["mount", "-t", "tmpfs", "tmpfs", certificates]);
  await writeSecret(api, "envoy-gateway", certificates);
  await writeSecret(api, "envoy", path.join(folder, "proxy-identity"));
}

export async function writeSecret(api: ApiBed["api"], name: string, folder: string): Promise<void> {
  const response = await api.request({ method: "GET", path: `/api/v1/namespaces/${systemNamespace}/secrets/${name}` });
  if (!isSuccess(response)) throw new Error(`Envoy Gateway has made no Secret ${name}`);
  await mkdir(folder, { recursive: true });
  for (const [file, data] of Object.entries((response.body as { data: Record<string, string> }).data))
    await writeFile(path.join(folder, file), Buffer.from(data, "base64"), { mode: 0o600 });
}

/** Uses our bootstrap settings for statistics, limits and keep-alives. */
async function envoyOptions({ folder }: ApiBed) {
  const adminPath = path.join(folder, "admin.sock");
  const configFolder = path.join(folder, "proxy-config");
  const identity = {
    configFolder,
    secretFolder: path.join(folder, "proxy-identity"),
    serverName: `envoy-gateway.${systemNamespace}.svc`,
  };
  await mkdir(configFolder, { recursive: true });
  for (const [file, content] of Object.entries(adsIdentityFiles(identity)))
    await writeFile(path.join(configFolder, file), JSON.stringify(content));
  const bootstrap = buildBootstrap({
    nodeCluster: `${namespace}/${gatewayName}`,
    ads: { address: "127.0.0.1", port: 18_000 },
    identity,
    admin: { path: adminPath },
  });
  return {
    folder,
    bootstrap: JSON.stringify(bootstrap),
    adminPath,
    nodeId: "proxy-1",
    adsCluster: "gatewright-ads",
  };
}
