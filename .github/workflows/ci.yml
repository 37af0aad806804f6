name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ci:
    name: ${{ matrix.suites }} on Node ${{ matrix.node }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24]
        # A test checks that these include every suite of scripts/test/suites.mjs.
        suites:
          - core
          - machines packs
          - instance model
          - tools web install
          - containers
          - kubernetes
          - lab
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
      # The end-to-end tests bootstrap Debian hosts, and Ubuntu does not ship Debian's signing keys.
      - run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring
      # Root is needed for machines, network namespaces and containers. sudo would otherwise drop Node from PATH.
      - run: sudo env "PATH=$PATH" .ci/run ${{ matrix.suites }}
