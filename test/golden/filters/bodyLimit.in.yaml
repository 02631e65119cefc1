bodyLimit:
  maxSize: 1Mi
