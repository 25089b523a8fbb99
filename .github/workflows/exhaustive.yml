name: Exhaustive tests

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  exhaustive:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          # The last version is the default
          java-version: |
            25
            17
          cache: maven
      # .ci/programs installs MySQL with micromamba
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # The script needs root to install programs. MAVEN_OPTS makes root use the cached repository in the runner's
      # home directory.
      - name: Run the exhaustive build
        run: >-
          sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "JDK25_HOME=$JAVA_HOME_25_X64"
          "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository" .ci/exhaustive
      - name: Restore file ownership for the cache and the reports
        if: always()
        run: sudo chown -R "$(id -u):$(id -g)" "$HOME/.m2" .
      - name: Upload test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: exhaustive-test-reports
          path: "**/target/*-reports/"
