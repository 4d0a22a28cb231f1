---
name: tests

"on":
  push: {branches: [main]}
  pull_request:
  schedule: [{cron: "17 1 * * *"}]
  workflow_dispatch:

permissions: {contents: read}

jobs:
  plan:
    runs-on: ubuntu-24.04
    outputs:
      nightly: ${{ steps.packs.outputs.nightly }}
    steps:
      - uses: actions/checkout@v4
      - id: packs
        run: echo "nightly=$(python3 -m lab nightly)" >>"$GITHUB_OUTPUT"

  test:
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        pack: ${{ fromJSON((github.event_name == 'push' || github.event_name == 'pull_request') && '[".ci/run"]' || needs.plan.outputs.nightly) }}
    steps:
      # The tests deploy earlier releases from the history.
      - uses: actions/checkout@v4
        with: {fetch-depth: 0, persist-credentials: false}
      - name: Prepare the runner for Debian hosts
        run: |
          sudo apt-get update
          sudo apt-get install --yes debian-archive-keyring
          sudo git config --system --add safe.directory '*'
      - if: matrix.pack == '.ci/run'
        run: sudo .ci/run
      - if: matrix.pack != '.ci/run'
        run: sudo python3 -m lab test "$PACK"
        env:
          PACK: ${{ matrix.pack }}
