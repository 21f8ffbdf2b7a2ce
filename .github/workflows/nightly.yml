# The long runs and the Windows job start every night. A manual start can add SQL Server.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      sql-server:
        description: Run the contracts on SQL Server
        type: boolean
        default: false

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  faults:
    name: Faults, newer servers and rolling upgrades (${{ matrix.shard }})
    # Together, the shards take about five hours. GitHub ends a job after six.
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6]
    uses: ./.github/workflows/debian.yml
    with:
      name: faults-${{ matrix.shard }}
      # With CI=true, the contracts on a server that this machine lacks would count as failures.
      command: >-
        eng/install servers && eng/install kubernetes && eng/install containers
        && CI=false eng/faults --shard ${{ matrix.shard }}/6
      minutes: 240

  delayed-replies:
    name: Cluster tests with delayed replies
    uses: ./.github/workflows/debian.yml
    with:
      name: delayed-replies
      command: CATGA_REPLY_DELAY_SEED=${{ github.run_number }} eng/test Catga.Cluster.Tests
      minutes: 30

  simulations:
    name: Simulations
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: eng/simulate --seeds 300
      - run: eng/simulate work --seeds 3000
      - run: eng/simulate keys --seeds 1000

  sql-server:
    name: Contracts on SQL Server
    if: inputs.sql-server
    runs-on: ubuntu-24.04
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
        timeout-minutes: 120
        env:
          CATGA_SQLSERVER: Server=127.0.0.1,1433;User Id=sa;Password=Only-for-tests-1;TrustServerCertificate=true
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: sql-server
          path: artifacts/fault-reports

  windows:
    name: First tier on Windows
    runs-on: windows-2025
    steps:
      # This is what a visitor has: Git's default settings, the SDK, and Windows PowerShell 5.1.
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: dotnet run --project eng/TestRunner
        shell: powershell
        timeout-minutes: 60
        env:
          CI: 'false'
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: windows
          path: artifacts/test-reports
