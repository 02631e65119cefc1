apiVersion: config.aether.io/v1
kind: MeshConfig
metadata:
  name: platform-settings-c8609806
  namespace: gatewright-system
spec:
  trafficExtensions:
    luaLimits:
      exemptNamespaces:
        - shop
    luaNamespaces:
      - shop
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  annotations:
    gatewright.dev/defaults: "0.7"
  name: platform-named-c8c59e3c
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef:
    group: config.aether.io
    kind: MeshConfig
    name: platform-settings-c8609806
    namespace: gatewright-system
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: platform-unnamed-c89ffc95
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef:
    group: config.aether.io
    kind: MeshConfig
    name: platform-settings-c8609806
    namespace: gatewright-system
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop-front-c8889a39
  namespace: shop
spec:
  minReadySeconds: 0
  progressDeadlineSeconds: 600
  replicas: 2
  selector:
    matchLabels:
      cdk8s.io/metadata.addr: shop-front-c84cab76
  strategy:
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 25%
    type: RollingUpdate
  template:
    metadata:
      labels:
        cdk8s.io/metadata.addr: shop-front-c84cab76
    spec:
      automountServiceAccountToken: false
      containers:
        - image: front
          imagePullPolicy: Always
          name: main
          ports:
            - containerPort: 8080
          resources:
            limits:
              cpu: 1500m
              memory: 2048Mi
            requests:
              cpu: 1000m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            privileged: false
            readOnlyRootFilesystem: true
            runAsNonRoot: true
          startupProbe:
            failureThreshold: 3
            tcpSocket:
              port: 8080
      dnsPolicy: ClusterFirst
      hostNetwork: false
      restartPolicy: Always
      securityContext:
        fsGroupChangePolicy: Always
        runAsNonRoot: true
      setHostnameAsFQDN: false
      terminationGracePeriodSeconds: 30
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop-front-defaultdenyall-c8ffaa99
  namespace: shop
spec:
  podSelector:
    matchLabels:
      cdk8s.io/metadata.addr: shop-front-c84cab76
  policyTypes:
    - Egress
    - Ingress
---
apiVersion: extensions.istio.io/v1alpha1
kind: TrafficExtension
metadata:
  name: shop-login-c8161102
  namespace: shop
spec:
  lua:
    inlineCode: function envoy_on_request(handle) handle:respond({[":status"] = "401"}, "") end
  phase: AUTHN
  targetRefs:
    - group: ""
      kind: Service
      name: shop-front-service-c829c351
---
apiVersion: v1
kind: Service
metadata:
  name: shop-front-service-c829c351
  namespace: shop
spec:
  externalIPs: []
  ports:
    - port: 8080
      targetPort: 8080
  selector:
    cdk8s.io/metadata.addr: shop-front-c84cab76
  type: ClusterIP
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: shop-named-c807995a
  namespace: shop
spec:
  gatewayClassName: platform-named-c8c59e3c
  listeners:
    - name: http
      port: 80
      protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: shop-unnamed-c8ebd4d9
  namespace: shop
spec:
  gatewayClassName: platform-unnamed-c89ffc95
  listeners:
    - name: http
      port: 80
      protocol: HTTP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop-site-c81cac43
  namespace: shop
spec:
  hostnames:
    - www.example.com
  parentRefs:
    - name: shop-named-c807995a
    - name: shop-unnamed-c8ebd4d9
  rules:
    - backendRefs:
        - name: shop-front-service-c829c351
          port: 8080
      filters:
        - extensionRef:
            group: config.aether.io
            kind: HTTPFilter
            name: shop-compression-c8e67fb7
          type: ExtensionRef
      name: all
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata:
  name: shop-compression-c8e67fb7
  namespace: shop
spec:
  compression: {}
