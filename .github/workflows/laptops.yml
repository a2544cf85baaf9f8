# Follows the README on the real Windows and macOS. The release suite runs the same program under Wine.
name: Laptops
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
env:
  FIRST_DAY: testing/system-tests/src/test/laptop/FirstDay.java

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "25" }
      - uses: actions/setup-node@v5
        with: { node-version: "26" }
      - run: ./relais package --windows --maven --fast --output handover
      - name: Make data and a backup for the other systems
        run: |
          java "$FIRST_DAY" sh relais day
          mkdir handover/day
          mv day/backup.zip handover/day/other.zip
          mv day/killed handover/day/other-data
      - uses: actions/upload-artifact@v4
        with: { name: handover, path: handover, if-no-files-found: error }

  windows:
    needs: linux
    strategy:
      fail-fast: false
      matrix:
        include:
          - { from: zip, typed-in: cmd }
          - { from: zip, typed-in: powershell }
          - { from: zip, typed-in: pwsh }
          - { from: clone, typed-in: pwsh }
    runs-on: windows-2025
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "25" }
      - uses: actions/setup-node@v5
        with: { node-version: "26" }
      - uses: actions/download-artifact@v4
        with: { name: handover, path: Mes données }
      - if: matrix.from == 'zip'
        working-directory: Mes données
        run: |
          Expand-Archive (Get-Item relais-*-windows-x64.zip) .
          java "../$env:FIRST_DAY" ${{ matrix.typed-in }} relais/relais.cmd day
      - if: matrix.from == 'clone'
        run: java $env:FIRST_DAY ${{ matrix.typed-in }} relais.cmd 'Mes données/day'
      - name: Run the JUnit example
        if: matrix.from == 'clone'
        shell: bash
        run: |
          mkdir -p ~/.m2/repository
          tar xzf Mes*/relais-*-maven.tar.gz -C ~/.m2/repository
          ./mvnw -B -f examples/junit test

  macos:
    needs: linux
    runs-on: macos-15
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "25" }
      - uses: actions/setup-node@v5
        with: { node-version: "26" }
      - uses: actions/download-artifact@v4
        with: { name: handover, path: Mes données }
      - run: java "$FIRST_DAY" sh relais 'Mes données/day'
      - name: Run the JUnit example
        run: |
          tar xzf Mes*/relais-*-maven.tar.gz -C ~/.m2/repository
          ./mvnw -B -f examples/junit test
