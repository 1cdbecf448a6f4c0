# The workflows name each action by its commit, and the website's lock file names each package by its version.
version: 2
updates:
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
  - package-ecosystem: npm
    directory: /docs/site
    schedule:
      interval: monthly
  # The root POM and its modules.
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: monthly
    groups:
      patches:
        update-types: [patch]
    ignore:
      # A major version changes what users need: the libraries are built against Spring Boot 3, Pekko 1 and JUnit 5.
      - dependency-name: "*"
        update-types: ["version-update:semver-major"]
      # Pekko's serializer decides the minor version of Jackson.
      - dependency-name: com.fasterxml.jackson*
        update-types: ["version-update:semver-minor"]
      - dependency-name: tools.jackson*
        update-types: ["version-update:semver-minor"]
  # The projects that stand alone.
  - package-ecosystem: maven
    directories:
      - /sample-app/example
      - /dev/consumers/*
      - /dev/publishing/scratch-maven
    schedule:
      interval: monthly
    groups:
      patches:
        update-types: [patch]
    ignore:
      - dependency-name: io.holdfast:*
      # The Scala project pins the versions that Play brings.
      - dependency-name: org.apache.pekko:*
      - dependency-name: com.fasterxml.jackson.module:jackson-module-scala_2.13
