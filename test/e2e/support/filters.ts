// Short forms of HTTPFilters, and of rules that refer to them.
import { greeterDescriptors } from "../../../operator/src/xds/extension/testing/grpc-cases.ts";
import { manifestText } from "../../support/manifest.ts";
import { classWith } from "./manifests.ts";

const type = "type.googleapis.com/envoy.extensions.filters.http";

export type FilterOptions = {
  readonly targets?: readonly (string | { readonly name: string; readonly sectionName: string })[];
  readonly scope?: "route" | "chain";
  readonly created?: string;
};

/** An HTTPFilter in team-a; `config` is that of `<filter>.v3.<message>`. */
export const httpFilter = (
  name: string,
  [filter, message, config]: readonly [filter: string, message: string, config: object],
  { targets, scope, created }: FilterOptions = {},
): string =>
  manifestText(
    "HTTPFilter",
    { name, namespace: "team-a", ...(created !== undefined && { creationTimestamp: created }) },
    {
      spec: {
        filter: `envoy.filters.http.${filter}`,
        typedConfig: { "@type": `${type}.${filter}.v3.${message}`, ...config },
        ...(targets && {
          targetRefs: targets.map((target) => (typeof target === "string" ? { name: target } : target)),
        }),
        ...(scope && { scope }),
      },
    },
  );

/** An HTTPFilter in team-a with a typed form. */
export const typedFilter = (name: string, spec: object): string =>
  manifestText("HTTPFilter", { name, namespace: "team-a" }, { spec });

const overwrite = "OVERWRITE_IF_EXISTS_OR_ADD";

/** Sets a header on requests and on responses. */
export const stamp = (header: string, value: string) => {
  const mutations = [{ append: { header: { key: header, value }, appendAction: overwrite } }];
  return [
    "header_mutation",
    "HeaderMutationPerRoute",
    { mutations: { requestMutations: mutations, responseMutations: mutations } },
  ] as const;
};

/** Answers 403 unless the request has the header, with the value 1. */
export const guard = (header: string) =>
  [
    "rbac",
    "RBACPerRoute",
    {
      rbac: {
        rules: {
          action: "ALLOW",
          policies: {
            some: {
              permissions: [{ header: { name: header, stringMatch: { exact: "1" } } }],
              principals: [{ any: true }],
            },
          },
        },
      },
    },
  ] as const;

/** Passes all checks but those of Envoy's own code. */
export const brokenGuard = [
  "rbac",
  "RBACPerRoute",
  { rbac: { rules: { action: "ALLOW", policies: { none: { permissions: [], principals: [{ any: true }] } } } } },
] as const;

/** The rules of a route, as `httpRoute` takes them. */
export const rules = (...stated: readonly object[]): string => `  rules: ${JSON.stringify(stated)}`;

export const atPath = (path: string) => ({ matches: [{ path: { value: path } }] });

/** The GatewayClass `gatewright`, with a MeshConfig that allows these filters. */
export const allowingClass = (allowed: readonly string[], more = {}): string =>
  classWith({ extensionFilters: { allowed }, ...more });

/** Passes all our checks; Envoy cannot parse the path template. */
export const badTemplate = [
  "grpc_json_transcoder",
  "GrpcJsonTranscoder",
  {
    protoDescriptorBin: greeterDescriptors("/hello/{name"),
    services: ["greet.Greeter"],
    matchIncomingRequestRoute: true,
  },
] as const;
