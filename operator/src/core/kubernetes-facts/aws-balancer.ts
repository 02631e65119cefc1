/** The fields of a Service that show who provides its load balancer. */
type LoadBalancedService = {
  readonly metadata: { readonly name?: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly spec?: {
    readonly loadBalancerClass?: string;
    readonly ports?: readonly { readonly port: number; readonly protocol?: string }[];
  };
  readonly status?: { readonly loadBalancer?: { readonly ingress?: readonly { readonly hostname?: string }[] } };
};

const annotationPrefix = "service.beta.kubernetes.io/aws-load-balancer";
const tcpUdpAnnotation = `${annotationPrefix}-enable-tcp-udp-listener`;
const balancerHost = /\.elb\.([^.]+\.)?amazonaws\.com(\.cn)?$/;
const separateUdpRemedy = "set spec.proxy.service.udp in a MeshConfig";

/**
 * Why a Service's load balancer at AWS cannot serve UDP on a port beside its TCP ports, and what to do; undefined if it can, or is
 * elsewhere. Neither controller of AWS says so in the Service's status:
 * https://kubernetes-sigs.github.io/aws-load-balancer-controller/latest/guide/service/annotations/#tcp-udp-listener
 * `checkMixedProtocol` in https://github.com/kubernetes/cloud-provider-aws/blob/master/pkg/providers/v1/aws.go
 */
export function awsUdpProblem({ metadata, spec, status }: LoadBalancedService, udpPort: number): string | undefined {
  const { name = "", annotations = {} } = metadata;
  const tcp = (spec?.ports ?? []).filter(({ protocol = "TCP" }) => protocol === "TCP");
  const isAtAws = status?.loadBalancer?.ingress?.some(({ hostname = "" }) => balancerHost.test(hostname)) === true;
  if (!isAtAws || tcp.length === 0) return undefined;
  const usesLbController =
    Boolean(spec?.loadBalancerClass) || ["external", "nlb-ip"].includes(annotations[`${annotationPrefix}-type`] ?? "");
  if (!usesLbController)
    return `AWS's cloud provider stops updating Service ${name} if it has both TCP and UDP; ${separateUdpRemedy}`;
  // The values that Go reads as true.
  const isEnabled = /^(1|t|T|true|True|TRUE)$/.test(annotations[tcpUdpAnnotation] ?? "");
  if (isEnabled || !tcp.some(({ port }) => port === udpPort)) return undefined;
  const remedy = `add ${tcpUdpAnnotation}: "true" to spec.proxy.service.annotations of a MeshConfig, or set spec.proxy.service.udp`;
  return `AWS's load balancer serves only one of TCP and UDP on port ${udpPort} of Service ${name}; ${remedy}`;
}

/** The problems that AWS's load balancer has with the UDP ports of a Service. */
export const awsProblemsOf = (service: LoadBalancedService): readonly string[] => [
  ...new Set(
    (service.spec?.ports ?? []).flatMap(
      ({ port, protocol }) => (protocol === "UDP" && awsUdpProblem(service, port)) || [],
    ),
  ),
];
