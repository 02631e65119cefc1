// Translates an HTTPFilter's `headerMutation` to Envoy's `header_mutation`, and warns of entries that it ignores.
import type { HeaderChanges, NamedValue, ParameterChanges } from "@gatewright/crd-types/config/v1";
import { ignoredHeaderWarning, literalGroupWarning } from "../../core/envoy-facts/index.ts";
import type { FormProblem, FormWarning, TypedForm } from "../kit/index.ts";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/header_mutation_filter */
export const form: TypedForm<"headerMutation"> = {
  field: "headerMutation",
  warnings: ({ request = {}, response = {} }) => [
    ...ignoredEntries(request, "request"),
    ...ignoredEntries(response, "response"),
    ...literalWarnings(request, "request"),
    ...literalWarnings(response, "response"),
  ],
  config: ({ request, response, queryParameters }) => ({
    "@type": "type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute",
    mutations: {
      ...(request && { requestMutations: headerMutations(request, "request") }),
      ...(response && { responseMutations: headerMutations(response, "response") }),
      ...(queryParameters && { queryParameterMutations: parameterMutations(queryParameters) }),
    },
  }),
  fieldMap: {
    "mutations.requestMutations": "request",
    "mutations.responseMutations": "response",
    "mutations.queryParameterMutations": "queryParameters",
  },
};

type MessageDirection = "request" | "response";

/** The changes, in the order in which they apply. */
const entriesOf = ({ set = [], add = [], remove = [] }: HeaderChanges, direction: MessageDirection) => [
  ...remove.map((name, index) => ({
    field: `${direction}.remove[${index}]`,
    warning: ignoredHeaderWarning(name, "remove", direction),
    mutation: { remove: name },
  })),
  ...(["set", "add"] as const).flatMap((list) =>
    ({ set, add })[list].map((header, index) => ({
      field: `${direction}.${list}[${index}].name`,
      warning: ignoredHeaderWarning(header.name, list, direction),
      mutation: append(header, list === "set" ? "OVERWRITE_IF_EXISTS_OR_ADD" : "APPEND_IF_EXISTS_OR_ADD"),
    })),
  ),
];

const headerMutations = (changes: HeaderChanges, direction: MessageDirection): readonly object[] =>
  entriesOf(changes, direction).flatMap(({ warning, mutation }) => (warning === undefined ? [mutation] : []));

const ignoredEntries = (changes: HeaderChanges, direction: MessageDirection): readonly FormProblem[] =>
  entriesOf(changes, direction).flatMap(({ field, warning }) =>
    warning === undefined ? [] : [{ field, message: warning }],
  );

const literalWarnings = (changes: HeaderChanges, direction: MessageDirection): readonly FormWarning[] =>
  (["set", "add"] as const).flatMap((list) =>
    (changes[list] ?? []).flatMap(({ value }, index) => {
      const message = literalGroupWarning(value);
      return message === undefined
        ? []
        : { field: `${direction}.${list}[${index}].value`, message, rule: "literal-variable" };
    }),
  );

const append = ({ name, value }: NamedValue, appendAction: string) => ({
  append: { header: { key: name, value }, appendAction, ...(value === "" && { keepEmptyValue: true }) },
});

const parameterMutations = ({ set = [], remove = [] }: ParameterChanges): readonly object[] => [
  ...remove.map((name) => ({ remove: name })),
  ...set.map(({ name, value }) => ({
    append: { record: { key: name, value }, action: "OVERWRITE_IF_EXISTS_OR_ADD" },
  })),
];
