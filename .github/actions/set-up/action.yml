name: Set up the build
description: Installs the JDK, Maven and Node.js in a Debian container. .ci/install adds what the tests need.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        apt-get install -y -qq --no-install-recommends bzip2 curl maven openssl procps unzip xz-utils zstd
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
        # The packages contain this JDK's runtime, so it must have the latest security update.
        check-latest: true
    - uses: actions/setup-node@v5
      with:
        node-version: 20
