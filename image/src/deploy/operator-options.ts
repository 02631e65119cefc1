// Reads an installation's options from the operator's Deployment, to find those that an upgrade would reset.
import { isDeepStrictEqual } from "node:util";

type Pod = {
  readonly containers: readonly {
    readonly args?: readonly string[];
    readonly image?: string;
    readonly imagePullPolicy?: string;
    readonly resources?: unknown;
  }[];
  readonly [field: string]: unknown;
};

export type OperatorDeployment = {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
  readonly spec: { readonly replicas?: number; readonly template: { readonly spec: Pod } };
};

const argumentsOf = ({ spec }: OperatorDeployment) => spec.template.spec.containers[0]?.args ?? [];

/** The first value of one of the operator's flags. */
export const operatorFlagValue = (deployment: OperatorDeployment, name: string): string | undefined =>
  argumentsOf(deployment)
    .find((each) => each.startsWith(`--${name}=`))
    ?.slice(`--${name}=`.length) || undefined;

/** The GatewayClass that the operator creates, if any. */
export const operatorGatewayClass = (deployment: OperatorDeployment): string | undefined =>
  operatorFlagValue(deployment, "gateway-class");

const configurableFieldsOf = ({
  spec: { replicas, template },
}: OperatorDeployment): Readonly<Record<string, unknown>> => {
  const { containers, imagePullSecrets, nodeSelector, tolerations, affinity, priorityClassName } = template.spec;
  const resources = containers[0]?.resources;
  return { replicas, resources, imagePullSecrets, nodeSelector, tolerations, affinity, priorityClassName };
};

const setHelmValueNames = ({ metadata }: OperatorDeployment) =>
  metadata?.annotations?.["gatewright.dev/values"]?.split(",") ?? [];

/** The flags, values and fields of the installed operator that `next` would remove or change, apart from its image. */
export function optionsLostByUpgrade(installed: OperatorDeployment, next: OperatorDeployment): readonly string[] {
  const [flags, fields] = [argumentsOf(next), configurableFieldsOf(next)];
  return [
    // The namespace is that of the Deployment, whichever flag names it.
    ...argumentsOf(installed).filter((each) => !/^--(agent-image|namespace)=/.test(each) && !flags.includes(each)),
    ...setHelmValueNames(installed).filter((each) => !setHelmValueNames(next).includes(each)),
    ...Object.entries(configurableFieldsOf(installed)).flatMap(([name, value]) =>
      value === undefined || isDeepStrictEqual(value, fields[name]) ? [] : name,
    ),
  ];
}
