// The types of the chart's values that are patched into the finished manifests. adjustments.ts says where.
import type { MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import type { Container, PodSpec } from "@gatewright/crd-types/core/v1";
import type { components } from "./adjustments.ts";
import type { Merged } from "./mappings.ts";

type Texts = Readonly<Record<string, string>>;

/** The values that each workload of the installation has. Probes and security contexts are merged with the chart's. */
type WorkloadValues = Pick<PodSpec, "topologySpreadConstraints" | "dnsPolicy" | "dnsConfig" | "hostAliases"> &
  Merged<Pick<Container, "securityContext" | "livenessProbe" | "readinessProbe" | "startupProbe">> & {
    /** Labels of the pods. At the top level, those of the `components` get them too. */
    readonly podLabels?: Texts;
    /** Annotations of the Deployment or DaemonSet. */
    readonly deploymentAnnotations?: Texts;
    readonly podSecurityContext?: Merged<PodSpec["securityContext"]>;
    readonly extraArgs?: Container["args"];
    readonly extraEnv?: Container["env"];
    readonly extraEnvFrom?: Container["envFrom"];
    readonly extraVolumes?: PodSpec["volumes"];
    readonly extraVolumeMounts?: Container["volumeMounts"];
  };

type ComponentValues = WorkloadValues &
  Merged<Pick<Container, "resources"> & Pick<PodSpec, "nodeSelector">> &
  Pick<PodSpec, "tolerations" | "affinity" | "priorityClassName"> & { readonly podAnnotations?: Texts };

/** The values that only the whole installation takes, and not the charts of its parts. */
export type AdjustingValues = WorkloadValues & {
  /** Labels of all objects and pods, also of those that the operator creates. */
  readonly commonLabels?: Texts;
  /** Replaces the registry of all images, Envoy's included. */
  readonly imageRegistry?: string;
  /** Runs the operator in the network of its nodes. */
  readonly hostNetwork?: boolean;
  readonly service?: { readonly annotations?: Texts };
  readonly serviceAccount?: { readonly annotations?: Texts };
  /** By default, two or more replicas get one with `maxUnavailable: 1`. */
  readonly podDisruptionBudget?: {
    readonly enabled?: boolean;
    readonly minAvailable?: number | string;
    readonly maxUnavailable?: number | string;
  };
  /** The values for the pods of the mesh and of the rate limit service. */
  readonly components?: { readonly [Key in keyof typeof components]?: ComponentValues };
  /** The settings of the class: the `spec` of its MeshConfig. */
  readonly meshConfig?: MeshConfigSpec;
};
