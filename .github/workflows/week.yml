# In a private repository, these runs use up the 2,000 minutes a month of GitHub Free.
name: Each week

on:
  schedule:
    - cron: '43 9 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # It builds the lab once for the jobs that follow.
  prepare:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/lab

  long:
    needs: prepare
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      matrix:
        job: [1, 2, 3, 4]
      fail-fast: false
    env:
      JOB: ${{ matrix.job }}/${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/lab
      - run: .ci/as-root npm run test-tools
      # A job that is repeated skips the parts that have passed.
      - id: results
        uses: actions/cache/restore@v6
        with:
          path: reports/long
          key: long-${{ github.run_id }}-${{ matrix.job }}-${{ github.run_attempt }}
          restore-keys: long-${{ github.run_id }}-${{ matrix.job }}-
      - run: .ci/as-root npm run long -- --job "$JOB" --minutes 310
      - uses: ./.github/actions/keep-reports
        if: always()
        with:
          name: reports-long-${{ matrix.job }}
      - name: List each part with its result
        if: always()
        run: npm run --silent long -- --job "$JOB" --summary >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/cache/save@v6
        if: (failure() || cancelled()) && steps.results.outcome == 'success'
        with:
          path: reports/long
          key: ${{ steps.results.outputs.cache-primary-key }}

  real-images:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/lab
      - run: .ci/as-root npm run real-images -- --minutes 300
      - uses: ./.github/actions/keep-reports
        if: always()
      - name: List each part with its result
        if: always()
        run: npm run --silent real-images -- --summary >> "$GITHUB_STEP_SUMMARY"

  # Users don't get our lock file.
  newest-dependencies:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/lab
      - run: rm -r node_modules package-lock.json && npm install && npm ls
      - run: .ci/run
      - uses: ./.github/actions/keep-reports
        if: failure()
        with:
          name: reports-newest

  without-lab:
    strategy:
      matrix:
        host: [macos-15, ubuntu-24.04-arm]
      fail-fast: false
    runs-on: ${{ matrix.host }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # In CI, a test fails if it lacks a tool. Here it is skipped, as on a user's machine.
      - run: npm ci && CI=false npm run check
