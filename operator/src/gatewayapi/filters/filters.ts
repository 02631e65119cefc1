// Translates every HTTPFilter to its Envoy config, with its Secrets, identity providers and servers resolved.
import { createHmac } from "node:crypto";
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { acknowledgedBy } from "@gatewright/crd-types/internal";
import { fieldsOf } from "../../core/lib/index.ts";
import { objectKey } from "../../core/kubernetes-facts/index.ts";
import { moduleConfigOf } from "../../core/ir/index.ts";
import { unreadFieldsOf } from "../../core/store/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { extensionFilterNames, knownFilters, traitsOfName, typedForms } from "../../filters/index.ts";
import { type Grants, objectRejectionOf, overrideProblem, overrideTestFailure } from "../refs/index.ts";
import { type BackendReader, backendResolverFor } from "../backends/index.ts";
import type { ExtensionCheck, TranslationInputs } from "../inputs.ts";
import type { Problem } from "../problem.ts";
import type { FilterView } from "../views.ts";
import { connectionRoleOf, translateAddressList } from "./address-lists.ts";
import { translateExceptions } from "./exceptions.ts";
import { parseForm } from "./form.ts";
import type { FilterInputs } from "./fetch-authorities.ts";
import { withJwksFallback } from "./key-servers.ts";
import { translateWithVariants } from "./limit-variants.ts";
import { enforceProviderQuota, withProviders } from "./providers.ts";
import type { RateLimitService } from "./rate-limit-service.ts";
import { createServerResolver } from "./servers.ts";
import { withUrlServer } from "./url-server.ts";
import { redactSecretMessage } from "./values-from.ts";
import { createValueReader, type RecordingValueReader } from "./values.ts";

/** Unused filters are validated too, for their status. The class's allow-list is checked for each rule or listener. */
export function createFilters(
  graph: Graph,
  inputs: FilterInputs,
  grants: Grants,
  readBackend: BackendReader,
  rateLimitService: RateLimitService,
): Table<FilterView> {
  const { store, quarantine, checkExtension } = inputs;
  const serversOf = createServerResolver(grants, readBackend, rateLimitService);
  const translatedFilters = graph.map("statedFilters", {
    from: store.objects.HTTPFilter,
    compute: (filter, key): FilterView => {
      const unread = unreadFieldsOf(filter);
      if (unread.length > 0) return invalid("Invalid", ...unread.map(({ field, message }) => ({ field, message })));
      const rejection = objectRejectionOf(quarantine, "HTTPFilter", filter);
      if (rejection !== undefined)
        return invalid("Rejected", { message: `Envoy rejected the configuration: ${rejection}` });
      const { namespace = "" } = filter.metadata;
      const values = withProviders(createValueReader(store.objects, grants, namespace), {
        namespace,
        resolve: backendResolverFor({ group: "config.aether.io", kind: "HTTPFilter", namespace }, grants, readBackend),
        states: inputs.providers,
      });
      const sessionKey = inputs.sessionKeys?.get("current") ?? inputs.settings.sessionKey;
      const translated = translateWithVariants(filter, (each) =>
        translateFilter(each, checkExtension, { ...values, sessionKey }),
      );
      const providers = values.uses.map((use) => withJwksFallback(key, use, inputs));
      const view = providers.length === 0 ? translated : { ...translated, providers };
      if (view.kind === "invalid") return view;
      const servers = moduleOverrideProblem(filter, inputs, grants) ?? serversOf(filter);
      if ("reason" in servers) return invalid(servers.reason, servers);
      const withServers = servers.length === 0 ? view : { ...view, servers };
      return withServers.kind === "valid" ? withUrlServer(key, withServers, inputs) : withServers;
    },
  });
  return enforceProviderQuota(graph, store.objects.HTTPFilter, translatedFilters);
}

function moduleOverrideProblem(
  { metadata: { namespace = "" }, spec: { moduleOverride } }: HTTPFilter,
  inputs: TranslationInputs,
  grants: Grants,
): Problem | undefined {
  if (moduleOverride === undefined) return undefined;
  const key = objectKey(moduleOverride.namespace ?? namespace, moduleOverride.name);
  const problem =
    overrideProblem(key, { kind: "HTTPFilter", namespace }, inputs, grants) ??
    overrideTestFailure(key, { config: moduleConfigOf(moduleOverride).text }, inputs);
  return problem && { ...problem, field: "spec.moduleOverride" };
}

const invalid = (reason: string, ...problems: readonly Omit<Problem, "reason">[]): FilterView => ({
  kind: "invalid",
  reason,
  problems,
});

const tokenRisks = ["any-audience", "public-issuer"] as const;

/** The annotation serves the opaque forms, which have no such field, and the previous release, which lacks one. */
function withForwarding<Config extends object>(config: Config, filter: Pick<HTTPFilter, "metadata" | "spec">): Config {
  const { basicAuth, apiKeyAuth } = filter.spec;
  const forwardsCredential =
    basicAuth?.forwardPassword ?? apiKeyAuth?.forwardKey ?? acknowledgedBy(filter).includes("forwarded-credential");
  return forwardsCredential ? { ...config, forwardsCredential } : config;
}

/** Each HTTPFilter has its own secret, so that the owner of a Gateway learns only those of the limits that it runs. */
function counterSecretOf(
  filter: string,
  { namespace, name }: HTTPFilter["metadata"],
  { sessionKey }: RecordingValueReader,
) {
  if (sessionKey === undefined || traitsOfName(filter).limit !== "global") return undefined;
  const digest = createHmac("sha256", sessionKey.reveal()).update(`counter of ${namespace}/${name}`).digest("hex");
  return { counterSecret: digest.slice(0, 24) };
}

const warningsOf = ({ warnings }: RecordingValueReader) => (warnings.length > 0 ? { warnings } : {});

function acknowledgementsOf(metadata: HTTPFilter["metadata"]) {
  const acknowledged = acknowledgedBy({ metadata });
  return acknowledged.length > 0 ? { acknowledged } : {};
}

/** Validates an HTTPFilter by itself, regardless of which classes allow it. */
export function translateFilter(
  { metadata, spec }: HTTPFilter,
  check: ExtensionCheck,
  values: RecordingValueReader,
): FilterView {
  const form = parseForm(spec, values);
  // An unresolved reference is reported alone, because it would cause misleading follow-up errors.
  const [unresolved] = values.problems;
  if (unresolved !== undefined)
    return invalid(
      unresolved.reason,
      ...values.problems.map(({ field = "spec", subject, message }) => ({
        field,
        ...(subject && { subject }),
        message,
      })),
    );
  if (form.kind === "problem") return invalid("Invalid", { field: form.field, message: form.message });
  const except = translateExceptions(spec, metadata.namespace);
  if ("message" in except) return invalid("Invalid", except);
  if (form.kind === "built-in") return { ...form, ...(except.length > 0 && { except }) };
  const { filter, typedConfig } = form.spec;
  const isAlwaysAllowed = form.typed && !traitsOfName(filter).runsCode;
  const acknowledged = tokenRisks.filter(
    (risk) => traitsOfName(filter).provides === "claims" && acknowledgedBy({ metadata }).includes(risk),
  );
  const valid = {
    kind: "valid",
    filter,
    scope: form.scope,
    ...(isAlwaysAllowed && { typed: true as const }),
    ...(except.length > 0 && { except }),
    ...(acknowledged.length > 0 && { acknowledged }),
    ...warningsOf(values),
  } as const;
  const secret = counterSecretOf(filter, metadata, values);
  if (form.typed && !knownFilters.has(filter))
    return { ...valid, config: secret ? { ...fieldsOf(typedConfig), ...secret } : typedConfig };
  const result = check({ ...form.spec, ...acknowledgementsOf(metadata) }, extensionFilterNames);
  if (result.kind === "invalid") {
    const reason = result.problems.some((problem) => problem.reason === "NotAllowed") ? "NotAllowed" : "Invalid";
    const problems = result.problems.map(({ path, message, reason: cause }) => {
      const field = `spec.${form.authorsPath(path)}`;
      const isOfName = cause === "UnknownField" || cause === "MissingField";
      return { field, message: isOfName ? message : redactSecretMessage(spec.valuesFrom ?? [], field, message) };
    });
    return invalid(reason, ...problems);
  }
  const addressList = spec.rbac && connectionRoleOf(spec) === "list" && translateAddressList(spec.rbac, except);
  const config = withForwarding({ ...result.config, ...secret }, { metadata, spec });
  const consumes = typedForms(spec)[0]?.consumes;
  return {
    ...valid,
    config: consumes ? { ...config, consumes } : config,
    ...(addressList && { addressList }),
  };
}
