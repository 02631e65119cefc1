apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      containers:
      - name: echo
        image: registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0
        env:
        - {name: SERVICE_NAME, value: app}
        - {name: HTTPS_PORT, value: "9443"}
        - {name: TLS_SERVER_CERT, value: /etc/tls/tls.crt}
        - {name: TLS_SERVER_PRIVKEY, value: /etc/tls/tls.key}
        volumeMounts: [{name: tls, mountPath: /etc/tls}]
        readinessProbe: {tcpSocket: {port: 9443}}
      volumes: [{name: tls, secret: {secretName: app-tls}}]
---
apiVersion: v1
kind: Service
metadata: {name: app}
spec:
  selector: {app: app}
  ports: [{name: https, port: 443, targetPort: 9443}]
