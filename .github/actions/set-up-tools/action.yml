name: Set up tools
description: Puts the JDK and Maven on the path, and optionally Node.js.

inputs:
  cache:
    description: Whether to cache the local Maven repository.
    default: "true"
  node:
    description: Whether to install Node.js, which the linters need.
    default: "false"

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
        cache: ${{ inputs.cache == 'true' && 'maven' || '' }}
    # The runner's Maven can be too old for the build, so it only downloads the required one. It runs outside the
    # project, so that it reads neither the POM nor .mvn.
    - name: Install Maven
      shell: bash
      working-directory: ${{ runner.temp }}
      env:
        VERSION: 3.10.3
      run: |
        mvn -B -ntp --strict-checksums org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
          "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin" -DoutputDirectory=.
        tar -xzf "apache-maven-$VERSION-bin.tar.gz"
        echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
    - uses: actions/setup-node@v7
      if: inputs.node == 'true'
      with:
        node-version: 26
