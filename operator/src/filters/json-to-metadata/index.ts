import {
  type JsonToMetadata_KeyValuePair,
  JsonToMetadata_RuleSchema,
  JsonToMetadataSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/json_to_metadata/v3/json_to_metadata_pb";
import { replayNoEffect } from "../../core/replay/index.ts";
import { checkEach, envoyFilter, includesMetadataEntry } from "../kit/index.ts";

const lacksValue = (pair: JsonToMetadata_KeyValuePair | undefined): boolean =>
  pair !== undefined && pair.valueType.case !== "value";

const name = "envoy.filters.http.json_to_metadata";

export const jsonToMetadata = envoyFilter({
  name,
  does: "copies values of a JSON body to metadata, for access logs and other filters",
  reason: "a route may make the proxy hold large bodies in memory",
  traits: { reselectsRoute: true, writesMetadata: true },
  perRoute: JsonToMetadataSchema,
  setsMetadata: ({ requestRules }, entry) =>
    (requestRules?.rules ?? []).some(({ onPresent, onMissing, onError }) =>
      includesMetadataEntry(name, [onPresent, onMissing, onError], entry),
    ),
  checks: [
    checkEach(JsonToMetadataSchema, ({ requestRules, responseRules }, report) => {
      if (requestRules === undefined && responseRules === undefined)
        report([], "needs requestRules or responseRules", "MissingField");
    }),
    checkEach(JsonToMetadata_RuleSchema, ({ onPresent, onMissing, onError }, report) => {
      if (onPresent === undefined && onMissing === undefined) report([], "needs onPresent or onMissing");
      if (lacksValue(onMissing)) report(["on_missing"], "needs a value");
      if (lacksValue(onError)) report(["on_error"], "needs a value");
    }),
  ],
  replay: replayNoEffect,
});
