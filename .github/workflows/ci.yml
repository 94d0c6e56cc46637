# Tests every push and pull request, and publishes the site from the default branch once the tests pass.
# One-time setup: in the repository's settings, under Pages, choose "GitHub Actions" as the source.
name: ci
on:
  push:
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    # Pinned, because the sysctl below depends on the Ubuntu release.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # Without this, a slow run of an older commit could finish last and overwrite a newer site.
    concurrency:
      group: test-${{ github.ref }}
      cancel-in-progress: true
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # The sandbox tests also run bubblewrap as an ordinary user. Ubuntu blocks that, even inside a container.
      - name: Allow unprivileged user namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # .ci/run needs root on Debian to install its packages; Ubuntu's chromium package is only a stub for a snap.
      # --privileged lets bubblewrap create namespaces and mounts, and --init reaps the processes that tests orphan.
      # The checkout is copied because git rejects a repository that another user owns.
      - name: Run .ci/run on Debian 12
        run: >-
          docker run --rm --privileged --init --shm-size 1g --env LANG=C.UTF-8 --volume "$PWD:/checkout:ro"
          buildpack-deps:bookworm sh -c 'cp -r /checkout /srv/ci-checkout && cd /srv/ci-checkout && .ci/run'

  # Publishing doesn't wait for this job, because the site doesn't depend on macOS.
  macos:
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
          python-version: "3.12"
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
          python-version: "3.12"
      - run: make site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/site
      - uses: actions/deploy-pages@v5
        id: published
