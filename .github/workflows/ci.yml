# Runs the default tier for each change, and beside it the parts of the full tier every week, on request and for a release.
# The jobs for ARM and macOS run the default tier; they have never run, so their failure does not fail the workflow.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
    inputs:
      full:
        description: Run the full tier
        type: boolean
        default: true
  workflow_call:
    inputs:
      full:
        type: boolean
        required: true

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    env:
      FULL: ${{ inputs.full || github.event_name == 'schedule' }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: |
          names=$({ echo default && if [ "$FULL" = true ]; then .ci/parts; fi; } | jq -c -n -R '[inputs]')
          echo "names=$names" >>"$GITHUB_OUTPUT"

  test:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      # .ci/install needs Debian and root. Tests mount file systems, create namespaces and leave orphans to reap.
      image: debian:12
      options: --privileged --init
    env:
      PART: ${{ matrix.part }}
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The full tier builds the last release from its commit.
          fetch-depth: ${{ matrix.part == 'default' && '1' || '0' }}
      - uses: ./.github/actions/set-up
      - uses: mamba-org/setup-micromamba@v2
      - if: matrix.part == 'default'
        run: .ci/run
      - if: matrix.part != 'default'
        run: .ci/run --part "$PART"
      - if: matrix.part == 'packages'
        uses: actions/upload-artifact@v4
        with:
          name: packages
          path: deploy/target/packages
          compression-level: 0
          retention-days: 7
          if-no-files-found: error
      - if: failure()
        run: >-
          find . -type f \( -path '*/target/*-reports/*' -o -path '*/target/acceptance/*' -name 'broker*.log' \) -print0
          | tar -czf /tmp/logs.tar.gz --null -T -
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.part }}
          path: /tmp/logs.tar.gz
          retention-days: 7

  arm:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 60
    continue-on-error: true
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run

  macos:
    runs-on: macos-15
    timeout-minutes: 60
    continue-on-error: true
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: brew install kcat maven
      - run: .ci/add-loopback-addresses
      # Skips and lists the tests that need a program which only .ci/install provides, such as strace.
      - run: CI=false ./mvnw -B verify
