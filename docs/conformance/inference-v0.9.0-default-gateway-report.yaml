GatewayAPIInferenceExtensionVersion: v1.6.2
apiVersion: gateway.networking.k8s.io/v1
date: "2027-01-08T17:21:29Z"
gatewayAPIChannel: experimental
gatewayAPIVersion: v1.7.1
implementation:
  contact:
  - '@gatewright/maintainers'
  organization: gatewright
  project: gatewright
  url: https://gatewright.dev
  version: v0.9.0
kind: ConformanceReport
mode: default
profiles:
- core:
    result: success
    statistics:
      Failed: 0
      Passed: 14
      Skipped: 0
  name: Gateway
  summary: Core tests succeeded.
