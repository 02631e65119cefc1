// Checks the download sources of modules, GeoIP databases and JWKS, for plain HTTP and for missing Secrets.
import type { MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import { allowsPlainHttp } from "../../core/lib/index.ts";
import { databaseField, databaseSecretProblems, geoIpDatabasesOf, providersOf } from "../../gatewayapi/index.ts";
import type { FindingReporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

type ModuleUrl = { readonly url?: string; readonly sha256?: string };
type FetchRules = NonNullable<NonNullable<MeshConfigSpec["modules"]>["fetch"]>;

/**
 * Matches hosts that probably have no TLS: no public CA issues certificates for such names and addresses, and these
 * ports rarely have it.
 */
const likelyPlainHttpHost = /^([^.]+|[\d.]+|.*\.(svc|local|internal|lan|localhost|test))(:\d+)?$|:(80|5000)$/;

/** Warns of sources that seem to use plain HTTP, unless a MeshConfig in the files allows that for their host. */
export function reportPlainHttpSources({ store: { objects }, filters }: Translated, reporter: FindingReporter): void {
  const modules = [...objects.MeshConfig.keys()].map(
    (key) => [key, objects.MeshConfig.get(key)?.spec?.modules] as const,
  );

  function report(
    kind: string,
    key: string,
    field: string,
    source: ModuleUrl | undefined,
    policies: readonly FetchRules[],
  ): void {
    const message = source && moduleUrlWarning(source, policies);
    if (message)
      reporter.report({ kind, key, field: `${field}.url`, rule: "plain-http", severity: "warning", message });
  }

  const policies = modules.flatMap(([, each]) => each?.fetch ?? []);
  for (const key of objects.TrafficExtension.keys())
    for (const moduleType of ["wasm", "dynamicModule"] as const)
      report(
        "TrafficExtension",
        key,
        `spec.${moduleType}`,
        objects.TrafficExtension.get(key)?.spec[moduleType],
        policies,
      );
  for (const [key, { registered = [], fetch = {} } = {}] of modules)
    for (const [index, module] of registered.entries())
      report("MeshConfig", key, `spec.modules.registered[${index}]`, module, [fetch]);
  for (const [key, { fetch = {} } = {}] of modules)
    for (const [kind, database] of geoIpDatabasesOf(objects.MeshConfig.get(key)))
      report("MeshConfig", key, databaseField(kind), database, [fetch]);
  for (const key of filters.keys())
    for (const { field, fetchSpec, backend } of providersOf(filters.get(key))) {
      const message = backend === undefined && jwksUrlWarning(fetchSpec.keysUrl ?? fetchSpec.issuer ?? "", policies);
      const at = `${field}.${fetchSpec.keysUrl === undefined ? "issuer" : "keysURL"}`;
      if (message)
        reporter.report({ kind: "HTTPFilter", key, field: at, rule: "plain-http", severity: "warning", message });
    }
}

/**
 * Reports the Secrets of GeoIP databases that are missing or lack an entry. Secrets in `assumed` are skipped: they are
 * stubs, made up for another reference.
 */
export function reportDatabaseSecrets(
  { store }: Translated,
  reporter: FindingReporter,
  assumed: ReadonlySet<string>,
): void {
  for (const key of store.objects.MeshConfig.keys()) {
    const mesh = store.objects.MeshConfig.get(key);
    for (const problem of mesh ? databaseSecretProblems(mesh, store) : [])
      if (!assumed.has(`Secret ${problem.subject?.key}`)) reporter.reportProblem("MeshConfig", key, problem);
  }
}

function jwksUrlWarning(text: string, policies: readonly FetchRules[]): string | undefined {
  const url = URL.parse(text);
  const explicitHosts = policies.flatMap(({ insecureHosts = [] }) => insecureHosts).filter((host) => host !== "*");
  if (url?.protocol !== "http:" || allowsPlainHttp(url, explicitHosts)) return undefined;
  return `keys are not fetched over plain HTTP: use https or backendRef, or add ${url.host} to spec.modules.fetch.insecureHosts of the MeshConfig`;
}

function moduleUrlWarning({ url = "", sha256 }: ModuleUrl, policies: readonly FetchRules[]): string | undefined {
  const [, scheme = "oci", host = ""] = /^(?:(\w+):\/\/)?(?:[^/@]*@)?([^/]*)/.exec(url.toLowerCase()) ?? [];
  const server = URL.parse(`http://${host}`);
  const insecureHosts = policies.flatMap((policy) => policy.insecureHosts ?? []);
  if (server === null || allowsPlainHttp(server, insecureHosts)) return undefined;
  const advice = `add ${host} to spec.modules.fetch.insecureHosts of the MeshConfig`;
  if (scheme === "http" && !sha256) return `plain HTTP without sha256 is rejected: set sha256, or ${advice}`;
  // In an image's name, a first part without dot or port is a user of Docker Hub, and no registry.
  const isRegistry = scheme === "oci" && /[.:]/.test(host) && url.replace("://", "").includes("/");
  if (!isRegistry || !likelyPlainHttpHost.test(host) || policies.some(({ caCertificates }) => caCertificates))
    return undefined;
  return `if this registry has no TLS, the pull fails: ${advice}`;
}
