name: Prepare
description: Installs the JDK and Node.js, and restores Maven's downloads

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - uses: actions/setup-node@v5
      with:
        node-version: 26
    # In a container, Java's home folder is not the HOME that the cache uses.
    - shell: bash
      run: |
        echo "MAVEN_OPTS=-XX:+UseSerialGC -Dmaven.repo.local=$HOME/.m2/repository" >>"$GITHUB_ENV"
        git config --global --add safe.directory "$PWD"
    # Coordkit's own jars are left out, so that no run sees those of an earlier commit.
    - uses: actions/cache@v4
      with:
        path: |
          ~/.m2/wrapper
          ~/.m2/repository/*/*
          !~/.m2/repository/io/coordkit
        key: maven-${{ github.job }}-${{ hashFiles('**/pom.xml', '.mvn/wrapper/maven.properties') }}
        restore-keys: maven-${{ github.job }}-
