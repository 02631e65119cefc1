apiKeyAuth:
  keysFrom: {name: keys}
---
apiKeyAuth:
  keysFrom: {name: keys}
  header: x-key
  forwardClientHeader: x-client
