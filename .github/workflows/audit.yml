# Fails if a library inside the package has a known vulnerability. It asks npm's registry, so it is not part of .ci/run.
# The other libraries are only printed: the tests need old clients of other systems, and none of them ships.
name: audit
on:
  push:
    branches: [main]
    paths: [package-lock.json]
  pull_request:
    paths: [package-lock.json]
  schedule:
    - cron: '43 4 * * 1'
  workflow_dispatch:
# A push to a pull request ends its earlier run. Each other run has a group of its own.
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true
permissions:
  contents: read
jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run build
      - uses: actions/upload-artifact@v7
        with:
          name: sbom
          path: dist/sbom.cdx.json
          retention-days: 30
      - name: Audit the libraries of the SBOM
        run: |
          # npm exits with 1 for any finding. If it got no report, jq fails.
          npm audit --json >audit.json || true
          jq -r '.vulnerabilities[] | "\(.severity) \(.name) \(.range)"' audit.json
          jq --slurpfile sbom dist/sbom.cdx.json \
            '[.vulnerabilities[] | select(any(.nodes[]; IN($sbom[0].components[]["bom-ref"])))]' audit.json | tee shipped.json
          jq -e 'length == 0' shipped.json
