/** The desired state of an object in the cluster, without fields that the API server adds. */
export type DesiredObject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly namespace: string; readonly name: string };
};
