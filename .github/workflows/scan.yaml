# Looks for known vulnerabilities in what we ship, and for a newer Envoy: packaging/README.md.
name: scan

on:
  schedule:
    - cron: "17 5 * * *"
  pull_request:
    paths: [package-lock.json, codegen/go/go.*]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27"
          check-latest: true
          cache: false
      - run: npm audit --omit=dev --audit-level=moderate
      - if: ${{ !cancelled() }}
        run: go run golang.org/x/vuln/cmd/govulncheck@v1.10.0 -C codegen/go ./...

  envoy:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - run: |
          ours=$(node --print 'require("./operator/src/core/envoy-facts/envoy-versions.ts").testedEnvoy')
          newest=$(gh api "repos/envoyproxy/envoy/git/matching-refs/tags/v${ours%.*}." --jq '.[].ref | ltrimstr("refs/tags/v")' | sort -V | tail -1)
          [ "$newest" = "$ours" ] || { echo "::error::Gatewright runs Envoy $ours, and the newest patch is $newest"; exit 1; }
        env:
          GH_TOKEN: ${{ github.token }}
