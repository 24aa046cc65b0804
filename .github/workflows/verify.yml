# Runs what has not passed on VMs in its current form. See docs/contributors/testing.md.
name: Verify
on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  verify:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]
    runs-on: ubuntu-24.04
    timeout-minutes: 355
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      # Some tests need root, which could otherwise use KVM.
      - run: sudo rm -f /dev/kvm
      - run: sudo env "PATH=$PATH" npm start -- doctor --fix --yes
      - run: sudo env "PATH=$PATH" npm run verify -- --shard ${{ matrix.shard }}/16 --minutes 330
      - if: always()
        run: |
          sudo mkdir -p halab-results
          sudo chown -R "$USER" halab-results
          git diff test/e2e/records.jsonl | sed -n 's/^+{/{/p' > halab-results/records.jsonl
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: verify-${{ matrix.shard }}
          path: halab-results
