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
    runs-on: ubuntu-26.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up-tools
      # .ci/programs installs MySQL with micromamba
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # The script needs root to install programs. MAVEN_OPTS makes root use the cached repository in the runner's
      # home directory.
      - name: Run the exhaustive build
        run: >-
          sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME"
          "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository" .ci/exhaustive
      - name: Restore file ownership for the cache and the reports
        if: always()
        run: sudo chown -R "$(id -u):$(id -g)" "$HOME/.m2" .
      - name: Upload test reports
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: exhaustive-test-reports
          path: "**/target/*-reports/"
