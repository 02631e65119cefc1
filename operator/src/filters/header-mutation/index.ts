import {
  HeaderMutationPerRouteSchema,
  HeaderMutationSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import {
  compareHeaders,
  describeChanges,
  type FilterReplay,
  type Formatter,
  formatterOf,
  mutateHeaders,
  unpack,
} from "../../core/replay/index.ts";
import { envoyFilter } from "../kit/index.ts";
import { form } from "./form.ts";
import { dropLateReads, mutationValueOf } from "./late-reads.ts";
import { prepareHeaderMutation } from "./prepare.ts";
import { warnOfRemoval } from "./removal-warning.ts";

const replay: FilterReplay = (config, request, isSecret) => {
  const { requestMutations = [], responseMutations = [] } = unpack(HeaderMutationSchema, config).mutations ?? {};
  const format: Formatter = isSecret ? () => undefined : formatterOf(request);
  const before = structuredClone(request);
  mutateHeaders(request.headers, requestMutations, format);
  const changes = [
    describeChanges(compareHeaders(before.headers, request.headers)),
    responseMutations.length > 0 && "changes response headers",
  ];
  return { text: changes.filter(Boolean).join("; ") || "changes no header" };
};

export const headerMutation = envoyFilter({
  name: "envoy.filters.http.header_mutation",
  does: "sets, adds and removes headers of requests and responses, and query parameters",
  reason: "changes headers and query parameters as a route may",
  byDefault: true,
  traits: { isInstant: true, changesMessages: true },
  perRoute: HeaderMutationPerRouteSchema,
  prepare: prepareHeaderMutation,
  withoutLateReads: dropLateReads,
  requestFormatsOf: ({ mutations }) => [
    ...(mutations?.requestMutations ?? []).map(mutationValueOf),
    ...(mutations?.queryParameterMutations ?? []).flatMap(({ append }) => {
      const { kind } = append?.record?.value ?? {};
      return kind?.case === "stringValue" ? kind.value : [];
    }),
  ],
  remarkOn: warnOfRemoval,
  form,
  replay,
});
