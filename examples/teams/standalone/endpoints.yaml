# For standalone mode: where examples/backend.ts listens. `kubectl apply -f` skips this folder.
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: app, namespace: example-shop, labels: {kubernetes.io/service-name: app}}
addressType: IPv4
ports: [{name: http, port: 3001}]
endpoints: [{addresses: [127.0.0.1]}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: app-v2, namespace: example-pay, labels: {kubernetes.io/service-name: app-v2}}
addressType: IPv4
ports: [{name: http, port: 3002}]
endpoints: [{addresses: [127.0.0.1]}]
