# Builds the tag v1.0.0 as version 1.0.0. docs/maintainers/releasing.md describes the variables and the secrets.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  exhaustive:
    uses: ./.github/workflows/exhaustive.yml

  release:
    needs: [ci, exhaustive]
    runs-on: ubuntu-26.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/set-up-tools
        with:
          cache: false
      - name: Configure the credentials and the signing key
        uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          server-id: release
          server-username-env-var: RELEASE_USERNAME
          server-password-env-var: RELEASE_PASSWORD
          gpg-private-key: ${{ secrets.GPG_PRIVATE_KEY }}
          gpg-passphrase-env-var: MAVEN_GPG_PASSPHRASE
      - name: Run the tests
        run: mvn -B -ntp verify "-Drevision=${GITHUB_REF_NAME#v}"
      - name: Build and deploy the release
        env:
          RELEASE_URL: ${{ vars.RELEASE_URL }}
          RELEASE_USERNAME: ${{ secrets.RELEASE_USERNAME }}
          RELEASE_PASSWORD: ${{ secrets.RELEASE_PASSWORD }}
          GPG_KEY_NAME: ${{ vars.GPG_KEY_NAME }}
          MAVEN_GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
        run: >-
          mvn -B -ntp clean deploy -Prelease "-Drevision=${GITHUB_REF_NAME#v}" -Dmaven.test.skip -DdeployAtEnd
          -am -pl membership-bom,membership-spring-boot-starter-test
          ${GPG_KEY_NAME:+"-Dgpg.keyname=$GPG_KEY_NAME"}
          "-DaltDeploymentRepository=release::${RELEASE_URL:-file:$RUNNER_TEMP/repository}"
      - name: Store the unpublished release
        if: vars.RELEASE_URL == ''
        uses: actions/upload-artifact@v7
        with:
          name: maven-repository
          path: ${{ runner.temp }}/repository
          if-no-files-found: error
