name: release
on:
  push: {tags: ['v*']}
permissions: {contents: read}
jobs:
  test:
    uses: ./.github/workflows/test.yml
  long:
    uses: ./.github/workflows/long.yml
  build:
    needs: [test, long]
    strategy:
      matrix:
        include:
          - {part: files, machine: ubuntu-24.04}
          - {part: packages, machine: ubuntu-24.04-arm}
          - {part: image, machine: ubuntu-24.04}
          - {part: image, machine: ubuntu-24.04-arm}
    runs-on: ${{ matrix.machine }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25}
      - run: scripts/release ${{ matrix.part }} "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v4
        with: {name: 'release-${{ matrix.part }}-${{ matrix.machine }}', path: target/release}
  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions: {contents: write, packages: write}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with: {pattern: 'release-*', path: target/release, merge-multiple: true}
      - run: scripts/release checksums
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
        env: {TOKEN: '${{ github.token }}'}
      - run: scripts/release push "$GITHUB_REF_NAME"
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'See docs/CHANGELOG.md.' target/release/*
        env: {GH_TOKEN: '${{ github.token }}'}
