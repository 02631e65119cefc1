oidc:
  issuer: https://id.example.com
  clientID: shop
---
oidc:
  issuer: https://id.example.com
  clientID: shop
  clientSecretFrom: {name: secrets, key: token}
  clientAuthentication: Basic
  scopes: [openid, email]
  callbackPath: /back
  logoutPath: /out
  logoutAtProvider: true
  cookieDomain: example.com
  claimsToHeaders: [{claim: email, header: x-email}]
  forwardAccessToken: true
  bearerTokens: {audiences: [api]}
  publicPaths: [{value: /assets}]
