# Runs the README's commands as a new user would: without root, and on other systems than the gate's.
name: start

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: start-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  demo-and-test:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-24.04, macos-15]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          # The oldest that the README allows.
          node-version: 26
          package-manager-cache: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27"
          check-latest: true
          cache: false
      - run: npm ci && npm run demo
      - run: npm test

  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          # The oldest that the README allows.
          node-version: 26
          package-manager-cache: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27"
          check-latest: true
          cache: false
      - uses: helm/kind-action@ea822c7bf1874f08e5a491df991c228edffc3376 # v1.15.2
      - run: npm ci
      - run: npm run deploy -- --load kind 2>&1 | tee "$RUNNER_TEMP/deploy.log"
      - name: Run the commands for a first request that deploy has printed
        run: grep -E '^  (kubectl|curl) ' "$RUNNER_TEMP/deploy.log" | bash -ex
      - if: failure()
        run: kubectl describe pods,gateways --all-namespaces; kubectl logs deployment/gatewright --namespace gatewright-system

  dockerfile:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: docker build --tag gatewright:dev .
      - run: docker run --rm --read-only gatewright:dev version
      - run: docker run --rm --entrypoint nft gatewright:dev --version
