# The rate limit service as the chart of commit a24eb1e deploys it, with `assignedUsers`, and with the `preStop` hook of 81db5ab.
# Without that hook, a call can time out whenever a pod of the service terminates (CHANGELOG.md, 0.5.0), whatever the store does.
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/component: ratelimit
    app.kubernetes.io/name: gatewright
    app.kubernetes.io/part-of: gatewright
  name: gatewright-ratelimit
  namespace: gatewright-system
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/component: ratelimit
      app.kubernetes.io/name: gatewright
  template:
    metadata:
      labels:
        app.kubernetes.io/component: ratelimit
        app.kubernetes.io/name: gatewright
    spec:
      automountServiceAccountToken: false
      containers:
        - command:
            - /bin/ratelimit
          env:
            - name: RUNTIME_ROOT
              value: /etc/ratelimit
            - name: RUNTIME_WATCH_ROOT
              value: "false"
            - name: RUNTIME_IGNOREDOTFILES
              value: "true"
            - name: HEALTHY_WITH_AT_LEAST_ONE_CONFIG_LOADED
              value: "true"
            - name: REDIS_SOCKET_TYPE
              value: tcp
            - name: REDIS_URL
              value: gatewright-ratelimit-store:6379
            - name: DISABLE_STATS
              value: "true"
            - name: DEBUG_HOST
              value: 127.0.0.1
            - name: EXPIRATION_JITTER_MAX_SECONDS
              value: "10"
          image: docker.io/envoyproxy/ratelimit:3fb70258
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
          name: ratelimit
          ports:
            - containerPort: 8081
              name: grpc
          readinessProbe:
            httpGet:
              path: /healthcheck
              port: 8080
            periodSeconds: 5
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - mountPath: /etc/ratelimit/config
              name: files
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      volumes:
        - configMap:
            name: gatewright-ratelimit
          name: files
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: ratelimit
    app.kubernetes.io/name: gatewright
    app.kubernetes.io/part-of: gatewright
  name: gatewright-ratelimit
  namespace: gatewright-system
spec:
  ports:
    - name: grpc
      port: 8081
  selector:
    app.kubernetes.io/component: ratelimit
    app.kubernetes.io/name: gatewright
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/component: ratelimit-store
    app.kubernetes.io/name: gatewright
    app.kubernetes.io/part-of: gatewright
  name: gatewright-ratelimit-store
  namespace: gatewright-system
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: ratelimit-store
      app.kubernetes.io/name: gatewright
  strategy:
    type: Recreate
  template:
    metadata:
      labels:
        app.kubernetes.io/component: ratelimit-store
        app.kubernetes.io/name: gatewright
    spec:
      automountServiceAccountToken: false
      containers:
        - args:
            - --maxmemory
            - 200mb
            - --maxmemory-policy
            - volatile-lru
          command:
            - valkey-server
            - --dir
            - /data
            - --appendonly
            - "yes"
            - --protected-mode
            - "no"
          image: docker.io/valkey/valkey:8.1.4-alpine
          name: ratelimit-store
          ports:
            - containerPort: 6379
              name: valkey
          readinessProbe:
            periodSeconds: 5
            tcpSocket:
              port: 6379
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
                - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - mountPath: /data
              name: files
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      volumes:
        - emptyDir: {}
          name: files
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: ratelimit-store
    app.kubernetes.io/name: gatewright
    app.kubernetes.io/part-of: gatewright
  name: gatewright-ratelimit-store
  namespace: gatewright-system
spec:
  ports:
    - name: valkey
      port: 6379
  selector:
    app.kubernetes.io/component: ratelimit-store
    app.kubernetes.io/name: gatewright
