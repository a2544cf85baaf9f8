# Fails if a library in the packages has a published advisory.
name: Advisories
on:
  schedule:
    - cron: "23 5 * * 1,4"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "25" }
      - uses: actions/setup-node@v5
        with: { node-version: "26" }
      - run: ./relais package --small=amd64 --fast
      # The scanner recognizes the format by the file's name.
      - run: tar -xzOf target/packages/relais-*-small-linux-amd64.tar.gz relais/sbom.json >relais.cdx.json
      - uses: google/osv-scanner-action/osv-scanner-action@v2.5.1
        with:
          scan-args: --config=.github/osv-scanner.toml --lockfile=relais.cdx.json
