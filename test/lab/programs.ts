// The lab's programs. Versions are pinned by the go.mod of the folder that each comes from.
import path from "node:path";
import { goBuildFlags, goEnvironment } from "../../codegen/src/go/go.ts";

export type GoProgram = {
  readonly name: string;
  /** Folder with the Go module. */
  readonly module: string;
  /** The package to build, from this module or a dependency. */
  readonly package: string;
  /** Set if the sources in the folder are compiled, not only those of modules that it requires. */
  readonly own?: true;
  /** Set if the program is a compiled test. */
  readonly test?: true;
  readonly flags: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** About how long it takes on two cores when nothing of it has been compiled before. */
  readonly coldMinutes: number;
};

const folder = (name: string) => path.join(import.meta.dirname, name);

// Without these a server says that it is v0.0.0, and kubectl refuses to compare versions.
export const kubernetesVersion = { gitVersion: "v1.38.0-rc.0", gitMajor: "1", gitMinor: "38" };

const versionFlags = ["k8s.io/component-base/version", "k8s.io/client-go/pkg/version"].flatMap((module) =>
  Object.entries(kubernetesVersion).map(([name, value]) => `-X ${module}.${name}=${value}`),
);

const kubernetes = <Name extends string>(name: Name, coldMinutes: number) => ({
  name,
  module: folder("kubernetes"),
  package: `k8s.io/kubernetes/cmd/${name}`,
  flags: [`-ldflags=-s -w ${versionFlags.join(" ")}`],
  environment: goEnvironment,
  coldMinutes,
});

const meshEcho = <Name extends string>(name: Name) => ({
  name: `echo-${name}` as const,
  module: folder("echo-advanced"),
  package: `istio.io/istio/pkg/test/echo/cmd/${name}`,
  flags: ["-ldflags=-s -w", ...goBuildFlags],
  environment: goEnvironment,
  coldMinutes: 1,
});

/** kube-apiserver is first, because the others reuse its compiled packages. */
export const kubernetesServers = [
  kubernetes("kube-apiserver", 11),
  kubernetes("kube-controller-manager", 4),
  kubernetes("kube-scheduler", 1),
  kubernetes("kube-proxy", 1),
] as const;

/** The programs of `lab up`. */
export const labPrograms = [
  ...kubernetesServers,
  kubernetes("kubectl", 1),
  { ...kubernetes("kubectl-server", 1), package: "./kubectl-server", own: true },
  {
    name: "etcd",
    module: folder("etcd"),
    package: "go.etcd.io/etcd/server/v3",
    flags: ["-ldflags=-s -w"],
    environment: goEnvironment,
    coldMinutes: 2,
  },
  {
    name: "node",
    module: folder("node"),
    package: ".",
    own: true,
    flags: ["-ldflags=-s -w", ...goBuildFlags],
    environment: goEnvironment,
    coldMinutes: 4,
  },
  {
    name: "echo-basic",
    module: folder("echo-basic"),
    package: "sigs.k8s.io/gateway-api-conformance-images/echo-basic",
    flags: ["-ldflags=-s -w"],
    environment: goEnvironment,
    coldMinutes: 1,
  },
  meshEcho("server"),
  meshEcho("client"),
] as const satisfies readonly GoProgram[];

/** Helm, for the chart's tests. `npm run conformance -- --prepare` builds it. */
export const helmProgram = {
  name: "helm",
  module: folder("helm"),
  package: "helm.sh/helm/v4/cmd/helm",
  // With the conformance suite's flags and versions of libraries, so that Go compiles Kubernetes' client once for both.
  flags: ["-ldflags=-s -w", ...goBuildFlags],
  environment: goEnvironment,
  coldMinutes: 4,
} as const satisfies GoProgram;

/** envoyproxy/ratelimit, for the tests of `globalRateLimit`, which build it. */
export const rateLimitProgram = {
  name: "ratelimit",
  module: folder("ratelimit"),
  package: "github.com/envoyproxy/ratelimit/src/service_cmd",
  flags: ["-ldflags=-s -w"],
  environment: goEnvironment,
  coldMinutes: 2,
} as const satisfies GoProgram;

/** Flagger, for `npm run test:controllers`, which builds it. It does not compile with the libraries of the lab's Kubernetes. */
export const flaggerProgram = {
  name: "flagger",
  module: folder("flagger"),
  package: "github.com/fluxcd/flagger/cmd/flagger",
  flags: ["-ldflags=-s -w"],
  environment: goEnvironment,
  coldMinutes: 4,
} as const satisfies GoProgram;

/** Flux's libraries as a command, for `npm run test:gitops`, which builds it. */
export const fluxProgram = {
  name: "flux",
  module: folder("flux"),
  package: ".",
  own: true,
  flags: ["-ldflags=-s -w", ...goBuildFlags],
  environment: goEnvironment,
  coldMinutes: 4,
} as const satisfies GoProgram;

const addon = <Name extends string>(name: Name) => ({
  name,
  module: folder("addons"),
  package: `./${name}`,
  own: true as const,
  flags: ["-ldflags=-s -w"],
  environment: goEnvironment,
  coldMinutes: 4,
});

/** For `npm run test:controllers`, which builds them. */
export const certManagerProgram = addon("cert-manager") satisfies GoProgram;
export const externalDnsProgram = addon("external-dns") satisfies GoProgram;

/** Paths of the lab's programs by name. */
export type LabPrograms = Readonly<Record<(typeof labPrograms)[number]["name"], string>>;
