/** The keys of the labels that the operator sets on all objects of a proxy. */
export const ownLabels = {
  name: "app.kubernetes.io/name",
  managedBy: "app.kubernetes.io/managed-by",
  component: "app.kubernetes.io/component",
  gateway: "gateway.networking.k8s.io/gateway-name",
  gatewayClass: "gateway.networking.k8s.io/gateway-class-name",
} as const;

/**
 * The annotation with the name of the controller that created an object. It separates several operators in one cluster.
 * Release 0.1 did not write it.
 */
export const controllerAnnotation = "gatewright.dev/controller";

/**
 * Marks a Service whose load balancer has failed with HTTP/3's ports. Without the mark, the operator would keep adding
 * and removing these ports.
 */
export const http3RefusedAnnotation = "gatewright.dev/http3-refused";
