# All contracts, on the official images of the newest and the oldest supported servers.
name: Nightly

on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  conformance:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        versions: [newest, alternative, oldest]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - run: sudo .ci/install pgbouncer pgbouncer
      - run: make conformance VERSIONS=${{ matrix.versions }}
      - if: ${{ !cancelled() }}
        uses: ./.github/actions/reports
        with:
          name: ${{ matrix.versions }}
