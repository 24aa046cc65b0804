name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      # Some unit tests run QEMU and Vagrant.
      - run: npm start -- doctor --fix --yes
      - if: runner.os == 'Linux'
        run: npm run typecheck && npm run lint
      - run: npm test

  sweeps:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm run test:full

  lab:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    # GitHub's macOS runners have no nested virtualisation, so the builder VM is emulated there.
    timeout-minutes: 150
    env:
      HALAB_HOME: /tmp/halab
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - if: runner.os == 'Linux'
        uses: ./
        with:
          lessons: node-setup first-cluster virtual-ip
      - if: runner.os == 'macOS'
        uses: actions/cache@v5
        with:
          path: ${{ env.HALAB_HOME }}/boxes
          key: halab-box-${{ runner.arch }}-${{ hashFiles('vagrant/box/**') }}
      - run: npm start -- doctor --fix --yes --self-test
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ matrix.os }}
          path: ${{ env.HALAB_HOME }}/*-failed.tar.gz
