# Connections that are passed on: TLS as it comes or ended here, by server name; plain ones by weight; none at all.
show: [listener, cluster]
ir:
  listeners:
    - proxy: infra/gw
      name: tls-443
      port: 443
      bind: { address: "::", port: 10443 }
      accessLog: { path: stdout }
      filterChains:
        - name: pass/a.example.com
          serverNames: [a.example.com]
          passthrough: true
          tcp: { backends: [{ cluster: team-a/app|443|tcp, weight: 1 }], failingWeight: 0 }
        - name: end/*
          serverNames: []
          tls: { certificates: [team-a/cert], alpnProtocols: [] }
          tcp: { backends: [], failingWeight: 0 }
    - proxy: infra/gw
      name: tcp-90
      port: 90
      bind: { address: 0.0.0.0, port: 10090 }
      filterChains:
        - name: tcp
          serverNames: []
          tcp:
            backends: [{ cluster: team-a/app|443|tcp, weight: 2 }, { cluster: team-a/app|80|tcp, weight: 1 }]
            failingWeight: 1
  clusters:
    - name: team-a/app|443|tcp
      origin: { kind: Service, namespace: team-a, name: app }
      endpoints: { kind: eds }
      protocol: tcp
      connectTimeoutMs: 5000
      traffic: { writeTimeoutMs: 30000 }
    - name: team-a/app|80|tcp
      origin: { kind: Service, namespace: team-a, name: app }
      endpoints: { kind: dns, hostname: app.example.com, port: 80 }
      protocol: tcp
      connectTimeoutMs: 5000
  secrets:
    - { name: team-a/cert, certificateChain: CERTIFICATE, privateKey: KEY }
