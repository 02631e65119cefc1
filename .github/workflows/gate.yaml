# Runs the tests that every change must pass: CONTRIBUTING.md.
name: gate

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

concurrency:
  group: gate-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # The tests need Debian's packages, and the lab needs root and namespaces.
    container:
      image: node:26-trixie
      options: --privileged --init
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # The upgrade test builds earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27"
          check-latest: true
          cache: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      # Only these programs go into PATH, so that the rest of the environment hides none of Debian's.
      - name: Install Python and GCC
        run: |
          micromamba create --yes --prefix /opt/tools --override-channels --channel conda-forge \
            "python=$(cat .python-version)" pip gcc_impl_linux-64=16
          ln -s /opt/tools/bin/python3 /usr/local/bin/python3
          # Modules are linked with Debian's C library.
          printf '#!/bin/sh\nexec /opt/tools/bin/x86_64-conda-linux-gnu-gcc --sysroot=/ "$@"\n' >/usr/local/bin/gcc
          chmod +x /usr/local/bin/gcc
          ln -s gcc /usr/local/bin/cc
      - name: Install Rust
        run: |
          apt-get update && apt-get install --yes --no-install-recommends rustup
          rustup toolchain install 1.100 --profile minimal
          rustup default 1.100
      # The lab finds each program by a hash of its sources, so an older cache spares all those that have not changed.
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: ~/.cache/gatewright/lab
          key: lab-${{ runner.arch }}-${{ hashFiles('test/lab/programs.ts', 'test/lab/*/**', 'test/conformance/*/**') }}
          restore-keys: lab-${{ runner.arch }}-
      - run: git config --global safe.directory "$PWD" && .ci/run
