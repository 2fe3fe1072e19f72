name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: 17 3 * * 1
  workflow_dispatch:
    inputs:
      only-mac:
        description: Run only the short job on a Mac
        type: boolean
        default: true

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    if: ${{ !inputs.only-mac }}
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # some tests build an earlier release
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - name: Install what the tests need on Linux
        if: runner.os == 'Linux'
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends postgresql pgbouncer strace python3-venv
      - name: Install what the tests need on macOS
        if: runner.os == 'macOS'
        run: |
          brew install postgresql@17 pgbouncer
          echo "$(brew --prefix postgresql@17)/bin" >>"$GITHUB_PATH"
          echo LC_ALL=en_US.UTF-8 >>"$GITHUB_ENV"
      # With CI=true, only the skips in .ci/skips pass, which are those of Debian.
      - run: CI=false make --keep-going test-all
      - if: runner.os == 'Linux'
        run: make test-386

  # What a new user does on a Mac: the README's commands, and a message from Codex's real sandbox.
  mac:
    runs-on: macos-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - name: Install tundish and Codex
        run: |
          make install
          echo "$HOME/.local/bin" >>"$GITHUB_PATH"
          npm install --global "$(sed -n 's/^HOST_codex *:= //p' mk/peers.mk)"
      - run: make demo
        timeout-minutes: 5
      - name: Connect the hosts
        run: |
          mkdir -p ~/.codex
          printf 'default_permissions = "dev"\n[permissions.dev]\nextends = ":workspace"\n' >~/.codex/config.toml
          cp ~/.codex/config.toml "$RUNNER_TEMP"
          tundish init claude --github --wake --allow --instructions --yes
          tundish init codex --wake --allow --yes
          tundish doctor claude
      - name: Send a message from Codex's sandbox
        run: |
          codex sandbox -- tundish send ann 'Hello from the sandbox.' --as bob
          tundish list mail:ann | grep 'Hello from the sandbox.'
      - name: Disconnect the hosts
        run: |
          tundish init --remove --yes
          cmp ~/.codex/config.toml "$RUNNER_TEMP/config.toml"

  windows:
    if: ${{ !inputs.only-mac }}
    runs-on: windows-latest
    timeout-minutes: 90
    defaults:
      run:
        shell: bash
    env:
      CGO_ENABLED: 0
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - name: Install without make, and connect a host
        run: |
          go install ./cmd/...
          tundish init claude-code --wake --allow --yes
          tundish send claude-code hello --as ann
          tundish doctor
      - run: choco install make --no-progress
      - run: make test-windows WINE=

  # The checks that take too long for each commit. Debian 13 has Wine 10, and the hosts need namespaces.
  weekly:
    if: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' && !inputs.only-mac }}
    strategy:
      fail-fast: false
      matrix:
        make:
          - test-slow
          - fuzz FUZZTIME=2m
          - mutate
          - monkey
          - faults
          - hosts
          - hosts-wine
          - forges
          - peers python
          - gitlab GITLAB_OPENAPI=/tmp/gitlab.yaml
          - dist-tools dist dist-test
          - test-newest
    runs-on: ubuntu-latest
    timeout-minutes: 360
    container:
      image: debian:13
      options: --init --privileged
    env:
      LANG: C.UTF-8
      # Before Go 1.27, a fuzz target can fail without a finding when its time is up (go.dev/issue/75804).
      NEWEST_GO: ${{ matrix.make == 'test-newest' || startsWith(matrix.make, 'fuzz') }}
    steps:
      - name: Install what the checks need
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends \
            ca-certificates make gcc libc6-dev git curl jq openssl strace iproute2 python3-venv postgresql pgbouncer \
            chromium npm tmux bubblewrap socat procps wine wine64 \
            busybox debootstrap gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user-static rpm unzip wget
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        if: env.NEWEST_GO != 'true'
        with:
          go-version-file: go.mod
      - uses: actions/setup-go@v6
        if: env.NEWEST_GO == 'true'
        with:
          go-version: stable
          check-latest: true
      - uses: mamba-org/setup-micromamba@v2
      - name: Download GitLab's OpenAPI description
        if: startsWith(matrix.make, 'gitlab')
        run: curl -fsSL -o /tmp/gitlab.yaml https://gitlab.com/gitlab-org/gitlab/-/raw/master/doc/api/openapi/openapi_v2.yaml
      # Root skips other tests than those in .ci/skips.
      - run: CI=false make ${{ matrix.make }}
