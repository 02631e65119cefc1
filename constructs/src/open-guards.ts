// The undefined fields of an opaque filter without which Envoy lets more requests pass. Flags are not among them: an app
// that leaves one undefined means false, and so does Envoy.
import { camelCase, isFields, isPlain, partsOf, textAt, valueAt } from "./json.ts";

/**
 * Without the field, an `error` lets strangers in. A `warning` is for an optional restriction, which an app may well
 * leave undefined on purpose.
 */
export type Gap = { readonly severity: "error" | "warning"; readonly field: string };

export const isUnset = (value: unknown): boolean => value === undefined || value === null;

const error = (field: string): Gap => ({ severity: "error", field });
const warning = (field: string): Gap => ({ severity: "warning", field });

/** By the name of a filter, the fields that restrict it further. */
const restrictions: Readonly<Record<string, RegExp>> = {
  api_key_auth: /\.allowedClients$/,
  ext_authz:
    /\.(path(Prefix|Override)|withRequestBody|authorization(Request|Response)|headersToAdd|initialMetadata|(allowedUpstream|disallowed)Headers)$/,
  ext_proc: /\.(processingMode|(request|response)BodyMode|mutationRules|disallowExpression|allowedOverrideModes)$/,
  jwt_authn: /\.(audiences|subjects|maxLifetime)$/,
  local_ratelimit: /\.(filterEnforced|descriptors|rateLimits|hitsAddend)$/,
  ratelimit: /\.(rateLimits|limit|hitsAddend|failureModeDenyPercent)$/,
};

export function gapsInOpaque(typedConfig: unknown): readonly Gap[] {
  const type = textAt(typedConfig, "@type") ?? "";
  const isWrapped = type.endsWith(".TypedStruct");
  const inner = isWrapped ? (textAt(typedConfig, "type_url") ?? textAt(typedConfig, "typeUrl")) : type;
  const filter = /\.filters\.http\.(\w+)\./.exec(inner ?? "")?.[1] ?? "";
  const [config, field] = isWrapped
    ? [valueAt(typedConfig, "value"), "spec.typedConfig.value"]
    : [typedConfig, "spec.typedConfig"];
  const unset = partsOf(config, field).flatMap((part) => (isUnset(part.value) ? part.field : []));
  const matching = (pattern: RegExp | undefined) => unset.filter((each) => pattern?.test(camelCase(each)));
  return [
    // Without its numerator, the share of the requests that a filter checks is 0%.
    ...matching(/\.filter(Enabled|Enforced)\.defaultValue\.numerator$/).map(error),
    ...matching(restrictions[filter]).map(warning),
    ...(filter === "rbac" ? gapsInMatch(config, field) : []),
    ...(filter === "jwt_authn"
      ? [...matching(/\.providers\..+\.issuer$/).map(error), ...gapsInJwtRules(config, field)]
      : []),
  ];
}

/** The first of a message's fields with such a name, if it states some, and all are unset. */
function lacking(message: unknown, field: string, names: RegExp | undefined): readonly Gap[] {
  if (!isFields(message)) return [];
  const stated = Object.keys(message).filter((key) => names?.test(camelCase(key)));
  return stated.every((key) => isUnset(message[key])) ? stated.slice(0, 1).map((key) => error(`${field}.${key}`)) : [];
}

/** A rule without a requirement asks for no token, and neither does an empty requirement. */
function gapsInJwtRules(config: unknown, at: string): readonly Gap[] {
  return partsOf(config, at).flatMap(({ field, value }) => {
    const path = camelCase(field.slice(at.length));
    if (/(\.requires|\.requirements\[\d+\]|^\.requirementMap\.[^.]+)$/.test(path)) return lacking(value, field, /./);
    if (!/^\.rules\[\d+\]$/.test(path)) return [];
    const asksForToken = partsOf(value, "").some(
      (part) => /(provider|requirement)Name$/.test(camelCase(part.field)) && !isUnset(part.value),
    );
    return [
      ...lacking(value, field, /^require/),
      ...(asksForToken ? [] : gapsInMatch(valueAt(value, "match"), `${field}.match`)),
    ];
  });
}

/**
 * By the name of a message, the fields of which it needs one to refuse anything. A header without a value to match passes
 * with any value, an address without a length stands for all addresses, and a filter without rules passes all requests.
 */
const needed: readonly (readonly [message: RegExp, fields: RegExp])[] = [
  [/^(typedConfig|value|rbac)$/, /^(rbac|(shadow)?([rR]ules|[mM]atcher))$/],
  [/^(headers?|queryParameters)$/, /^(?!invert)\w+Match(Specifier)?$/],
  [/^authenticated$/, /^principalName$/],
  [/^(range|rangeMatch|destinationPortRange)$/, /^start$/],
  [/Ip$|^ranges$/, /^prefixLen$/],
];

/** Optional fields of what admits requests. The default `action` admits those whom a policy names. */
const narrowsAllowed = /^(action|headers|queryParameters|cookies)$/;
/** Optional fields of what denies requests. */
const widensDenied = /^(policies|end)$/;

/** `allows` says whether the requests that `message` matches pass. Each negation on the way turns that round. */
function gapsInMatch(message: unknown, field: string, allows = true): readonly Gap[] {
  if (Array.isArray(message)) return message.flatMap((item, at) => gapsInMatch(item, `${field}[${at}]`, allows));
  // The name of a policy is the user's, and says nothing about its message.
  const name = /\.policies\.[^[]*$/.test(field) ? "policy" : camelCase(field.replace(/^.*\.|\[\d+\]$/g, ""));
  if (!isFields(message) || !isPlain(message) || name.startsWith("shadow") || message["action"] === "LOG") return [];
  const isNegated =
    /^not(Id|Rule)$/.test(name) ||
    message["action"] === "DENY" ||
    (message["invertMatch"] ?? message["invert_match"] ?? message["invert"]) === true;
  const passes = allows !== isNegated;
  const isNarrowing = (key: string) =>
    name === "policies" ? !passes : (passes ? narrowsAllowed : widensDenied).test(camelCase(key));
  return [
    ...(passes ? lacking(message, field, needed.find(([names]) => names.test(name))?.[1]) : []),
    ...Object.entries(message).flatMap(([key, inner]) =>
      isUnset(inner) && isNarrowing(key) ? warning(`${field}.${key}`) : gapsInMatch(inner, `${field}.${key}`, passes),
    ),
  ];
}
