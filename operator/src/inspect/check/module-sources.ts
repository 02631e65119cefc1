import type { MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import { allowsPlainHttp } from "../../core/lib/index.ts";
import { databaseField, databaseSecretProblems, databasesNamedBy, providersOf } from "../../gatewayapi/index.ts";
import type { Reporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

type Source = { readonly url?: string; readonly sha256?: string };
type Fetch = NonNullable<NonNullable<MeshConfigSpec["modules"]>["fetch"]>;

/**
 * Matches hosts that probably have no TLS: no public CA issues certificates for such names and addresses, and these
 * ports rarely have it.
 */
const likelyPlain = /^([^.]+|[\d.]+|.*\.(svc|local|internal|lan|localhost|test))(:\d+)?$|:(80|5000)$/;

/**
 * Warns of modules, GeoIP databases or JWT keys that seem to come over plain HTTP, unless a MeshConfig in the files
 * allows that for their host.
 */
export function tellModuleSources({ store: { objects }, filters }: Translated, reporter: Reporter): void {
  const modules = [...objects.MeshConfig.keys()].map(
    (key) => [key, objects.MeshConfig.get(key)?.spec?.modules] as const,
  );

  function tell(
    kind: string,
    key: string,
    field: string,
    source: Source | undefined,
    policies: readonly Fetch[],
  ): void {
    const message = source && concernOf(source, policies);
    if (message) reporter.tell({ kind, key, field: `${field}.url`, rule: "plain-http", severity: "warning", message });
  }

  const policies = modules.flatMap(([, each]) => each?.fetch ?? []);
  for (const key of objects.TrafficExtension.keys())
    for (const form of ["wasm", "dynamicModule"] as const)
      tell("TrafficExtension", key, `spec.${form}`, objects.TrafficExtension.get(key)?.spec[form], policies);
  for (const [key, { registered = [], fetch = {} } = {}] of modules)
    for (const [index, module] of registered.entries())
      tell("MeshConfig", key, `spec.modules.registered[${index}]`, module, [fetch]);
  for (const [key, { fetch = {} } = {}] of modules)
    for (const [kind, database] of databasesNamedBy(objects.MeshConfig.get(key)))
      tell("MeshConfig", key, databaseField(kind), database, [fetch]);
  for (const key of filters.keys())
    for (const { field, order, backend } of providersOf(filters.get(key))) {
      const message = backend === undefined && keysConcernOf(order.keysUrl ?? order.issuer ?? "", policies);
      const at = `${field}.${order.keysUrl === undefined ? "issuer" : "keysURL"}`;
      if (message)
        reporter.tell({ kind: "HTTPFilter", key, field: at, rule: "plain-http", severity: "warning", message });
    }
}

/**
 * Reports the Secrets of GeoIP databases that are missing or lack an entry. Secrets in `assumed` are skipped: they are
 * stand-ins, made up for another reference.
 */
export function tellDatabaseSecrets({ store }: Translated, reporter: Reporter, assumed: ReadonlySet<string>): void {
  for (const key of store.objects.MeshConfig.keys()) {
    const mesh = store.objects.MeshConfig.get(key);
    for (const problem of mesh ? databaseSecretProblems(mesh, store) : [])
      if (!assumed.has(`Secret ${problem.subject?.key}`)) reporter.tellProblem("MeshConfig", key, problem);
  }
}

function keysConcernOf(text: string, policies: readonly Fetch[]): string | undefined {
  const url = URL.parse(text);
  const named = policies.flatMap(({ insecureHosts = [] }) => insecureHosts).filter((host) => host !== "*");
  if (url?.protocol !== "http:" || allowsPlainHttp(url, named)) return undefined;
  return `keys are not fetched over plain HTTP: use https or backendRef, or add ${url.host} to spec.modules.fetch.insecureHosts of the MeshConfig`;
}

function concernOf({ url = "", sha256 }: Source, policies: readonly Fetch[]): string | undefined {
  const [, scheme = "oci", host = ""] = /^(?:(\w+):\/\/)?(?:[^/@]*@)?([^/]*)/.exec(url.toLowerCase()) ?? [];
  const server = URL.parse(`http://${host}`);
  const insecureHosts = policies.flatMap((policy) => policy.insecureHosts ?? []);
  if (server === null || allowsPlainHttp(server, insecureHosts)) return undefined;
  const advice = `add ${host} to spec.modules.fetch.insecureHosts of the MeshConfig`;
  if (scheme === "http" && !sha256) return `plain HTTP without sha256 is rejected: set sha256, or ${advice}`;
  // In an image's name, a first part without dot or port is a user of Docker Hub, and no registry.
  const isRegistry = scheme === "oci" && /[.:]/.test(host) && url.replace("://", "").includes("/");
  if (!isRegistry || !likelyPlain.test(host) || policies.some(({ caCertificates }) => caCertificates)) return undefined;
  return `if this registry has no TLS, the pull fails: ${advice}`;
}
