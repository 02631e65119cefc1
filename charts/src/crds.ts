import { readdirSync, readFileSync } from "node:fs";
import { keepAnnotations } from "@gatewright/crd-types/internal";
import { ApiObject, Chart } from "cdk8s";
import type { Construct } from "constructs";
import { parseAllDocuments } from "yaml";
import { crdFolder } from "../crd-folder.cjs";

/**
 * A release channel of the Gateway API: `experimental` has all that `standard` has, and more. `none` is for clusters
 * that already have the Gateway API's CRDs.
 */
export type Channel = "standard" | "experimental" | "none";

export const channels: readonly Channel[] = ["standard", "experimental", "none"];

/** Gateway API CRDs with unreleased fields, applied over the experimental channel: codegen/overlay.md. */
export type Overlay = "cluster-trust-bundle-ref";

export const overlays: readonly Overlay[] = ["cluster-trust-bundle-ref"];

/**
 * The CustomResourceDefinitions of the Gateway API, with the schemas of its release unless there is an overlay. The experimental
 * channel includes the ValidatingAdmissionPolicy for the headers of ExternalAuth.
 */
export class GatewayApiCrds extends Chart {
  constructor(scope: Construct, id: string, channel: Channel, overlay?: Overlay) {
    super(scope, id);
    addDefinitions(this, gatewayApiFolders(channel, overlay));
  }
}

/** The Gateway API's CRDs and ours. */
export class Crds extends Chart {
  constructor(scope: Construct, id: string, channel: Channel, overlay?: Overlay) {
    super(scope, id);
    addDefinitions(this, [...gatewayApiFolders(channel, overlay), "gatewright"]);
  }
}

/** TrafficExtension and EnvoyFilter. Create them only where they are absent: they must not replace those of Istio. */
export class ExtensionCrds extends Chart {
  constructor(scope: Construct, id: string) {
    super(scope, id);
    addDefinitions(this, ["istio"]);
  }
}

const channelFolders: Readonly<Record<Channel, readonly string[]>> = {
  standard: ["standard"],
  experimental: ["experimental", "experimental-policies"],
  none: [],
};

const gatewayApiFolders = (channel: Channel, overlay: Overlay | undefined): readonly string[] =>
  channel === "none" || overlay === undefined ? channelFolders[channel] : [...channelFolders[channel], overlay];

/** The definitions of all kinds that Gatewright ships. */
export const allDefinitions = (channel: Channel, overlay?: Overlay): readonly Definition[] =>
  [...gatewayApiFolders(channel, overlay), "gatewright", "istio"].flatMap(readCrdFolder);

function addDefinitions(chart: Chart, folders: readonly string[]): void {
  // An overlay's definition replaces the one of the same name.
  const definitions = new Map(folders.flatMap(readCrdFolder).map((definition) => [idOf(definition), definition]));
  for (const [id, definition] of definitions) new ApiObject(chart, id, withKeepAnnotations(definition));
}

/**
 * Asks Argo CD and Flux never to delete a CRD, since that would delete all objects of its kind: Gateways with their
 * addresses, and the guards of routes.
 */
function withKeepAnnotations(definition: Definition): Definition {
  if (definition.kind !== "CustomResourceDefinition") return definition;
  const annotations = { ...definition.metadata.annotations, ...keepAnnotations };
  return { ...definition, metadata: { ...definition.metadata, annotations } };
}

type Definition = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
};

/**
 * An id for a definition. It includes the kind for all but CRDs, because a policy and its binding have the same name.
 */
const idOf = ({ kind, metadata: { name } }: Definition): string =>
  kind === "CustomResourceDefinition" ? name : `${kind} ${name}`;

function readCrdFolder(folder: string): readonly Definition[] {
  const path = `${crdFolder}/${folder}`;
  return readdirSync(path)
    .toSorted()
    .flatMap((file) =>
      parseAllDocuments(readFileSync(`${path}/${file}`, "utf8")).map((document): Definition => {
        const definition: unknown = document.toJS();
        if (!isDefinition(definition)) throw new TypeError(`${folder}/${file} is no Kubernetes object`);
        return definition;
      }),
    );
}

const isDefinition = (value: unknown): value is Definition =>
  typeof value === "object" && value !== null && "kind" in value && "metadata" in value;
