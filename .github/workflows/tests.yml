# Each push and pull request runs the first tier, and the CI suite with one job for each test project or shard.
name: Tests

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  first-tier:
    name: First tier
    runs-on: ubuntu-24.04
    steps:
      # This is what a visitor has: a shallow clone, the SDK, and a user who is not root.
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: CI=false ./eng/test
        timeout-minutes: 20
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: first-tier
          path: artifacts/test-reports

  dotnet-test:
    name: First tier with dotnet test
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: CI=false dotnet test --filter-not-trait Suite=Full

  analyzers:
    name: Analyzers, linters and vulnerable packages
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - uses: actions/setup-node@v6
        with:
          node-version-file: eng/tools/linters/package.json
      - run: dotnet build --configuration Release -p:NuGetAudit=true
      - run: eng/lint

  projects:
    name: List the test projects
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: echo "names=$(basename -a tests/*.Tests | jq -Rsc 'split("\n")[:-1]')" >> "$GITHUB_OUTPUT"

  suite:
    name: ${{ matrix.project }}
    needs: projects
    strategy:
      fail-fast: false
      matrix:
        project: ${{ fromJSON(needs.projects.outputs.names) }}
        exclude:
          - project: Catga.Compatibility.Tests
    uses: ./.github/workflows/debian.yml
    with:
      name: ${{ matrix.project }}
      command: .ci/run ${{ matrix.project }}
      minutes: 30

  compatibility:
    name: Catga.Compatibility.Tests (${{ matrix.shard }})
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    uses: ./.github/workflows/debian.yml
    with:
      name: compatibility-${{ matrix.shard }}
      command: .ci/run --shard ${{ matrix.shard }}/3 Catga.Compatibility.Tests
      minutes: 30
