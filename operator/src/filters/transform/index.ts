// Defines Envoy's `transform`, which edits JSON bodies, as an HTTPFilter. Lua scripts clean the headers that it sets.
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import type { HeaderMutation } from "@gatewright/crd-types/proto/envoy/config/common/mutation_rules/v3/mutation_rules_pb";
import { HeaderValueOption_HeaderAppendAction as Action } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import {
  BodyTransformation_TransformAction as BodyAction,
  BodyTransformationSchema,
  type Transformation,
  TransformationSchema,
  TransformConfigSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/transform/v3/transform_pb";
import { type FilterReplay, replayNoEffect, unpack } from "../../core/replay/index.ts";
import {
  buildScript,
  checkEach,
  checkHeaderValues,
  envoyFilter,
  headersChangedBy,
  luaFiles,
  reroutingUnsupportedMessage,
  routeBufferBytes,
} from "../kit/index.ts";

/**
 * The headers that these mutations overwrite. Envoy transforms only requests with a JSON body, so the client's values
 * are removed first. Otherwise they would reach the backend in a request without JSON.
 */
const overwrittenHeadersOf = (mutations: readonly HeaderMutation[]): readonly string[] =>
  headersChangedBy(
    mutations.filter(
      ({ action }) => action.case === "append" && action.value.appendAction === Action.OVERWRITE_IF_EXISTS_OR_ADD,
    ),
  );

const formatStringsIn = (encoded: Uint8Array): string => Buffer.from(encoded).toString("latin1").replaceAll("%%", "");

const readsResponse = (transformation: Transformation): boolean =>
  formatStringsIn(toBinary(TransformationSchema, transformation)).includes("%RESPONSE_BODY(");

/**
 * The field of a transformation that re-serializes a body's numbers. A header that copies just one member does not
 * count, because `clean-headers.lua` corrects it.
 */
function numberRewritingField({ bodyTransformation: body, headersMutations }: Transformation): string | undefined {
  if (body?.action === BodyAction.MERGE) return "bodyTransformation.action: MERGE writes each number of the body";
  if (body && formatStringsIn(toBinary(BodyTransformationSchema, body)).includes("_BODY("))
    return "bodyTransformation writes each number that it copies";
  const values = headersMutations.map(({ action }) => (action.case === "append" && action.value.header?.value) || "");
  const index = values.findIndex((value) => value.includes("_BODY(") && !/^%[^%]*%$/.test(value));
  return index === -1 ? undefined : `headersMutations[${index}] writes each number that it copies`;
}

const floatWarning =
  "as a float: 100000 becomes 1e+05, which strict parsers refuse as an integer, and integers beyond 2^53 lose digits";

const cleanSource = luaFiles("transform/clean-headers.lua");

type Transformations = Readonly<Record<"request" | "response", Transformation | undefined>>;

/**
 * The script on one side of the filter. Responses pass filters in reverse order, so each script prepares the message
 * that has not reached the filter yet, and cleans the one that has.
 */
function buildCleanupScript(side: "before" | "after", transformations: Transformations) {
  const [ahead, behind] = side === "before" ? (["request", "response"] as const) : (["response", "request"] as const);
  const mutations = transformations[behind]?.headersMutations ?? [];
  const names = headersChangedBy(mutations.filter(({ action }) => action.case === "append"));
  const context = { ...(transformations[ahead] && { ahead }), ...(names.length > 0 && { [behind]: [...names] }) };
  return Object.keys(context).length === 0 ? {} : { [side]: [buildScript(`clean_${behind}`, cleanSource, context)] };
}

const replay: FilterReplay = (config, request) => {
  const { requestTransformation, responseTransformation } = unpack(TransformConfigSchema, config);
  const names = headersChangedBy(requestTransformation?.headersMutations ?? []).map((name) => name.toLowerCase());
  const isJson = request.headers
    .get("content-type")
    ?.some((type) => type?.toLowerCase().includes("application/json") !== false);
  if (isJson) for (const name of names) request.headers.set(name, [undefined]);
  const changes = [
    isJson && requestTransformation?.bodyTransformation && "changes the request's JSON body",
    isJson && names.length > 0 && `changes ${names.join(", ")} by the request's JSON body`,
    responseTransformation && "changes JSON responses",
  ];
  return { text: changes.filter(Boolean).join("; ") || "leaves the request as it is" };
};

export const transform = envoyFilter({
  name: "envoy.filters.http.transform",
  does: "changes JSON bodies of requests and responses, and sets headers from them",
  reason: "a route may make the proxy parse large bodies, and multiply their size",
  traits: {
    keepsPath: true,
    changesMessages: true,
    readsLate: true,
    skipsOwnAnswers: true,
    bufferBytes: routeBufferBytes,
  },
  perRoute: TransformConfigSchema,
  formatsBodies: true,
  prepare: ({ requestTransformation: request, responseTransformation: response }) => {
    const mutations = request?.headersMutations ?? [];
    return {
      changedHeaders: headersChangedBy(mutations),
      identityHeaders: { sets: overwrittenHeadersOf(mutations), reads: [] },
      ...buildCleanupScript("before", { request, response }),
      ...buildCleanupScript("after", { request, response }),
    };
  },
  checks: [
    checkEach(TransformConfigSchema, (config, report) => {
      if ((config.requestTransformation ?? config.responseTransformation) === undefined)
        report([], "needs requestTransformation or responseTransformation", "MissingField");
      if (config.requestTransformation && readsResponse(config.requestTransformation))
        report(["request_transformation"], "may not have %RESPONSE_BODY%, which is always empty there", "NotSupported");
      if (config.clearRouteCache) report(["clear_route_cache"], reroutingUnsupportedMessage, "NotSupported");
      if (config.clearClusterCache) report(["clear_cluster_cache"], reroutingUnsupportedMessage, "NotSupported");
    }),
    checkEach(TransformationSchema, ({ headersMutations, bodyTransformation }, report) => {
      if (headersMutations.length === 0 && bodyTransformation === undefined)
        report([], "needs headersMutations or bodyTransformation", "MissingField");
      for (const [index, { action }] of headersMutations.entries())
        if (action.case === "removeOnMatch")
          report(
            ["headers_mutations", index, "remove_on_match"],
            "is not supported; use header_mutation",
            "NotSupported",
          );
    }),
    checkEach(BodyTransformationSchema, ({ bodyFormat }, report) =>
      checkHeaderValues({ content_type: bodyFormat?.contentType ?? "" }, (path, ...rest) =>
        report(["body_format", ...path], ...rest),
      ),
    ),
  ],
  remarkOn: ({ config }) => {
    const decoded = fromBinary(TransformConfigSchema, config.value);
    const [cause] = (["requestTransformation", "responseTransformation"] as const).flatMap((field) => {
      const writer = decoded[field] && numberRewritingField(decoded[field]);
      return writer === undefined ? [] : `${field}.${writer}`;
    });
    return cause === undefined ? undefined : ["numbers", `${cause} ${floatWarning}`];
  },
  replay,
  replays: { clean_request: replayNoEffect, clean_response: replayNoEffect },
});
