# Save as .github/workflows/halab.yml in a clone of halab. Runs the course in four parallel jobs.
name: halab
on:
  workflow_dispatch:
  schedule:
    - cron: 17 3 * * 1
permissions:
  contents: read
jobs:
  smoke:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        flavour: [pcs]
        part: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: ./
        with:
          flavour: ${{ matrix.flavour }}
          shard: ${{ matrix.part }}/4
          reporter: tap junit:halab.xml
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: halab-${{ matrix.flavour }}-${{ matrix.part }}
          path: |
            halab.xml
            ~/.local/share/halab/*-failed.tar.gz
