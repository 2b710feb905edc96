# The steps of .ci/run, side by side. The jobs in a Debian container install their programs from its packages.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: make lint

  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:12
      options: --init --shm-size=7g
    steps:
      - run: apt-get update -qq && apt-get install -y -qq ca-certificates curl git make unzip zstd
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: make test
      - if: ${{ !cancelled() }}
        uses: ./.github/actions/reports
        with:
          name: test

  extended:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:12
      options: --init --shm-size=7g
    steps:
      - run: apt-get update -qq && apt-get install -y -qq ca-certificates curl git make unzip zstd
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: make test-extended
      - if: ${{ !cancelled() }}
        uses: ./.github/actions/reports
        with:
          name: extended

  compatibility:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:12
      options: --init --shm-size=7g
    steps:
      - run: apt-get update -qq && apt-get install -y -qq ca-certificates curl git make unzip zstd
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the released jars come from the history
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: make compatibility
      - if: ${{ !cancelled() }}
        uses: ./.github/actions/reports
        with:
          name: compatibility

  platforms:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:12
      options: --init --shm-size=7g
    steps:
      - run: apt-get update -qq && apt-get install -y -qq ca-certificates curl git make unzip zstd
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: make test-platforms
      - if: ${{ !cancelled() }}
        uses: ./.github/actions/reports
        with:
          name: platforms

  conformance:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: sudo .ci/install pgbouncer pgbouncer
      - run: make conformance CONFORMANCE=--short
      - if: ${{ !cancelled() }}
        uses: ./.github/actions/reports
        with:
          name: conformance

  demos:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: make demo
      - run: make compose-demo

  docs:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container:
      image: debian:12
      options: --init --shm-size=7g
    steps:
      - run: apt-get update -qq && apt-get install -y -qq ca-certificates curl git make unzip zstd
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: make docs
      - run: make docs-test

  windows:
    runs-on: windows-2025
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - shell: cmd
        run: mvnw.cmd -B package -Dmaven.test.skip=true
