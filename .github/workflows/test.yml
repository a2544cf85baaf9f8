name: Test
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_call:
permissions:
  contents: read

jobs:
  # As a newcomer runs it: with a JDK, and without root.
  default:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "25" }
      - uses: actions/setup-node@v5
        with: { node-version: "26" }
      - run: ./relais test
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-default
          path: |
            target/test.log
            */*/target/**/surefire-reports

  suite:
    strategy:
      fail-fast: false
      matrix:
        suite: [modules, repository, compatibility, tools, cluster, faults, clients, servers, browser, install, lint, release]
        exclude:
          # The release suite runs only on the schedule, and when the release workflow calls this one for a tag.
          - suite: ${{ github.event_name != 'schedule' && github.ref_type != 'tag' && 'release' || '' }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ matrix.suite == 'release' && 90 || 45 }}
    # The tests install servers from Debian 12, and boot hosts whose files cannot be on an overlay.
    container:
      image: debian:12
      options: --privileged --init --cgroupns=host --shm-size=2g --volume /tmp
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git libatomic1 unzip
      - uses: actions/checkout@v5
        with: { fetch-depth: 0, persist-credentials: false }
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "25" }
      - uses: actions/setup-node@v5
        with: { node-version: "26" }
      - uses: mamba-org/setup-micromamba@v2
        with: { init-shell: none }
      - run: ./relais test --suite ${{ matrix.suite }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.suite }}
          path: |
            target/test.log
            */*/target/**/failsafe-reports
