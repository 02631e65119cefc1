compression: {}
---
compression:
  algorithm: Zstd
---
compression:
  algorithm: Brotli
  contentTypes: [text/html]
  minSize: 100
