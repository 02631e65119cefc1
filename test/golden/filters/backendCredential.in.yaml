backendCredential:
  header: {name: x-token, prefix: "Token ", valueFrom: {name: secrets, key: token}}
targetRefs: [{kind: Service, name: app}]
---
backendCredential:
  oauth2:
    tokenEndpoint: http://id.example.com/token
    backendRef: {name: server, port: 80}
    clientID: shop
    clientSecretFrom: {name: secrets, key: token}
    scopes: [orders]
    parameters: [{name: audience, value: api}]
targetRefs: [{kind: Service, name: app}]
