# The address list of the TCPRoute replaces that of its listener.
decisions: ["SecurityPolicy/shop/office/replaced: except"]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: eg}
spec:
  controllerName: gateway.envoyproxy.io/gatewayclass-controller
  parametersRef: {group: gateway.envoyproxy.io, kind: EnvoyProxy, name: proxy, namespace: envoy}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyProxy
metadata: {name: proxy, namespace: envoy}
spec:
  provider:
    type: Kubernetes
    kubernetes:
      envoyDeployment: {replicas: 3}
      envoyService:
        annotations: {service.beta.kubernetes.io/aws-load-balancer-scheme: internal, external-dns.alpha.kubernetes.io/hostname: shop.example}
  telemetry: {accessLog: {disable: true}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: eg
  addresses: [{value: 192.0.2.1}]
  listeners:
  - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: shop}]}}
  - {name: db, port: 5432, protocol: TCP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: db, namespace: shop}
spec:
  parentRefs: [{name: web, sectionName: db}]
  rules: [{backendRefs: [{name: db, port: 5432}]}]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: ClientTrafficPolicy
metadata: {name: clients, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  clientIPDetection: {xForwardedFor: {numTrustedHops: 1}}
  connection: {bufferLimit: 64Ki, connectionLimit: {maxConnectionDuration: 30m}}
  path: {escapedSlashesAction: KeepUnchanged}
  tls: {minVersion: "1.3", clientValidation: {caCertificateRefs: [{kind: ConfigMap, name: staff-ca}]}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: office, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  authorization:
    rules:
    - {action: Allow, principal: {clientCIDRs: [10.1.2.0/24]}}
    - {action: Deny, principal: {clientCIDRs: [10.1.0.0/16]}}
    - {action: Allow, principal: {clientCIDRs: [10.0.0.0/8]}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: db, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: TCPRoute, name: db}]
  authorization: {rules: [{action: Allow, principal: {clientCIDRs: [10.2.0.0/16]}}]}
