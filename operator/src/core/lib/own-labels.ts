/** The keys of the labels that the operator sets on all objects of a proxy. */
export const ownLabels = {
  name: "app.kubernetes.io/name",
  managedBy: "app.kubernetes.io/managed-by",
  component: "app.kubernetes.io/component",
  gateway: "gateway.networking.k8s.io/gateway-name",
  gatewayClass: "gateway.networking.k8s.io/gateway-class-name",
} as const;
