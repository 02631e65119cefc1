apiVersion: config.aether.io/v1
kind: MeshConfig
metadata:
  name: platform-settings-c8609806
  namespace: gatewright-system
spec:
  hostOwners:
    - hostname: www.example.com
      namespaces:
        - shop
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  annotations:
    gatewright.dev/defaults: "0.8"
  name: platform-named-c8c59e3c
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
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: allowingressc80b2a968da9a22959aa7a152d4d6fb31-c88eafb6
  namespace: shop
spec:
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: shop
          podSelector:
            matchLabels:
              gateway.networking.k8s.io/gateway-name: shop-web-c80b2a96
      ports:
        - port: 8080
          protocol: TCP
  podSelector:
    matchLabels:
      cdk8s.io/metadata.addr: shop-front-c84cab76
  policyTypes:
    - Ingress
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
  name: shop-web-c80b2a96
  namespace: shop
spec:
  gatewayClassName: platform-named-c8c59e3c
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
    - name: shop-web-c80b2a96
  rules:
    - backendRefs:
        - name: shop-front-service-c829c351
          port: 8080
