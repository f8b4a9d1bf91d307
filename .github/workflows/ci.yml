# The same check as on any machine: .ci/run. Results are kept as an artifact, and failures are annotated with the command that
# replays them. A pull request also gets the short job with the seed of its sources. Each night the full job runs with a new
# seed, and goes on for half an hour, beside the tests at their large size.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:
    inputs:
      nightly:
        description: Also run the jobs of the night
        type: boolean
        default: false
# A push to a pull request ends its earlier run. Each other run has a group of its own.
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The test of upgrades builds a released server.
      - name: Allow ordinary users to make user namespaces
        run: sudo sysctl -e -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: bash .ci/in-debian .ci/run
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: umpire-ci
          # The upload would follow the link `latest`, and so take its job twice.
          path: |
            store/ci
            !store/ci/**/latest
          include-hidden-files: true # `check` reads the folders `.removed` of the servers.
          retention-days: 14
  jepsen:
    if: github.event_name != 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run jepsen -- ${{ (github.event_name == 'schedule' || inputs.nightly) && '--full --budget 30m' || '' }}
        env:
          UMPIRE_BASE_IMAGE: host
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: umpire-jepsen
          # The upload would follow the link `latest`, and so take its job twice.
          path: |
            store
            !store/**/latest
          include-hidden-files: true # `check` reads the folders `.removed` of the servers.
          retention-days: 30
  long:
    if: github.event_name == 'schedule' || inputs.nightly
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - name: Allow ordinary users to make user namespaces
        run: sudo sysctl -e -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: bash .ci/in-debian .ci/long --shard ${{ matrix.shard }}/8
