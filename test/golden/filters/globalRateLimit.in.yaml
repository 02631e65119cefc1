globalRateLimit:
  requests: 10
---
globalRateLimit:
  requests: 10
  mode: AUDIT
---
globalRateLimit:
  requests: 100
  per: 1h
  keys: {clientAddress: true, ipv6PrefixLength: 56, headers: [x-team]}
  failureMode: Closed
  rateLimitHeaders: true
  timeout: 50ms
