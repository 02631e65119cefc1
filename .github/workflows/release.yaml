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
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: stable
          cache: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        id: tools
        with:
          environment-name: release
          create-args: ${{ env.TOOLS }}
          init-shell: none
      - run: echo "${{ steps.tools.outputs.environment-path }}/bin" >>"$GITHUB_PATH"
      - run: apt-get update && git config --global safe.directory "$PWD"
      - run: npm ci
      - run: npm run release:build -- --tag "$GITHUB_REF_NAME" --registry "ghcr.io/${GITHUB_REPOSITORY,,}"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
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
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        id: tools
        with:
          environment-name: release
          create-args: ${{ env.TOOLS }}
          init-shell: none
      - run: echo "${{ steps.tools.outputs.environment-path }}/bin" >>"$GITHUB_PATH"
      - uses: helm/kind-action@ef37e7f390d99f746eb8b610417061a60e82a6cc # v1.14.0
        with:
          install_only: true
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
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
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .node-version
          package-manager-cache: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        id: tools
        with:
          environment-name: release
          create-args: ${{ env.TOOLS }}
          init-shell: none
      - run: echo "${{ steps.tools.outputs.environment-path }}/bin" >>"$GITHUB_PATH"
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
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
