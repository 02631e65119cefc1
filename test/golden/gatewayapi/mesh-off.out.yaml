statuses:
  GatewayClass gatewright:
    conditions:
      - Accepted=True Accepted
      - "SupportedVersion=True SupportedVersion: Gateway API v1.7.1"
