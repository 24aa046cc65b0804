# Builds the boxes and lab images of a tag, and attaches them to a draft release.
# docs/design/boxes.md describes the file names.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: write
env:
  GH_REPO: ${{ github.repository }}
defaults:
  run:
    shell: bash
jobs:
  verified:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm run verify -- --status
      - run: node scripts/write-result-pages.ts && git diff --exit-code

  draft:
    needs: verified
    runs-on: ubuntu-24.04
    steps:
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes ''
        env:
          GH_TOKEN: ${{ github.token }}

  build:
    needs: draft
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - name: Build the boxes
        run: |
          sudo apt-get update
          sudo apt-get install --yes --no-install-recommends mmdebstrap uidmap \
            qemu-utils qemu-system-x86 qemu-system-arm
          for course in pacemaker production; do npm start -- box build --course "$course"; done
      # The ARM runners have no KVM.
      - name: Build the lab images
        if: runner.arch == 'X64'
        run: |
          sudo chmod a+rw /dev/kvm
          node dist/main.js doctor --fix --yes
          node dist/main.js image build fencing --incidents
      - name: Upload the files
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          halab() { node dist/main.js "$@" < /dev/null; }
          upload() {
            sha256sum "$1" >> "$RUNNER_ARCH.sums"
            gh release upload "$GITHUB_REF_NAME" "$1" --clobber
            rm "$1"
          }
          for course in pacemaker production; do
            file=halab-$(halab box show --course "$course" --json | jq -r '.hash[:12]').box
            halab box export --course "$course" "$file"
            upload "$file"
          done
          halab image list --json | jq -r 'unique_by(.inputs)[] | "\(.id) halab-\(.inputs[:12]).image"' |
            while read -r id file; do
              halab image export "$file" "$id"
              upload "$file"
            done
      - uses: actions/upload-artifact@v5
        with:
          name: ${{ matrix.runner }}
          path: '*.sums'

  checksums:
    needs: build
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/download-artifact@v5
        with:
          merge-multiple: true
      - name: Upload SHA256SUMS and write the release notes
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          cat ./*.sums > SHA256SUMS
          gh release upload "$GITHUB_REF_NAME" SHA256SUMS --clobber
          gh release edit "$GITHUB_REF_NAME" --notes-file - <<NOTES
          To download the boxes and lab images instead of building them:

              export HALAB_DOWNLOAD_URL=$GITHUB_SERVER_URL/$GH_REPO/releases/download/$GITHUB_REF_NAME
              export HALAB_DOWNLOAD_SHA256=$(sha256sum SHA256SUMS | cut -c1-64)
          NOTES
