# The client, the server, the checkers and the simulation on macOS and Windows. Everything else runs on Linux: ci.yml.
name: platforms
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
# A push to a pull request ends its earlier run. Each other run has a group of its own.
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true
permissions:
  contents: read
jobs:
  portable:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run test:portable
      - run: npm test -- --project slow
      - name: Simulate an ordinary program
        run: npm run umpire -- test examples/key-value-store/umpire.ts --world simulation --seed 5eed --time-limit 5s
