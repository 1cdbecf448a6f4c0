# What takes too long for every change: simulations, a chaos run, a release without upload, and other versions.
name: Nightly
on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release:
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: simulations
            options: --evidence simulations
            minutes: 45
          - name: chaos run
            options: --evidence chaos
            minutes: 40
          - name: dry run
            options: --dry-run
            minutes: 30
    name: ${{ matrix.name }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ matrix.minutes }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Some tests build earlier releases.
          fetch-depth: 0
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./release ${{ matrix.options }}
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: test-reports ${{ matrix.name }}
          path: |
            target/evidence/
            target/release/*.log
            **/target/surefire-reports/

  # Versions that the build does not test: see docs/operations/upgrading.md.
  versions:
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: Cassandra on Java 25
            java: 25
          - name: Cassandra 4.1
            java: 25
            options: >-
              -Dcassandra.version=4.1.10 -pl dev/integration-tests -am
              -Dtest=ClusterEventStoreTest,JournalProtocolTest,PersistentActorTakeOverTest,DurableStateTest
    name: ${{ matrix.name }}
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      # Without the variable, Cassandra would prefer the runner's own Java 17.
      - run: >
          HOLDFAST_CASSANDRA_JAVA_HOME=$JAVA_HOME mvn -B -ntp verify
          -Dholdfast.test.cassandra=embedded ${{ matrix.options }}
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: test-reports ${{ matrix.name }}
          path: '**/target/surefire-reports/'
