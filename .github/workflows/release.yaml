# Publishes the release of a tag: docs/contributing/release.md.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

concurrency: release

env:
  # The same as in test/support/release-tools.ts.
  TOOLS: actionlint=1.7.12 cosign=3.0.4 kubernetes-helm=4.2.0

defaults:
  run:
    shell: bash

jobs:
  gate:
    uses: ./.github/workflows/gate.yaml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # The image gets the mesh's programs from the mirror that Debian's apt names.
    container: node:26-trixie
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
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        id: tools
        with:
          environment-name: release
          create-args: ${{ env.TOOLS }}
          init-shell: none
      - run: echo "${{ steps.tools.outputs.environment-path }}/bin" >>"$GITHUB_PATH"
      - run: apt-get update && git config --global safe.directory "$PWD"
      - run: npm ci
      - run: npm run release:build -- --tag "$GITHUB_REF_NAME" --registry "ghcr.io/${GITHUB_REPOSITORY,,}"
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: release
          path: dist/release
          if-no-files-found: error

  try:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        id: tools
        with:
          environment-name: release
          create-args: ${{ env.TOOLS }}
          init-shell: none
      - run: echo "${{ steps.tools.outputs.environment-path }}/bin" >>"$GITHUB_PATH"
      - uses: helm/kind-action@ea822c7bf1874f08e5a491df991c228edffc3376 # v1.15.2
        with:
          install_only: true
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: release
          path: dist/release
      - run: npm ci --ignore-scripts
      - run: npm run release:kind
      - run: npm run release:try -- --context kind-release --registry localhost:5001/gatewright
      - if: failure()
        run: kubectl describe pods,gateways --all-namespaces; kubectl logs deployment/gatewright --namespace gatewright-system

  publish:
    needs: [gate, try]
    runs-on: ubuntu-24.04
    # release:verify waits up to 45 minutes for npm.
    timeout-minutes: 75
    environment: release
    permissions:
      contents: write
      packages: write
      # For signatures, and for npm's trusted publishing.
      id-token: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        id: tools
        with:
          environment-name: release
          create-args: ${{ env.TOOLS }}
          init-shell: none
      - run: echo "${{ steps.tools.outputs.environment-path }}/bin" >>"$GITHUB_PATH"
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          name: release
          path: dist/release
      - run: npm ci --ignore-scripts
      # Helm and cosign read Docker's credentials too.
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
        env:
          TOKEN: ${{ github.token }}
      - run: npm run release:publish -- --npm-registry "$(npm config get registry)"
      - run: npm run release:verify -- --npm-registry "$(npm config get registry)" --identity "$GITHUB_SERVER_URL/$GITHUB_WORKFLOW_REF"
      # An earlier attempt may have left the release, or a draft with only some of its files.
      - run: |
          case "$(gh release view "$GITHUB_REF_NAME" --json isDraft --jq .isDraft || true)" in
            false) exit 0 ;;
            true) gh release delete "$GITHUB_REF_NAME" --yes ;;
          esac
          [[ "$GITHUB_REF_NAME" == *-* ]] && early=true || early=false
          gh release create "$GITHUB_REF_NAME" --verify-tag --prerelease="$early" --notes-file dist/release/files/notes.md dist/release/files/*
        env:
          GH_TOKEN: ${{ github.token }}
