// Lists the request headers that each feature of Envoy Gateway's policies reads and sets, so that the import can tell
// where a different order of filters changes what an auth filter or a rate limit sees.
import type { SourceObject } from "../input/objects.ts";
import { type SpecField, specFieldOf } from "./field.ts";

/** Stands for any header. No header has this name. */
export const anyHeader = "(any)";

type HeaderNamesByFeature = Readonly<Record<string, (field: SpecField) => readonly string[]>>;

/** The texts at a path, in all items of the lists along it. */
export function textsAt(field: SpecField, path: string): readonly string[] {
  const itemsOf = (each: SpecField) => (Array.isArray(each.value) ? each.items : [each]);
  return path
    .split(".")
    .reduce((fields, name) => fields.flatMap((each) => itemsOf(each.member(name))), [field])
    .flatMap(({ text }) => text ?? []);
}

const credentialHeaders = ["authorization", "cookie"];
const extensionHeaders: HeaderNamesByFeature = Object.fromEntries(
  ["lua", "extProc", "wasm", "dynamicModule"].map((name) => [name, () => [anyHeader]]),
);

const headersReadByFeature: HeaderNamesByFeature = {
  ...extensionHeaders,
  csrf: () => ["origin", "referer"],
  extAuth(field) {
    const listed = textsAt(field, "headersToExtAuth");
    return field.at("grpc").isSet && listed.length === 0 ? [anyHeader] : ["authorization", ...listed];
  },
  apiKeyAuth: (field) => ["cookie", ...textsAt(field, "extractFrom.headers")],
  basicAuth: () => ["authorization"],
  oidc: () => credentialHeaders,
  jwt: (field) => [...credentialHeaders, ...textsAt(field, "providers.extractFrom.headers.name")],
  authorization: (field) => textsAt(field, "rules.principal.headers.name"),
  rateLimit: (field) =>
    ["local", "global"].flatMap((scope) => textsAt(field, `${scope}.rules.clientSelectors.headers.name`)),
  clientIPDetection: (field) => ["x-forwarded-for", ...textsAt(field, "customHeader.name")],
};

const headersSetByFeature: HeaderNamesByFeature = {
  extAuth: (field) => (field.at("grpc").isSet ? [anyHeader] : textsAt(field, "http.headersToBackend")),
  apiKeyAuth: (field) => textsAt(field, "forwardClientIDHeader"),
  basicAuth: (field) => textsAt(field, "forwardUsernameHeader"),
  oidc: (field) => ["authorization", ...textsAt(field, "forwardIDToken.header")],
  jwt: (field) => textsAt(field, "providers.claimToHeaders.header"),
};

/** The authentication features that set request headers. */
export const authFeatures = Object.keys(headersSetByFeature);

const namesIn = (table: HeaderNamesByFeature) => (field: SpecField) =>
  field.isSet && Object.hasOwn(table, field.feature) ? (table[field.feature]?.(field) ?? []) : [];
export const [headersReadBy, headersSetBy] = [namesIn(headersReadByFeature), namesIn(headersSetByFeature)];

/** The features of a policy that read or set headers. */
export const headerFeaturesOf = (policy: SourceObject | undefined): readonly SpecField[] =>
  policy === undefined ? [] : Object.keys(headersReadByFeature).map((name) => specFieldOf(policy).member(name));

export const headersOverlap = (left: readonly string[], right: readonly string[]): boolean =>
  left.some((one) =>
    right.some((other) => [one, other].includes(anyHeader) || one.toLowerCase() === other.toLowerCase()),
  );
