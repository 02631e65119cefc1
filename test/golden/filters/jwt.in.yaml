jwt:
  providers: [{name: staff, issuer: "https://id.example.com", audiences: [shop]}]
---
jwt:
  allowCorsPreflight: true
  optional: true
  providers:
  - name: staff
    issuer: https://id.example.com
    audiences: [shop]
    keysFrom: {name: secrets, key: jwks}
    claimsToHeaders: [{claim: sub, header: x-user}]
    forwardToken: true
    tokenFrom: {cookies: [token], headers: [{name: x-token, prefix: "Token "}], queryParameters: [token]}
