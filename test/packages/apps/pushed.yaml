apiVersion: extensions.istio.io/v1alpha1
kind: TrafficExtension
metadata: { name: plugin, namespace: gatewright-system }
spec:
  wasm:
    url: oci://registry.example.com/plugin:1@sha256:abababababababababababababababababababababababababababababababab
    sha256: cdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcdcd
