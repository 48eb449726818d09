name: long tests
on:
  schedule: [{cron: '17 2 * * 6'}]
  workflow_dispatch:
  workflow_call: # from release.yml
permissions: {contents: read}
jobs:
  list:
    runs-on: ubuntu-24.04
    outputs: {areas: '${{ steps.list.outputs.areas }}'}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: echo "areas=$(jq -cnR '[inputs]' <(scripts/test --areas))" >>"$GITHUB_OUTPUT"
  area:
    needs: list
    strategy:
      fail-fast: false
      matrix: {area: '${{ fromJSON(needs.list.outputs.areas) }}'}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests are written for Debian, and make their own networks and disks.
    container: {image: 'buildpack-deps:bookworm-scm', options: --privileged --init}
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0} # the tests of upgrades build earlier releases
      - run: git config --global --add safe.directory "$PWD"
      - uses: mamba-org/setup-micromamba@v2
        with: {init-shell: none}
      - uses: actions/setup-java@v5
        with: {distribution: temurin, java-version: 25} # packages bundle a JRE only from this version on
      - run: scripts/test --long "$AREA"
        env: {AREA: '${{ matrix.area }}'}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ matrix.area }}
          path: '**/target/logs'
