# Each push and pull request runs the full suite. A start by hand runs the jobs that you choose instead.
name: Tests

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      sql-server:
        description: Run the contracts on SQL Server
        type: boolean
        default: true
      windows:
        description: Run the quick tests on Windows
        type: boolean
        default: true

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  full-suite:
    name: Full suite
    if: github.event_name != 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # In the container, the tests are root and install their servers from Debian. Ubuntu has Chromium only as a snap.
    # The privileges let them create network namespaces, and the init process reaps the programs that they kill.
    container:
      image: debian:12
      options: --privileged --init --shm-size 1g
    steps:
      - name: Install what Git, .NET and Native AOT need
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends ca-certificates clang curl git jq libicu72 procps zlib1g-dev
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests build each release from the history.
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: full-suite
          path: artifacts/test-reports

  sql-server:
    name: Contracts on SQL Server
    if: inputs.sql-server
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    services:
      sql-server:
        image: mcr.microsoft.com/mssql/server:2022-latest
        env:
          ACCEPT_EULA: 'Y'
          MSSQL_SA_PASSWORD: Only-for-tests-1 # The server exists only during this job.
        ports: ['127.0.0.1:1433:1433']
        options: >-
          --health-cmd "/opt/mssql-tools18/bin/sqlcmd -C -S localhost -U sa -P Only-for-tests-1 -Q 'SELECT 1'"
          --health-interval 5s
          --health-retries 30
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      # With CI=true, the skipped rows for databases that this machine lacks would count as failures.
      - run: CI=false eng/faults --servers sqlserver
        env:
          CATGA_SQLSERVER: Server=127.0.0.1,1433;User Id=sa;Password=Only-for-tests-1;TrustServerCertificate=true
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: sql-server
          path: artifacts/fault-reports

  windows:
    name: Quick tests on Windows
    if: inputs.windows
    runs-on: windows-2025
    timeout-minutes: 60
    steps:
      - run: git config --global core.longpaths true
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      # With CI=true, the script would also run the linters, whose tools it installs only on Debian and Ubuntu.
      - run: CI=false eng/test --quick
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: windows
          path: artifacts/test-reports
