import {
  RateLimit_Action_GenericKeySchema,
  RateLimit_Action_HeaderValueMatchSchema,
  RateLimit_Action_QueryParameterValueMatchSchema,
  RateLimit_Action_RemoteAddressMatchSchema,
  RateLimit_ActionSchema,
  RateLimit_HitsAddendSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { checkEach, checkFormatString, type MessageCheck } from "./checks.ts";

/** Validates the actions that build the descriptors of local and global rate limits. */
export const descriptorChecks: readonly MessageCheck[] = [
  checkEach(RateLimit_HitsAddendSchema, ({ number, format }, report) => {
    if ((number === undefined) === (format === "")) report([], "needs exactly one of: number, format");
    else if (format !== "" && !/^%[^%]+%$/.test(format))
      report(["format"], "must be a single variable, such as %REQ(x-cost)%");
    else checkFormatString(format, ["format"], report);
  }),
  ...[
    RateLimit_Action_GenericKeySchema,
    RateLimit_Action_HeaderValueMatchSchema,
    RateLimit_Action_QueryParameterValueMatchSchema,
    RateLimit_Action_RemoteAddressMatchSchema,
  ].map((schema) =>
    checkEach(schema, ({ descriptorValue }, report) =>
      checkFormatString(descriptorValue, ["descriptor_value"], report),
    ),
  ),
  checkEach(RateLimit_ActionSchema, ({ actionSpecifier }, report) => {
    if (actionSpecifier.case === "dynamicMetadata") report(["dynamic_metadata"], "is deprecated; use metadata");
  }),
];

/** The end of a message about a field that people miss when they paste only one patch of an EnvoyFilter. */
export const routePatchHint =
  "; if you paste an EnvoyFilter, take that field from its patch for a route or virtual host";
