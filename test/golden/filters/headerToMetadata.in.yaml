headerToMetadata:
  rules:
  - {header: x-team, metadataKey: team}
  - {header: x-plan, metadataKey: plan, metadataNamespace: billing}
