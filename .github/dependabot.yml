# Proposes updates of dependencies: packaging/README.md.
version: 2
updates:
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    groups:
      actions: { patterns: ["*"] }
  - package-ecosystem: npm
    directories: [/, /site]
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    groups:
      packages: { update-types: [minor, patch] }
  - package-ecosystem: gomod
    directories: [/codegen/go, /crd-types/go]
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    groups:
      modules: { update-types: [patch] }
