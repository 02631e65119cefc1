localRateLimit:
  requests: 10
---
localRateLimit:
  requests: 10
  mode: AUDIT
  keys: {headers: [x-team]}
---
localRateLimit:
  requests: 100
  per: 1m
  burst: 150
  status: 503
  perClient: {exempt: [10.0.0.0/8], ipv6PrefixLength: 56}
