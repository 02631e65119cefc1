import { findKind } from "@gatewright/crd-types";
import { ApiObject, type ApiObjectMetadata, JsonPatch } from "cdk8s";
import type { Construct } from "constructs";
import { dropOwnPorts } from "./own-ports.ts";

/** The fields that an author sets: all but those that the construct or the cluster fills in. */
export type ObjectProps<Manifest> = Omit<Manifest, "apiVersion" | "kind" | "metadata" | "status"> & {
  readonly metadata?: ApiObjectMetadata;
};

type Identity = { readonly apiVersion: string; readonly kind: string };

/** The base class of the generated constructs. */
export abstract class KubernetesObject<
  Props extends { readonly metadata?: ApiObjectMetadata },
  Kind extends string = string,
> extends ApiObject {
  /**
   * Tells the compiler the object's kind, so that it can check the targets of policies and filters. It has no value at
   * run time.
   */
  declare readonly kindOfTarget?: Kind;

  protected constructor(scope: Construct, id: string, { apiVersion, kind }: Identity, props: Props) {
    super(scope, id, { ...props, apiVersion, kind });
    // cdk8s applies a chart's namespace to all its objects, so it must be removed from cluster-scoped ones.
    const isMisplaced = this.chart.namespace !== undefined && props.metadata?.namespace === undefined;
    if (isMisplaced && findKind(apiVersion, kind)?.scope === "Cluster")
      this.addJsonPatch(JsonPatch.remove("/metadata/namespace"));
  }

  override toJson(): ReturnType<ApiObject["toJson"]> {
    const manifest = super.toJson();
    dropOwnPorts(manifest);
    return manifest;
  }
}
