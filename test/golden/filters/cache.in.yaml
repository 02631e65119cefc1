cache: {}
---
cache:
  afterLogin: SharePublic
  defaultTTL: 5m
  version: "2"
