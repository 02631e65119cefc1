/** A configuration of header_mutation that adds these headers to requests. */
export const mutation = (headers: readonly string[]) => ({
  filter: "envoy.filters.http.header_mutation",
  typedConfig: {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute",
    mutations: { requestMutations: headers.map((key) => ({ append: { header: { key, value: "a" } } })) },
  },
});

export const filterWith = (spec: object, metadata: object = {}) => ({
  apiVersion: "config.aether.io/v1",
  kind: "HTTPFilter",
  metadata: { name: "f", namespace: "team-a", ...metadata },
  spec,
});

type ReviewedObject = { readonly apiVersion: string; readonly kind: string };

/** The AdmissionReview for creating `object`, or for updating `oldObject` to it. */
export const reviewOf = (object: ReviewedObject, oldObject?: ReviewedObject, more: object = {}) => ({
  apiVersion: "admission.k8s.io/v1",
  kind: "AdmissionReview",
  request: {
    uid: "u-1",
    kind: { group: object.apiVersion.split("/")[0], version: "v1", kind: object.kind },
    operation: oldObject === undefined ? "CREATE" : "UPDATE",
    object,
    oldObject: oldObject ?? null,
    ...more,
  },
});
