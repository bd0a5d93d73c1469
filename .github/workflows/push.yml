name: Each push

on:
  push:
    branches: ['**']
  pull_request:

permissions:
  contents: read

concurrency:
  group: push-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    # A branch of this repository has already run for its push.
    if: github.event_name == 'push' || github.event.pull_request.head.repo.full_name != github.repository
    strategy:
      matrix:
        host: [ubuntu-24.04]
        part: [smoke, unit, lab]
        include:
          - { host: ubuntu-24.04-arm, part: smoke }
      fail-fast: false
    runs-on: ${{ matrix.host }}
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/lab
      - run: .ci/run ${{ matrix.part }}
      - uses: ./.github/actions/keep-reports
        if: failure()
        with:
          name: reports-${{ matrix.part }}-${{ matrix.host }}
