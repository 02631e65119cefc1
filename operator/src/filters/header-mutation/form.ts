import type { HeaderChanges, NamedValue, ParameterChanges } from "@gatewright/crd-types/config/v1";
import type { TypedForm } from "../kit/index.ts";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/header_mutation_filter */
export const form: TypedForm<"headerMutation"> = {
  field: "headerMutation",
  config: ({ request, response, queryParameters }) => ({
    "@type": "type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute",
    mutations: {
      ...(request && { requestMutations: headerMutations(request) }),
      ...(response && { responseMutations: headerMutations(response) }),
      ...(queryParameters && { queryParameterMutations: parameterMutations(queryParameters) }),
    },
  }),
  places: {
    "mutations.requestMutations": "request",
    "mutations.responseMutations": "response",
    "mutations.queryParameterMutations": "queryParameters",
  },
};

const headerMutations = ({ set = [], add = [], remove = [] }: HeaderChanges): readonly object[] => [
  ...remove.map((name) => ({ remove: name })),
  ...set.map((header) => append(header, "OVERWRITE_IF_EXISTS_OR_ADD")),
  ...add.map((header) => append(header, "APPEND_IF_EXISTS_OR_ADD")),
];

const append = ({ name, value }: NamedValue, appendAction: string) => ({
  append: { header: { key: name, value }, appendAction, ...(value === "" && { keepEmptyValue: true }) },
});

const parameterMutations = ({ set = [], remove = [] }: ParameterChanges): readonly object[] => [
  ...remove.map((name) => ({ remove: name })),
  ...set.map(({ name, value }) => ({
    append: { record: { key: name, value }, action: "OVERWRITE_IF_EXISTS_OR_ADD" },
  })),
];
