# Runs `make thorough` on the default branch every night. Run it by hand before a release.
name: thorough
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  thorough:
    # A private repository pays for its minutes, so it runs this only by hand unless it opts in.
    if: >-
      github.event_name == 'workflow_dispatch' || github.event.repository.visibility == 'public'
      || vars.FAULTLAB_FULL_CI == 'true'
    # Pinned, because .ci/container depends on the Ubuntu release.
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        shard: [1/6, 2/6, 3/6, 4/6, 5/6, 6/6]
    env:
      SHARD: ${{ matrix.shard }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0
      - run: .ci/container thorough
