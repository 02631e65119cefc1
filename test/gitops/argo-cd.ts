// The real Argo CD in a lab's network: its controller, repo server and API server, with Redis and a git server.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { openSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { parse } from "yaml";
import { healthChecks } from "../../charts/src/health-checks.ts";
import { applyManifests } from "../conformance/install-crds.ts";
import { type Lab, mustRun } from "../lab/index.ts";
import { type CommandResult, outputOf } from "../lab/run-command.ts";
import { untilEstablished } from "../lab/testing/established.ts";
import { poll } from "../support/wait.ts";
import { fromCondaForge } from "../support/install-once.ts";
import { manifest } from "../support/manifest.ts";
import { needProgram } from "../support/needs.ts";

export const patienceMs = 240_000;
const ports = { redis: 16_379, git: 19_418, repo: 18_081, api: 18_080 };
const repoURL = `git://127.0.0.1:${ports.git}/repository`;

type Health = { readonly status: string; readonly message?: string };
type Status = {
  readonly health?: Health;
  readonly sync?: { readonly status: string; readonly revision?: string };
  readonly resources?: readonly { readonly kind: string; readonly name: string; readonly health?: Health }[];
};

export type ArgoCd = {
  /** Replaces these folders of the repository, each with files by their names. Returns the commit. */
  readonly commit: (folders: Readonly<Record<string, Readonly<Record<string, string>>>>) => Promise<string>;
  /** Creates an Application for the folder of its name, unless `stated` has another source. */
  readonly create: (
    name: string,
    stated?: { readonly metadata: object; readonly spec: { source: object } },
  ) => Promise<unknown>;
  /** Runs `argocd app ARGS`. */
  readonly app: (...args: readonly string[]) => Promise<CommandResult>;
  /** Syncs with pruning, which must succeed. */
  readonly sync: (name: string, ...flags: readonly string[]) => Promise<unknown>;
  /** Deletes an Application with its resources. */
  readonly remove: (name: string) => Promise<unknown>;
  readonly statusOf: (name: string) => Promise<Status>;
  readonly untilHealth: (name: string, health: string, timeoutMs?: number) => Promise<unknown>;
};

const asList = (items: readonly object[]): string => JSON.stringify({ apiVersion: "v1", kind: "List", items });

/** conda-forge has only the program, which needs no schemas. */
const definition = (kind: string) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `${kind.toLowerCase()}s.argoproj.io` },
  spec: {
    group: "argoproj.io",
    scope: "Namespaced",
    names: { kind, plural: `${kind.toLowerCase()}s` },
    versions: [
      {
        name: "v1alpha1",
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
      },
    ],
  },
});

const own = (apiVersion: string, kind: string, name: string, fields: object = {}) => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "argocd", labels: { "app.kubernetes.io/part-of": "argocd" } },
  ...fields,
});

async function configure(lab: Lab): Promise<void> {
  const namespace = manifest("Namespace", { name: "argocd" });
  await applyManifests(lab, asList([namespace, ...["Application", "ApplicationSet", "AppProject"].map(definition)]));
  await untilEstablished(lab);
  const spec = {
    sourceRepos: ["*"],
    destinations: [{ server: "*", namespace: "*" }],
    clusterResourceWhitelist: [{ group: "*", kind: "*" }],
  };
  await applyManifests(
    lab,
    asList([
      own("v1", "ConfigMap", "argocd-cm"),
      own("v1", "ConfigMap", "argocd-rbac-cm"),
      own("v1", "Secret", "argocd-secret", { stringData: { "server.secretkey": "only-for-this-lab" } }),
      own("argoproj.io/v1alpha1", "AppProject", "default", { spec }),
    ]),
  );
  const patch = JSON.stringify(parse(healthChecks().get("health/argocd.yaml") ?? ""));
  await lab.kubectl(["--namespace=argocd", "patch", "configmap/argocd-cm", `--patch=${patch}`]);
}

/** Returns the folder with `argocd` and `redis-server`. */
export function argoPrograms(): Promise<string> {
  needProgram("micromamba");
  return fromCondaForge(["argocd-cli=3.4.3", "redis-server"]);
}

/** The logs are in `folder`. */
export async function startArgoCd(lab: Lab, folder: string, closing: AsyncDisposableStack): Promise<ArgoCd> {
  needProgram("git");
  const programs = await argoPrograms();
  const argocd = path.join(programs, "argocd");
  const env = {
    PATH: process.env["PATH"],
    HOME: folder,
    TMPDIR: folder,
    KUBECONFIG: lab.kubeconfig,
    ARGOCD_FAKE_IN_CLUSTER: "true",
    ARGOCD_GPG_ENABLED: "false",
    ARGOCD_PLUGINSOCKFILEPATH: folder,
  };
  function serve(name: string, command: readonly string[]): void {
    const [program = "", ...args] = lab.inside(command);
    const log = openSync(path.join(folder, `${name}.log`), "a");
    const child = spawn(program, args, {
      cwd: folder,
      env: { ...env, ARGOCD_BINARY_NAME: name },
      stdio: ["ignore", log, log],
    });
    const exited = once(child, "exit");
    closing.defer(async () => {
      child.kill("SIGKILL");
      await exited;
    });
  }

  const repository = path.join(folder, "repository");
  const git = (...args: readonly string[]) =>
    mustRun(["git", "-C", repository, "-c", "user.name=Lab", "-c", "user.email=lab@example.com", ...args], { env });
  await mkdir(repository);
  await git("init", "--initial-branch=main");
  await configure(lab);
  const gitDaemon = path.join((await git("--exec-path")).trim(), "git-daemon");
  serve("git", [gitDaemon, "--export-all", `--base-path=${folder}`, "--listen=127.0.0.1", `--port=${ports.git}`]);
  serve("redis", [
    path.join(programs, "redis-server"),
    "--bind",
    "127.0.0.1",
    "--port",
    `${ports.redis}`,
    "--save",
    "",
  ]);
  const redis = `--redis=127.0.0.1:${ports.redis}`;
  const listening = (port: number) => ["--address=127.0.0.1", `--port=${port}`, `--metrics-port=${port + 100}`];
  const asClient = [redis, "--namespace=argocd", `--repo-server=127.0.0.1:${ports.repo}`, "--repo-server-plaintext"];
  serve("argocd-repo-server", [argocd, redis, ...listening(ports.repo), "--disable-tls"]);
  serve("argocd-application-controller", [argocd, ...asClient, "--persist-resource-health"]);
  serve("argocd-server", [argocd, ...asClient, ...listening(ports.api), "--insecure", "--disable-auth"]);

  const command = (args: readonly string[]) => [
    argocd,
    "app",
    ...args,
    `--server=127.0.0.1:${ports.api}`,
    "--plaintext",
  ];
  const app: ArgoCd["app"] = (...args) => lab.run(command(args), { env });
  await poll("Argo CD answers", async () => outputOf(["argocd"], await app("list")), patienceMs);
  const inArgo = (...args: readonly string[]) => lab.kubectl(["--namespace=argocd", ...args]);
  return {
    app,
    statusOf: async (name) =>
      JSON.parse(await inArgo("get", `application.argoproj.io/${name}`, "--output=json")).status ?? {},
    untilHealth: (name, health, timeoutMs = patienceMs) =>
      inArgo(
        "wait",
        `application.argoproj.io/${name}`,
        `--for=jsonpath={.status.health.status}=${health}`,
        `--timeout=${timeoutMs / 1000}s`,
      ),
    commit: async (folders) => {
      for (const [name, files] of Object.entries(folders)) {
        await rm(path.join(repository, name), { recursive: true, force: true });
        await mkdir(path.join(repository, name));
        for (const [file, text] of Object.entries({ ".keep": "", ...files }))
          await writeFile(path.join(repository, name, file), text);
      }
      await git("add", "--all");
      await git("commit", "--allow-empty", "--message=Edit");
      return (await git("rev-parse", "HEAD")).trim();
    },
    create: (name, stated) => {
      const annotations = { "argocd.argoproj.io/compare-options": "ServerSideDiff=true" };
      const application = own("argoproj.io/v1alpha1", "Application", name);
      const spec = {
        project: "default",
        destination: { server: "https://kubernetes.default.svc", namespace: "default" },
        ...stated?.spec,
        source: { path: name, ...stated?.spec.source, repoURL },
      };
      const metadata = { ...application.metadata, annotations, ...stated?.metadata };
      return applyManifests(lab, JSON.stringify({ ...application, metadata, spec }));
    },
    sync: async (name, ...flags) => {
      const revision = (await git("rev-parse", "HEAD")).trim();
      const result = await app(
        "sync",
        name,
        "--prune",
        ...flags,
        `--revision=${revision}`,
        `--timeout=${patienceMs / 1000}`,
      );
      // The command also fails if a kept object remains to be pruned.
      if (!/^Phase: +Succeeded/m.test(result.stdout)) throw new Error(`${result.stdout}${result.stderr}`);
    },
    remove: async (name) => {
      outputOf(["argocd"], await app("delete", name, "--yes"));
      return inArgo("wait", `application.argoproj.io/${name}`, "--for=delete", `--timeout=${patienceMs / 1000}s`);
    },
  };
}
