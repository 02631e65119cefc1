apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: edge}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, namespace: gatewright-system, name: edge}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: edge, namespace: gatewright-system}
spec:
  proxy:
    autoscaling:
      maxReplicas: 9
      targetMemoryPercent: 70
      behavior: {scaleDown: {stabilizationWindowSeconds: 900, policies: [{type: Pods, value: 1, periodSeconds: 60}]}}
    rollingUpdate: {maxSurge: 25%, maxUnavailable: 1}
    podLabels: {of: pod, app.kubernetes.io/component: other}
    serviceAccount: {labels: {of: account}, annotations: {example.com/role: logs}}
    service: {labels: {of: service}, internalTrafficPolicy: Local, trafficDistribution: PreferClose}
    volumes: [{name: logs, emptyDir: {sizeLimit: 1Gi}}, {name: settings, configMap: {name: shipper}}]
    volumeMounts: [{name: logs, mountPath: /logs}]
    initContainers:
    - name: prepare
      image: registry.example.com/prepare:1
      command: [/prepare]
      securityContext: {runAsUser: 0}
    sidecars:
    - name: shipper
      image: registry.example.com/shipper:1
      env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
      resources: {limits: {memory: 64Mi}}
      volumeMounts: [{name: logs, mountPath: /logs, readOnly: true}, {name: settings, mountPath: /etc/shipper}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop, uid: 6ff2bb18-5d2c-4d35-a4ac-5bf7f7b1d9a1}
spec:
  gatewayClassName: edge
  infrastructure: {annotations: {example.com/role: admin, example.org/role: admin}}
  listeners: [{name: http, port: 80, protocol: HTTP}]
