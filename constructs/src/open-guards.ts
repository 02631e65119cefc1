// Finds the fields of a raw Envoy filter (`typedConfig`) that an app has left undefined, and whose absence admits more
// requests: the gaps. Boolean fields do not count, since both the app and Envoy take undefined for false.
import { camelCase, isFields, isPlain, isUnset, partsOf, textAt, valueAt } from "./json.ts";

/**
 * With an `error`, the missing field lets unauthenticated clients in. A `warning` is for an optional restriction, which
 * an app may well leave undefined on purpose.
 */
export type Gap = { readonly severity: "error" | "warning"; readonly field: string };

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

/** The first of a message's fields whose name matches, if the message lists some and all of them are unset. */
function allUnset(message: unknown, field: string, names: RegExp | undefined): readonly Gap[] {
  if (!isFields(message)) return [];
  const stated = Object.keys(message).filter((key) => names?.test(camelCase(key)));
  return stated.every((key) => isUnset(message[key])) ? stated.slice(0, 1).map((key) => error(`${field}.${key}`)) : [];
}

/** A rule without a requirement asks for no token, and neither does an empty requirement. */
function gapsInJwtRules(config: unknown, at: string): readonly Gap[] {
  return partsOf(config, at).flatMap(({ field, value }) => {
    const path = camelCase(field.slice(at.length));
    if (/(\.requires|\.requirements\[\d+\]|^\.requirementMap\.[^.]+)$/.test(path)) return allUnset(value, field, /./);
    if (!/^\.rules\[\d+\]$/.test(path)) return [];
    const asksForToken = partsOf(value, "").some(
      (part) => /(provider|requirement)Name$/.test(camelCase(part.field)) && !isUnset(part.value),
    );
    return [
      ...allUnset(value, field, /^require/),
      ...(asksForToken ? [] : gapsInMatch(valueAt(value, "match"), `${field}.match`)),
    ];
  });
}

/**
 * For each message name, the fields of which at least one must be set for the message to refuse anything. A header
 * match without a value accepts any value, an address without a prefix length matches all addresses, and a filter
 * without rules passes all requests.
 */
const requiredFields: readonly (readonly [message: RegExp, fields: RegExp])[] = [
  [/^(typedConfig|value|rbac)$/, /^(rbac|(shadow)?([rR]ules|[mM]atcher))$/],
  [/^(headers?|queryParameters)$/, /^(?!invert)\w+Match(Specifier)?$/],
  [/^authenticated$/, /^principalName$/],
  [/^(range|rangeMatch|destinationPortRange)$/, /^start$/],
  [/Ip$|^ranges$/, /^prefixLen$/],
];

/** Optional fields that narrow what is allowed. The default `action` allows the clients that a policy names. */
const narrowsAllowed = /^(action|headers|queryParameters|cookies)$/;
/** Optional fields that widen what is denied. */
const widensDenied = /^(policies|end)$/;

/** `allows` says whether the requests that `message` matches are admitted. Each enclosing negation inverts it. */
function gapsInMatch(message: unknown, field: string, allows = true): readonly Gap[] {
  if (Array.isArray(message)) return message.flatMap((item, at) => gapsInMatch(item, `${field}[${at}]`, allows));
  // The user chooses the name of a policy, so the name says nothing about the type of its message.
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
    ...(passes ? allUnset(message, field, requiredFields.find(([names]) => names.test(name))?.[1]) : []),
    ...Object.entries(message).flatMap(([key, inner]) =>
      isUnset(inner) && isNarrowing(key) ? warning(`${field}.${key}`) : gapsInMatch(inner, `${field}.${key}`, passes),
    ),
  ];
}
