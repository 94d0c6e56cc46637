# Tests every push and pull request, and publishes the site from the default branch once the tests pass.
# docs/publishing.md has the one-time setup.
name: ci
on:
  push:
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    # Pinned, because .ci/container depends on the Ubuntu release.
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        shard: [1/4, 2/4, 3/4, 4/4]
    # Without this, a slow run of an older commit could finish last and overwrite a newer site.
    concurrency:
      group: test-${{ github.ref }}-${{ matrix.shard }}
      cancel-in-progress: true
    env:
      SHARD: ${{ matrix.shard }}
      # The change under test: the whole push on the default branch, and the whole branch anywhere else.
      FAULTLAB_BASE: >-
        ${{ github.ref_name == github.event.repository.default_branch && github.event.before
        || format('origin/{0}', github.event.repository.default_branch) }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0
      - run: .ci/container

  # Publishing doesn't wait for this job, because the site doesn't depend on macOS.
  macos:
    # A private repository pays for its minutes, and macOS minutes cost the most.
    if: github.event.repository.visibility == 'public' || vars.FAULTLAB_FULL_CI == 'true'
    runs-on: macos-15
    timeout-minutes: 45
    concurrency:
      group: macos-${{ github.ref }}
      cancel-in-progress: true
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - run: .ci/macos

  publish:
    needs: test
    if: github.ref == format('refs/heads/{0}', github.event.repository.default_branch)
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      pages: write
      id-token: write
    # One deployment at a time, and never cancel one midway.
    concurrency:
      group: pages
      cancel-in-progress: false
    environment:
      name: github-pages
      url: ${{ steps.published.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - run: make site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/site
      - uses: actions/deploy-pages@v5
        id: published
