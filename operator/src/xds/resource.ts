import { create, type DescMessage, type MessageInitShape } from "@bufbuild/protobuf";
import type { ConfigurationKey, Origin } from "../core/ir/index.ts";
import { deepEqual } from "../core/lib/index.ts";
import type { ResourceType, XdsResource } from "../core/envoy-facts/index.ts";
import { encode, typeUrl } from "../core/proto/index.ts";
import { contentVersion } from "./version.ts";

export type { ResourceType };

/** The types of resources, in the order in which a proxy needs them: a resource comes before those that refer to it. */
export const xdsResourceTypes = [
  "cluster",
  "endpoint",
  "secret",
  "extension",
  "listener",
  "route",
  "virtualHost",
] as const satisfies readonly ResourceType[];

/** An Envoy resource as it goes over the wire. */
export type EncodedResource = Pick<
  XdsResource,
  | "version"
  | "typeUrl"
  | "body"
  | "isSentAlone"
  | "yieldsTo"
  | "graceMs"
  | "facts"
  | "variantAt"
  | "preferred"
  | "tableForms"
  | "compact"
>;

/** A resource that a proxy needs. */
export type ProxyResource = EncodedResource & {
  readonly proxy: ConfigurationKey;
  readonly type: ResourceType;
  readonly name: string;
};

export function resourceOf(
  encoded: EncodedResource,
  identity: Omit<ProxyResource, keyof EncodedResource>,
): ProxyResource {
  if (encoded.compact === undefined) return { ...identity, ...encoded };
  // A spread would make a host build its whole `body`, so the getter is copied over this placeholder.
  const blank = { ...identity, version: "", typeUrl: "", body: new Uint8Array() };
  return Object.defineProperties(blank, Object.getOwnPropertyDescriptors(encoded));
}

/** Something that Envoy would reject, and what is served in its place. */
export type XdsProblem = {
  readonly type: ResourceType;
  /** The name of the affected resource. */
  readonly resource: string;
  /** The proxy that the problem concerns. If undefined, it concerns every proxy that uses the resource. */
  readonly proxy?: ConfigurationKey;
  /** The object that causes the problem, if that is known. */
  readonly origin?: Origin;
  readonly effect: /** The route's requests get 500. */
    | "answers-500"
    /** The route, filter chain or resource is omitted. */
    | "left-out";
  readonly violations: readonly ProblemDetail[];
};

export type ProblemDetail = {
  /** The path in the Envoy message, such as `routes[0].match`. Empty for the message itself. */
  readonly path: string;
  readonly message: string;
};

/** The result of building a resource. */
export type ResourceBuild = {
  /** The encoded resource. Undefined if it is left out. */
  readonly encoded: EncodedResource | undefined;
  readonly problems: readonly XdsProblem[];
};

export const equalBuilds = (left: ResourceBuild, right: ResourceBuild): boolean =>
  left.encoded?.version === right.encoded?.version && deepEqual(left.problems, right.problems);

export function encodeResource<Desc extends DescMessage>(
  schema: Desc,
  message: MessageInitShape<Desc>,
): EncodedResource {
  return resourceFromBytes(typeUrl(schema), encode(schema, create(schema, message)));
}

/** A copy of a resource with more fields. Protobuf merges concatenated messages, so the resource need not be decoded. */
export const appendFields = <Desc extends DescMessage>(
  resource: EncodedResource,
  schema: Desc,
  fields: MessageInitShape<Desc>,
): EncodedResource =>
  resourceFromBytes(resource.typeUrl, Buffer.concat([resource.body, encode(schema, create(schema, fields))]));

export const resourceFromBytes = (url: string, body: Uint8Array): EncodedResource => ({
  version: contentVersion(body),
  typeUrl: url,
  body,
});

/** A resource without problems. */
export const resourceBuildOf = <Desc extends DescMessage>(
  schema: Desc,
  message: MessageInitShape<Desc>,
): ResourceBuild => ({
  encoded: encodeResource(schema, message),
  problems: [],
});
